package facts

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// A fact is a stored record such as a sick note, a schedule or a holiday. This file contains the steps that every
// change to a fact takes: read the stored version, apply the request to it, check the caller's permissions, and propose
// the command. The command carries the version (Seq) that was checked, so it is refused if the fact has changed
// meanwhile.
//
// A closed month has a final report. A change that affects it is followed by a revision of that report.

// Ref identifies a fact. ID is 0 for a new fact.
type Ref struct {
	Kind attendance.FactKind
	ID   uint64
}

// Put creates a fact (id 0) from a body, or changes the fields that the body has. It returns the result. The kind's
// Permissions must permit Create or Change.
func (k Kind) Put(
	ctx context.Context, c *access.Caller, key string, id uint64, in *input.Body,
) (attendance.Fact, error) {
	return putEdited(ctx, c, key, Ref{k.Of, id}, func(old attendance.Content) (attendance.Content, error) {
		return k.readBody(in, old, c.User.ID)
	})
}

// readBody returns old, which is nil for a new fact, with the fields of a body.
func (k Kind) readBody(in *input.Body, old attendance.Content, caller uint64) (attendance.Content, error) {
	content := k.read(reader{Body: in, isNew: old == nil, caller: caller}, old)
	return content, in.Done()
}

// putEdited reads a fact, passes its content to edit, and stores the result. edit receives nil for a new fact.
func putEdited(
	ctx context.Context, c *access.Caller, key string, ref Ref,
	edit func(old attendance.Content) (attendance.Content, error),
) (attendance.Fact, error) {
	old, err := base(ctx, c, key, ref)
	if err != nil {
		return attendance.Fact{}, err
	}
	content, err := edit(old.Content)
	if err != nil {
		return attendance.Fact{}, err
	}
	return decide(ctx, c, key, old, attendance.PutFact{ID: ref.ID, Seq: old.Seq, Content: content})
}

// Replace creates a fact (id 0), or replaces its whole content.
func Replace(ctx context.Context, c *access.Caller, key string, id uint64, content attendance.Content) (attendance.Fact, error) {
	return putEdited(ctx, c, key, Ref{content.Kind(), id}, func(attendance.Content) (attendance.Content, error) {
		return content, nil
	})
}

// Delete deletes a fact or, unless since is 0, one version of a schedule.
func Delete(ctx context.Context, c *access.Caller, key string, ref Ref, since attendance.Day) error {
	old, err := base(ctx, c, key, ref)
	if err != nil {
		return err
	}
	_, err = decide(ctx, c, key, old, attendance.DeleteFact{Kind: ref.Kind, ID: ref.ID, Seq: old.Seq, Since: since})
	return err
}

// base returns the fact that a request changes, or zero for a new fact. For a retry, it returns the result of the first
// request. Editing that result produces the same command again, as the idempotency key requires.
func base(ctx context.Context, c *access.Caller, key string, ref Ref) (f attendance.Fact, err error) {
	if ref.ID == 0 {
		return f, nil
	}
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		f, err = findBase(s, c.Principal(), key, ref)
		return err
	})
	if err != nil {
		return f, problem.NotDone(key, err)
	}
	return f, nil
}

// firstEvent returns the event of the first request with an idempotency key, or zero if the key is unused.
func firstEvent(s *access.Scope, p attendance.Principal, key string) (attendance.Event, error) {
	row, known, err := unchecked.Tx(s).Key(p, key)
	if err != nil || !known {
		return attendance.Event{}, err
	}
	return unchecked.Tx(s).Event(row.Seq)
}

// findBase implements base within a read.
func findBase(s *access.Scope, p attendance.Principal, key string, ref Ref) (attendance.Fact, error) {
	first, err := firstEvent(s, p, key)
	if err != nil {
		return attendance.Fact{}, err
	}
	switch d := first.Detail.(type) {
	case attendance.Fact:
		if (Ref{d.Kind(), d.ID}) == ref {
			return d, nil
		}
	case attendance.Refusal: // The first request was based on a version that no longer exists.
		if d.Subject == ref.ID && (d.Reason == attendance.FactChanged || d.Reason == attendance.UnknownFact) {
			return attendance.Fact{}, refusal(d.Reason)
		}
	}
	return FindStored(s, ref)
}

// decide checks the caller's permissions, and that the caller has confirmed any effect on past days. It then proposes
// the command, revises closed months, and returns the fact as the command's event contains it.
func decide(ctx context.Context, c *access.Caller, key string, old attendance.Fact, b attendance.Body) (attendance.Fact, error) {
	return decideWith(ctx, c, key, old, b, func(s *access.Scope) (attendance.Body, error) {
		completed, err := complete(s, old, b)
		if err != nil {
			return nil, err
		}
		return completed, replacementOf(s, old, completed).check(ctx, s, c)
	})
}

// decideStep stores one fact of a change that needs several commands. It does not ask for a confirmation, because the
// caller has checked the impact of the whole change. A nil content deletes the fact.
func decideStep(
	ctx context.Context, c *access.Caller, key string, ref Ref, content attendance.Content,
) (attendance.Fact, error) {
	old, err := base(ctx, c, key, ref)
	if err != nil {
		return attendance.Fact{}, err
	}

	var b attendance.Body = attendance.PutFact{ID: ref.ID, Seq: old.Seq, Content: content}
	if content == nil {
		b = attendance.DeleteFact{Kind: ref.Kind, ID: ref.ID, Seq: old.Seq}
	}
	return decideWith(ctx, c, key, old, b, func(s *access.Scope) (attendance.Body, error) {
		return complete(s, old, b)
	})
}

// decideWith checks the caller's permissions, lets finish complete the command from the state, and proposes it.
func decideWith(
	ctx context.Context, c *access.Caller, key string, old attendance.Fact, b attendance.Body,
	finish func(*access.Scope) (attendance.Body, error),
) (attendance.Fact, error) {
	var result cluster.Result
	var completed attendance.Body
	var basis *attendance.Basis
	var user uint64
	var closed []recap.Selection
	put, _ := b.(attendance.PutFact)
	check := func(s *access.Scope) (err error) {
		s.MarkChecked() // callers may see their own earlier decision
		// Only an administrator may change closed months. They are also found for a retry, whose revisions may be
		// missing.
		if s.Viewer.Role == attendance.Admin {
			if user, closed, err = closedMonths(s, old.Content, put.Content); err != nil {
				return err
			}
		}
		if result.Outcome, err = Answered(s, c, key, b); err != nil || result.Outcome.Replayed {
			return err
		}
		if err := checkChange(s, old.Content, put.Content); err != nil {
			return err
		}
		basis = basisOf(s, old.Content, put.Content)
		completed, err = finish(s)
		return err
	}
	err := c.RetryStale(ctx, func() error {
		_, err := c.Read(ctx, access.Strong, check)
		if err != nil || result.Outcome.Replayed { // A retry already has its decision, and proposes nothing.
			return err
		}
		result, err = c.ChangeIf(ctx, key, completed, basis)
		return err
	})
	if err != nil {
		return attendance.Fact{}, problem.NotDone(key, err)
	}
	cause := recap.Cause{Users: []uint64{user}, Seq: result.Outcome.Seq}
	if err := revise(ctx, c, key, closed, cause); err != nil {
		return attendance.Fact{}, err
	}
	return access.DetailOf[attendance.Fact](ctx, c, key, result)
}

// basisOf returns the basis of the check of notes and corrections, so that their months cannot be closed in between.
// It ignores nil and the other kinds of fact, and returns nil if nothing is left.
func basisOf(s *access.Scope, all ...attendance.Content) *attendance.Basis {
	var days attendance.DaySet
	var users []uint64
	for _, c := range all {
		switch c.(type) {
		case attendance.Note, attendance.Correction:
			days, users = days.With(c.Days()), append(users, c.Subject())
		}
	}
	if len(days) == 0 {
		return nil
	}
	// A night session belongs to the day before.
	return new(s.Basis(attendance.DayRange{Since: days[0].Since - 1, Until: days[len(days)-1].Until}, users...))
}

// Answered returns the outcome of an earlier request with the same idempotency key, or zero if the key is unused. If
// that request was refused, answered also returns its problem.
func Answered(s *access.Scope, c *access.Caller, key string, b attendance.Body) (attendance.Outcome, error) {
	first, known, err := unchecked.Tx(s).Answered(attendance.Command{Principal: c.Principal(), Key: key, Body: b})
	switch {
	case errors.Is(err, store.ErrKeyReused):
		return first, refusal(attendance.KeyReused)
	case err != nil || !known:
		return first, err
	}
	c.Replayed(key)
	return first, access.Refusal(first)
}

// revise stores the revisions of closed months after a change about some users.
func revise(ctx context.Context, c *access.Caller, key string, closed []recap.Selection, cause recap.Cause) error {
	if err := recap.Revise(ctx, c, cause, closed); err != nil {
		const detail = "The change is stored. Send it again under the same idempotency key, or close the month again, to store its revision."
		return problem.NotDone(key, problem.New(problem.CodePartlyDone, detail).Because(err))
	}
	return nil
}

// complete returns the command b after the complete function of its [Kind] has checked it and filled it in.
func complete(s *access.Scope, old attendance.Fact, b attendance.Body) (attendance.Body, error) {
	put, isPut := b.(attendance.PutFact)
	content := old.Content
	if isPut {
		content = put.Content
	}
	if content == nil { // the state machine refuses the deletion of id 0
		return b, nil
	}
	k, err := kindOf(content.Kind())
	if err != nil || k.complete == nil {
		return b, err
	}
	if put.Content, err = k.complete(s, old, put.Content); isPut {
		return put, err
	}
	return b, err
}

// refusal returns the problem that a refusal by the state machine would cause.
func refusal(reason attendance.Reason) error {
	return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: reason})
}
