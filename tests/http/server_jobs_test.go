package http_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/tests/http/world"
)

// withJob adds a finished job.
func withJob(c *httpapi.Config) {
	c.Jobs = &world.FakeJobs{
		Jobs:    []jobs.Job{{ID: world.JobID, Kind: "report", State: "done", Spec: []byte(`{"from":"2026-11-23","to":"2026-11-23"}`)}},
		Results: [][]byte{[]byte("id\r\n")}, Tasks: make([]jobs.Task, 1),
	}
}

// The report equals the CSV file of the list, and is from one snapshot.
func TestReportEqualsTheList(t *testing.T) {
	t.Parallel()
	w, f := world.NewJobsWorld(t)
	for i, user := range []int{world.AniID, world.BudiID, world.CitraID} {
		w.Want(w.CheckIn(user, fmt.Sprintf("01930000-0000-7000-8000-00000000090%d", i), world.CheckInBody), http.StatusCreated, "")
	}
	date := w.Get(world.AdminID, "/api/v1/stats/today").At("date")
	r := w.Do(world.AdminID, "POST", "/api/v1/reports", fmt.Sprintf(`{"date":%q,"type":"in"}`, date))
	w.Want(r, http.StatusAccepted, "")
	url, _ := r.At("status_url").(string)
	if r.Header.Get("Location") != url || r.At("state") != "waiting" || r.At("kind") != "report" || r.At("result_url") != nil {
		t.Errorf("accepted: %s", r.Bytes)
	}
	w.Want(w.Get(world.AdminID, url+"/result"), http.StatusConflict, "not_done")
	if err := f.Work(t.Context()); err != nil {
		t.Fatal(err)
	}
	r = w.Get(world.AdminID, url)
	w.Want(r, http.StatusOK, "")
	if r.At("state") != "done" || r.At("result_url") != url+"/result" || r.At("kept_until") == nil {
		t.Errorf("done: %s", r.Bytes)
	}
	file := w.Get(world.AdminID, url+"/result")
	w.Want(file, http.StatusOK, "")
	same := w.Get(world.AdminID, fmt.Sprintf("/api/v1/attendances?date=%s&type=in&format=csv", date))
	if string(file.Bytes) != string(same.Bytes) || strings.Count(string(file.Bytes), "\r\n") != 4 {
		t.Errorf("the file:\n%s\nthe list:\n%s", file.Bytes, same.Bytes)
	}
	if got, want := file.Header.Get("Content-Disposition"), same.Header.Get("Content-Disposition"); got != want || file.Header.Get("X-Hadir-Seq") == "" {
		t.Errorf("%q, want %q; %v", got, want, file.Header)
	}
	r = w.Get(world.AdminID, "/api/v1/jobs")
	w.Want(r, http.StatusOK, "")
	if items, _ := r.At("items").([]any); len(items) != 1 {
		t.Errorf("list: %s", r.Bytes)
	}
	for _, body := range []string{
		`{}`, `{"date":"x"}`, `{"date":"2026-11-23","from":"2026-11-23"}`, `{"from":"2026-11-23","to":"2026-11-22"}`, `{"date":"2026-11-23","type":"up"}`,
		`{"date":"2026-11-23","user_id":-1}`, `{"date":"2026-11-23","colour":1}`, `{"to":"2026-11-23"}`, `{"date":7}`, `{"date":"2026-11-23","min_index":9999999}`,
	} {
		w.Want(w.Do(world.AdminID, "POST", "/api/v1/reports", body), http.StatusBadRequest, "invalid_body")
	}
	if len(f.Jobs) != 1 {
		t.Errorf("invalid input started a job: %+v", f.Jobs)
	}
	// The owner must still be an administrator when the job runs.
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/reports", `{"from":"2026-11-01","to":"2099-12-31","user_id":3,"min_index":1}`), http.StatusAccepted, "")
	f.Mu.Lock()
	f.Tasks[1].Owner = world.TeacherID
	f.Mu.Unlock()
	if err := f.Work(t.Context()); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("a report for a teacher: %v", err)
	}
	r = w.Get(world.AdminID, "/api/v1/jobs/n1-1795388400000002")
	if r.At("state") != "failed" || r.At("queue_id") != "n1/1795388400000002" || r.At("reason") == nil {
		t.Errorf("failed: %s", r.Bytes)
	}
}

func TestJobProblems(t *testing.T) {
	t.Parallel()
	w, f := world.NewJobsWorld(t)
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{jobs.ErrFull, 503, "overloaded"}, {fmt.Errorf("%w: x", jobs.ErrTooLarge), 413, "too_large"},
	} {
		f.Err = c.err
		w.Want(w.Do(world.AdminID, "POST", "/api/v1/imports", "name,email,role\n", "Content-Type", "text/csv"), c.status, c.code)
	}
	f.Err = jobs.ErrAway
	w.Want(w.Get(world.AdminID, "/api/v1/jobs/"+world.JobID), http.StatusServiceUnavailable, "job_unavailable")
	w.Want(w.Get(world.AdminID, "/api/v1/jobs/"+world.JobID+"/result"), http.StatusServiceUnavailable,
		"job_unavailable")
	f.Err = nil
	w.Want(w.Get(world.AdminID, "/api/v1/jobs/"+world.JobID), http.StatusNotFound, "not_found")
	w.Want(w.Get(world.AdminID, "/api/v1/jobs/"+world.JobID+"/result"), http.StatusNotFound, "not_found")
	f.Away = []string{"n2"}
	if r := w.Get(world.AdminID, "/api/v1/jobs"); fmt.Sprint(r.At("not_asked")) != "[n2]" {
		t.Errorf("list: %s", r.Bytes)
	}
	if _, err := w.API.RunJob(t.Context(), world.JobID, jobs.Task{Kind: "dance", Owner: world.AdminID}); !errors.Is(err, jobs.ErrPermanent) {
		t.Errorf("a job of an unknown kind: %v", err)
	}
	if _, err := w.API.RunJob(t.Context(), world.JobID, jobs.Task{Kind: "report", Owner: 999}); !errors.Is(err, cluster.ErrBehind) {
		t.Errorf("a job of an unknown user: %v", err)
	}
}

// The owner gets the progress on any node.
func TestJobProgress(t *testing.T) {
	t.Parallel()
	w, f := world.NewJobsWorld(t)
	c := w.Subscribe(world.AdminID, "topics=progress")
	c.Next("hello")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/reports", `{"date":"2026-11-23"}`), http.StatusAccepted, "")
	if err := f.Work(t.Context()); err != nil {
		t.Fatal(err)
	}
	for {
		f := c.Next("progress") // may be one about the running job
		if world.Field(f, "data", "job") != world.JobID || world.Field(f, "data", "seq") != float64(0) {
			t.Fatalf("frame: %s", f["text"])
		}
		if world.Field(f, "data", "state") == "ended" {
			break
		}
	}
	w.Watch.Mu.Lock()
	w.Watch.Peers["jobs"] = []cluster.PeerState{{Node: "n2", Body: []byte(`{"n2-1795388400000009":{"Owner":1,"Done":5,"Of":9}}`)}}
	w.Watch.Mu.Unlock()
	if f := c.Next("progress"); world.Field(f, "data", "job") != "n2-1795388400000009" || world.Field(f, "data", "state") != "running" || world.Field(f, "data", "of") != float64(9) {
		t.Errorf("frame: %s", f["text"])
	}
	f.Mu.Lock()
	f.Jobs = append(f.Jobs, jobs.Job{ID: "n2-1795388400000009", Kind: "import", State: "running", Owner: world.AdminID})
	f.Mu.Unlock()
	if r := w.Get(world.AdminID, "/api/v1/jobs/n2-1795388400000009"); fmt.Sprintf("%v %v", r.At("progress.done"), r.At("progress.of")) != "5 9" {
		t.Errorf("progress: %s", r.Bytes)
	}
}
