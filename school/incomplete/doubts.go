package incomplete

import "github.com/hadir-school/hadir/attendance"

// Shifted describes the days that pending time corrections affect. A time correction would move the check-ins that a
// wrong clock has dated, so the attendance of these days is unreliable until a person decides on it.
type Shifted struct {
	Days     attendance.DaySet
	HasToday bool // today is among the days
}

// Doubts is a snapshot of the reasons why check-ins may be missing, so that a page can warn that a pupil shown as
// absent may have arrived. A caller takes it before a read, and selects the days afterwards.
type Doubts struct {
	AllDays Reasons // the reasons that apply to every day, such as an unreachable node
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
