package ui

import (
	"slices"
	"time"
)

// ClassFields contains the form fields that assign pupils to a class.
type ClassFields struct {
	Classes []Choice
}

// PersonForm contains the form fields that describe a person.
type PersonForm struct {
	Inputs
	Edit    map[string]string // their values
	Was     map[string]string // the values that the form showed first; nil for a new person
	HasGate bool

	HasNamesake bool // another person has the same name, so the form offers a nickname for a pupil, too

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
	Offers           ReplaceOffers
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
