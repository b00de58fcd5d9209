package ui

import "time"

// EarlierTotals is the form with which a teacher copies the totals of a class from the paper register. A school that
// starts to use hadir in mid-semester needs them for its report cards.
type EarlierTotals struct {
	Inputs
	Class          string
	First          time.Time // of the semester
	Last           time.Time // the last day of most rows
	Rows           []EarlierRow
	Action, Delete string // URLs of the forms; Delete is "" while nothing is stored
	ReportCard     string // URL
}

// IsFirst reports whether the class has no totals yet. Then the form confirms every row, even an empty one.
func (e EarlierTotals) IsFirst() bool { return e.Delete == "" }

// EarlierRow is a pupil in that form.
type EarlierRow struct {
	ID         uint64
	Name       string
	Last       time.Time
	Fields     []EarlierField
	SchoolDays int
	IsWrong    bool

	StoredLast  time.Time // zero without stored totals
	IsOpen      bool      // the stored totals, if any, end before Last
	IsConfirmed bool      // in the form that was refused
}

// EarlierField is the number of days with one attendance code.
type EarlierField struct {
	Code         Code
	Value, Shown string // Shown was stored when the form was opened.
}

// EarlierNotice is the notice above a report card whose period begins before attendance was counted. It links to the
// form for earlier totals, which teachers copy from the paper register.
type EarlierNotice struct {
	Later    string // a sentence that names the pupils who are counted from a later day than their class; "" for none
	Included string // a sentence that states which earlier totals the report includes or omits; "" for none
	Form     string // the URL of the form; "" unless the user may enter totals
}
