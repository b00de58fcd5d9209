package undo

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file serves a button in a row, which cannot show a plan first. It undoes only what [Plan.IsSmall] allows.

var errNotAtOnce = problem.New(problem.Code(attendance.FactChanged.String()),
	"The entry has changed since. Nothing was undone.")

// OfferedAtOnce reports whether the caller gets such a button for the event seq.
func OfferedAtOnce(s *access.Scope, seq uint64) (bool, error) {
	p, err := readEntry(s, seq)
	return err == nil && p.IsSmall(), ignoreRefusal(err)
}

// RunAtOnce is like [Run] for such a button. It refuses an act of which a part would stay.
func RunAtOnce(ctx context.Context, c *access.Caller, key string, seq uint64) (Plan, error) {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		p, err := readEntry(s, seq)
		if err == nil && !p.IsSmall() && !p.IsUndone() {
			return errNotAtOnce
		}
		return err
	}); err != nil {
		return Plan{}, problem.NotDone(key, err)
	}
	return Run(ctx, c, key, Request{Ref: Press(seq)})
}

// readEntry is like [Read], but only for staff, and for an act about one person.
func readEntry(s *access.Scope, seq uint64) (Plan, error) {
	s.MarkChecked()
	if s.Viewer.Role != attendance.Admin && s.Viewer.Role != attendance.Teacher {
		return Plan{}, errNoAct
	}
	kind, err := KindOf(s, seq)
	if err != nil {
		return Plan{}, err
	}
	if !IsAboutOne(kind) {
		return Plan{}, errNoAct
	}
	return Read(s, Press(seq))
}
