package admin

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/ui"
)

// Duties is the page that assigns duties to teachers. A duty gives further permissions: for example, the teacher at the
// front desk looks after the whole school's attendance. A stand-in is a teacher who replaces the homeroom teacher of a
// class.
type Duties struct {
	ui.Inputs
	Teachers  []ui.Choice
	Classes   []ui.Choice
	Vacancies []Vacancy // the duties that need a teacher
	// Principals lists today's principals, if there are several. All but one should be vice-principals.
	Principals []rollcall.Duty
	// Coming lists the duties that are in force or begin later, and Past those that have ended.
	Coming, Past []rollcall.Duty
}

// Lapse is a duty that ends without a successor.
type Lapse struct {
	// Kind and Weekday are as in [rollcall.Duty].
	Kind    string
	Weekday int
	// Name names the teacher who had the duty last. It is "" if no teacher has had it.
	Name string
	// Last is the last day of the duty. It is zero if the teacher has left the school.
	Last time.Time
}

// Vacancy is the form field that chooses a teacher for an unfilled duty.
type Vacancy struct {
	Lapse
	// Key ends the names of the vacancy's form fields, as in teacher.KEY.
	Key string
	// From is the first day of the new duty.
	From time.Time
	// Teacher is the id of the chosen teacher.
	Teacher string
}
