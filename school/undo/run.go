package undo

import (
	"cmp"
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Request asks to undo an act. Jobs store it as JSON.
type Request struct {
	Ref
	Reason string // required for a closed month
}

// ReadReason returns the reason in a request's body, or "".
func ReadReason(in *input.Body) (string, error) {
	reason, _ := in.Text("reason", attendance.MaxText)
	return reason, in.Done()
}

// Prepare is [Read] on the newest state.
func Prepare(ctx context.Context, c *access.Caller, ref Ref) (p Plan, err error) {
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		p, err = Read(s, ref)
		return err
	})
	return p, err
}

var errMonthChanged = problem.New(problem.CodeMonthChanged,
	"The results of other people differ from its last revision. Close that month again first.")

// Check returns a problem if a request lacks a valid reason, or if the undo could not revise its closed months.
func (p Plan) Check(r Request) error {
	if len(p.Closed) > 0 && r.Reason == "" {
		return problem.InvalidField("reason", invalid.Missing)
	}
	if p.needsClosing {
		return errMonthChanged
	}
	return attendance.CheckText("reason", r.Reason, attendance.MaxText)
}

// Run undoes an act, and revises the closed months that this changes. It returns the plan that it has carried out,
// which differs from an earlier preview if another change has come first. key is the request's idempotency key. Run
// reports to [access.Caller.Progress].
//
// After an error, a part of the act may be undone. Repeating the call then does the rest, under any key.
func Run(ctx context.Context, c *access.Caller, key string, r Request) (Plan, error) {
	u := undoing{c: c, key: key, request: r}
	if err := u.run(ctx); err != nil {
		return Plan{}, problem.NotDone(key, err)
	}
	if err := u.finish(ctx); err != nil {
		const detail = "The act is undone. Send the request again to store the revisions of its closed months."
		return Plan{}, problem.NotDone(key, problem.New(problem.CodePartlyDone, detail).Because(err))
	}
	return u.done, nil
}

// DeleteRollCall undoes all saves of the roll call with an id.
func DeleteRollCall(ctx context.Context, c *access.Caller, key string, id uint64) error {
	var r Request
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		r.Seq, err = findRollCall(s, key, id)
		return err
	})
	if err != nil {
		return problem.NotDone(key, err)
	}
	_, err = Run(ctx, c, key, r)
	return err
}

// findRollCall returns the seq of a save of a roll call. For a retry, the roll call is gone, and the decision under the
// idempotency key leads to it.
func findRollCall(s *access.Scope, key string, id uint64) (uint64, error) {
	call, notFound := unchecked.Tx(s).Fact(attendance.RollCallFact, id)
	if !errors.Is(notFound, store.ErrNotFound) {
		return call.Seq, notFound
	}

	row, isKnown, err := unchecked.Tx(s).Key(s.Principal(), key)
	if err != nil || !isKnown {
		return 0, cmp.Or(err, notFound)
	}
	decision, err := unchecked.Tx(s).Event(row.Seq)
	if err != nil {
		return 0, err
	}
	step, isStep := decision.Detail.(attendance.UndoStep)
	if !isStep {
		return 0, notFound
	}
	first, err := unchecked.Tx(s).Event(step.Act)
	if err != nil {
		return 0, err
	}
	call, _ = first.Detail.(attendance.Fact)
	if step.Kind != attendance.RollCallAct || call.ID != id {
		return 0, notFound
	}
	return step.Act, nil
}
