package register

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// OverruleError reports that a changed note would replace the code of sessions that the person has attended. Nothing
// was saved.
type OverruleError struct {
	Sessions []AttendedSession
	Code     attendance.Code // what they would become
}

func (e OverruleError) Error() string {
	return fmt.Sprintf("%d attended sessions would become %s", len(e.Sessions), e.Code)
}

// Confirmation returns the text with which a caller accepts the change of exactly these sessions.
func (e OverruleError) Confirmation() string {
	return fmt.Sprintf("%s.%s.%d", e.Sessions[0].Day, e.Sessions[len(e.Sessions)-1].Day, len(e.Sessions))
}

// MoveLeaveEnd shortens or extends a note, like [facts.ChangeNote]. It returns an [OverruleError] if that replaces the
// code of an attended session, unless confirmed is the confirmation of that error.
func MoveLeaveEnd(
	ctx context.Context, c *access.Caller, key string, id, seq uint64, end facts.Form, confirmed string,
) error {
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		s.MarkChecked() // A caller who may not change the note learns nothing here, and ChangeNote refuses it.
		question, err := overruledByEnd(s, id, end)
		if err != nil || len(question.Sessions) == 0 || confirmed == question.Confirmation() {
			return err
		}
		if _, isRetry, err := unchecked.Tx(s).Key(c.Principal(), key); err != nil || isRetry {
			return err
		}
		return question
	})
	if err != nil {
		return problem.NotDone(key, err)
	}
	return facts.ChangeNote(ctx, c, key, id, seq, end)
}

// overruledByEnd returns the attended sessions whose code a new end of a note would replace. It returns none for a
// change that is going to be refused.
func overruledByEnd(s *access.Scope, id uint64, end facts.Form) (OverruleError, error) {
	stored, err := unchecked.Tx(s).Fact(attendance.NoteFact, id)
	if errors.Is(err, store.ErrNotFound) {
		return OverruleError{}, nil
	}
	if err != nil {
		return OverruleError{}, err
	}
	old, _ := stored.Content.(attendance.Note)
	n, refusal := end.Changing(old)
	if isValid := refusal == nil && n.CheckDates() == nil; !isValid || !facts.MayChange(s, old, n) {
		return OverruleError{}, nil
	}

	days := attendance.DayRange{Since: n.First, Until: min(n.Last, s.Today()) + 1}
	if days.IsEmpty() {
		return OverruleError{}, nil
	}
	before, err := ReadPerson(s, n.UserID, days)
	if err != nil {
		return OverruleError{}, err
	}
	after := before
	after.Facts.Entered = slices.Clone(before.Facts.Entered)
	for i, f := range after.Facts.Entered {
		if f.Kind() == attendance.NoteFact && f.ID == id {
			n.Batch, n.Rank = old.Batch, old.Rank // Moving its end keeps a note's precedence.
			after.Facts.Entered[i].Content = n
		}
	}
	return OverruleError{overruled(before, after, days, n.Code), n.Code}, nil
}
