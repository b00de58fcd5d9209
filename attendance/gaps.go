package attendance

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// MaxGaps limits the gaps of a note.
const MaxGaps = 9

// gapLen is the length of an encoded gap: its Since and its Until, each as four bytes in big-endian order.
const gapLen = 8

// Gaps are the days that a [Note] leaves out between its first and its last day. For example, one letter excuses Monday
// and Thursday, and Tuesday and Wednesday are a gap. The zero value has no days.
//
// The gaps are encoded as a string, so that notes can be compared with ==. Use [Note.WithDates] to change the dates of
// a note that may have gaps.
type Gaps string

// DatesOf returns the dates and the gaps of a note for exactly the given days, which must not be empty.
func DatesOf(days ...Day) (Dates, Gaps) {
	days = slices.Sorted(slices.Values(days))
	var gaps Gaps
	for i, day := range days[1:] {
		gaps = gaps.With(DayRange{days[i] + 1, day})
	}
	return Dates{days[0], days[len(days)-1]}, gaps
}

// With returns g with a gap that follows its other gaps. An empty gap adds nothing.
func (g Gaps) With(gap DayRange) Gaps {
	if gap.IsEmpty() {
		return g
	}
	encoded := binary.BigEndian.AppendUint32([]byte(g), uint32(gap.Since))
	return Gaps(binary.BigEndian.AppendUint32(encoded, uint32(gap.Until)))
}

// All returns the gaps in ascending order.
func (g Gaps) All() iter.Seq[DayRange] {
	dayAt := func(i int) Day { return Day(binary.BigEndian.Uint32([]byte(g[i : i+gapLen/2]))) }
	return func(yield func(DayRange) bool) {
		for i := 0; i+gapLen <= len(g); i += gapLen {
			if !yield(DayRange{dayAt(i), dayAt(i + gapLen/2)}) {
				return
			}
		}
	}
}

// check returns an error unless the gaps are ascending ranges of valid days, with a day between any two of them.
func (g Gaps) check() error {
	if len(g)%gapLen != 0 || len(g) > MaxGaps*gapLen {
		return invalid.New("gaps", invalid.OutOfRange)
	}

	var previous DayRange
	for gap := range g.All() {
		if gap.IsEmpty() || gap.Since <= previous.Until || gap.Until >= Forever {
			return invalid.New("gaps", invalid.OutOfRange)
		}
		previous = gap
	}
	return nil
}

// Includes reports whether a day is one of the note's days. Unlike n.Days().Has, it excludes the gaps.
func (n Note) Includes(day Day) bool {
	if !n.Days().Has(day) {
		return false
	}
	for gap := range n.Gaps.All() {
		if gap.Has(day) {
			return false
		}
	}
	return true
}

// Runs returns the days of the note, without its gaps.
func (n Note) Runs() DaySet {
	return DaySet{n.Days()}.Minus(slices.Collect(n.Gaps.All()))
}

// WithDates returns n with other dates, and without the gaps outside them. So a note includes each day that it gains.
// For example, a note for Monday and Thursday is shortened to Monday. If it is later extended to Tuesday, it includes
// Tuesday.
func (n Note) WithDates(dates Dates) Note {
	var kept Gaps
	for gap := range n.Gaps.All() {
		kept = kept.With(gap.Within(dates.Days()))
	}
	n.Dates, n.Gaps = dates, kept
	return n
}

// checkGaps returns an error unless the gaps are valid, and leave the note at least one day.
func (n Note) checkGaps() error {
	if n.Gaps == "" {
		return nil
	}
	if err := n.Gaps.check(); err != nil {
		return err
	}
	if len(n.Runs()) == 0 {
		return invalid.New("first", invalid.Conflict, "gaps")
	}
	return nil
}
