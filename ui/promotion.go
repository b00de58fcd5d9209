package ui

import "time"

// Promotion is the page that promotes classes for a new school year.
type Promotion struct {
	Inputs
	Classes    []AdminGroup
	Targets    map[uint64]string // id of the next class by class; "0" for graduates
	On, Who    string            // values in the form: the day, and the pupils who stay
	Again      bool              // value in the form
	SomeStayed bool              // the form has left out pupils who move up on another day
	Matches    []Match
	Recent     []Promoted

	Graduates int // number of those who have left, and are still active
}

// Promoted is a promotion that can be undone.
type Promoted struct {
	ID       uint64 // of the old class
	From, To string // names; To is "" for graduates
	On       time.Time
	Pupils   int
}
