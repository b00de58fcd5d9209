package undo

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

// This file checks and proposes the steps of an undo. The state machine plans each step again, so the step carries the
// basis of its check: the two plans are then equal.

// undoing is an undo in progress.
type undoing struct {
	c       *access.Caller
	key     string // the idempotency key of the first step
	request Request

	whole  Plan   // the plan before the first step
	done   Plan   // whole, with the changes of the decided steps
	last   uint64 // the seq of the act's newest step; 0 for none
	isOver bool   // no step is left
}

// step is a checked step of an undo.
type step struct {
	changes []Change
	body    attendance.Undo
	basis   attendance.Basis
}

// run proposes all steps.
func (u *undoing) run(ctx context.Context) error {
	if err := u.c.RetryStale(ctx, func() error { return u.begin(ctx) }); err != nil {
		return err
	}
	for !u.isOver {
		if u.c.Progress != nil {
			u.c.Progress(min(len(u.done.Changes), len(u.whole.Changes)), len(u.whole.Changes))
		}
		if err := u.c.RetryStale(ctx, func() error { return u.proceed(ctx) }); err != nil {
			const detail = "A part is undone. Send the request again to undo the rest."
			return problem.New(problem.CodePartlyDone, detail).Because(err)
		}
	}
	return nil
}

// begin checks the whole undo, and proposes its first step. It proposes nothing if nothing can be reverted.
func (u *undoing) begin(ctx context.Context) error {
	var first step
	_, err := u.c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		u.whole, err = Read(s, u.request.Ref)
		if err != nil {
			return err
		}
		if err := u.whole.Check(u.request); err != nil {
			return err
		}

		u.done, u.last = u.whole, u.whole.Undone
		u.isOver = u.whole.IsUndone() || u.whole.Reverted() == 0 && u.whole.LastStep == 0
		if u.isOver { // The key may belong to the request that has undone the act.
			_, err = facts.Answered(s, u.c, u.key, u.body())
			return err
		}
		u.done.Changes = slices.Clone(u.whole.lost)
		first, err = u.checkStep(s, u.whole.Act)
		return err
	})
	if err != nil || u.isOver {
		return err
	}

	result, err := u.c.ChangeIf(ctx, u.key, first.body, &first.basis)
	if err != nil {
		return err
	}
	return u.record(ctx, first, result)
}

// proceed checks and proposes the next step.
func (u *undoing) proceed(ctx context.Context) error {
	var next step
	_, err := u.c.Read(ctx, cluster.Read{MinIndex: u.c.Trace().Index}, func(s *access.Scope) error {
		act, err := Find(s, u.request.Ref)
		if err != nil {
			return err
		}
		next, err = u.checkStep(s, act)
		return err
	})
	if err != nil {
		return err
	}

	result, err := u.c.StepIf(ctx, next.body, &next.basis)
	if err != nil {
		return err
	}
	return u.record(ctx, next, result)
}

// body returns the command of each step.
func (u *undoing) body() attendance.Undo {
	b := attendance.Undo{Seq: u.whole.ID, Reason: u.request.Reason, OneSave: u.whole.Kind == attendance.SaveAct}
	if users := u.whole.Users(); len(users) == 1 {
		b.UserID = users[0]
	}
	return b
}

// checkStep returns the next step of an act, or a problem unless the caller may make it.
func (u *undoing) checkStep(s *access.Scope, act Act) (step, error) {
	planned, err := unchecked.Tx(s).NextUndoStep(act.Act)
	if err != nil {
		return step{}, err
	}
	p, err := checkReverts(s, act, planned.Reverts)
	if err != nil {
		return step{}, err
	}
	return step{p.Changes, u.body(), basisOf(s, act, planned.Reverts)}, p.Check(u.request)
}

// basisOf returns what the plan of a step depends on. That includes the changes that stay or are already reverted,
// because another undo may make them revertible again.
func basisOf(s *access.Scope, act Act, reverts []store.Revert) attendance.Basis {
	users, groups := []uint64{act.UserID}, []uint64{act.GroupID}
	for _, x := range reverts {
		users, groups = append(users, x.UserID), append(groups, x.GroupID)
	}
	isNone := func(id uint64) bool { return id == 0 }

	b := s.Basis(attendance.Always()).With(slices.DeleteFunc(users, isNone), slices.DeleteFunc(groups, isNone))
	b.Everyone = b.Everyone || act.Kind == attendance.LeaveAct // The plan omits the people who have lost their note.
	// A new person stays if she has checked in. The step that deletes many groups reads no check-ins.
	b.CheckIns = IsAboutOne(act.Kind) || IsAboutAccounts(act.Kind) && !b.Everyone
	return b
}

// record adds a decided step to the result.
func (u *undoing) record(ctx context.Context, checked step, result cluster.Result) error {
	decided, err := access.DetailOf[attendance.UndoStep](ctx, u.c, u.key, result)
	if err != nil {
		return err
	}
	u.last, u.isOver = result.Outcome.Seq, decided.IsLast
	if result.Outcome.Replayed { // An interrupted request has made the first step, so the checked step is still to come.
		return nil
	}

	for _, c := range checked.changes {
		c.Stays = c.Stays || decided.Reverted == 0 // During an upgrade, the state machine gets no basis.
		u.done.Changes = append(u.done.Changes, c)
	}
	return nil
}

// finish reads whether the steps have undone the act, and stores the revisions that are still missing.
func (u *undoing) finish(ctx context.Context) error {
	if u.last == 0 {
		return nil
	}
	var due revisions
	_, err := u.c.Read(ctx, cluster.Read{MinIndex: u.c.Trace().Index}, func(s *access.Scope) error {
		act, err := unchecked.Tx(s).FindAct(u.request.Seq, u.request.OneSave)
		if err != nil {
			return err
		}
		u.done.Undone = act.Undone
		due, err = readRevisions(s, act, u.last, u.request.Reason != "")
		return err
	})
	if err != nil {
		return err
	}
	return recap.Revise(ctx, u.c, due.Cause, due.list())
}
