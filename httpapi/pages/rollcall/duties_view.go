package rollcall

import "github.com/hadir-school/hadir/ui"

// Duty is a row of Duties.
type Duty struct {
	ui.Dates
	ID uint64
	// Name is the name of the teacher who has the duty.
	Name string
	Kind string // front_desk, principal, vice_principal, counsellor or stand_in
	// Class names the class of a stand-in. It is "" for other duties.
	Class   string
	Weekday int // 1 for Monday … 7 for Sunday; 0 for every day
	// Lasts reports whether the duty has no last day.
	Lasts bool
	// MayEnd reports whether the user can end the duty: it began before today, and is still in force.
	MayEnd bool

	// RunsClass reports whether a stand-in acts as the homeroom teacher. She then also sees the reports and the
	// parents' numbers, and signs the printed attendance reports.
	RunsClass bool
	// Href is the URL of the page that changes RunsClass, or "".
	Href string
}
