package people

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/store"
)

// importers is the number of people that are decided at a time: enough to share log
// entries, few enough to leave room for check-ins.
const importers = 16

const detailAgain = "Send the same file again to continue where the import stopped."

// RowStatus is the outcome of a line of an import.
type RowStatus string

// All outcomes.
const (
	RowCreated   RowStatus = "created"
	RowUpdated   RowStatus = "updated"
	RowUnchanged RowStatus = "unchanged"
	RowError     RowStatus = "error"   // refused
	RowUnknown   RowStatus = "unknown" // may have been applied
	RowSkipped   RowStatus = "skipped" // not applied, or without its groups, because the import stopped
)

// Row is a line of an import with its outcome.
type Row struct {
	Line        int // in the file, from 1, including the header
	Name, Email string
	Status      RowStatus
	ID          uint64        // of the user
	Why         invalid.Field // for a line that was not applied
	Reason      string        // Why in English
}

// Report is the outcome of an import.
type Report struct {
	DryRun  bool
	Rows    []Row
	Stopped *web.Problem // why it stopped early, or nil
}

// Count returns the number of lines with an outcome.
func (r *Report) Count(status RowStatus) (n int) {
	for _, row := range r.Rows {
		if row.Status == status {
			n++
		}
	}
	return n
}

// Import is a file of people to be applied for a caller.
//
// Users are identified by their email address, so the same file can be applied again. No
// user is deactivated or removed from a group, and a password is set only for a user who
// has none.
type Import struct {
	File    []byte
	MaxRows int
	DryRun  bool      // report what would change
	Until   time.Time // when to stop
	// Progress is called after each line, concurrently. Optional.
	Progress func(done, of int)
}

// Import applies a file. An error means that nothing was changed.
func (p *People) Import(ctx context.Context, c *auth.Caller, file Import) (*Report, error) {
	rows, err := parseFile(file.File, file.MaxRows)
	if err != nil {
		return nil, err
	}
	m := &importer{People: p, Import: file, caller: c}
	how := auth.Strong
	if file.DryRun {
		how = cluster.Read{}
	}
	if _, err := c.Read(ctx, how, func(s *auth.Scope) error { return m.plan(s.ReadTx, rows) }); err != nil {
		return nil, web.NotDone("", err)
	}
	if !file.DryRun {
		m.apply(ctx)
	}
	if m.stop != nil && m.done == 0 {
		return nil, m.stop
	}
	report := &Report{DryRun: file.DryRun}
	for _, w := range m.work {
		report.Rows = append(report.Rows, w.Row)
	}
	if m.stop != nil {
		report.Stopped = web.NewProblem(m.stop.Code, m.stop.Title()+". "+detailAgain).Because(m.stop)
	}
	return report, nil
}

// ImportFile imports a file within a request.
func (p *People) ImportFile(r *auth.Request, file []byte, dryRun bool) (*Report, error) {
	report, err := p.Import(r.Context(), r.Caller, Import{File: file, MaxRows: MaxRows, DryRun: dryRun, Until: r.Began.Add(p.ImportTime)})
	if err == nil {
		report.Log(p.Logger, "request", r.ID)
	}
	return report, err
}

// Log writes the numbers of an import to the log. by identifies the request or the job.
func (r *Report) Log(log *slog.Logger, by ...any) {
	log.Info("imported users", append(by, "dry_run", r.DryRun, "rows", len(r.Rows), "created", r.Count(RowCreated),
		"updated", r.Count(RowUpdated), "errors", r.Count(RowError), "skipped", r.Count(RowSkipped), "unknown", r.Count(RowUnknown))...)
}

// importer is an import that runs.
type importer struct {
	*People
	Import
	caller *auth.Caller
	work   []*work

	hashing sync.Mutex // one password at a time leaves the other cores to people who sign in

	mu   sync.Mutex
	stop *web.Problem // why no further line is started
	done int          // commands that took effect
}

// work is a line with what there is to do.
type work struct {
	Row
	fileRow
	change attendance.PutUser
	joins  []join
}

// join is how a user is to belong to a group.
type join struct {
	group uint64
	part  store.Part
}

// plan finds what each line changes. Other requests may change the same people before
// apply does.
func (m *importer) plan(tx *store.ReadTx, rows []fileRow) error {
	m.work = nil // a read may run twice
	groups, err := groupsByName(tx)
	if err != nil {
		return err
	}
	seen := make(map[string]int) // line by email address
	for _, row := range rows {
		w := &work{fileRow: row, Row: Row{Line: row.line, Name: row.name, Email: row.email}}
		m.work = append(m.work, w)
		if row.wrong.Code != "" {
			w.refuse(row.wrong)
			continue
		}
		email := attendance.Fold(row.email)
		if line, repeated := seen[email]; repeated {
			w.refuse(invalid.New("email", invalid.Twice, line))
			continue
		}
		seen[email] = row.line
		if err := w.plan(tx, groups); err != nil {
			return err
		}
	}
	return nil
}

// groupsByName returns all groups by their folded names.
func groupsByName(tx *store.ReadTx) (map[string][]attendance.Group, error) {
	all, err := tx.AllGroups()
	byName := make(map[string][]attendance.Group)
	for _, g := range all {
		name := attendance.Fold(g.Name)
		byName[name] = append(byName[name], g)
	}
	return byName, err
}

func (w *work) refuse(why invalid.Field) {
	w.Status = RowError
	w.explain(why)
}

func (w *work) explain(why invalid.Field) {
	w.Why = why
	w.Reason = why.Text()
}

func (w *work) plan(tx *store.ReadTx, groups map[string][]attendance.Group) error {
	u, err := tx.Holder(attendance.ParseLogin(w.email))
	known := err == nil
	switch {
	case known && !u.Active:
		w.refuse(invalid.New("email", invalid.Deactivated))
		return nil
	case !known && !errors.Is(err, store.ErrNotFound):
		return err
	}
	for _, name := range w.groups {
		found := groups[attendance.Fold(name)]
		if len(found) != 1 {
			why := invalid.NoGroup
			if len(found) > 1 {
				why = invalid.ManyGroups
			}
			w.refuse(invalid.New("groups", why, shorten(name)))
			return nil
		}
		j := join{group: found[0].ID, part: store.Member}
		if w.role != attendance.Student && found[0].Kind == attendance.Class {
			j.part = store.Responsible // in a class all others teach
		}
		belongs := known && tx.Belongs(j.group, j.part, u.ID)
		if !belongs && !slices.Contains(w.joins, j) {
			w.joins = append(w.joins, j)
		}
	}
	if !known {
		w.Status = RowCreated
		w.change = attendance.PutUser{Name: w.name, Email: w.email, Role: w.role, Active: new(true)}
		return nil
	}
	w.ID = u.ID
	w.change.UserID = u.ID
	if u.Name != w.name {
		w.change.Name = w.name
	}
	if u.Role != w.role {
		w.change.Role = w.role
	}
	if tx.PasswordHash(u.ID) != "" {
		w.password = ""
	}
	w.Status = RowUnchanged
	if w.changesUser() || w.joins != nil {
		w.Status = RowUpdated
	}
	return nil
}

// changesUser reports whether there is more to do than to join groups.
func (w *work) changesUser() bool {
	return w.change.Name != "" || w.change.Role != 0 || w.password != ""
}

// apply makes the planned changes: first the users, then their groups.
func (m *importer) apply(ctx context.Context) {
	var next atomic.Int64
	var all sync.WaitGroup
	for range importers {
		all.Go(func() {
			for {
				i := int(next.Add(1)) - 1
				if i >= len(m.work) {
					return
				}
				if w := m.work[i]; w.Status != RowError && w.changesUser() {
					m.putUser(ctx, w)
				}
				if m.Progress != nil {
					m.Progress(i+1, len(m.work))
				}
			}
		})
	}
	all.Wait()
	m.join(ctx)
}

// running reports whether the next change may start.
func (m *importer) running(ctx context.Context) bool {
	if ctx.Err() != nil || !m.Clock.Now().Before(m.Until) {
		m.halt(web.NewProblem(web.CodeOutOfTime, detailAgain))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.stop == nil
}

// halt keeps further changes from starting. The first reason counts.
func (m *importer) halt(why error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stop == nil {
		m.stop = web.NotDone("", why)
	}
}

// step makes one change and counts it.
func (m *importer) step(ctx context.Context, b attendance.Body) (cluster.Result, error) {
	r, err := m.caller.Step(ctx, b)
	if err == nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.done++
	}
	return r, err
}

// putUser creates or changes a user. Once started, it finishes even if the time is up.
func (m *importer) putUser(ctx context.Context, w *work) {
	if !m.running(ctx) {
		w.Status = RowSkipped
		return
	}
	var err error
	if w.change.PasswordHash, err = m.hash(ctx, w.password); err != nil {
		w.Status = RowSkipped
		m.halt(err)
		return
	}
	r, err := m.step(ctx, w.change)
	if err != nil {
		m.failed(w, err)
		return
	}
	w.ID = r.Outcome.ID
}

func (m *importer) hash(ctx context.Context, password string) (string, error) {
	if password == "" {
		return "", nil
	}
	m.hashing.Lock()
	defer m.hashing.Unlock()
	return m.Hash(ctx, password)
}

// failed records why a line was not applied, or that it may have been.
func (m *importer) failed(w *work, err error) {
	p := web.ProblemOf(err)
	switch {
	case p.Status() < http.StatusInternalServerError && len(p.Fields) > 0:
		w.refuse(p.Fields[0])
		return
	case p.Status() < http.StatusInternalServerError:
		w.refuse(invalid.New("", invalid.Refused, p.Title()))
		return
	case errors.Is(err, cluster.ErrUnknown):
		w.Status = RowUnknown
	default:
		w.Status = RowSkipped
	}
	m.halt(err)
}

// joining is a user who is to join a group.
type joining struct {
	*work
	part store.Part
}

// join adds users to their groups, one group after another.
func (m *importer) join(ctx context.Context) {
	byGroup := make(map[uint64][]joining)
	for _, w := range m.work {
		if w.Status != RowCreated && w.Status != RowUpdated {
			continue
		}
		for _, j := range w.joins {
			byGroup[j.group] = append(byGroup[j.group], joining{w, j.part})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byGroup)) {
		for part := range slices.Chunk(byGroup[id], MaxCommandIDs) {
			m.joinGroup(ctx, id, part)
		}
	}
}

func (m *importer) joinGroup(ctx context.Context, id uint64, users []joining) {
	if !m.running(ctx) {
		for _, u := range users {
			u.Status = RowSkipped
			u.explain(invalid.New("groups", invalid.NotReached))
		}
		return
	}
	b := attendance.PutGroup{GroupID: id}
	for _, u := range users {
		if u.part == store.Responsible {
			b.AddTeachers = append(b.AddTeachers, u.ID)
		} else {
			b.AddMembers = append(b.AddMembers, u.ID)
		}
	}
	slices.Sort(b.AddMembers)
	slices.Sort(b.AddTeachers)
	_, err := m.step(ctx, b)
	if err == nil {
		return
	}
	for _, u := range users {
		u.Reason = ""
		m.failed(u.work, err)
		why := u.Reason
		u.explain(invalid.New("groups", invalid.NotJoined))
		if why != "" {
			u.Reason += ": " + why
		}
	}
}
