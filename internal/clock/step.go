package clock

import (
	"time"
	"unsafe"
)

// Step returns t as if the wall clock had been set ahead by d. It keeps the monotonic reading, so a duration measured
// across the step stays correct. Step needs package unsafe, because time.Time.Add moves both readings.
func Step(t time.Time, d time.Duration) time.Time {
	if d == 0 {
		return t
	}
	shown := t.Add(d)
	from, to := (*reading)(unsafe.Pointer(&t)), (*reading)(unsafe.Pointer(&shown))
	if from.wall&to.wall&hasMonotonic != 0 {
		to.monotonic = from.monotonic
	}
	return shown
}

// reading is the layout of time.Time with a monotonic reading. TestStepKeepsDurations fails if Go changes it.
type reading struct {
	wall      uint64
	monotonic int64
	_         *time.Location
}

// hasMonotonic is the bit of reading.wall that is set if the time has a monotonic reading.
const hasMonotonic = 1 << 63
