package person

import (
	"net/url"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// SuccessorQuestion asks who is to have a class whose teacher stays at the school after all.
type SuccessorQuestion struct {
	ui.Inputs
	Class            string
	Since            time.Time // the successor's first day
	Stays, Successor ui.Choice

	Action, Back string
	Fields       url.Values // the form that was sent
	Field        string     // name of the answer
}
