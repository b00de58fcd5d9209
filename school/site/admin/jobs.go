package admin

import (
	"context"
	"encoding/json"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// Jobs runs work that takes too long for a request; *jobs.Jobs implements it and documents
// the methods.
type Jobs interface {
	Start(ctx context.Context, t jobs.Task) (jobs.Job, error)
	Find(ctx context.Context, id string) (jobs.Job, error)
	Result(ctx context.Context, id string) ([]byte, error)
	List(ctx context.Context) (all []jobs.Job, away []string)
}

// JobProblem converts an error of Jobs into an API error with advice. It returns nil for nil.
func JobProblem(err error) error {
	return problem.Explain(err, []problem.Known{
		{Err: jobs.ErrUnknown, Code: problem.CodeNotFound, Detail: "The job does not exist, or was deleted."},
		{Err: jobs.ErrNotDone, Code: problem.CodeNotDone, Detail: "Wait until its state is done."},
		{Err: jobs.ErrFull, Code: problem.CodeOverloaded, Detail: "Too many jobs are waiting. Nothing was started. Try again in a moment."},
		{Err: jobs.ErrTooLarge, Code: problem.CodeTooLarge, Detail: "Send the file in parts."},
		{Err: jobs.ErrAway, Code: problem.CodeJobAway, Detail: "The node or the Redis that has the job does not respond. Try again later."},
	})
}

// StartJob starts a job of the caller. spec is encoded as JSON.
func StartJob(ctx context.Context, all Jobs, c *access.Caller, kind string, spec any, file []byte) (jobs.Job, error) {
	raw, err := json.Marshal(spec)
	if err != nil {
		return jobs.Job{}, err
	}

	// An API client may start a job and sign out. So the job depends on no single sign-in. It still depends on the
	// user's role, and on the counters (epochs) that are raised to end all sign-ins at once.
	sender := c.Sender()
	sender.SignIn = 0
	job, err := all.Start(ctx, jobs.Task{
		Kind: kind, Owner: c.User.ID, APIToken: c.APIToken, Sender: sender, Spec: raw, File: file,
	})
	return job, JobProblem(err)
}

// ErasedSince reports whether personal data or old events are being deleted, or were deleted after a raft index. The
// file of a job that was started at that index must then be written again.
func ErasedSince(ctx context.Context, c *access.Caller, index uint64) (erased bool, err error) {
	_, err = c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
		retention := s.Retention()
		// A deletion is running if a user is being erased, or if pruned events have not all been removed yet.
		isDeleting := len(retention.Erasing) > 0 || s.Meta().FirstSeq-1 > retention.Dropped
		erased = isDeleting || retention.PurgeIndex > index
		return nil
	})
	return erased, err
}
