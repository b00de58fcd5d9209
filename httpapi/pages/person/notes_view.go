package person

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// PermitSlip is the printed permit with which a person leaves school.
type PermitSlip struct {
	ui.Inputs
	Note        schoolday.Note
	Name, Class string
	Day         time.Time
	Back        string // path of the person's day
	// Valid reports whether the entry of leave (Note) is approved, and is about a departure.
	Valid bool
}
