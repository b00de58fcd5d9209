package admin

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// ClassFields contains the form fields that assign pupils to a class.
type ClassFields struct {
	Classes []ui.Choice
}

// PersonForm contains the form fields that describe a person.
type PersonForm struct {
	ui.Inputs
	// Edit contains the values of the fields, by field name.
	Edit    map[string]string
	Was     map[string]string // the values that the form showed first; nil for a new person
	HasGate bool              // pupils check in at a gate, so the form asks for a card and an attendance machine's PIN

	HasNamesake bool // another person has the same name, so the form offers a nickname for a pupil, too

	// Owners contains, by field name, the person who already has an identifier that was refused for that reason.
	Owners map[string]*ui.Person
}

// PersonField is a field of a PersonForm.
type PersonField struct {
	ui.Input
	// Owner is the person who already has the typed value, or nil.
	Owner *ui.Person
}

// IsStaff reports whether the form is about a teacher or an administrator.
func (f PersonForm) IsStaff() bool { return f.Edit["role"] == "teacher" || f.Edit["role"] == "admin" }

// Has reports whether a field has a value, or had one.
func (f PersonForm) Has(field string) bool { return f.Edit[field] != "" || f.Was[field] != "" }

// Field returns a field with its value.
func (f PersonForm) Field(name string) PersonField {
	in := ui.Input{Name: name, Type: "text", Value: f.Edit[name], Wrong: f.Form.IfEditWrong(name)}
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
	case "nis", "nisn": // a pupil's number at the school, and in the national register
		return !f.IsStaff()
	case "nip": // an employee number
		return f.IsStaff()
	}
	return true
}

// Identifiers returns the fields of the person's identifiers, without the kinds in except. It leaves out the empty
// fields that the person does not need. The kind "dapodik" is the person's id in the ministry's school database.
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
	Departments []ui.Choice
	// Namesake is a pupil of the chosen class with the typed name, or nil. The form then asks whether the new pupil is
	// another person.
	Namesake *ui.Person
	// Partly is shown instead of the form if the person was stored, but a later step has failed. Otherwise it is nil.
	Partly *PartlyAdded
}

// PartlyAdded is a new person who was stored, but whose class, department or guardian could not be added.
type PartlyAdded struct {
	ui.Person
	// Group and Phone are the group's name and the guardian's number that the form asked for. Each may be "".
	Group, Phone string
	// InGroup reports whether the person was added to Group.
	InGroup      bool
	IsDepartment bool
	IsUnsure     bool // the step that failed may have taken effect
	// Refusal is the error code of the step that failed. It is "" if the step can be tried again.
	Refusal string
}

// Membership is the period during which a person belongs to a group.
type Membership struct {
	ID   uint64
	Name string
	Kind string // class or department
	// As is the person's role in the group: "member" or "teacher".
	As       string
	Current  bool
	Archived bool // the group was deleted
	// First and Last are the first and the last day. Last is zero if the membership has no end.
	First, Last time.Time
}
