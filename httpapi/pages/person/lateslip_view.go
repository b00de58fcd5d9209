package person

import (
	"cmp"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/ui"
)

// LateSlip is the printed slip that admits a late pupil to the class, with the form for the reason.
type LateSlip struct {
	ui.Inputs
	IsLocked bool // the day is in a closed month, and the user is no administrator
	frontdesk.Subject
	// Member is the pupil's attendance. It has no code if the pupil was not late.
	ui.Member
	Class  string
	Day    time.Time
	Reason string
	Nth    int  // 3 for the pupil's third late day of the month; 0 if that is unknown
	May    bool // the user may enter a reason
	Prints bool // the page opens the print dialog

	// Arrives reports whether the pupil is still recorded as missing. The form then records an arrival at about
	// Member.In.
	Arrives bool
	// Missing is the pupil's row on the front desk page, if Arrives is set.
	Missing *frontdesk.Pupil

	// IsCorrected reports whether a correction has set the pupil's attendance code, so that the arrival will not change
	// it.
	IsCorrected bool
}

// Reasons returns the usual reasons. Each selects the text latereason.REASON.
func (LateSlip) Reasons() []string {
	return []string{"traffic", "overslept", "rain", "vehicle", "family"}
}

// Chosen returns the reason that the form shows: the one that was just refused, or else the stored one.
func (s LateSlip) Chosen() string {
	return cmp.Or(s.Values.Get("reason"), s.Values.Get("text"), s.Reason)
}
