package world

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/copies"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// noArchive fails every backup and restore.
type noArchive struct{}

func (noArchive) Backup(context.Context, uint64) (*store.Snapshot, error) {
	return nil, cluster.ErrNotMember
}

func (noArchive) Restore(context.Context, io.Reader, string) (cluster.Restored, error) {
	return cluster.Restored{}, cluster.ErrNotEmpty
}

const (
	BackupsPage = "/admin/backups"
	BackupName  = "hadir-2026-11-23-020000-n1-01020300.backup"
)

// FakeKeeper returns its reports, and records its actions.
type FakeKeeper struct {
	mu          sync.Mutex
	NodeReports []backup.Report
	refuse      error
	Actions     []string
	Late        bool // no result is published yet
}

func NewBackups(k *FakeKeeper) *backups.Backups {
	key := backups.Key{ID: store.Fingerprint{1}, Groups: func() []string { return []string{"000G0", "40R47"} }}
	return &backups.Backups{Keeper: k, Log: slog.New(slog.DiscardHandler), Keys: []backups.Key{key}}
}

func WithKeeper(t *testing.T) (*World, *FakeKeeper) {
	k := &FakeKeeper{}
	return New(t, func(c *httpapi.Config) { c.Backups = NewBackups(k) }), k
}

func (k *FakeKeeper) Set(refuse error, reports ...backup.Report) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.refuse, k.NodeReports = refuse, reports
}

func (k *FakeKeeper) act(action string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.Actions = append(k.Actions, action)
	return k.refuse
}

func (k *FakeKeeper) Results() map[string]backup.Result {
	all := make(map[string]backup.Result)
	for _, r := range k.Reports(context.Background()) {
		if !k.Late {
			all[r.Node] = r.Result
		}
	}
	return all
}

func (k *FakeKeeper) Reports(context.Context) []backup.Report {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.NodeReports
}

func (k *FakeKeeper) BackUp(context.Context) { _ = k.act("back up") }

func (k *FakeKeeper) Choose(_ context.Context, node, dir string) error {
	return k.act("choose " + node + " " + dir)
}

func (k *FakeKeeper) Open(_ context.Context, node, name string) (io.Reader, int64, error) {
	return strings.NewReader("HADIRBK2"), 8, k.act("open " + node + " " + name)
}

func (w *World) EnglishPage(path string, parts ...string) string {
	w.T.Helper()
	return w.WantPage(w.Do(AdminID, "GET", path, "", "Accept-Language", "en"), http.StatusOK, parts...)
}

func (w *World) EnglishForm(path, body string) Reply {
	w.T.Helper()
	return w.Do(AdminID, "POST", path, body, "Content-Type", FormMedia, "Accept-Language", "en")
}

// MarkSheetPrinted stores that the recovery sheet was shown with the key of NewBackups.
func (w *World) MarkSheetPrinted() {
	w.T.Helper()
	put, err := items.Plain[[]store.Fingerprint]("backups.sheet").Put([]store.Fingerprint{{1}})
	if err != nil {
		w.T.Fatal(err)
	}
	w.Node.SetUp(w.T, put)
}

const CopyName = "mysql://db.example:3306/hadir"

// noExports has no targets.
type noExports struct{ copies.Exporter }

func (noExports) Status(context.Context) ([]report.Status, error) { return nil, nil }

// FakeExports has one target.
type FakeExports struct {
	mu      sync.Mutex
	Fails   error
	Calls   []string
	Started chan struct{} // if set, closed when Verify starts, which then …
	Hold    chan struct{} // … waits for this one
}

func (f *FakeExports) Note(s string, args ...any) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.Calls = append(f.Calls, fmt.Sprintf(s, args...))
	return f.Fails
}

func (f *FakeExports) Status(context.Context) ([]report.Status, error) {
	return []report.Status{{
		Target: CopyName, Kind: "mysql", State: "stopped", Connected: true, Watermark: 40, LagEvents: 2, Lag: 1500 * time.Millisecond,
		LastError: &report.Failure{At: time.UnixMilli(1_764_000_000_000), Reason: "drift", Detail: "no such column"},
		Parked:    1, ParkedEvents: []report.ParkedEvent{{Seq: 7, Type: "user.updated", Reason: "no", Attempts: 2}},
		StoredWatermark: 39, Exported: 40, Batches: 3,
	}}, nil
}

func (f *FakeExports) Reset(_ context.Context, target string, how report.Reset) (string, error) {
	return "kept", f.Note("reset %s %q", target, how)
}

func (f *FakeExports) Retry(_ context.Context, target string, seqs []uint64) (int, error) {
	return 2, f.Note("retry %s %v", target, seqs)
}

func (f *FakeExports) Verify(_ context.Context, target string) (report.Verification, error) {
	if err := f.Note("verify %s", target); err != nil {
		return report.Verification{}, err
	}
	if f.Hold != nil {
		close(f.Started)
		<-f.Hold
	}
	return report.Verification{
		Target: target, Watermark: 40, Different: 1, Days: []report.Day{{Date: "2026-11-23", Events: 40, Rows: 40, Want: "ab", Got: "cd"}},
		Tables:      []report.Table{{Table: "users", Want: 3, Rows: 3, Equal: true}},
		Differences: []report.Difference{{Table: "users", Key: "3", Column: "name", Want: "Ani", Got: "Anu"}},
	}, nil
}

func WithExports(t *testing.T) (*World, *FakeExports) {
	t.Helper()
	f := &FakeExports{}
	return New(t, func(c *httpapi.Config) { c.Exports = f }), f
}

// FakeJobs runs a job when the test calls work.
type FakeJobs struct {
	API func() *httpapi.API

	Mu      sync.Mutex
	Jobs    []jobs.Job
	Tasks   []jobs.Task
	Results [][]byte
	Err     error
	Away    []string
}

const JobID = "n1-1795388400000001"

func (f *FakeJobs) Start(_ context.Context, t jobs.Task) (jobs.Job, error) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if f.Err != nil {
		return jobs.Job{}, f.Err
	}
	n := len(f.Jobs) + 1
	job := jobs.Job{
		ID: fmt.Sprintf("n1-179538840000000%d", n), Kind: t.Kind, Owner: t.Owner, Spec: t.Spec,
		State: "waiting", CreatedAt: time.UnixMilli(1_795_388_400_000),
	}
	f.Jobs, f.Tasks, f.Results = append(f.Jobs, job), append(f.Tasks, t), append(f.Results, nil)
	return job, nil
}

// Work runs the newest job.
func (f *FakeJobs) Work(ctx context.Context) error {
	f.Mu.Lock()
	n := len(f.Jobs) - 1
	job, task := f.Jobs[n], f.Tasks[n]
	f.Mu.Unlock()
	r, err := f.API().RunJob(ctx, job.ID, task)
	f.Mu.Lock()
	defer f.Mu.Unlock()
	job.State, job.EndedAt = "done", time.UnixMilli(1_795_388_401_000)
	if err != nil {
		job.State, job.Tries, job.Reason = "failed", 1, err.Error()
	} else {
		job.Seq, job.Size = r.Seq, len(r.Body)
	}
	f.Jobs[n], f.Results[n] = job, r.Body
	return err
}

func (f *FakeJobs) Find(_ context.Context, id string) (jobs.Job, error) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	if f.Err != nil {
		return jobs.Job{}, f.Err
	}
	for _, job := range f.Jobs {
		if job.ID == id {
			return job, nil
		}
	}
	return jobs.Job{}, jobs.ErrUnknown
}

func (f *FakeJobs) Result(ctx context.Context, id string) ([]byte, error) {
	job, err := f.Find(ctx, id)
	if err != nil {
		return nil, err
	}
	if job.State != "done" {
		return nil, jobs.ErrNotDone
	}
	f.Mu.Lock()
	defer f.Mu.Unlock()
	for i := range f.Jobs {
		if f.Jobs[i].ID == id {
			return f.Results[i], nil
		}
	}
	return nil, jobs.ErrUnknown
}

func (f *FakeJobs) List(context.Context) ([]jobs.Job, []string) {
	f.Mu.Lock()
	defer f.Mu.Unlock()
	return append([]jobs.Job(nil), f.Jobs...), f.Away
}

func NewJobsWorld(t *testing.T) (*World, *FakeJobs) {
	t.Helper()
	f := &FakeJobs{}
	w := New(t, func(c *httpapi.Config) { c.Jobs = f })
	f.API = func() *httpapi.API { return w.API }
	return w, f
}

// noHooks has no webhooks.
type noHooks struct{ admin.Webhooks }

func (noHooks) Status(context.Context) ([]webhook.Status, error) { return nil, nil }

type FakeHooks struct{}

func (FakeHooks) Skip(context.Context, string, uint64) error { return nil }

func (FakeHooks) Status(context.Context) ([]webhook.Status, error) {
	return []webhook.Status{
		{Name: "gate", Place: "https://gate.test", Node: "n2", State: "delivering", Seq: 17},
		{
			Name: "sms", Place: "https://sms.test", Kinds: []string{"attendance.accepted"}, Node: "n2",
			State: "waiting", Seq: 12, Lag: 5, Reason: "no answer",
			FailedAt: time.UnixMilli(1_795_388_400_000), FailedSeq: 13,
		},
	}, nil
}

func WithHooks(c *httpapi.Config) { c.Webhooks = FakeHooks{} }
