package page

import (
	"errors"
	"net/http"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/ui"
)

// This file connects forms to bulk tasks, which change many people at once. A small task runs within the form's
// request. A large task becomes a background job: the browser is redirected to a progress page, which reloads until the
// job ends. In both cases, the same conclusion produces the final response.

// jobParam names the job that a form of the page has started. While the job runs, the page shows its progress.
const jobParam = "job"

// errInterrupted means that a job has failed, is lost or is unreachable. It may have made some or all of its changes.
var errInterrupted = errors.New("job was interrupted")

// conclusion is the part of an action that follows a bulk task. After a job, it runs in a later request, with the
// values of the original form. It must change nothing, and must return the error of the outcome.
type conclusion[T any] func(r *Request, in *Form, d *T, o bulk.Outcome) (Next, error)

// Submit runs a bulk task and then conclude. If the task becomes a job, submit instead redirects to the page at path,
// whose handler must be ShowAfter with the same conclusion.
func Submit[T any](r *Request, in *Form, d *T, path string, t bulk.Task, conclude conclusion[T]) (Next, error) {
	from := bulk.Origin{Page: path, Key: in.Key, Values: in.Values}
	job, outcome := bulk.Submit(r.Context(), r.Site.Jobs, r.Caller, r.Site.Rand, t, from)
	if job == "" {
		return conclude(r, in, d, outcome)
	}
	return GoTo(URL(path, jobParam, job, OnlyParam, r.LongParam(OnlyParam))), nil
}

// ShowAfter returns the handler of a page whose forms submit bulk tasks. With jobParam, it shows the progress of the
// job, and then responds as if the task had run within the form's request.
func ShowAfter[T any](p Page[T], conclude conclusion[T]) Handler {
	return func(r *auth.Request) error {
		id := r.HTTP.URL.Query().Get(jobParam)
		if id == "" {
			return p.Show(r)
		}

		// Valid with an error: if the job is not found, state and from are empty.
		state, from, err := bulk.Find(r.Context(), p.site.Jobs, r.Caller, r.HTTP.URL.Path, id)
		if err == nil && state != jobs.Done && state != jobs.Failed {
			return p.site.showProgress(r, p.nav, id, from.Kind)
		}
		outcome := bulk.Outcome{Kind: from.Kind, Err: errInterrupted}
		if state == jobs.Done {
			outcome, err = bulk.ReadOutcome(r.Context(), p.site.Jobs, r.Caller, id)
		}
		if errors.Is(err, jobs.ErrUnknown) || errors.Is(err, jobs.ErrAway) {
			outcome = bulk.Outcome{Kind: from.Kind, Err: errInterrupted}
		} else if err != nil {
			return err
		}
		return p.take(r, &Form{Values: from.Values, Key: from.Key}, conclude.after(outcome))
	}
}

// after returns the action that concludes a job. An interrupted form keeps its key, so that a retry is safe.
func (conclude conclusion[T]) after(o bulk.Outcome) Action[T] {
	return func(r *Request, in *Form, d *T) (Next, error) {
		then, err := conclude(r, in, d, o)
		if !errors.Is(err, errInterrupted) {
			return then, err
		}
		r.Inputs.Form.Problem, r.Inputs.Form.Key = "interrupted", in.Key
		return Stay(http.StatusConflict), nil
	}
}

func (s *Site) showProgress(r *auth.Request, nav, job string, kind bulk.Kind) error {
	return New(s, nav, func(r *Request, d *ui.BulkJob) error {
		d.Kind, d.Progress = string(kind), r.ProgressOf(job)
		return nil
	}).Show(r)
}

// ProgressOf returns the progress of a job that has not ended, and makes the browser reload the page each second.
func (r *Request) ProgressOf(job string) (p ui.Progress) {
	r.Header().Set("Refresh", "1")
	p.Done, p.Of = r.Site.Live.JobProgress(job)
	return p
}

// OnlyParam limits a printout to some users. The button that creates missing cards or links lists their users in this
// parameter. So the resulting page shows the same people, even if the form is submitted twice.
const OnlyParam = "only"
