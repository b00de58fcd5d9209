package admin

import (
	"cmp"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
)

// All forms for weekly hours use the same fields for a break. break_start and break_end set the usual break, which
// applies on every day whose sessions contain it. A suffix sets a different break for one weekday: break_start.4 and
// break_end.4 are for Friday.
const (
	breakStart = "break_start"
	breakEnd   = "break_end"
)

// readBreaks returns each weekday's break from a form. It returns an error for a break that is outside the sessions of
// all days to which it could apply.
func readBreaks(v url.Values, week attendance.Week) (all attendance.Breaks, err error) {
	for i, sessions := range week {
		if all[i], err = readBreak(v, breakStart, breakEnd, sessions); err != nil {
			return all, err
		}
	}
	if v.Get(breakStart) != "" && all == (attendance.Breaks{}) {
		return all, invalid.New(breakEnd, invalid.OutOfRange)
	}

	// A weekday's own fields replace the usual break.
	for i, sessions := range week {
		start, end := schoolday.OnWeekday(breakStart, i), schoolday.OnWeekday(breakEnd, i)
		if v.Get(start)+v.Get(end) == "" || len(sessions) == 0 {
			continue
		}
		if all[i], err = readBreak(v, start, end, sessions); err != nil {
			return all, err
		}
		if all[i] == (attendance.Break{}) {
			return all, invalid.New(end, invalid.OutOfRange)
		}
	}
	return all, nil
}

// readBreak returns the break that two fields describe. It returns the zero Break if the fields are empty or the
// sessions do not contain the break.
func readBreak(v url.Values, startField, endField string, sessions []attendance.Hours) (attendance.Break, error) {
	start, hasStart := attendance.ParseTypedMinute(v.Get(startField))
	end, hasEnd := attendance.ParseTypedMinute(v.Get(endField))
	switch {
	case v.Get(startField)+v.Get(endField) == "":
		return attendance.Break{}, nil
	case !hasStart:
		return attendance.Break{}, invalid.New(startField, invalid.NotMinute)
	case !hasEnd:
		return attendance.Break{}, invalid.New(endField, invalid.NotMinute)
	}
	return attendance.BreakAmong(sessions, start, end).Within(sessions), nil
}

// setBreaks fills the form's fields with the breaks of one version of the weekly hours. It is the inverse of
// readBreaks.
func setBreaks(v url.Values, version attendance.Version) {
	set := func(start, end string, b attendance.Break) {
		if b != (attendance.Break{}) {
			v.Set(start, b.Start.OnClock().String())
			v.Set(end, b.End.OnClock().String())
		}
	}

	usual := usualBreak(version)
	set(breakStart, breakEnd, usual)
	for i, b := range version.Breaks {
		if b != usual {
			set(schoolday.OnWeekday(breakStart, i), schoolday.OnWeekday(breakEnd, i), b)
		}
	}
}

// usualBreak returns the break for the fields without a suffix: the first break of the week. It returns the zero Break
// if that break would also fit a day that has no break, because saving the form would add it to that day.
func usualBreak(version attendance.Version) (usual attendance.Break) {
	for _, b := range version.Breaks {
		usual = cmp.Or(usual, b)
	}
	for i, sessions := range version.Week {
		typed := attendance.BreakAmong(sessions, usual.Start.OnClock(), usual.End.OnClock())
		if version.Breaks[i] == (attendance.Break{}) && typed.Within(sessions) != (attendance.Break{}) {
			return attendance.Break{}
		}
	}
	return usual
}
