package rest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/live"
	"hadir/httpapi/web"
	"hadir/jobs"
	"hadir/queue/backlog"
	"hadir/school/access"
	"hadir/school/admin"
	"hadir/school/input"
	"hadir/school/machines"
	"hadir/school/problem"
	"hadir/school/register"
	"hadir/school/roster"
)

const (
	jobReport = "report"
	jobRecap  = "recap"
	// JobWebhook is a job that delivers an event again. RunJob does not run it.
	JobWebhook = "webhook"

	jobsURL = web.Prefix + "/jobs/"

	maxReportRows = 500_000
)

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

type jobsJSON struct {
	Items []jobJSON `json:"items"`
	Away  []string  `json:"not_asked"`
}

func (a *API) jsonJob(j jobs.Job) jobJSON {
	out := jobJSON{
		ID: j.ID, Kind: j.Kind, State: string(j.State), Owner: j.Owner, Tries: j.Tries, Reason: j.Reason, CreatedAt: web.TimeOf(j.CreatedAt),
		EndedAt: web.TimeOf(j.EndedAt), KeptUntil: web.TimeOf(j.KeptUntil()), Seq: j.Seq, Bytes: j.Size, StatusURL: jobsURL + j.ID,
	}
	switch j.State {
	case jobs.Done:
		if j.Kind != JobWebhook {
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

// reportSpec selects the records of a report. Its values were checked when it was created.
type reportSpec struct {
	From     string `json:"from,omitempty"`
	To       string `json:"to,omitempty"`
	UserID   uint64 `json:"user_id,omitempty"`
	Type     string `json:"type,omitempty"`
	MinIndex uint64 `json:"min_index,omitempty"`
}

func (s reportSpec) minIndex() uint64 { return s.MinIndex }

func (s reportSpec) list() register.List {
	l := register.NewList()
	l.UserID = s.UserID
	if day, err := attendance.ParseDay(s.From); err == nil {
		l.From = day
	}
	if day, err := attendance.ParseDay(s.To); err == nil {
		l.To = day
	}
	l.Kind, _ = attendance.ParseKind(s.Type)
	return l
}

// fileSpec is the spec of a job whose result is a file.
type fileSpec interface {
	minIndex() uint64
	send(r *auth.Request, file []byte) error
}

func (s reportSpec) send(r *auth.Request, file []byte) error {
	setFilename(r, s.list().Filename())
	return r.Send(http.StatusOK, typeCSV, file)
}

// readDay reads a day as text, or "".
func readDay(in *input.Body, field string) string {
	if day, ok := in.Day(field); ok {
		return day.String()
	}
	return ""
}

func (a *API) postReport(r *auth.Request) error {
	in := r.ReadJSON()
	spec := reportSpec{UserID: in.ID("user_id"), MinIndex: max(a.Node.Applied(), a.Node.Acknowledged())}
	date := readDay(in, "date")
	spec.From, spec.To = readDay(in, "from"), readDay(in, "to")
	switch {
	case date != "" && (spec.From != "" || spec.To != ""):
		in.Wrong("date", invalid.Conflict, "from or to")
	case date != "":
		spec.From, spec.To = date, date
	case spec.From == "" && !in.IsWrong("from") && !in.IsWrong("date"):
		in.Wrong("date", invalid.OneOf, "date, from")
	case spec.To != "" && spec.From > spec.To: // days sort as text
		in.Wrong("from", invalid.After, "to")
	}
	if spec.Type, _ = in.Text("type", 8); spec.Type != "" {
		if _, known := attendance.ParseKind(spec.Type); !known {
			in.Wrong("type", invalid.Choice, "in, out")
		}
	}
	if index := in.ID("min_index"); a.CheckIndex(index) != nil {
		in.Wrong("min_index", invalid.Future)
	} else {
		spec.MinIndex = max(spec.MinIndex, index)
	}
	if err := in.Done(); err != nil {
		return err
	}
	job, err := admin.StartJob(r.Context(), a.Jobs, r.Caller, jobReport, spec, nil)
	if err != nil {
		return err
	}
	return a.sendStarted(r, job)
}

func (a *API) postImport(r *auth.Request) error {
	q := r.Query("dry_run", "on", "deactivate_missing", "generate_passwords", "replace_passwords")
	options := roster.Options{
		DryRun: q.Flag("dry_run"), DeactivateMissing: q.Flag("deactivate_missing"),
		GeneratePasswords: q.Flag("generate_passwords"), ReplacePasswords: q.Flag("replace_passwords"),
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

func (a *API) postBasicImport(r *auth.Request) error {
	q := r.Query("dry_run")
	dryRun := q.Flag("dry_run")
	if err := q.Done(); err != nil {
		return err
	}
	file, err := r.ReadBody(web.MediaCSV)
	if err != nil {
		return err
	}
	report, err := a.Importer.RunBasic(r.Context(), r.Caller, file, dryRun)
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, report)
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

func (a *API) getJobResult(r *auth.Request) error {
	id := r.Var("job")
	job, err := a.Jobs.Find(r.Context(), id)
	if err != nil {
		return admin.JobProblem(err)
	}
	switch job.Kind {
	case JobWebhook:
		return problem.NotFound("A delivery has no result.")
	case roster.JobKind:
		result, err := a.Importer.Result(r.Context(), id)
		if err != nil {
			return err
		}
		for i, row := range result.Report.Items {
			if !r.HasSession() && row.Role == attendance.Admin.String() { // it would outlast the API token
				result.Report.Items[i].Password = ""
			}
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
	var spec fileSpec = new(reportSpec)
	if job.Kind == jobRecap {
		spec = new(recapSpec)
	}
	if err := json.Unmarshal(job.Spec, spec); err != nil {
		return fmt.Errorf("job %s: cannot decode its spec: %w", id, err)
	}
	file, err := a.withoutErased(r, job, spec.minIndex(), body)
	if err != nil {
		return err
	}
	r.Header().Set("X-Hadir-Seq", strconv.FormatUint(file.Seq, 10))
	return spec.send(r, file.Body)
}

// withoutErased returns the file of a report or a recap. It writes the file again if personal data or old events were
// deleted after the raft index at which the job was started.
func (a *API) withoutErased(r *auth.Request, job jobs.Job, started uint64, body []byte) (jobs.Result, error) {
	erased := false
	if _, err := r.Read(cluster.Read{}, func(s *access.Scope) error {
		retention := s.Retention()
		isDeleting := len(retention.Erasing) > 0 || s.Meta().FirstSeq-1 > retention.Dropped
		erased = isDeleting || retention.PurgeIndex > started
		return nil
	}); err != nil || !erased {
		return jobs.Result{Body: body, Seq: job.Seq}, err
	}
	return a.RunJob(r.Context(), job.ID, jobs.Task{Kind: job.Kind, Owner: r.User.ID, Spec: job.Spec})
}

// permanent returns the error of a job that a retry cannot help.
func permanent(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{jobs.ErrPermanent}, args...)...)
}

// RunJob implements jobs.Runner for reports, recaps, imports and bundles, with the rights that the owner has
// now.
func (a *API) RunJob(ctx context.Context, id string, t jobs.Task) (jobs.Result, error) {
	running := a.Live.StartJob(id, t.Owner)
	defer running.End()
	owner, err := a.Auth.Owner(ctx, t.Owner, t.APIToken, t.Sender)
	if errors.Is(err, access.ErrNotAdmin) {
		return jobs.Result{}, permanent("%w", err)
	}
	if err != nil {
		return jobs.Result{}, err
	}

	result, err := a.runTask(ctx, owner, t, running)
	if errors.Is(err, access.ErrNoRights) {
		return result, permanent("stopped early: the rights under which the job was started have ended")
	}
	return result, err
}

func (a *API) runTask(ctx context.Context, owner *access.Caller, t jobs.Task, running *live.RunningJob) (
	jobs.Result, error,
) {
	switch t.Kind {
	case jobReport:
		return a.runReport(ctx, owner, t, running)
	case jobRecap:
		return a.runRecap(ctx, owner, t, running)
	case roster.JobKind:
		return a.Importer.Run(ctx, owner, t, running.At)
	case machines.JobKind:
		return a.Machines.Run(ctx, owner, t, running.At)
	}
	return jobs.Result{}, permanent("unknown kind of job %q", t.Kind)
}

// runReport writes a file from a single state.
func (a *API) runReport(ctx context.Context, owner *access.Caller, t jobs.Task, running *live.RunningJob) (out jobs.Result, err error) {
	var spec reportSpec
	if err := json.Unmarshal(t.Spec, &spec); err != nil {
		return out, permanent("cannot decode spec: %w", err)
	}
	var b bytes.Buffer
	_, err = owner.Read(ctx, cluster.Read{MinIndex: spec.MinIndex}, func(s *access.Scope) error {
		file, err := register.NewCSV(&b, true)
		if err != nil {
			return err
		}
		l := spec.list()
		for rows := 0; ; {
			if err := ctx.Err(); err != nil {
				return err
			}
			next, n, err := file.WritePage(s, l)
			if err != nil {
				return err
			}
			rows += n
			if rows > maxReportRows {
				return permanent("more than %d lines: select fewer days", maxReportRows)
			}
			running.At(rows, 0)
			if next.IsZero() {
				break
			}
			l.Before = next
		}
		out.Seq = s.Meta().Seq
		return file.Flush()
	})
	out.Body = b.Bytes()
	return out, err
}
