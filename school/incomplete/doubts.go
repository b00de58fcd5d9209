package incomplete

import "github.com/hadir-school/hadir/attendance"

// Shifted describes the days that pending time corrections affect.
type Shifted struct {
	Days     attendance.DaySet
	HasToday bool
}

// Doubts is a snapshot of the reasons for all days. A caller takes it before a read, and selects the days afterwards.
type Doubts struct {
	AllDays Reasons
	Shifted Shifted
}

// On returns why check-ins may be missing from any day of a range.
func (d Doubts) On(days attendance.DayRange) Reasons {
	if d.Shifted.Days.Overlaps(days) {
		return d.AllDays | WrongTime
	}
	return d.AllDays
}

// Today returns why check-ins may be missing from the current day.
func (d Doubts) Today() Reasons {
	if d.Shifted.HasToday {
		return d.AllDays | WrongTime
	}
	return d.AllDays
}
