package ui

import (
	"slices"
	"time"
)

// People is a page of the list of people.
type People struct {
	Inputs
	List
	Query, Role, Active string // filter
	Classes             []Choice
	Lacks               []LackFilter
	Rows                []PersonRow
	Total               int    // of all pages
	Action              string // URL of the form with the checkboxes
	HasGate             bool
}

// LackFilter is a button that filters the list to the pupils who lack something, such as a class or a card.
type LackFilter struct {
	Lack  string // class, phone or card
	Count int
	Href  string // turns the filter on, or off
	IsOn  bool
}

// PersonRow is a person in the list of people.
type PersonRow struct {
	Person
	Number    string
	Groups    []Membership // the present and planned classes, or else the departments of a member of the staff
	Today     Member       // zero without an attendance code
	Guardians []Guardian   // those with a number
	IsPicked  bool

	NoClass, NoPhone, NoCard bool
}

// Picked contains the people who were selected in the list.
type Picked struct {
	IDs     []uint64
	People  []Person // to whom the action applies
	Skipped []SkippedPerson
	List    string // address of the list, with its filters
	Action  string // address of a further form about them
}

// SkippedPerson is a selected person to whom an action does not apply.
type SkippedPerson struct {
	ID   uint64
	Name string // "" for an unknown id
	Why  string // unknown, left, staff or in_class
}

// ClassFields contains the form fields that assign pupils to a class.
type ClassFields struct {
	Classes []Choice
}

// MovePage asks for the class of some pupils, and then shows the result.
type MovePage struct {
	Inputs
	ClassFields
	Picked Picked
	Action string
	Class  string    // to which they were moved; "" before that
	On     time.Time // from which day

	Unplanned []Person // who have lost a later class or a last day by it
}

// PersonForm contains the form fields that describe a person.
type PersonForm struct {
	Inputs
	Edit    map[string]string // their values
	Was     map[string]string // the values that the form showed first; nil for a new person
	HasGate bool

	HasNamesake bool // so the form offers a nickname for a pupil, too

	Owners map[string]*Person // of the identifiers that were refused as taken, by field
}

// PersonField is a field of a PersonForm.
type PersonField struct {
	Input
	Owner *Person // who already has the typed value; nil for none
}

// IsStaff reports whether the form is about a teacher or an administrator.
func (f PersonForm) IsStaff() bool { return f.Edit["role"] == "teacher" || f.Edit["role"] == "admin" }

// Has reports whether a field has a value, or had one.
func (f PersonForm) Has(field string) bool { return f.Edit[field] != "" || f.Was[field] != "" }

// Field returns a field with its value.
func (f PersonForm) Field(name string) PersonField {
	in := Input{Name: name, Type: "text", Value: f.Edit[name], Wrong: f.Form.IfEditWrong(name)}
	if name == "email" {
		in.Type = name
	}
	if f.Owners[name] != nil {
		in.Wrong = name
	}
	return PersonField{Input: in, Owner: f.Owners[name]}
}

// OptionalField returns a field whose label says that it may stay empty.
func (f PersonForm) OptionalField(name string) PersonField {
	in := f.Field(name)
	in.IsOptional = true
	return in
}

// needs reports whether a kind of identifier suits the person's role and the school.
func (f PersonForm) needs(kind string) bool {
	switch kind {
	case "card", "machine_pin":
		return f.HasGate
	case "nis", "nisn":
		return !f.IsStaff()
	case "nip":
		return f.IsStaff()
	}
	return true
}

// Identifiers returns the fields of the identifiers, except some. It leaves out the empty fields that the person
// does not need.
func (f PersonForm) Identifiers(except ...string) (all []PersonField) {
	for _, kind := range []string{"nis", "nisn", "nip", "email", "login", "card", "machine_pin", "dapodik"} {
		if !slices.Contains(except, kind) && (f.needs(kind) || f.Has(kind)) {
			all = append(all, f.Field(kind))
		}
	}
	return all
}

// NewPerson is the form for a new person.
type NewPerson struct {
	PersonForm
	ClassFields
	Departments []Choice
	Partly      *PartlyAdded // takes the place of the form; nil unless a later step has failed
}

// PartlyAdded is a new person who was stored, but whose class, department or guardian could not be added.
type PartlyAdded struct {
	Person
	Group, Phone string // that were asked for; "" for none
	InGroup      bool
	IsDepartment bool
	IsUnsure     bool   // the step that failed may have taken effect
	Refusal      string // its error code; "" if it can be tried again
}

// Person is a user account.
type Person struct {
	ID     uint64
	Name   string
	Login  string // name or number to sign in with; "" for none
	Role   string // student, teacher or admin
	Active bool
	Erased bool

	NonTeaching bool // the role is teacher, and the person enters no lessons
}

// PersonAccount is the part of a person's page that only administrators see.
type PersonAccount struct {
	PersonForm
	Strays           []Stray // the person, in planned promotions
	Created, Updated time.Time
	Groups           []Membership
	Offers           []ReplaceOffer
	Classes          []AdminGroup
	Class, On        string // values in the form that moves a pupil

	Leaving   Leaving
	Cancelled *Plans // by the move that was just made; nil for none
}

// CurrentClass returns the pupil's present class, or nil.
func (a PersonAccount) CurrentClass() *Membership {
	for _, m := range a.Groups {
		if m.Current && m.Kind == "class" && m.As == "member" {
			return &m
		}
	}
	return nil
}

// Plans contains a pupil's future classes and last day at school.
type Plans struct {
	Classes []Membership
	LastDay time.Time // zero for none
}

// Membership is the period during which a person belongs to a group.
type Membership struct {
	ID          uint64
	Name        string
	Kind        string // class or department
	As          string // member or teacher
	Current     bool
	Archived    bool      // the group was deleted
	First, Last time.Time // days; Last is zero without an end
}
