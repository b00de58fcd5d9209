package httpapi

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// A job is long work that runs in the background, such as a report or an import. Its owner is the user who started it.
// This file checks the owner's permissions again when the job runs, and passes the job to the package that implements
// it.

var errPermissionsEnded = fmt.Errorf(
	"%w: stopped early: the owner has lost the permissions for this job", jobs.ErrPermanent)

// RunJob implements jobs.Runner, with the owner's current permissions. It reports the progress to the stream.
func (a *API) RunJob(ctx context.Context, id string, t jobs.Task) (jobs.Result, error) {
	end := a.BeginWork()
	defer end()

	result, err := a.runJob(ctx, id, t)
	if errors.Is(err, jobs.ErrPermanent) { // Such an error is about the request, so its owner needs the text.
		return result, err
	}
	return result, a.concealJobError(id, err)
}

func (a *API) runJob(ctx context.Context, id string, t jobs.Task) (jobs.Result, error) {
	running := a.live.StartJob(id, t.Owner)
	defer running.End()
	who := access.Admins
	if t.Kind == bulk.JobKind { // The school's principal may also run changes for many people at once.
		who = access.Principal
	}
	owner, err := a.auth.OwnerAmong(ctx, who, t.Owner, t.APIToken, t.Sender)
	if errors.Is(err, access.ErrNotAdmin) {
		return jobs.Result{}, fmt.Errorf("%w: %w", jobs.ErrPermanent, err)
	}
	if err != nil {
		return jobs.Result{}, err
	}

	result, err := a.dispatch(ctx, owner, id, t, running.At)
	if errors.Is(err, access.ErrNoPermission) {
		return result, errPermissionsEnded
	}
	return result, err
}

// dispatch runs a task in the package that its kind belongs to.
func (a *API) dispatch(
	ctx context.Context, owner *access.Caller, id string, t jobs.Task, progress func(done, of int),
) (jobs.Result, error) {
	switch t.Kind {
	case register.JobKind:
		return register.RunReport(ctx, owner, t, progress)
	case recap.JobKind:
		return recap.RunReport(ctx, owner, t, a.Spool, pages.Language, progress)
	case roster.JobKind:
		return a.importer.Run(ctx, owner, id, t, progress)
	case bulk.JobKind:
		owner.Progress = progress
		return bulk.Run(ctx, owner, a.Rand, t)
	case machines.FileJobKind:
		return a.machines.RunFile(ctx, owner, t, progress)
	case machines.JobKind:
		return a.machines.Run(ctx, owner, t, progress)
	}
	return jobs.Result{}, fmt.Errorf("%w: unknown kind of job %q", jobs.ErrPermanent, t.Kind)
}
