package ui

import "time"

// EarlyCutOffs lists the stored hours in which a person is absent while an arrival would still be on time.
type EarlyCutOffs struct {
	Rows []EarlyCutOff
	More int // without a row
}

// EarlyCutOff leads to the form of such hours. Its name is "" for the school's hours.
type EarlyCutOff struct {
	Link
	Since time.Time // today or later
	Hours Hours
}
