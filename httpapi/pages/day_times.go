package pages

import (
	"net/url"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file converts dates and school hours between their stored form, the views and form fields. For example, it
// starts at 07:00, tolerates 10 minutes of lateness, counts a missing person as absent from 08:00, and ends at 13:00.

// wallTime returns a minute of the day as a time whose date has no meaning.
func wallTime(m attendance.Minute) time.Time { return time.Time{}.Add(time.Duration(m) * time.Minute) }

func uiDates(d attendance.Dates) ui.Dates {
	if d == (attendance.Dates{}) {
		return ui.Dates{}
	}
	return ui.Dates{First: d.First.Time(), Last: d.Last.Time()}
}

func uiHours(sessions []attendance.Hours) (all []ui.Hours) {
	for _, h := range sessions {
		all = append(all, ui.Hours{
			Start: wallTime(h.Start), LateFrom: wallTime(h.LateFrom()), AbsentFrom: wallTime(h.AbsentFrom),
			End: wallTime(h.End),
		})
	}
	return all
}

// onWeekday returns the name of a field for one weekday, such as end.4.
func onWeekday(field string, weekday int) string { return field + "." + strconv.Itoa(weekday) }

// hoursValues returns the fields of a form for a session.
func hoursValues(h attendance.Hours) url.Values {
	return url.Values{
		"start": {h.Start.String()}, "tolerance": {strconv.Itoa(int(h.Tolerance))},
		"absent_from": {h.AbsentFrom.OnClock().String()}, "end": {h.End.OnClock().String()},
		shownField: {shownValue(h)},
	}
}

// hoursForm returns the fields that hoursValues names as a facts.Form, which parses and validates them. It takes the
// end from endField.
func hoursForm(v url.Values, endField string) facts.Form {
	return facts.Form{
		"start": v.Get("start"), "tolerance": v.Get("tolerance"), "absent_from": v.Get("absent_from"),
		"end": v.Get(endField),
	}
}

// readMoment reads a field of the type datetime-local, in the time zone of the school.
func readMoment(r *request, in *form, field string) (attendance.Millis, error) {
	zone, err := readZone(r.Request)
	if err != nil {
		return 0, err
	}
	wall, err := time.Parse(ui.MomentLayout, in.text(field))
	if err != nil || wall.Year() <= 1970 {
		return 0, problem.InvalidField(field, invalid.Malformed)
	}
	return attendance.Zone(zone).Instant(attendance.MillisOf(wall)), nil
}
