package facts

import (
	"cmp"
	"fmt"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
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
