package access

import (
	"errors"
	"slices"

	"hadir/attendance"
	"hadir/school/problem"
	"hadir/store"
)

// ErrNoDuty is the cause of the problem of a teacher who needs a duty and has none today.
var ErrNoDuty = errors.New("teacher has no duty today")

var errNoDuty = problem.Forbidden("This needs a duty for today. A duty ends at midnight.").Because(ErrNoDuty)

// Duties returns the duties of a user on a day. Only those of teachers count.
func Duties(tx *store.ReadTx, u attendance.User, day attendance.Day) (kinds []attendance.DutyKind, err error) {
	if u.Role != attendance.Teacher {
		return nil, nil
	}
	all, err := tx.FactsAbout(u.ID, day.Only())
	for _, f := range all {
		if d, ok := f.Content.(attendance.Duty); ok && d.AppliesOn(day) {
			kinds = append(kinds, d.Post)
		}
	}
	return kinds, err
}

// readDuties reads the duties of the viewer, and admits the front desk to its routes.
func (s *Scope) readDuties() (err error) {
	s.dutyDay = s.Today()
	if s.duties, err = Duties(s.ReadTx, s.Viewer, s.dutyDay); err != nil || !s.caller.needsDuty() {
		return err
	}
	if !slices.Contains(s.duties, attendance.FrontDeskDuty) {
		return errNoDuty
	}
	s.reach = Group
	s.caller.scoped = true
	return nil
}

// needsDuty reports whether only a duty can admit the caller to the route.
func (c *Caller) needsDuty() bool { return c.access.FrontDesk && c.Kind() == Teacher }

// NeedDuty returns a problem unless the caller has some duty today.
func (s *Scope) NeedDuty() error {
	if len(s.duties) == 0 {
		return errNoDuty
	}
	return nil
}

// ToChange returns the scope for a change that affects only these days. The front desk reaches everyone today.
func (s *Scope) ToChange(days attendance.Period) *Scope {
	return s.widenIf(days == s.dutyDay.Only() && slices.Contains(s.duties, attendance.FrontDeskDuty))
}

// ToView is ToChange for reading. The principal sees everyone on all days.
func (s *Scope) ToView(days attendance.Period) *Scope {
	return s.ToChange(days).widenIf(slices.Contains(s.duties, attendance.PrincipalDuty))
}

func (s *Scope) widenIf(onDuty bool) *Scope {
	if !onDuty || s.reach != Group {
		return s
	}
	wide := *s
	wide.reach = All
	return &wide
}
