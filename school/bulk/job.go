package bulk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
)

// A change for a large school, such as new cards for 3,000 pupils, takes too long for one request. This file runs such
// a task as a background job, and lets the page that has submitted it fetch the outcome.

// JobKind is the kind of the jobs of this package.
const JobKind = "bulk"

// MaxInRequest is the largest number of people for which a task runs within its request.
const MaxInRequest = 1000

// Origin is the form that has submitted a task. A job keeps it, so that a refused form can be shown with its values.
type Origin struct {
	Kind   Kind                // set by Submit
	Page   string              // the page of the form; Find returns the job only for this page
	Key    string              // the form's idempotency key
	Values map[string][]string // the form's fields
}

// result is the stored result of a job.
type result struct {
	Outcome
	Refusal *problem.Problem // Outcome.Err, without its cause
	Index   uint64           // raft index that includes the changes
}

// Submit runs a small task, and returns its outcome. For a large task, it starts a job and returns only the job's id.
// The route must admit only administrators, except for IssueLinks, UnlockLinks, CloseMonth and UndoAct, which check
// their own permissions.
func Submit(
	ctx context.Context, all admin.Jobs, c *access.Caller, random io.Reader, t Task, from Origin,
) (job string, o Outcome) {
	needsJob, err := t.needsJob(ctx, c)
	if err != nil {
		return "", Outcome{Kind: t.Kind, Err: err}
	}
	if !needsJob {
		return "", t.run(ctx, c, random)
	}
	job, err = t.start(ctx, all, c, from)
	return job, Outcome{Kind: t.Kind, Err: err}
}

// mayOwn reports whether a job can run the task for a caller. The principal's jobs can only close a month.
func (t Task) mayOwn(c *access.Caller) bool { return c.Kind() == access.Admin || t.Kind == CloseMonth }

// needsJob reports whether the task is too large for a request, and a job can run it.
func (t Task) needsJob(ctx context.Context, c *access.Caller) (needs bool, err error) {
	_, err = c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		size, err := t.size(s)
		if err != nil {
			return err
		}
		needs = size > MaxInRequest && t.mayOwn(c)
		return nil
	})
	return needs, err
}

// start checks the caller's confirmation of changes to past days and the caller's session, and then starts the job.
func (t Task) start(ctx context.Context, all admin.Jobs, c *access.Caller, from Origin) (id string, _ error) {
	if err := t.checkPast(ctx, c); err != nil {
		return "", err
	}
	// A job outlives its session, so this is the last check of that session.
	if err := c.Confirm(ctx); err != nil {
		return "", err
	}
	file, err := json.Marshal(t)
	if err != nil {
		return "", fmt.Errorf("cannot encode task: %w", err)
	}

	from.Kind = t.Kind
	job, err := admin.StartJob(ctx, all, c, JobKind, from, file)
	if err != nil {
		return "", err
	}
	return job.ID, nil
}

// Run runs the task of a job. After an error, the next run continues.
func Run(ctx context.Context, owner *access.Caller, random io.Reader, job jobs.Task) (jobs.Result, error) {
	var t Task
	if err := json.Unmarshal(job.File, &t); err != nil {
		return jobs.Result{}, fmt.Errorf("%w: cannot decode task: %w", jobs.ErrPermanent, err)
	}
	if !t.mayOwn(owner) {
		return jobs.Result{}, access.ErrNoPermission
	}

	r := result{Outcome: t.run(ctx, owner, random)}
	if r.Err != nil {
		// A refusal, such as a missing reason, is stored as the job's outcome. Any other error, and a loss of the
		// owner's permissions, fails this run.
		refusal := *problem.Of(r.Err)
		if !refusal.IsRefusal() || errors.Is(r.Err, access.ErrNoPermission) {
			return jobs.Result{}, r.Err
		}
		r.Refusal = refusal.Because(nil)
	}
	r.Index = owner.Trace().Index

	body, err := json.Marshal(r)
	return jobs.Result{Body: body}, err
}

// Find returns the state and the origin of a job that the caller has submitted on a page. It returns jobs.ErrUnknown
// for any other job, and jobs.ErrAway if the job is unreachable.
func Find(ctx context.Context, all admin.Jobs, c *access.Caller, page, id string) (jobs.State, Origin, error) {
	job, err := all.Find(ctx, id)
	if err != nil {
		return "", Origin{}, err
	}
	if job.Kind != JobKind || !c.IsSelf(job.Owner) {
		return "", Origin{}, jobs.ErrUnknown
	}

	var from Origin
	if err := json.Unmarshal(job.Spec, &from); err != nil {
		return "", Origin{}, fmt.Errorf("job %s: cannot decode its spec: %w", id, err)
	}
	if from.Page != page {
		return "", Origin{}, jobs.ErrUnknown
	}
	return job.State, from, nil
}

// ReadOutcome returns the outcome of a job that [Find] has reported as done. The caller's trace then includes the
// job's changes.
func ReadOutcome(ctx context.Context, all admin.Jobs, c *access.Caller, id string) (Outcome, error) {
	body, err := all.Result(ctx, id)
	if err != nil {
		return Outcome{}, err
	}
	var r result
	if err := json.Unmarshal(body, &r); err != nil {
		return Outcome{}, fmt.Errorf("job %s: cannot decode its result: %w", id, err)
	}

	c.Saw(r.Index)
	if r.Refusal != nil {
		r.Err = r.Refusal
	}
	return r.Outcome, nil
}
