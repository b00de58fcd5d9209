package rest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"

	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/admin"
)

// Long work, such as an import or a large report, runs as a background job. The request that starts it gets 202
// Accepted and the URL of the job. The client polls that URL until the job is done, and then fetches its result.

const jobsURL = web.Prefix + "/jobs/"

type jobJSON struct {
	ID        string           `json:"id"`
	Kind      string           `json:"kind"`
	State     string           `json:"state"`
	Owner     uint64           `json:"owner_id"`
	Tries     int              `json:"tries"`
	Reason    string           `json:"reason,omitempty"`
	CreatedAt web.Time         `json:"created_at"`
	EndedAt   web.Time         `json:"ended_at"`
	KeptUntil web.Time         `json:"kept_until"`
	Progress  *jobProgressJSON `json:"progress"`
	Seq       uint64           `json:"seq,omitempty"`
	Bytes     int              `json:"bytes,omitempty"`
	StatusURL string           `json:"status_url"`
	ResultURL string           `json:"result_url,omitempty"`
	QueueID   string           `json:"queue_id,omitempty"`
}

type jobProgressJSON struct {
	Done int `json:"done"`
	Of   int `json:"of"`
}

// jobsJSON lists the jobs. Away names the nodes or stores that did not respond, whose jobs are missing from the list.
type jobsJSON struct {
	Items []jobJSON `json:"items"`
	Away  []string  `json:"not_asked"`
}

// jsonJob returns a job with what the client needs next: the URL of its result, the id with which an administrator
// retries it after a failure, or its progress. The API offers no result for webhook deliveries and bulk actions.
func (a *API) jsonJob(j jobs.Job) jobJSON {
	out := jobJSON{
		ID: j.ID, Kind: j.Kind, State: string(j.State), Owner: j.Owner, Tries: j.Tries, Reason: j.Reason, CreatedAt: web.TimeOf(j.CreatedAt),
		EndedAt: web.TimeOf(j.EndedAt), KeptUntil: web.TimeOf(j.KeptUntil()), Seq: j.Seq, Bytes: j.Size, StatusURL: jobsURL + j.ID,
	}
	switch j.State {
	case jobs.Done:
		if j.Kind != webhook.JobKind && j.Kind != bulk.JobKind {
			out.ResultURL = out.StatusURL + "/result"
		}
	case jobs.Failed:
		out.QueueID = admin.QueueID(backlog.Locate(j.ID))
	default:
		if done, of := a.Live.JobProgress(j.ID); of > 0 {
			out.Progress = &jobProgressJSON{done, of}
		}
	}
	return out
}

// sendStarted sends a job that was started.
func (a *API) sendStarted(r *auth.Request, job jobs.Job) error {
	out := a.jsonJob(job)
	r.Header().Set("Location", out.StatusURL)
	return r.SendJSON(http.StatusAccepted, out)
}

func (a *API) postReport(r *auth.Request) error {
	report, err := register.ReadReport(r.ReadJSON(), &a.Cluster)
	if err != nil {
		return err
	}
	job, err := report.Start(r.Context(), a.Jobs, r.Caller)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}

// postImport starts a job that imports people and their classes from a spreadsheet.
func (a *API) postImport(r *auth.Request) error {
	q := r.Query("dry_run", "on", "deactivate_missing", "generate_passwords", "replace_passwords",
		"columns", "sheets", "role", "ignore_headings", "phone_owner", "matches", "confirm", "replace_phones")
	options := roster.Options{
		DryRun: q.Flag("dry_run"), DeactivateMissing: q.Flag("deactivate_missing"),
		GeneratePasswords: q.Flag("generate_passwords"), ReplacePasswords: q.Flag("replace_passwords"),
		Mapping: roster.ReadMapping(q), Answers: roster.ReadAnswers(q), Accepted: roster.ReadConfirmed(q),
		ReplacePhones: q.Flag("replace_phones"), FirstDays: roster.ReadFirstDays(q),
	}
	options.On, _ = q.Day("on")
	if err := q.Done(); err != nil {
		return err
	}
	file, err := r.ReadBody(web.MediaXLSX, web.MediaCSV)
	if err != nil {
		return err
	}
	job, err := a.Importer.Start(r.Context(), r.Caller, file, options)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}

func (a *API) getJobs(r *auth.Request) error {
	all, away := a.Jobs.List(r.Context())
	out := jobsJSON{Items: []jobJSON{}, Away: append([]string{}, away...)}
	for _, job := range all {
		out.Items = append(out.Items, a.jsonJob(job))
	}
	return r.SendJSON(http.StatusOK, out)
}

func (a *API) getJob(r *auth.Request) error {
	job, err := a.Jobs.Find(r.Context(), r.Var("job"))
	if err != nil {
		return admin.JobProblem(err)
	}
	return r.SendJSON(http.StatusOK, a.jsonJob(job))
}

// getJobResult sends the result of a job. Imports and the jobs of attendance machines (such as fingerprint readers)
// have a JSON result. Reports have a file.
func (a *API) getJobResult(r *auth.Request) error {
	id := r.Var("job")
	job, err := a.Jobs.Find(r.Context(), id)
	if err != nil {
		return admin.JobProblem(err)
	}
	switch job.Kind {
	case webhook.JobKind:
		return problem.NotFound("A delivery has no result.")
	case bulk.JobKind:
		return a.sendUndoResult(r, id)
	case machines.FileJobKind:
		result, err := a.Machines.FileResult(r.Context(), id)
		if err != nil {
			return err
		}
		return r.SendJSON(http.StatusOK, result.Report)
	case roster.JobKind:
		result, err := a.Importer.Result(r.Context(), r.Caller, id)
		if err != nil {
			return err
		}
		return r.SendJSON(http.StatusOK, result.Report)
	}
	body, err := a.Jobs.Result(r.Context(), id)
	if err != nil {
		return admin.JobProblem(err)
	}
	if job.Kind == machines.JobKind {
		return r.SendJSON(http.StatusOK, json.RawMessage(body))
	}
	return a.sendJobFile(r, job, body)
}

// sendJobFile sends the file of a report: a list of records, or a recap (the attendance totals of a month or semester).
// It writes the file again if personal data or old events were deleted after the raft index at which the job was
// started, so that the download contains no erased data.
func (a *API) sendJobFile(r *auth.Request, job jobs.Job, body []byte) error {
	spec, err := fileOf(job)
	if err != nil {
		return fmt.Errorf("job %s: cannot decode its spec: %w", job.ID, err)
	}
	erased, err := admin.ErasedSince(r.Context(), r.Caller, spec.started)
	if err != nil {
		return err
	}
	file := jobs.Result{Body: body, Seq: job.Seq}
	if erased {
		again := jobs.Task{Kind: job.Kind, Owner: r.User.ID, Spec: job.Spec}
		if file, err = a.Runner.RunJob(r.Context(), job.ID, again); err != nil {
			return err
		}
	}

	r.Header().Set("X-Hadir-Seq", strconv.FormatUint(file.Seq, 10))
	if err := r.Attach(spec.name); err != nil {
		return err
	}
	return r.Send(http.StatusOK, fileTypes[spec.form.Extension()], file.Body)
}

// jobFile describes the file that a job writes.
type jobFile struct {
	name    string
	form    sheet.Form
	started uint64 // raft index
}

func fileOf(job jobs.Job) (jobFile, error) {
	if job.Kind == recap.JobKind {
		var report recap.Report
		err := json.Unmarshal(job.Spec, &report)
		return jobFile{report.Filename(report.Form()), report.Form(), report.MinIndex}, err
	}
	var report register.Report
	err := json.Unmarshal(job.Spec, &report)
	return jobFile{report.Filename(), sheet.CSV, report.MinIndex}, err
}
