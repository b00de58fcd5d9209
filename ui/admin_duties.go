package ui

import "time"

// Duties is the page that assigns duties to teachers. A duty gives further permissions, such as those of the front
// desk. A stand-in is a teacher who replaces the homeroom teacher of a class.
type Duties struct {
	Inputs
	Teachers     []Choice
	Classes      []Choice
	Vacancies    []Vacancy
	Coming, Past []Duty

	OffersRunning bool // the form can give a stand-in the homeroom teacher's tasks; false during an upgrade
}

// Duty is a row of Duties.
type Duty struct {
	Dates
	ID      uint64
	Name    string
	Kind    string // front_desk, principal, counsellor or stand_in
	Class   string // of a stand-in
	Weekday int    // 1 for Monday … 7 for Sunday; 0 for every day
	Lasts   bool   // it has no end
	MayEnd  bool   // it has begun before today, and goes on

	RunsClass bool   // of a stand-in
	Href      string // of the page that changes RunsClass; "" for none
}

// Lapse is a duty that ends without a successor.
type Lapse struct {
	Kind    string
	Weekday int
	Name    string    // of its teacher; "" if the post has had none
	Last    time.Time // zero if that teacher has left
}

// Vacancy is the form field that chooses a teacher for an unfilled duty.
type Vacancy struct {
	Lapse
	Key     string // within the names of its inputs
	From    time.Time
	Teacher string // id of the chosen one
}
