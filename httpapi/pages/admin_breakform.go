package pages

import (
	"cmp"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

// The forms of hours share the fields of a break: break_start and break_end for all days that contain it, and
// break_start.4 and break_end.4 for another one on Friday.
const (
	breakStart = "break_start"
	breakEnd   = "break_end"
)

// readBreaks returns the breaks of a form for its week. A break that no day contains is an error.
func readBreaks(v url.Values, week attendance.Week) (all attendance.Breaks, err error) {
	for i, sessions := range week {
		if all[i], err = readBreak(v, breakStart, breakEnd, sessions); err != nil {
			return all, err
		}
	}
	if v.Get(breakStart) != "" && all == (attendance.Breaks{}) {
		return all, invalid.New(breakEnd, invalid.OutOfRange)
	}

	for i, sessions := range week {
		start, end := onWeekday(breakStart, i), onWeekday(breakEnd, i)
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

// readBreak returns the break in two fields, or none if they are empty or the sessions do not contain it.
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

// setBreaks is the inverse of readBreaks. The first break is the usual one, unless a day without a break contains it.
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
			set(onWeekday(breakStart, i), onWeekday(breakEnd, i), b)
		}
	}
}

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
