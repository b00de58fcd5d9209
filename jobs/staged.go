package jobs

import (
	"context"
	"fmt"
)

// ErrStaged is the failure of a task with [Task.FailOnce].
var ErrStaged = fmt.Errorf("%w: the demo made the first attempt fail", ErrPermanent)

// stagingRunner implements [Task.FailOnce] for another Runner.
type stagingRunner struct {
	jobs *Jobs
	next Runner
}

// RunJob implements Runner. A job keeps the reason of its last failure, so any node can recognize a retry.
func (r stagingRunner) RunJob(ctx context.Context, id string, t Task) (Result, error) {
	if !t.FailOnce {
		return r.next.RunJob(ctx, id, t)
	}
	job, err := r.jobs.Find(ctx, id)
	if err != nil {
		return Result{}, err
	}
	if job.Reason != reasonOf(ErrStaged) {
		return Result{}, ErrStaged
	}
	return r.next.RunJob(ctx, id, t)
}
