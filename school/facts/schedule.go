package facts

import (
	"cmp"
	"encoding/json"
	"fmt"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access"
	"hadir/school/input"
)

var schedules = Kind{
	Of:         attendance.ScheduleFact,
	Collection: "schedules",
	Rights: Rights{
		List:   access.SignedIn,
		Get:    access.SignedIn,
		Create: access.Admins,
		Change: access.Admins,
		Delete: access.Admins,
	},
	read: readSchedule,
}

func readSchedule(r reader, old attendance.Content) attendance.Content {
	s := as[attendance.Schedule](old)
	r.text("name", &s.Name)
	s.Versions = nil
	since, hasSince := r.Day("since")
	raw, hasWeek := r.Raw("week")
	if !r.isNew && !hasSince && !hasWeek {
		return s
	}
	r.Require("since", hasSince)
	r.Require("week", hasWeek)
	v := attendance.Version{Since: since}
	var days []json.RawMessage
	if json.Unmarshal(raw, &days) != nil || len(days) != len(v.Week) {
		r.Check(invalid.New("week", invalid.NotWeek))
		return s
	}
	for i, day := range days {
		v.Week[i] = r.sessions(fmt.Sprintf("week[%d]", i), day)
	}
	s.Versions = []attendance.Version{v}
	return s
}

func (r reader) sessions(field string, raw json.RawMessage) (sessions []attendance.Hours) {
	r.Objects(field, raw, attendance.MaxSessions, func(in *input.Body) error {
		h := reader{Body: in}.hours()
		sessions = append(sessions, h)
		return cmp.Or(in.Done(), h.Check())
	})
	return sessions
}

// hours reads one session.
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

func (r reader) minutes(field string, to *attendance.Minute) {
	if n, ok := r.Int(field, -int(attendance.DayMinutes), int(attendance.DayMinutes)); ok {
		*to = attendance.Minute(n)
	}
}

func (r reader) minute(field string, to *attendance.Minute) bool {
	return parse(r, to, attendance.ParseMinute, invalid.New(field, invalid.NotMinute))
}
