package schoolday

import (
	"net/url"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file converts dates and school hours between their stored form, the views and form fields. For example, a
// session starts at 07:00, tolerates 10 minutes of lateness, counts a missing person as absent from 08:00, and ends at
// 13:00.

// DatesView converts a range of dates for display. The zero value stays zero.
func DatesView(d attendance.Dates) ui.Dates {
	if d == (attendance.Dates{}) {
		return ui.Dates{}
	}
	return ui.Dates{First: d.First.Time(), Last: d.Last.Time()}
}

// HoursView converts the hours of a day's sessions for display.
func HoursView(sessions []attendance.Hours) (all []Hours) {
	for _, h := range sessions {
		all = append(all, Hours{
			Start: page.WallTime(h.Start), LateFrom: page.WallTime(h.LateFrom()),
			AbsentFrom: page.WallTime(h.AbsentFrom),
			End:        page.WallTime(h.End),
		})
	}
	return all
}

// OnWeekday returns the name of a field for one weekday, such as end.4.
func OnWeekday(field string, weekday int) string { return field + "." + strconv.Itoa(weekday) }

// HoursValues returns the fields of a form for a session.
func HoursValues(h attendance.Hours) url.Values {
	return url.Values{
		"start": {h.Start.String()}, "tolerance": {strconv.Itoa(int(h.Tolerance))},
		"absent_from": {h.AbsentFrom.OnClock().String()}, "end": {h.End.OnClock().String()},
		ShownField: {ShownValue(h)},
	}
}

// HoursForm returns the fields that HoursValues names as a facts.Form, which parses and validates them. It takes the
// end from endField.
func HoursForm(v url.Values, endField string) facts.Form {
	return facts.Form{
		"start": v.Get("start"), "tolerance": v.Get("tolerance"), "absent_from": v.Get("absent_from"),
		"end": v.Get(endField),
	}
}

// ReadMoment reads a field of the type datetime-local, in the time zone of the school.
func ReadMoment(r *page.Request, in *page.Form, field string) (attendance.Millis, error) {
	zone, err := page.ReadZone(r.Request)
	if err != nil {
		return 0, err
	}
	wall, err := time.Parse(MomentLayout, in.Get(field))
	if err != nil || wall.Year() <= 1970 {
		return 0, problem.InvalidField(field, invalid.Malformed)
	}
	return attendance.Zone(zone).Instant(attendance.MillisOf(wall)), nil
}

// PathDay returns the user and the day in the request's path. An invalid date results in the problem "not found".
func PathDay(r *page.Request) (user uint64, day attendance.Day, err error) {
	if day, err = attendance.ParseDay(r.Var("date")); err != nil || attendance.CheckDay("date", day) != nil {
		return 0, 0, problem.NotFound("A day is named like 2026-11-23.")
	}
	user, err = r.PathID()
	return user, day, err
}
