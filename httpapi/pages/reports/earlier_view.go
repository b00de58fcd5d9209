package reports

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// EarlierTotals is the form with which a teacher copies the totals of a class from the paper register. A school that
// starts to use hadir in mid-semester needs them for its report cards. A total is a pupil's number of days with one
// attendance code, such as sick or absent.
type EarlierTotals struct {
	ui.Inputs
	Class string
	// First is the first day of the semester.
	First time.Time
	// Last is the last day that the totals cover in most rows.
	Last           time.Time
	Rows           []EarlierRow
	Action, Delete string // URLs of the forms; Delete is "" while nothing is stored
	// ReportCard is the URL of the totals for the report cards.
	ReportCard string
}

// IsFirst reports whether the class has no totals yet. Then the form confirms every row, even an empty one.
func (e EarlierTotals) IsFirst() bool { return e.Delete == "" }

// EarlierRow is one pupil's row in EarlierTotals.
type EarlierRow struct {
	ID   uint64
	Name string
	// Last is the last day that the pupil's totals cover.
	Last       time.Time
	Fields     []EarlierField
	SchoolDays int
	IsWrong    bool

	// StoredLast is the last day that the stored totals cover. It is zero if no totals are stored.
	StoredLast time.Time
	// IsOpen reports whether the row still needs totals: none are stored, or the stored totals end before Last.
	IsOpen bool
	// IsConfirmed reports whether the user had confirmed the row in a form that the server has refused.
	IsConfirmed bool
}

// EarlierField is the number of days with one attendance code.
type EarlierField struct {
	Code ui.Code
	// Value is the number in the field. Shown is the number that was stored when the form was opened.
	Value, Shown string
}

// EarlierNotice is the notice above a report card whose period begins before attendance was counted. It links to the
// form for earlier totals, which teachers copy from the paper register.
type EarlierNotice struct {
	Later    string // a sentence that names the pupils who are counted from a later day than their class; "" for none
	Included string // a sentence that states which earlier totals the report includes or omits; "" for none
	Form     string // the URL of the form; "" unless the user may enter totals
}
