package person

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// PersonAccount is the part of a person's page that only administrators see.
type PersonAccount struct {
	admin.PersonForm
	// Strays has an entry for each planned promotion (the move of a class to the next year) whose class the person has
	// joined or left since it was planned.
	Strays           []admin.Stray
	Created, Updated time.Time
	Groups           []admin.Membership
	// Offers suggests classes whose cards and guardian links, the secret URLs for parents, should be replaced.
	Offers  family.ReplaceOffers
	Classes []admin.AdminGroup
	// Class and On are the values in the form that moves a pupil: the new class, and the first day in it.
	Class, On string

	// Leaving is the form that deactivates the person.
	Leaving schoolday.Leaving
	// UndoRemoval takes back the removal of a person who was entered by mistake.
	UndoRemoval ui.Undo
	// Duplicates lists the removed entries with the same name or number, for the form that erases the person.
	Duplicates []ui.Person
	// Cancelled contains the plans that were dropped because the pupil has just been moved to another class. It is nil
	// if no plans were dropped.
	Cancelled *Plans
}

// CurrentClass returns the pupil's present class, or nil.
func (a PersonAccount) CurrentClass() *admin.Membership {
	for _, m := range a.Groups {
		if m.Current && m.Kind == "class" && m.As == "member" {
			return &m
		}
	}
	return nil
}

// Plans contains a pupil's future classes and last day at school.
type Plans struct {
	Classes []admin.Membership
	LastDay time.Time // zero for none
}
