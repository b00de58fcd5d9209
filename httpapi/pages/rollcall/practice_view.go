package rollcall

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// ComingClass is a class whose attendance is not counted yet, because its first day is still to come.
type ComingClass struct {
	ID   uint64
	Name string
	// First is the class's first day. It is zero while the school has yet to choose it.
	First  time.Time
	Pupils []string // names

	MayPractise bool
}

// Practice is the form of a roll call that stores nothing. A teacher uses it to try the roll call before the class's
// first day.
type Practice struct {
	ui.Inputs
	RollForm
	Class   ComingClass
	IsSaved bool // the page shows what the roll call would have stored
}
