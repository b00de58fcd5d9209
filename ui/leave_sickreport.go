package ui

import "time"

// SickReport is the short form with which a member of the staff reports sick.
type SickReport struct {
	Inputs
	Days    []ComingDay
	Chosen  string    // the value of one of the days
	Covered time.Time // the first day that is left out because it has leave; zero for none
}
