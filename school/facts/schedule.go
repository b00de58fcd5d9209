package facts

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
)

// schedules defines the API for weekly schedules. A schedule has versions, each of which applies from a date on. For
// each weekday, a version lists the sessions and at most one break.
var schedules = Kind{
	Of:         attendance.ScheduleFact,
	Collection: "schedules",
	Permissions: Permissions{
		List:   access.SignedIn,
		Get:    access.SignedIn,
		Create: access.Admins,
		Change: access.Admins,
		Delete: access.Admins,
	},
	read: readSchedule,
}

// readSchedule reads a new name, a new version, or both. If the request omits the field breaks, the new version
// inherits the breaks that applied on its first day, as far as they lie within its hours. An API client that is unaware
// of breaks therefore preserves them.
func readSchedule(r reader, old attendance.Content) attendance.Content {
	before := as[attendance.Schedule](old)
	s := attendance.Schedule{Name: before.Name}
	r.text("name", &s.Name)
	since, hasSince := r.Day("since")
	week, hasWeek := r.Raw("week")
	breaks, hasBreaks := r.Raw("breaks")
	if !r.isNew && !hasSince && !hasWeek && !hasBreaks {
		return s // The request only renames the schedule.
	}
	r.Require("since", hasSince)
	r.Require("week", hasWeek)

	v := attendance.Version{Since: since}
	for i, day := range r.weekdays("week", week) {
		v.Week[i] = r.sessions(fmt.Sprintf("week[%d]", i), day)
	}
	if hasBreaks {
		for i, day := range r.weekdays("breaks", breaks) {
			v.Breaks[i] = r.breakAmong(v.Week[i], fmt.Sprintf("breaks[%d]", i), day)
		}
	} else if usual := before.On(since); usual != nil {
		v.Breaks = usual.Breaks.Within(v.Week)
	}
	s.Versions = []attendance.Version{v}
	return s
}

// weekdays returns the seven items of a list, or nil if it is invalid.
func (r reader) weekdays(field string, raw json.RawMessage) (days []json.RawMessage) {
	if json.Unmarshal(raw, &days) != nil || len(days) != len(attendance.Week{}) {
		r.Check(invalid.New(field, invalid.NotWeek))
		return nil
	}
	return days
}

// breakAmong reads the break of one day, which the API represents as a list of at most one item. The break must lie
// between the start of the day's first session and the end of its last.
func (r reader) breakAmong(sessions []attendance.Hours, field string, raw json.RawMessage) (b attendance.Break) {
	r.Objects(field, raw, 1, func(in *input.Body) error {
		item := reader{Body: in}
		item.Require("start", item.minute("start", &b.Start))
		item.Require("end", item.minute("end", &b.End))
		if err := in.Done(); err != nil {
			return err
		}

		b = attendance.BreakAmong(sessions, b.Start, b.End).Within(sessions)
		if b == (attendance.Break{}) {
			return invalid.New("end", invalid.OutOfRange)
		}
		return nil
	})
	return b
}

// sessions reads the sessions of one day.
func (r reader) sessions(field string, raw json.RawMessage) (sessions []attendance.Hours) {
	r.Objects(field, raw, attendance.MaxSessions, func(in *input.Body) error {
		h := reader{Body: in}.hours()
		sessions = append(sessions, h)
		return cmp.Or(in.Done(), h.Check())
	})
	return sessions
}

// hours reads one session. An end before the start means the next day, as in 22:00 to 06:00.
func (r reader) hours() attendance.Hours {
	var start, end attendance.Minute
	r.Require("start", r.minute("start", &start))
	r.Require("end", r.minute("end", &end))
	h := attendance.NewHours(start, attendance.EndAfter(start, end))
	r.minute("absent_from", &h.AbsentFrom)
	h.AbsentFrom = h.During(h.AbsentFrom)
	r.minutes("tolerance", &h.Tolerance)
	r.minutes("early_tolerance", &h.EarlyTolerance)
	r.minutes("opens", &h.Opens)
	r.minutes("closes", &h.Closes)
	return h
}

// minutes reads a number of minutes, such as a tolerance of 15.
func (r reader) minutes(field string, to *attendance.Minute) {
	if n, ok := r.Int(field, -int(attendance.DayMinutes), int(attendance.DayMinutes)); ok {
		*to = attendance.Minute(n)
	}
}

// minute reads a time of day, such as "07:30", and reports whether the field is present.
func (r reader) minute(field string, to *attendance.Minute) bool {
	return parse(r, to, attendance.ParseMinute, invalid.New(field, invalid.NotMinute))
}
