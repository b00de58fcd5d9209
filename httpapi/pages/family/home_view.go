package family

import (
	"slices"

	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/ui"
)

// FamilyHome is the page with the children that a guardian's phone is linked to.
type FamilyHome struct {
	ui.Inputs
	FamilyLive
	Cards []FamilyCard
	// Sheet is the dialog that reports an absence. It is nil while the dialog is closed.
	Sheet *leave.LeaveSheet
	// OffersKey reports whether the guardian can ask the school to send a one-time link to their phone number.
	OffersKey bool
}

// FamilyCard is a child on FamilyHome.
type FamilyCard struct {
	FamilyToday
	Week []FamilyDay // the last school days
	// Requests lists the requests for leave for today or later.
	Requests []FamilyRequest

	Coming []leave.ComingDay // the next school days without leave
	// Chosen is the index in Coming of the day for which the guardian most likely reports an absence.
	Chosen int
	// Continued is the attendance code of a request that ends just before the chosen day, or "". For example, a child
	// was reported sick until Monday. One button then reports the child sick for Tuesday too.
	Continued ui.Code
}

// Next returns the chosen day.
func (c FamilyCard) Next() leave.ComingDay { return c.Coming[c.Chosen] }

// LastObjectable returns the latest day of Week with an absence or a lateness, or nil.
func (c FamilyCard) LastObjectable() *FamilyDay {
	for _, day := range slices.Backward(c.Week) {
		if day.Objectable() != "" {
			return &day
		}
	}
	return nil
}
