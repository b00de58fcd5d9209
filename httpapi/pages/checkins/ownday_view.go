package checkins

import (
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
)

// OwnDay is the line on a teacher's home page about her own attendance today. She need not check in: saving a class's
// roll call at school also makes her present.
type OwnDay struct {
	IsKept bool // the school records staff attendance; otherwise the line only offers to report sick

	In, Out time.Time // her arrival and departure; zero for none

	// Roll is the roll call that made her present, or nil. It has no time if she saved it after school hours.
	Roll         *rollcall.Seen
	WasElsewhere bool // she has saved a roll call away from school, and has not come since

	Offer string // "in" or "out": the check-in that the line offers; "" for none
	// Key is the idempotency key of the form for that check-in.
	Key           string
	NeedsEvidence bool // the button opens the check-in page, which adds a location or the gate's code
}
