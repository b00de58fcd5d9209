package http_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
)

// fakeJobs runs a job when the test calls work.
type fakeJobs struct {
	api func() *httpapi.API

	mu      sync.Mutex
	jobs    []jobs.Job
	tasks   []jobs.Task
	results [][]byte
	err     error
	away    []string
}

const jobID = "n1-1795388400000001"

func (f *fakeJobs) Start(_ context.Context, t jobs.Task) (jobs.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil {
		return jobs.Job{}, f.err
	}
	n := len(f.jobs) + 1
	job := jobs.Job{
		ID: fmt.Sprintf("n1-179538840000000%d", n), Kind: t.Kind, Owner: t.Owner, Spec: t.Spec,
		State: "waiting", CreatedAt: time.UnixMilli(1_795_388_400_000),
	}
	f.jobs, f.tasks, f.results = append(f.jobs, job), append(f.tasks, t), append(f.results, nil)
	return job, nil
}

// work runs the newest job.
func (f *fakeJobs) work(ctx context.Context) error {
	f.mu.Lock()
	n := len(f.jobs) - 1
	job, task := f.jobs[n], f.tasks[n]
	f.mu.Unlock()
	r, err := f.api().RunJob(ctx, job.ID, task)
	f.mu.Lock()
	defer f.mu.Unlock()
	job.State, job.EndedAt = "done", time.UnixMilli(1_795_388_401_000)
	if err != nil {
		job.State, job.Tries, job.Reason = "failed", 1, err.Error()
	} else {
		job.Seq, job.Size = r.Seq, len(r.Body)
	}
	f.jobs[n], f.results[n] = job, r.Body
	return err
}

func (f *fakeJobs) Find(_ context.Context, id string) (jobs.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil {
		return jobs.Job{}, f.err
	}
	for _, job := range f.jobs {
		if job.ID == id {
			return job, nil
		}
	}
	return jobs.Job{}, jobs.ErrUnknown
}

func (f *fakeJobs) Result(ctx context.Context, id string) ([]byte, error) {
	job, err := f.Find(ctx, id)
	if err != nil {
		return nil, err
	}
	if job.State != "done" {
		return nil, jobs.ErrNotDone
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.jobs {
		if f.jobs[i].ID == id {
			return f.results[i], nil
		}
	}
	return nil, jobs.ErrUnknown
}

func (f *fakeJobs) List(context.Context) ([]jobs.Job, []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]jobs.Job(nil), f.jobs...), f.away
}

// withJob adds a finished job.
func withJob(c *httpapi.Config) {
	c.Jobs = &fakeJobs{
		jobs:    []jobs.Job{{ID: jobID, Kind: "report", State: "done", Spec: []byte(`{"from":"2026-11-23","to":"2026-11-23"}`)}},
		results: [][]byte{[]byte("id\r\n")}, tasks: make([]jobs.Task, 1),
	}
}

func newJobsWorld(t *testing.T) (*world, *fakeJobs) {
	t.Helper()
	f := &fakeJobs{}
	w := newWorld(t, func(c *httpapi.Config) { c.Jobs = f })
	f.api = func() *httpapi.API { return w.api }
	return w, f
}

// The report equals the CSV file of the list, and is from one snapshot.
func TestReportEqualsTheList(t *testing.T) {
	t.Parallel()
	w, f := newJobsWorld(t)
	for i, user := range []int{aniID, budiID, citraID} {
		w.want(w.checkIn(user, fmt.Sprintf("01930000-0000-7000-8000-00000000090%d", i), checkInBody), http.StatusCreated, "")
	}
	date := w.get(adminID, "/api/v1/stats/today").at("date")
	r := w.do(adminID, "POST", "/api/v1/reports", fmt.Sprintf(`{"date":%q,"type":"in"}`, date))
	w.want(r, http.StatusAccepted, "")
	url, _ := r.at("status_url").(string)
	if r.Header.Get("Location") != url || r.at("state") != "waiting" || r.at("kind") != "report" || r.at("result_url") != nil {
		t.Errorf("accepted: %s", r.body)
	}
	w.want(w.get(adminID, url+"/result"), http.StatusConflict, "not_done")
	if err := f.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	r = w.get(adminID, url)
	w.want(r, http.StatusOK, "")
	if r.at("state") != "done" || r.at("result_url") != url+"/result" || r.at("kept_until") == nil {
		t.Errorf("done: %s", r.body)
	}
	file := w.get(adminID, url+"/result")
	w.want(file, http.StatusOK, "")
	same := w.get(adminID, fmt.Sprintf("/api/v1/attendances?date=%s&type=in&format=csv", date))
	if string(file.body) != string(same.body) || strings.Count(string(file.body), "\r\n") != 4 {
		t.Errorf("the file:\n%s\nthe list:\n%s", file.body, same.body)
	}
	if got, want := file.Header.Get("Content-Disposition"), same.Header.Get("Content-Disposition"); got != want || file.Header.Get("X-Hadir-Seq") == "" {
		t.Errorf("%q, want %q; %v", got, want, file.Header)
	}
	r = w.get(adminID, "/api/v1/jobs")
	w.want(r, http.StatusOK, "")
	if items, _ := r.at("items").([]any); len(items) != 1 {
		t.Errorf("list: %s", r.body)
	}
	for _, body := range []string{
		`{}`, `{"date":"x"}`, `{"date":"2026-11-23","from":"2026-11-23"}`, `{"from":"2026-11-23","to":"2026-11-22"}`, `{"date":"2026-11-23","type":"up"}`,
		`{"date":"2026-11-23","user_id":-1}`, `{"date":"2026-11-23","colour":1}`, `{"to":"2026-11-23"}`, `{"date":7}`, `{"date":"2026-11-23","min_index":9999999}`,
	} {
		w.want(w.do(adminID, "POST", "/api/v1/reports", body), http.StatusBadRequest, "invalid_body")
	}
	if len(f.jobs) != 1 {
		t.Errorf("invalid input started a job: %+v", f.jobs)
	}
	// The owner must still be an administrator when the job runs.
	w.want(w.do(adminID, "POST", "/api/v1/reports", `{"from":"2026-11-01","to":"2099-12-31","user_id":3,"min_index":1}`), http.StatusAccepted, "")
	f.mu.Lock()
	f.tasks[1].Owner = teacherID
	f.mu.Unlock()
	if err := f.work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("a report for a teacher: %v", err)
	}
	r = w.get(adminID, "/api/v1/jobs/n1-1795388400000002")
	if r.at("state") != "failed" || r.at("queue_id") != "n1/1795388400000002" || r.at("reason") == nil {
		t.Errorf("failed: %s", r.body)
	}
}

func TestJobProblems(t *testing.T) {
	t.Parallel()
	w, f := newJobsWorld(t)
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{jobs.ErrFull, 503, "overloaded"}, {fmt.Errorf("%w: x", jobs.ErrTooLarge), 413, "too_large"},
	} {
		f.err = c.err
		w.want(w.do(adminID, "POST", "/api/v1/imports", "name,email,role\n", "Content-Type", "text/csv"), c.status, c.code)
	}
	f.err = jobs.ErrAway
	w.want(w.get(adminID, "/api/v1/jobs/"+jobID), http.StatusServiceUnavailable, "job_unavailable")
	w.want(w.get(adminID, "/api/v1/jobs/"+jobID+"/result"), http.StatusServiceUnavailable, "job_unavailable")
	f.err = nil
	w.want(w.get(adminID, "/api/v1/jobs/"+jobID), http.StatusNotFound, "not_found")
	w.want(w.get(adminID, "/api/v1/jobs/"+jobID+"/result"), http.StatusNotFound, "not_found")
	f.away = []string{"n2"}
	if r := w.get(adminID, "/api/v1/jobs"); fmt.Sprint(r.at("not_asked")) != "[n2]" {
		t.Errorf("list: %s", r.body)
	}
	if _, err := w.api.RunJob(t.Context(), jobID, jobs.Task{Kind: "dance", Owner: adminID}); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("a job of an unknown kind: %v", err)
	}
	if _, err := w.api.RunJob(t.Context(), jobID, jobs.Task{Kind: "report", Owner: 999}); !errors.Is(err, cluster.ErrBehind) {
		t.Errorf("a job of an unknown user: %v", err)
	}
}

// The owner gets the progress on any node.
func TestJobProgress(t *testing.T) {
	t.Parallel()
	w, f := newJobsWorld(t)
	c := w.subscribe(adminID, "topics=progress")
	c.next("hello")
	w.want(w.do(adminID, "POST", "/api/v1/reports", `{"date":"2026-11-23"}`), http.StatusAccepted, "")
	if err := f.work(t.Context()); err != nil {
		t.Fatal(err)
	}
	for {
		f := c.next("progress") // may be one about the running job
		if field(f, "data", "job") != jobID || field(f, "data", "seq") != float64(0) {
			t.Fatalf("frame: %s", f["text"])
		}
		if field(f, "data", "state") == "ended" {
			break
		}
	}
	w.watch.mu.Lock()
	w.watch.peers["jobs"] = []cluster.PeerState{{Node: "n2", Body: []byte(`{"n2-1795388400000009":{"Owner":1,"Done":5,"Of":9}}`)}}
	w.watch.mu.Unlock()
	if f := c.next("progress"); field(f, "data", "job") != "n2-1795388400000009" || field(f, "data", "state") != "running" || field(f, "data", "of") != float64(9) {
		t.Errorf("frame: %s", f["text"])
	}
	f.mu.Lock()
	f.jobs = append(f.jobs, jobs.Job{ID: "n2-1795388400000009", Kind: "import", State: "running", Owner: adminID})
	f.mu.Unlock()
	if r := w.get(adminID, "/api/v1/jobs/n2-1795388400000009"); fmt.Sprintf("%v %v", r.at("progress.done"), r.at("progress.of")) != "5 9" {
		t.Errorf("progress: %s", r.body)
	}
}
