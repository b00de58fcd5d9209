package admin

import (
	"slices"

	"github.com/hadir-school/hadir/ui"
)

// People is one page of the People list.
type People struct {
	ui.Inputs
	ui.List
	// Query, Role and Active are the values of the filter form.
	Query, Role, Active string
	Classes             []ui.Choice
	Lacks               []LackFilter // buttons such as "without a card"
	Rows                []PersonRow
	// Total is the number of matching people on all pages.
	Total  int
	Action string // URL of the form with the checkboxes
	File   string // URL of the whole list as a workbook
	// HasGate reports whether pupils check in at a gate, and therefore need cards.
	HasGate bool

	IDs string // the ranges of user ids to which the list is limited; "" for everyone
}

// AdjustFrame implements [ui.FramedPage].
func (People) AdjustFrame(f *ui.Frame) { f.MarkSnapshot(true) }

// HasLeavers reports whether the page lists a deactivated person.
func (p People) HasLeavers() bool {
	return slices.ContainsFunc(p.Rows, func(r PersonRow) bool { return !r.Active && !r.Erased })
}

// LackFilter is a button that filters the list to the pupils who lack something, such as a class or a card.
type LackFilter struct {
	// Lack is what the pupils lack: "class", "phone" or "card".
	Lack  string
	Count int
	Href  string // turns the filter on, or off
	IsOn  bool
}

// PersonRow is a person in the list of people.
type PersonRow struct {
	ui.Person
	// Number is the identifier that is shown with the name, such as a pupil's school number (NIS).
	Number string
	Groups []Membership // the present and planned classes, or else the departments of a member of the staff
	// Today is the person's attendance today. It is zero if the person has no attendance code, such as present or
	// absent.
	Today ui.Member
	// Guardians lists the guardians who have a phone number.
	Guardians []ui.Guardian
	IsPicked  bool

	NoClass, NoPhone, NoCard bool // the person lacks a class, a guardian's phone number, or a card
}

// HasUsualPhones reports whether the guardians' numbers need no attention: none is missing, and each is a mobile.
func (r PersonRow) HasUsualPhones() bool {
	return !r.NoPhone && !slices.ContainsFunc(r.Guardians, func(g ui.Guardian) bool { return !g.IsMobile })
}
