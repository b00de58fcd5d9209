package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Job is work that a node does in the background.
type Job struct {
	ID       string `json:"id"`
	State    string `json:"state"`
	Reason   string `json:"reason"`
	Progress struct {
		Done int `json:"done"`
		Of   int `json:"of"`
	} `json:"progress"`
}

// StartImport starts the import of a file of people. Repeating it is safe.
func (c Client) StartImport(ctx context.Context, file []byte, options url.Values) (job Job, err error) {
	err = c.Call(ctx, http.MethodPost, "/api/v1/imports?"+options.Encode(), "", Spreadsheet(file), &job)
	return job, err
}

const (
	jobPollEvery = 100 * time.Millisecond
	// maxJobOutage is how long a job may be out of reach, as during a failover.
	maxJobOutage = 30 * time.Second
)

// AwaitJob waits until a job is done and decodes its result. It calls progress after each poll that reports the job's
// progress.
func (c Client) AwaitJob(ctx context.Context, job Job, result any, progress func(done, of int)) error {
	path := "/api/v1/jobs/" + job.ID
	// reached is the time of the last successful poll.
	for reached := time.Now(); ; {
		select {
		case <-time.After(jobPollEvery):
		case <-ctx.Done():
			return ctx.Err()
		}
		err := c.Get(ctx, path, &job)
		if err == nil && job.State == "done" {
			err = c.Get(ctx, path+"/result", result)
		}
		p, isProblem := errors.AsType[*Problem](err)
		// A status above 500, such as 502 or 503, means that the cluster is unavailable for now.
		transient := errors.Is(err, ErrUnreachable) || (isProblem && p.Status > http.StatusInternalServerError)
		switch {
		case transient && time.Since(reached) < maxJobOutage:
			continue
		case err != nil || job.State == "done":
			return err
		case job.State == "failed":
			return fmt.Errorf("job failed: %s", job.Reason)
		case job.Progress.Of > 0:
			progress(job.Progress.Done, job.Progress.Of)
		}
		reached = time.Now()
	}
}
