package rest

import (
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/undo"
)

// undoRoutes returns the routes that take back an act: what one request or job did, such as a roll call or an import.
func (a *API) undoRoutes() []auth.Route {
	const path = "/events/{seq}/undo"
	staff := access.Staff.About(access.Person)
	return []auth.Route{
		get(path, staff, getUndo),
		post(path, staff, a.postUndo),
		del("/roll-calls/{id}", access.Staff.About(access.OneGroup), func(r *auth.Request) error {
			return actByID(r, undo.DeleteRollCall)
		}),
	}
}

// oneSaveParam sets [undo.Ref.OneSave]: in the query of a preview, and in the body of an undo.
const oneSaveParam = "one_save"

type undoJSON struct {
	Act       uint64            `json:"act"`
	Kind      string            `json:"kind"`
	Principal string            `json:"principal"`
	At        web.Time          `json:"at"`
	Undone    bool              `json:"undone"`
	Changes   []undoChangeJSON  `json:"changes"`
	Closed    []closedMonthJSON `json:"closed_months"`
}

type undoChangeJSON struct {
	What    undo.What `json:"what"`
	UserID  uint64    `json:"user_id,omitempty"`
	GroupID uint64    `json:"group_id,omitempty"`
	Stays   bool      `json:"stays"`
	Deletes bool      `json:"deletes,omitempty"`
}

type closedMonthJSON struct {
	Month   string `json:"month"`
	GroupID uint64 `json:"group_id"`
}

func jsonUndo(p undo.Plan) undoJSON {
	out := undoJSON{
		Act: p.ID, Kind: p.Kind.String(), Principal: p.By.String(), At: web.TimeOf(p.At.Time()), Undone: p.IsUndone(),
		Changes: []undoChangeJSON{}, Closed: []closedMonthJSON{},
	}
	for _, c := range p.Changes {
		out.Changes = append(out.Changes, undoChangeJSON(c))
	}
	for _, teacher := range p.AtWork {
		out.Changes = append(out.Changes, undoChangeJSON{What: undo.Mark, UserID: teacher, Stays: true})
	}
	for _, m := range p.Closed {
		out.Closed = append(out.Closed, closedMonthJSON{m.Days.Since.Time().Format(attendance.MonthLayout), m.GroupID})
	}
	return out
}

// getUndo sends what undoing an act would do.
func getUndo(r *auth.Request) error {
	q := r.FreshQuery(oneSaveParam)
	how, oneSave := q.Fresh(), q.Flag(oneSaveParam)
	if err := q.Done(); err != nil {
		return err
	}
	seq, err := r.PathNumber("seq")
	if err != nil {
		return err
	}
	return sendUndo(r, how, undo.Ref{Seq: seq, OneSave: oneSave})
}

// sendUndoResult sends the state of the act that a bulk job has undone, or the problem that has stopped the job.
func (a *API) sendUndoResult(r *auth.Request, job string) error {
	outcome, err := bulk.ReadOutcome(r.Context(), a.Jobs, r.Caller, job)
	if err != nil {
		return admin.JobProblem(err)
	}
	if outcome.Kind != bulk.UndoAct {
		return problem.NotFound("The page that has started the job shows its result.")
	}
	if outcome.Err != nil {
		return outcome.Err
	}
	return sendUndo(r, cluster.Read{MinIndex: r.Caller.Trace().Index}, undo.Ref{Seq: outcome.Act})
}

func sendUndo(r *auth.Request, how cluster.Read, ref undo.Ref) error {
	var p undo.Plan
	if _, err := r.Read(how, func(s *access.Scope) (err error) {
		p, err = undo.Read(s, ref)
		return err
	}); err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, jsonUndo(p))
}

// postUndo undoes an act, and sends the plan that it has carried out. For a large act, it starts a job instead.
func (a *API) postUndo(r *auth.Request) error {
	request, err := readUndo(r)
	if err != nil {
		return err
	}
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	p, err := undo.Prepare(r.Context(), r.Caller, request.Ref)
	if err != nil {
		return err
	}
	if err := p.Check(request); err != nil {
		return err
	}

	task, from := bulk.UndoTask(key, request, p), bulk.Origin{Page: r.HTTP.URL.Path, Key: key}
	id, outcome := bulk.Submit(r.Context(), a.Jobs, r.Caller, a.Rand, task, from)
	if outcome.Err != nil {
		return outcome.Err
	}
	if id == "" {
		return r.SendJSON(http.StatusOK, jsonUndo(outcome.Undone))
	}

	job, err := a.Jobs.Find(r.Context(), id)
	if err != nil {
		return admin.JobProblem(err)
	}
	return a.sendStarted(r, job)
}

// readUndo reads the path and the optional body. one_save belongs in the body, where a node of 0.9.0 refuses it instead
// of undoing all saves.
func readUndo(r *auth.Request) (request undo.Request, err error) {
	if r.HTTP.URL.Query().Has(oneSaveParam) {
		return undo.Request{}, r.Query().Done()
	}
	request.Seq, err = r.PathNumber("seq")
	if err == nil && r.HTTP.ContentLength != 0 {
		in := r.ReadJSON()
		request.OneSave = in.Flag(oneSaveParam)
		request.Reason, err = undo.ReadReason(in)
	}
	return request, err
}
