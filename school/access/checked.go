package access

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/problem"
)

// A use case checks a change in a read, and proposes it afterwards. Another change may be decided in between. This file
// makes the check and the decision see the same state:
//
//	err := c.RetryStale(ctx, func() error {
//		var basis attendance.Basis
//		_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
//			basis = s.Basis(note.Days(), note.UserID)
//			return check(s, note)
//		})
//		if err != nil {
//			return err
//		}
//		_, err = c.ChangeIf(ctx, key, attendance.PutFact{Content: note}, &basis)
//		return err
//	})
//
// While the cluster has a node of the previous release, the basis is dropped, and the command is accepted.

// errStale is the cause of the problem of a command whose basis has changed.
var errStale = errors.New("state has changed since the check")

// Basis returns the basis of a check that reads the facts of some users on some days from this scope. It includes the
// caller, whose permissions depend on her duties and groups.
func (s *Scope) Basis(days attendance.DayRange, users ...uint64) attendance.Basis {
	b := attendance.Basis{Seq: s.Meta().Seq, Days: days}
	if s.Viewer.Role == attendance.Teacher {
		b.Users = []uint64{s.Viewer.ID}
	}
	return b.With(users, nil)
}

// ChangeIf is like [Caller.Change], but the change is refused if its basis has changed. That refusal stores nothing,
// and leaves the key unused. A nil basis sets no condition. Call ChangeIf within [Caller.RetryStale].
func (c *Caller) ChangeIf(
	ctx context.Context, key string, body attendance.Body, basis *attendance.Basis,
) (cluster.Result, error) {
	result, err := c.propose(ctx, key, body, basis)
	if err != nil {
		return requireDone(key, result, err)
	}
	// A roll call carries the position of its check in its body, too, and that refusal also leaves the key unused.
	isOutdatedRoll := body.Op() == attendance.OpPutRoll && result.Outcome.Reason == attendance.FactChanged
	if result.Outcome.IsStale() || isOutdatedRoll {
		return cluster.Result{}, problem.NotDone(key, staleProblem())
	}
	c.Decided(key, result)
	return requireDone(key, result, nil)
}

// StepIf is to [Caller.Step] what [Caller.ChangeIf] is to [Caller.Change]. A step has a new key each time, so it can
// also be checked again after the state machine has found a newer version of its fact.
func (c *Caller) StepIf(ctx context.Context, body attendance.Body, basis *attendance.Basis) (cluster.Result, error) {
	key, err := c.nextStepKey()
	if err != nil {
		return cluster.Result{}, err
	}
	result, err := c.propose(ctx, key, body, basis)
	if err != nil {
		return cluster.Result{}, err
	}
	if result.Outcome.Reason == attendance.FactChanged {
		return result, staleProblem()
	}
	return result, Refusal(result.Outcome)
}

func staleProblem() error {
	const detail = "Other changes came first each time. Nothing was changed. Send the request again."
	return problem.New(problem.Code(attendance.FactChanged.String()), detail).Because(errStale)
}

// RetryStale calls attempt, which checks a change and proposes it with its basis, until the basis is current. It returns
// the error of the last attempt. Of several conflicting changes, one succeeds in each round, so the attempts are
// limited by Cluster.Budget instead of by their number. A slow first attempt still gets a second.
func (c *Caller) RetryStale(ctx context.Context, attempt func() error) error {
	limit, cancel := context.WithTimeout(ctx, c.cluster.Budget)
	defer cancel()
	for isFirst := true; ; isFirst = false {
		err := attempt()
		if !errors.Is(err, errStale) || !isFirst && limit.Err() != nil {
			return err
		}
	}
}
