package admin

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
)

// This file converts between a week of hours and the form for a group's or a person's own hours. A day has up to two
// sessions, such as 07:00 to 12:00 and 13:00 to 16:00. In each session, an arrival is on time until the start plus the
// tolerance, and a missing person counts as absent from the cut-off ("absent from").

// sessionFields are the fields of one session in the form for a group's or a person's hours. Their names begin with the
// session's number. The usual times of session 1 are in 1.start, 1.end, 1.tolerance and 1.absent_from. For Monday
// (weekday 0), the checkbox 1.day.0 selects the day, and 1.start.0 and 1.end.0 can override the usual times.
type sessionFields struct {
	values url.Values
	number int
}

func (f sessionFields) name(field string) string { return fmt.Sprint(f.number, ".", field) }
func (f sessionFields) get(field string) string  { return f.values.Get(f.name(field)) }
func (f sessionFields) set(field, value string)  { f.values.Set(f.name(field), value) }

// wrong returns the error for an invalid value in one of the session's fields.
func (f sessionFields) wrong(field string) error {
	return invalid.New(f.name(field), invalid.OutOfRange)
}

// minute returns the time of day in a field. It returns the argument otherwise if the field is empty, and
// attendance.NoTime if the field is invalid.
func (f sessionFields) minute(field string, otherwise attendance.Minute) attendance.Minute {
	m, ok := attendance.ParseTypedMinute(f.get(field))
	switch {
	case f.get(field) == "":
		return otherwise
	case !ok || m > attendance.DayMinutes:
		return attendance.NoTime
	}
	return m
}

// times returns a session with the start and the end from two fields. An empty field takes its time from usual.
func (f sessionFields) times(startField, endField string, usual attendance.Hours) (h attendance.Hours, err error) {
	start := f.minute(startField, usual.Start)
	if start == attendance.NoTime || start == attendance.DayMinutes {
		return h, f.wrong(startField)
	}
	h = attendance.NewHours(start, attendance.EndAfter(start, f.minute(endField, usual.End.OnClock())))
	if h.Check() != nil {
		return h, f.wrong(endField)
	}
	return h, nil
}

// usual returns the session on the days without times of their own.
func (f sessionFields) usual() (attendance.Hours, error) {
	h, err := f.times("start", "end", attendance.Hours{Start: attendance.NoTime, End: attendance.NoTime})
	if err != nil {
		return h, err
	}
	tolerance, err := strconv.ParseUint(f.get("tolerance"), 10, 16)
	if err != nil {
		return h, f.wrong("tolerance")
	}
	h.Tolerance = attendance.Minute(tolerance)
	if h.Check() != nil {
		return h, f.wrong("tolerance")
	}
	h.AbsentFrom = h.During(f.minute("absent_from", h.AbsentFrom))
	if h.Check() != nil {
		return h, f.wrong("absent_from")
	}
	return h, nil
}

// addTo appends the session to its days. On a day with another start, the time "absent from" moves with it.
func (f sessionFields) addTo(week *attendance.Week) error {
	usual, err := f.usual()
	if err != nil {
		return err
	}
	var days int
	for i := range week {
		if f.get(schoolday.OnWeekday("day", i)) == "" {
			continue
		}
		h, err := f.times(schoolday.OnWeekday("start", i), schoolday.OnWeekday("end", i), usual)
		if err != nil {
			return err
		}
		h.Tolerance, h.AbsentFrom = usual.Tolerance, min(h.Start+usual.AbsentFrom-usual.Start, h.End)
		if len(week[i]) > 0 && h.Start < week[i][0].End { // The second session overlaps the first.
			return f.wrong(f.source("start", i))
		}
		week[i] = append(week[i], h)
		days++
	}
	if days == 0 {
		return f.wrong("days")
	}
	return nil
}

// source returns the name of the field that sets a weekday's start or end: the weekday's own field if it is filled in,
// and otherwise the usual field.
func (f sessionFields) source(field string, weekday int) string {
	if own := schoolday.OnWeekday(field, weekday); f.get(own) != "" {
		return own
	}
	return field
}

// readOwnWeek returns the week of the form. The second session counts if it has a start or an end.
func readOwnWeek(v url.Values) (week attendance.Week, err error) {
	last := sessionFields{v, 1}
	if err := last.addTo(&week); err != nil {
		return week, err
	}
	if second := (sessionFields{v, 2}); second.get("start")+second.get("end") != "" {
		if err := second.addTo(&week); err != nil {
			return week, err
		}
		last = second
	}
	// A session that runs past midnight must end before the next day's first session starts.
	for i, sessions := range week {
		next := week[(i+1)%len(week)]
		if len(sessions) > 0 && len(next) > 0 && sessions[len(sessions)-1].End > next[0].Start+attendance.DayMinutes {
			return week, last.wrong(last.source("end", i))
		}
	}
	return week, nil
}

// checkOwnCutOffs returns an error if a session's "absent from" time is so early that an arrival would still be on
// time. The error names the field of that session.
func checkOwnCutOffs(v url.Values, week attendance.Week) error {
	for i, sessions := range week {
		for j, h := range sessions {
			if !h.HasEarlyCutOff() {
				continue
			}
			// A day's first session comes from the fields of session 2 if session 1 is not selected for that day.
			if first := (sessionFields{v, 1}); j == 0 && first.get(schoolday.OnWeekday("day", i)) != "" {
				return first.wrong("absent_from")
			}
			return sessionFields{v, 2}.wrong("absent_from")
		}
	}
	return nil
}

// ownWeekValues is the inverse of readOwnWeek. If the week has no second session, the fields for that session default
// to the days and the tolerance of the first.
func ownWeekValues(week attendance.Week) url.Values {
	v := make(url.Values)
	first, second := sessionFields{v, 1}, sessionFields{v, 2}
	first.fill(week)
	if slices.ContainsFunc(week[:], func(sessions []attendance.Hours) bool { return len(sessions) > 1 }) {
		second.fill(week)
		return v
	}
	second.set("tolerance", first.get("tolerance"))
	for i := range week {
		second.set(schoolday.OnWeekday("day", i), first.get(schoolday.OnWeekday("day", i)))
	}
	return v
}

// fill sets the fields from a week. The first day with the session has the usual times.
func (f sessionFields) fill(week attendance.Week) {
	var usual attendance.Hours
	for i, sessions := range week {
		if len(sessions) < f.number {
			continue
		}
		h := sessions[f.number-1]
		usual = cmp.Or(usual, h)
		f.set(schoolday.OnWeekday("day", i), "on")
		if h.Start != usual.Start {
			f.set(schoolday.OnWeekday("start", i), h.Start.String())
		}
		if h.End != usual.End {
			f.set(schoolday.OnWeekday("end", i), h.End.OnClock().String())
		}
	}
	f.set("start", usual.Start.String())
	f.set("end", usual.End.OnClock().String())
	f.set("tolerance", strconv.Itoa(int(usual.Tolerance)))
	// The field for the cut-off stays empty if it has the default time.
	if usual.AbsentFrom != attendance.NewHours(usual.Start, usual.End).AbsentFrom {
		f.set("absent_from", usual.AbsentFrom.OnClock().String())
		f.set(schoolday.ShownField, schoolday.ShownValue(usual))
	}
}
