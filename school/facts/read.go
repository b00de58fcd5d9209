package facts

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/checkin"
	"hadir/school/input"
)

// The choices of fields.
var (
	noteStates = []attendance.NoteState{attendance.Requested, attendance.Approved, attendance.Refused, attendance.Withdrawn}
	noteCodes  = []attendance.Code{attendance.Sick, attendance.Excused, attendance.OnDuty, attendance.Late}
	allCodes   = append([]attendance.Code{0, attendance.Present, attendance.Absent}, noteCodes...)
	dutyKinds  = []attendance.DutyKind{attendance.FrontDeskDuty, attendance.PrincipalDuty}
	targets    = []attendance.Target{attendance.ToSite, attendance.ToGroup, attendance.ToPerson}
)

// maxWord bounds a choice or a time of day, in bytes.
const maxWord = 32

// reader overwrites values with the fields that a body has. attendance.Command.Check validates the result.
type reader struct {
	*input.Body
	isNew bool
}

// readContent returns old, which is nil for a new fact, with the fields of a body.
func readContent(in *input.Body, kind attendance.FactKind, old attendance.Content, caller uint64) attendance.Content {
	r := reader{in, old == nil}
	switch kind {
	case attendance.ScheduleFact:
		return r.schedule(as[attendance.Schedule](old))
	case attendance.AssignmentFact:
		return r.assignment(as[attendance.Assignment](old))
	case attendance.SpecialDayFact:
		return r.specialDay(as[attendance.SpecialDay](old))
	case attendance.NoteFact:
		return r.note(as[attendance.Note](old), caller)
	case attendance.DutyFact:
		return r.duty(as[attendance.Duty](old))
	case attendance.RollCallFact:
		return r.rollCall()
	case attendance.PlaceFact:
		return r.place(as[attendance.Place](old))
	}
	return r.correction(as[attendance.Correction](old))
}

// as returns the zero value for nil.
func as[T attendance.Content](c attendance.Content) T {
	v, _ := c.(T)
	return v
}

func (r reader) schedule(s attendance.Schedule) attendance.Schedule {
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
		r := reader{Body: in}
		var start, end attendance.Minute
		r.Require("start", r.minute("start", &start))
		r.Require("end", r.minute("end", &end))
		h := attendance.NewHours(start, end)
		r.minute("absent_from", &h.AbsentFrom)
		r.minutes("tolerance", &h.Tolerance)
		r.minutes("early_tolerance", &h.EarlyTolerance)
		r.minutes("opens", &h.Opens)
		r.minutes("closes", &h.Closes)
		sessions = append(sessions, h)
		return cmp.Or(r.Done(), h.Check())
	})
	return sessions
}

func (r reader) assignment(a attendance.Assignment) attendance.Assignment {
	var to attendance.Target
	hasTarget := choice(r, "to", &to, targets)
	group, user := r.ID("group_id"), r.ID("user_id")
	if group != 0 || user != 0 || to == attendance.ToSite {
		a.GroupID, a.UserID = group, user
	} else {
		r.requireIfNew("to", hasTarget) // a forgotten id must not select the site
	}
	if hasTarget && to != a.To() {
		r.Check(invalid.New("to", invalid.Conflict, "group_id or user_id"))
	}
	a.ScheduleID = cmp.Or(r.ID("schedule_id"), a.ScheduleID)
	r.requireIfNew("since", r.day("since", &a.Since))
	if !r.day("until", &a.Until) && r.isNew {
		a.Until = attendance.Forever
	}
	return a
}

func (r reader) specialDay(s attendance.SpecialDay) attendance.SpecialDay {
	r.text("name", &s.Name)
	r.dates(&s.Dates)
	if groups, ok := r.IDs("groups", attendance.MaxSpecialGroups); ok {
		s.Groups = groups
	}
	if keep := r.Bool("keep_days_off"); keep != nil {
		s.KeepDaysOff = *keep
	}
	effect, hasEffect := r.Text("kind", maxWord)
	r.requireIfNew("kind", hasEffect)
	if raw, ok := r.Raw("sessions"); ok {
		s.Sessions = r.sessions("sessions", raw)
	} else if effect == "off" {
		s.Sessions = nil
	}
	if hasEffect && effect != s.Effect() {
		r.Wrong("kind", invalid.Choice, "off (without sessions), hours (with sessions)")
	}
	return s
}

func (r reader) note(n attendance.Note, caller uint64) attendance.Note {
	r.subject(&n.UserID)
	n.UserID = cmp.Or(n.UserID, caller)
	r.dates(&n.Dates)
	r.session(&n.Session)
	r.requireIfNew("code", choice(r, "code", &n.Code, noteCodes))
	r.text("text", &n.Text)
	switch {
	case choice(r, "state", &n.State, noteStates), !r.isNew:
	case n.UserID == caller:
		n.State = attendance.Requested
	default:
		n.State = attendance.Approved
	}
	return n
}

func (r reader) correction(c attendance.Correction) attendance.Correction {
	r.subject(&c.UserID)
	r.Require("user_id", c.UserID != 0)
	r.requireIfNew("date", r.day("date", &c.Day))
	c.Session = cmp.Or(c.Session, 1)
	r.session(&c.Session)
	r.override("in", &c.In)
	r.override("out", &c.Out)
	choice(r, "code", &c.Code, allCodes)
	r.text("reason", &c.Reason)
	r.text("text", &c.Text)
	return c
}

func (r reader) duty(d attendance.Duty) attendance.Duty {
	r.subject(&d.UserID)
	r.Require("user_id", d.UserID != 0)
	r.requireIfNew("kind", choice(r, "kind", &d.Post, dutyKinds))
	r.dates(&d.Dates)
	if n, ok := r.Int("weekday", 0, len(attendance.Week{})); ok {
		d.Weekday = uint8(n)
	}
	return d
}

func (r reader) rollCall() attendance.RollCall {
	call := attendance.RollCall{GroupID: r.ID("group_id"), Session: 1}
	r.Require("group_id", call.GroupID != 0)
	r.Require("date", r.day("date", &call.Day))
	r.session(&call.Session)
	missing, ok := r.IDs("missing", attendance.MaxMissing)
	r.Require("missing", ok)
	call.Missing = missing
	return call
}

func (r reader) place(p attendance.Place) attendance.Place {
	r.text("name", &p.Name)
	hasCentre := r.Has("latitude") || r.Has("longitude")
	switch corners, hasCorners := r.Raw("corners"); {
	case hasCorners && hasCentre, r.isNew && !hasCorners && !hasCentre:
		r.Wrong("", invalid.OneOf, "corners, latitude and longitude")
		r.Drop("latitude")
		r.Drop("longitude")
	case hasCentre:
		p.Points = []attendance.Point{r.point()}
	case hasCorners:
		p.Points, p.RadiusM = nil, 0
		r.Objects("corners", corners, attendance.MaxCorners, func(in *input.Body) error {
			p.Points = append(p.Points, reader{Body: in}.point())
			return in.Done()
		})
		if len(p.Points) == 1 { // it would be a centre
			r.Wrong("corners", invalid.NotPolygon, attendance.MaxCorners)
		}
	}
	if n, ok := r.Int("radius_m", attendance.MinRadiusM, attendance.MaxRadiusM); ok {
		p.RadiusM = uint32(n)
	}
	return p
}

func (r reader) point() attendance.Point {
	p, hasLat, hasLon := checkin.ReadPoint(r.Body)
	r.Require("latitude", hasLat)
	r.Require("longitude", hasLon)
	return p
}

func (r reader) requireIfNew(field string, present bool) { r.Require(field, present || !r.isNew) }

// subject reads the user, who stays the same: an erasure finds the texts in earlier events by it.
func (r reader) subject(user *uint64) {
	switch id := r.ID("user_id"); {
	case r.isNew:
		*user = id
	case id != 0 && id != *user:
		r.Wrong("user_id", invalid.Choice, *user)
	}
}

func (r reader) text(field string, to *string) {
	if s, ok := r.Text(field, attendance.MaxText); ok {
		*to = s
	}
}

func (r reader) day(field string, to *attendance.Day) bool {
	day, ok := r.Day(field)
	if ok {
		*to = day
	}
	return ok
}

func (r reader) dates(d *attendance.Dates) {
	r.requireIfNew("first", r.day("first", &d.First))
	if !r.day("last", &d.Last) && r.isNew {
		d.Last = d.First
	}
}

func (r reader) session(to *uint8) {
	if n, ok := r.Int("session", 0, attendance.MaxSessions); ok {
		*to = uint8(n)
	}
}

func (r reader) minutes(field string, to *attendance.Minute) {
	if n, ok := r.Int(field, -int(attendance.DayMinutes), int(attendance.DayMinutes)); ok {
		*to = attendance.Minute(n)
	}
}

func (r reader) minute(field string, to *attendance.Minute) bool {
	return parse(r, to, attendance.ParseMinute, invalid.New(field, invalid.NotMinute))
}

func (r reader) override(field string, to *attendance.Override) {
	parse(r, to, attendance.ParseOverride, invalid.New(field, invalid.Choice, "keep, none, a time such as 07:00"))
}

// parse reads the field that wrong names, and reports whether it is present.
func parse[T any](r reader, to *T, parse func(string) (T, bool), wrong invalid.Field) bool {
	s, present := r.Text(wrong.Name, maxWord)
	if v, ok := parse(s); ok {
		*to = v
	} else if present {
		r.Check(wrong)
	}
	return present
}

// choice reads the name of one of the choices, and reports whether the field is present.
func choice[T fmt.Stringer](r reader, field string, to *T, choices []T) bool {
	name, present := r.Text(field, maxWord)
	if present {
		*to = choose(r.Wrong, field, name, choices)
	}
	return present
}

func choose[T fmt.Stringer](wrong func(string, invalid.Code, ...any), field, name string, choices []T) (none T) {
	var names []string
	for _, c := range choices {
		if c.String() == name {
			return c
		}
		names = append(names, cmp.Or(c.String(), `""`))
	}
	wrong(field, invalid.Choice, strings.Join(names, ", "))
	return none
}
