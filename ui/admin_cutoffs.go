package ui

import "time"

// EarlyCutOffs lists the stored hours whose cut-off, the time from which a person is absent, comes too early. For
// example, a person is absent from 07:10, although an arrival is on time until 07:15.
type EarlyCutOffs struct {
	Rows []EarlyCutOff
	More int // the number of further hours, which have no row
}

// EarlyCutOff leads to the form of such hours. Its name is "" for the school's hours.
type EarlyCutOff struct {
	Link
	Since time.Time // today or later
	Hours Hours
}
