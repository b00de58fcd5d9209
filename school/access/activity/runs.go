package activity

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// maxRuns is the number of runs that a node keeps for each device. It covers a month of daily switching off.
const maxRuns = 32

// Run is an interval in which a device is known to have worked: it called regularly, or has reported so.
type Run struct {
	From, Until attendance.Millis
	Cause       Cause // of the silence before From
}

// Cause is what a node knows about the silence before a run. If nodes disagree, the higher value applies.
type Cause uint8

// Cause values. They are stored, and sent between nodes.
const (
	NodeWasOff   Cause = 0 // The device called as soon as the node had started.
	UnknownCause Cause = 1
	DeviceWasOff Cause = 2 // The device has reported its start.
)

// Runs contains the runs of one device, ascending. More than [MaxGap] lies between two runs.
type Runs []Run

// With returns the union of the runs and some more. It leaves its arguments unchanged.
func (all Runs) With(more ...Run) (union Runs) {
	sorted := slices.Concat(all, more)
	slices.SortFunc(sorted, func(a, b Run) int { return cmp.Compare(a.From, b.From) })
	for _, r := range sorted {
		if len(union) == 0 || r.From-union[len(union)-1].Until > MaxGap {
			union = append(union, r)
			continue
		}

		last := &union[len(union)-1]
		last.Until = max(last.Until, r.Until)
		if r.From-last.From <= MaxGap { // Both runs end the same silence.
			last.Cause = max(last.Cause, r.Cause)
		}
	}
	return union[max(0, len(union)-maxRuns):]
}

// Knows reports whether the runs reach back to a time, so that a silence at that time would be known.
func (all Runs) Knows(t attendance.Millis) bool { return len(all) > 0 && all[0].From <= t }

// until returns the parts of the runs up to a time.
func (all Runs) until(t attendance.Millis) (kept Runs) {
	for _, r := range all {
		if r.From <= t {
			r.Until = min(r.Until, t)
			kept = append(kept, r)
		}
	}
	return kept
}
