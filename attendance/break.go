package attendance

import "github.com/hadir-school/hadir/attendance/invalid"

// A timesheet must not count the lunch break as work: a teacher who stays from 07:00 to 15:00, with a break from 12:00
// to 13:00, has worked seven hours. This file finds the break of a day, and deducts it.
//
// A stay lasts from an arrival to the next departure.

// Break is a part of the day that is deducted from the hours worked. It does not affect attendance codes. The zero
// value means no break.
type Break struct{ Start, End Minute }

// Breaks contains the break of each weekday, Monday first.
type Breaks [7]Break

// BreakAmong converts two clock times to a break on a day with the given sessions. For example, in a session from 22:00
// to 06:00, 01:00–01:30 becomes 25:00–25:30.
func BreakAmong(sessions []Hours, start, end Minute) Break {
	day := Extent(sessions)
	return Break{day.During(start), day.During(end)}
}

// Extent returns the hours from the start of the first session to the end of the last. It returns the zero value if
// there are no sessions.
func Extent(sessions []Hours) Hours {
	if len(sessions) == 0 {
		return Hours{}
	}
	return Hours{Start: sessions[0].Start, End: sessions[len(sessions)-1].End}
}

// Within returns b if it lies entirely within the [Extent] of the sessions, and the zero value otherwise. For example,
// a break from 12:00 to 13:00 does not apply on a Friday that ends at 11:00 or at 12:30.
func (b Break) Within(sessions []Hours) Break {
	if day := Extent(sessions); day.Start <= b.Start && b.Start < b.End && b.End <= day.End {
		return b
	}
	return Break{}
}

// Within applies [Break.Within] to each day of the week.
func (all Breaks) Within(week Week) Breaks {
	for i, b := range all {
		all[i] = b.Within(week[i])
	}
	return all
}

func (v *Version) checkBreaks() error {
	if v.Breaks != v.Breaks.Within(v.Week) {
		return invalid.New("breaks", invalid.OutOfRange)
	}
	return nil
}

// Break returns the break on a day of the person whose data f holds. On a special day, which has other hours than the
// weekly schedule, the weekday's usual break applies if it lies within those hours.
func (f *EvalInput) Break(day Day) Break {
	v := f.Version(day)
	if v == nil {
		return Break{}
	}
	return v.Breaks[day.Weekday()].Within(f.Sessions(day))
}

// deductBreak sets Work.Break in each of a day's sessions. It deducts the part of the scheduled break, pause, that the
// person spent at school.
//
// An absence between two stays that overlaps or adjoins the break counts as break taken, so that no break is deducted
// twice. With a break from 12:00 to 13:00, a person who is out from 12:30 to 13:15 has taken 45 minutes, so only 15
// more are deducted. An errand at 09:00 does not count as a break. For a person who goes home at 12:20, 20 minutes are
// deducted.
func deductBreak(all []Work, pause Span) {
	// First compute due, the time to deduct. leftAt is the end of the previous stay, or 0 before the first stay.
	var due, leftAt Millis
	for _, w := range all {
		for _, stay := range w.Stays {
			due += stay.overlap(pause)
			if away := (Span{leftAt, stay.From}); leftAt != 0 && away.From <= pause.Until && pause.From <= away.Until {
				// The absence before this stay touches the break. Its part outside the break is break already taken.
				due -= away.Until - away.From - away.overlap(pause)
			}
			leftAt = stay.Until
		}
	}

	// Then deduct due from the stays that overlap the break, the earliest first.
	for i, w := range all {
		for _, stay := range w.Stays {
			part := max(0, min(due, stay.overlap(pause)))
			all[i].Break += Minute(part / minuteMillis)
			due -= part
		}
	}
}

// overlap returns the length of the time that two spans share.
func (s Span) overlap(other Span) Millis {
	return max(0, min(s.Until, other.Until)-max(s.From, other.From))
}
