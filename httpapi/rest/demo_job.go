package rest

import (
	"context"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/admin"
)

// postFailingJob starts a report of today's records that fails until an administrator retries it. It exists only in a
// demo, to show how failed jobs are handled.
func (a *API) postFailingJob(r *auth.Request) error {
	var report register.Report
	if _, err := r.Read(cluster.Read{}, func(s *access.Scope) error {
		report.From = s.Today().String()
		return nil
	}); err != nil {
		return err
	}
	job, err := report.Start(r.Context(), failingJobs{a.Jobs}, r.Caller)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}

// failingJobs starts jobs whose first attempt fails.
type failingJobs struct{ admin.Jobs }

// Start implements admin.Jobs.
func (f failingJobs) Start(ctx context.Context, t jobs.Task) (jobs.Job, error) {
	t.FailOnce = true
	return f.Jobs.Start(ctx, t)
}
