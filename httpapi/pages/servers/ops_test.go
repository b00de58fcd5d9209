package servers_test

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/tests/http/world"
)

func newOpsWorld(t *testing.T) (*world.World, *world.FakeBacklog, *world.FakeExports) {
	t.Helper()
	d, e := &world.FakeBacklog{}, &world.FakeExports{}
	return world.New(t, func(c *httpapi.Config) { c.Backlog, c.Exports = d, e }), d, e
}

// The page shows waiting and failed entries, and filters them.
func TestQueuePage(t *testing.T) {
	t.Parallel()
	w, _, _ := newOpsWorld(t)
	page := w.WantPage(w.Get(world.AdminID, "/admin/queue?lang=en"), http.StatusOK, `data-topic="queue"`,
		"out of reach",
		"800 ms · 99% at most 4 s", ">Ani ",
		`name="pick.n1/17"`, `name="pick.redis/rubbish"`, world.QueuedKey, `<option value="foreign">foreign (1)</option>`, "Events refused by a database: 1", "no</strong>",
		`name="seq" value="7"`)
	_, silent, found := strings.Cut(page, "not responding</span>")
	silent, _, _ = strings.Cut(silent, "</section>")
	if !found || strings.Contains(silent, "<dl") {
		t.Errorf("the card of the unreachable server is missing, or has figures: %s", silent)
	}
	page = w.WantPage(w.Get(world.AdminID, "/admin/queue?reason=foreign"), http.StatusOK, `name="pick.redis/rubbish"`, `<option value="foreign" selected>`,
		`data-poll="/admin/queue/failed?reason=foreign"`, "dengan alasan ini")
	world.WantAbsent(t, page, `name="pick.n1/17"`)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/queue/failed?where=n1"), http.StatusOK, `name="pick.n1/17"`), "<html", "pick.redis")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/queue/numbers"), http.StatusOK, "n2", "out of reach"),
		"<html")
	w.WantPage(w.Get(0, "/admin/queue/numbers"), http.StatusUnauthorized)
	w.WantPage(w.Get(world.AdminID, "/admin/settings"), http.StatusOK, `href="/cluster"`, `href="/admin/export"`)
	for _, path := range []string{"/admin/queue", "/admin/queue/failed", "/admin/export", "/admin/export/list"} {
		w.WantPage(w.Get(world.TeacherID, path), http.StatusForbidden)
	}
}

// The link changes the language on the same page, and a cookie keeps it on others.
func TestLanguageIsRemembered(t *testing.T) {
	t.Parallel()
	w, _, _ := newOpsWorld(t)
	for _, path := range []string{
		"/check-in", "/history", "/groups", "/groups/1", "/dashboard", "/cluster", "/records", "/reviews", "/online",
		"/admin", "/admin/people/3", "/admin/export", "/api/docs",
	} {
		r := w.Get(world.AdminID, path+"?lang=en")
		w.WantPage(r, http.StatusOK, `<html lang="en">`)
		if !strings.Contains(r.Header.Get("Set-Cookie"), "hadir_lang=en") {
			t.Errorf("%s does not set the language cookie", path)
		}
	}
	w.WantPage(w.Get(world.AdminID, "/me?lang=en"), http.StatusOK, `href="/me?lang=id"`)
	w.WantPage(w.Get(0, "/api/docs?lang=en"), http.StatusOK, `href="/api/docs?lang=id"`)
	w.WantPage(w.PostForm(0, "/sign-in", "login=x&password=y"), http.StatusUnauthorized, `href="/?lang=en"`)
}

func TestQueuePageDescribesAFailedJobInWords(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) {
		job := jobs.Job{ID: world.JobID, Kind: "report", State: jobs.Failed, Reason: jobs.ErrStaged.Error()}
		c.Backlog = &world.FakeBacklog{Jobs: []jobs.Job{job}}
	})
	page := w.WantPage(w.Get(world.AdminID, "/admin/queue"), http.StatusOK,
		"Pekerjaan latar", "<strong>Demo sengaja menggagalkan", "Antreannya tidak diketahui")
	world.WantAbsent(t, page, world.JobID)
}

// Jobs are counted by kind and state, and failed ones can be retried.
func TestQueuePageShowsJobs(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) {
		c.Webhooks = world.FakeHooks{}
		c.Backlog = &world.FakeBacklog{Jobs: []jobs.Job{
			{ID: world.JobID, Kind: "report", State: jobs.Done}, {ID: "n1-1795388400000002", Kind: "report", State: jobs.Failed, Reason: "the disk is full"},
			{ID: "n1-1795388400000003", Kind: "of_tomorrow", State: jobs.Running},
		}}
	})
	w.WantPage(w.Get(world.AdminID, "/admin/queue?lang=en"), http.StatusOK, "Reports", "1 done", "1 failed", "of_tomorrow", "1 running", "the disk is full", `name="pick.n1/1795388400000002"`,
		`<dt>Failed</dt><dd>3</dd>`)
	hook, _ := world.FakeHooks{}.Status(t.Context())
	w.WantPage(w.Get(world.AdminID, "/admin/queue/numbers"), http.StatusOK, hook[0].Name, hook[0].Place)
	s := w.Subscribe(world.AdminID, "topics=queue")
	if f := s.Next("queue"); world.Field(f, "data", "jobs", "report", "failed") != 1. || world.Field(f, "data", "jobs", "of_tomorrow", "running") != 1. || world.Field(f, "data", "failed") != 3. {
		t.Errorf("queue topic: %s", f["text"])
	}
}

// An action applies to one entry, the selected ones, or all of a reason or place. Invalid forms have
// no effect.
func TestQueuePageActions(t *testing.T) {
	t.Parallel()
	w, d, _ := newOpsWorld(t)
	for _, tc := range []struct {
		form, result string
		actions      []string
		audit        string
	}{
		{"one=n1/17", "retried", []string{"{Place:n1 Dismiss:false IDs:[17] Reason: All:false}"}, "queue.retried n1/17"},
		{"act=retry&pick.n1/17=yes&pick.redis/rubbish=yes", "retried", []string{
			"{Place:n1 Dismiss:false IDs:[17] Reason: All:false}", "{Place:redis Dismiss:false IDs:[rubbish] Reason: All:false}",
		}, "queue.retried 2 entries"},
		{"act=retry_all&where=n1&reason=no", "retried", []string{"{Place:n1 Dismiss:false IDs:[] Reason:no All:false}"}, "queue.retried n1 by reason"},
		{"act=retry_all&reason=no", "retried", []string{
			"{Place:n1 Dismiss:false IDs:[] Reason:no All:false}", "{Place:n2 Dismiss:false IDs:[] Reason:no All:false}",
			"{Place:redis Dismiss:false IDs:[] Reason:no All:false}",
		}, "queue.retried by reason"},
		{"act=dismiss&pick.n1/17=yes&note=by+a+test", "dismissed", []string{"{Place:n1 Dismiss:true IDs:[17] Reason: All:false}"}, "queue.dismissed n1/17 by a test"},
		{"act=dismiss_all&where=redis&note=away", "dismissed", []string{"{Place:redis Dismiss:true IDs:[] Reason: All:true}"}, "queue.dismissed redis all away"},
	} {
		d.Actions = nil
		w.WantDone(w.PostForm(world.AdminID, "/admin/queue/act", tc.form), "/admin/queue", tc.result)
		if slices.Sort(d.Actions); !slices.Equal(d.Actions, tc.actions) {
			t.Errorf("%s: %q, want %q", tc.form, d.Actions, tc.actions)
		}
		if notes := w.Audit(); len(notes) == 0 || notes[len(notes)-1] != tc.audit {
			t.Errorf("%s: audit trail %q", tc.form, notes)
		}
	}
	d.Actions = nil
	before := len(w.Audit())
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/act?lang=en", "act=retry"), http.StatusBadRequest, "Select at least one first.")
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/act?lang=en", "act=dismiss_all&reason=no"),
		http.StatusBadRequest,
		"Enter the reason", `<option value="no" selected>`)
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/act", "act=dismiss&pick.n1/17=yes&note="+strings.Repeat("x", 1001)), http.StatusBadRequest, `id="wrong-why"`)
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/act", "act=burn&pick.n1/17=yes"), http.StatusBadRequest)
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/act", "act=retry&pick.rubbish=yes"), http.StatusBadRequest)
	w.WantPage(w.PostForm(world.TeacherID, "/admin/queue/act", "act=retry_all"), http.StatusForbidden)
	if len(d.Actions) != 0 || len(w.Audit()) != before {
		t.Errorf("invalid input had an effect: %q", d.Actions)
	}
	d.Gone = "n2"
	r := w.PostForm(world.AdminID, "/admin/queue/act", "act=retry_all")
	where, err := url.Parse(r.Header.Get("Location"))
	if err != nil || where.Query().Get("missing") != "n2" {
		t.Fatalf("a node that does not answer: %s", where)
	}
	w.WantPage(w.Get(world.AdminID, where.String()), http.StatusOK, "Tidak menjawab, jadi tidak dilakukan di sana: n2")
}

func TestParkedEventsCanBeRetried(t *testing.T) {
	t.Parallel()
	w, _, e := newOpsWorld(t)
	form := "target=" + url.QueryEscape(world.CopyName)
	w.WantDone(w.PostForm(world.AdminID, "/admin/queue/parked", form+"&seq=7"), "/admin/queue", "retried")
	w.WantDone(w.PostForm(world.AdminID, "/admin/queue/parked", form+"&all=yes"), "/admin/queue", "retried")
	if want := []string{"retry " + world.CopyName + " [7]", "retry " + world.CopyName + " []"}; !slices.Equal(e.Calls,
		want) {
		t.Errorf("calls %q, want %q", e.Calls, want)
	}
	for _, bad := range []string{form, form + "&seq=x", form + "&seq=0", "seq=7"} {
		w.WantPage(w.PostForm(world.AdminID, "/admin/queue/parked", bad), http.StatusBadRequest)
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/parked", "target=x&all=yes"), http.StatusNotFound)
	e.Fails = report.ErrTarget
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/parked?lang=en", form+"&all=yes"), http.StatusServiceUnavailable, "The target database cannot be reached.")
	if len(e.Calls) != 3 {
		t.Errorf("invalid input had an effect: %q", e.Calls)
	}
}

// The page shows the state of a target, the result of its verification, and the possible actions.
func TestExportPage(t *testing.T) {
	t.Parallel()
	w, _, e := newOpsWorld(t)
	w.WantPage(w.Get(world.AdminID, "/admin/export?lang=en"), http.StatusOK, world.CopyName, "stopped", "A table or a column is missing", "no such column", "#40", "2 events · 2 s",
		`href="/admin/queue"`, `data-topic="queue"`, `value="verify"`)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/export/list"), http.StatusOK, world.CopyName), "<html")
	form := "target=" + url.QueryEscape(world.CopyName)
	w.WantPage(w.PostForm(world.AdminID, "/admin/export/act?lang=en", form+"&act=verify"), http.StatusOK, "1 row differs from the original data", "2026-11-23", "Anu")
	for act, result := range map[string]string{"keep": "export_kept", "empty": "export_empty", "retire": "export_retired"} {
		w.WantDone(w.PostForm(world.AdminID, "/admin/export/act", form+"&act="+act), "/admin/export", result)
	}
	slices.Sort(e.Calls)
	want := []string{"reset " + world.CopyName + ` ""`, "reset " + world.CopyName + ` "empty"`, "reset " + world.CopyName + ` "retire"`, "verify " + world.CopyName}
	if !slices.Equal(e.Calls, want) {
		t.Errorf("calls %q, want %q", e.Calls, want)
	}
	if notes := w.Audit(); len(notes) != 3 {
		t.Errorf("audit trail: %q", notes)
	}
	for _, bad := range []string{form, form + "&act=burn", "act=verify"} {
		w.WantPage(w.PostForm(world.AdminID, "/admin/export/act", bad), http.StatusBadRequest)
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/export/act", "target=x&act=verify"), http.StatusNotFound)
	for err, text := range map[error]string{
		report.ErrTarget: "cannot be reached", report.ErrNothingToDo: "nothing to decide", report.ErrNeedsEmpty: "Choose to empty it", report.ErrConfigured: "command line",
	} {
		e.Fails = err
		r := w.PostForm(world.AdminID, "/admin/export/act?lang=en", form+"&act=keep")
		if w.WantPage(r, r.StatusCode, text); r.StatusCode < 400 {
			t.Errorf("%v: %d", err, r.StatusCode)
		}
	}
	e.Fails = errors.New("of tomorrow")
	w.WantPage(w.PostForm(world.AdminID, "/admin/export/act", form+"&act=keep"), http.StatusInternalServerError)
}

// A tooltip would hide the cause on a phone.
func TestQueuePageShowsWhyRedisCannotBeUsed(t *testing.T) {
	t.Parallel()
	w, b, _ := newOpsWorld(t)
	const remedy = "the permissions of the Redis user"
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/queue?lang=en"), http.StatusOK), remedy)

	b.RedisError = "WRONGPASS"
	w.WantPage(w.Get(world.AdminID, "/admin/queue?lang=en"), http.StatusOK, "<strong>WRONGPASS</strong>", remedy)
}
