package ui

import "time"

// Duties is the page that assigns duties to teachers. A duty gives further permissions: for example, the teacher at the
// front desk looks after the whole school's attendance. A stand-in is a teacher who replaces the homeroom teacher of a
// class.
type Duties struct {
	Inputs
	Teachers  []Choice
	Classes   []Choice
	Vacancies []Vacancy // the duties that need a teacher
	// Principals lists today's principals, if there are several. All but one should be vice-principals.
	Principals []Duty
	// Coming lists the duties that are in force or begin later, and Past those that have ended.
	Coming, Past []Duty
}

// Duty is a row of Duties.
type Duty struct {
	Dates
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

// Lapse is a duty that ends without a successor.
type Lapse struct {
	// Kind and Weekday are as in [Duty].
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
