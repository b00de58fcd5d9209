package ui

import "time"

// OwnDay is the line about a teacher's own attendance. Saving a roll call at school also makes her present.
type OwnDay struct {
	IsKept bool // the school keeps the attendance of its staff; if not, the line only offers the sick report

	In, Out time.Time // zero for none

	// Roll is the roll call that made her present, or nil. It has no time if she saved it after school hours.
	Roll         *Seen
	WasElsewhere bool // she has saved a roll call from outside, and has not come since

	Offer string // "in" or "out": the check-in that the line offers; "" for none
	// Key is the idempotency key of the form for that check-in.
	Key           string
	NeedsEvidence bool // the button opens the check-in page, whose JavaScript adds a place or a gate code
}
