package machines

import (
	"cmp"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file estimates how wrong a machine's clock was, so that an administrator can be offered a time correction. A
// line is one check-in in the machine's log, and a connected machine sends each line at once. If a line dated 13:45
// arrives at 06:45, the clock is seven hours ahead.

const (
	minute attendance.Millis = 60_000
	// clockTolerance is the largest difference between a line's time and its arrival at the server that counts as a
	// correct clock.
	clockTolerance = 2 * minute
	// uploadGap is the longest pause between two requests of the same upload.
	uploadGap attendance.Millis = 10_000
	// MaxShift bounds a time correction, in minutes. It is enough for a clock that shows 1970.
	MaxShift = 100 * 366 * 24 * 60
)

// Minutes returns an offset in whole minutes, rounded.
func Minutes(offset attendance.Millis) int {
	return int(offset.Duration().Round(time.Minute) / time.Minute)
}

// Episode is an interval during which a machine's clock was wrong by the same amount.
type Episode struct {
	Since, Until attendance.Millis // when its first and its last line were received
	Lines        int
	// Newest is the line that is dated furthest ahead of the time at which it was received. If it was sent at once, it
	// shows the offset.
	Newest Line
}

// Offset returns how far the clock was ahead, at least. It is negative for a clock that was behind.
func (e Episode) Offset() attendance.Millis { return e.Newest.At - e.Newest.Received }

func (e *Episode) add(other Episode) {
	e.Until = other.Until
	e.Lines += other.Lines
	if other.Offset() > e.Offset() {
		e.Newest = other.Newest
	}
}

// Episodes groups lines with a wrong time into episodes, the earliest first. It groups the lines into uploads by their
// time of receipt, and then joins consecutive uploads that show the same offset.
func Episodes(lines []Line) []Episode {
	var single []Episode
	for _, l := range lines {
		single = append(single, Episode{Since: l.Received, Until: l.Received, Lines: 1, Newest: l})
	}
	slices.SortFunc(single, func(a, b Episode) int { return cmp.Compare(a.Since, b.Since) })
	uploads := join(single, func(a, b Episode) bool { return b.Since-a.Until <= uploadGap })
	return join(uploads, func(a, b Episode) bool { return isSmall(a.Offset() - b.Offset()) })
}

// isSmall reports whether an offset is within the tolerance of a correct clock.
func isSmall(offset attendance.Millis) bool { return offset.Abs() <= clockTolerance }

// join merges the neighbours that belong together.
func join(all []Episode, together func(a, b Episode) bool) (joined []Episode) {
	for _, e := range all {
		if last := len(joined) - 1; last >= 0 && together(joined[last], e) {
			joined[last].add(e)
		} else {
			joined = append(joined, e)
		}
	}
	return joined
}
