package http_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/tests/http/world"
)

func newBacklogWorld(t *testing.T) (*world.World, *world.FakeBacklog) {
	t.Helper()
	b := &world.FakeBacklog{}
	return world.New(t, func(c *httpapi.Config) { c.Backlog = b }), b
}

func TestQueueView(t *testing.T) {
	t.Parallel()
	w, _ := newBacklogWorld(t)
	r := w.Get(world.AdminID, "/api/v1/queue")
	w.Want(r, http.StatusOK, "")
	nodes, _ := r.At("nodes").([]any)
	failed, _ := r.At("failed").([]any)
	if len(nodes) != 2 || len(failed) != 2 || fmt.Sprint(r.At("redis.scheduled")) != "3" {
		t.Fatalf("queue: %s", r.Bytes)
	}
	n1, _ := nodes[0].(map[string]any)
	for field, want := range map[string]string{
		"id": "n1", "waiting": "3", "set_aside": "1", "oldest_age_ms": "1500", "decided": "9", "per_second": "1.5", "empty_in_s": "2",
	} {
		if got := fmt.Sprint(n1[field]); got != want {
			t.Errorf("%s is %s, want %s", field, got, want)
		}
	}
	if got := fmt.Sprint(n1["waits"]); got != "map[count:9 median_ms:800 p99_ms:4000]" {
		t.Errorf("waits are %s", got)
	}
	if n2, _ := nodes[1].(map[string]any); n2["error"] != "out of reach" || n2["empty_in_s"] != nil {
		t.Errorf("n2: %v", n2)
	}
	if f, _ := failed[0].(map[string]any); f["id"] != "n1/17" || f["key"] != world.QueuedKey ||
		f["received_at"] == nil {
		t.Errorf("failed: %v", f)
	}
	for _, who := range []int{world.AniID, world.TeacherID} {
		w.Want(w.Get(who, "/api/v1/queue"), http.StatusForbidden, "forbidden")
	}
}

func TestQueueActions(t *testing.T) {
	t.Parallel()
	w, d := newBacklogWorld(t)
	for _, tc := range []struct {
		path, body string
		actions    []string
		done       string
		audit      string
	}{
		{"retry", `{"ids":["n1/17","n1/18","redis/rubbish"]}`, []string{
			"{Place:n1 Dismiss:false IDs:[17 18] Reason: All:false}", "{Place:redis Dismiss:false IDs:[rubbish] Reason: All:false}",
		}, "3", "queue.retried 3 entries"},
		{"retry", `{"reason":"no"}`, []string{
			"{Place:n1 Dismiss:false IDs:[] Reason:no All:false}", "{Place:n2 Dismiss:false IDs:[] Reason:no All:false}",
			"{Place:redis Dismiss:false IDs:[] Reason:no All:false}",
		}, "3", "queue.retried by reason"},
		{"dismiss", `{"ids":["n1/17"],"note":"by a test"}`, []string{"{Place:n1 Dismiss:true IDs:[17] Reason: All:false}"}, "1", "queue.dismissed n1/17 by a test"},
		{"dismiss", `{"all":true,"note":"away"}`, []string{
			"{Place:n1 Dismiss:true IDs:[] Reason: All:true}", "{Place:n2 Dismiss:true IDs:[] Reason: All:true}", "{Place:redis Dismiss:true IDs:[] Reason: All:true}",
		}, "3", "queue.dismissed all away"},
	} {
		d.Actions = nil
		r := w.Do(world.AdminID, "POST", "/api/v1/queue/"+tc.path, tc.body)
		w.Want(r, http.StatusOK, "")
		if slices.Sort(d.Actions); !slices.Equal(d.Actions, tc.actions) || fmt.Sprint(r.At("done")) != tc.done {
			t.Errorf("%s %s: %s, %q", tc.path, tc.body, r.Bytes, d.Actions)
		}
		if notes := w.Audit(); len(notes) == 0 || notes[len(notes)-1] != tc.audit {
			t.Errorf("%s %s: audit trail %q", tc.path, tc.body, notes)
		}
	}
	d.Gone = "n2"
	if r := w.Do(world.AdminID, "POST", "/api/v1/queue/retry",
		`{"all":true}`); fmt.Sprint(r.At("not_asked")) != "[n2]" {
		t.Errorf("a node that does not answer: %s", r.Bytes)
	}
	d.Actions = nil
	before := len(w.Audit())
	for path, bodies := range map[string][]string{
		"retry": {
			`{}`, `{"ids":[]}`, `{"ids":["17"]}`, `{"ids":["n1/x"]}`, `{"ids":["/17"]}`, `{"ids":["n1/"]}`, `{"ids":[17]}`, `{"ids":["n1/17"],"all":true}`,
			`{"reason":""}`, `{"all":false}`, `{"all":"yes"}`, `{"ids":["n1/17"],"colour":"red"}`,
		},
		"dismiss": {`{"all":true}`, `{"ids":["n1/17"],"note":""}`, `{"note":"why"}`},
	} {
		for _, body := range bodies {
			w.Want(w.Do(world.AdminID, "POST", "/api/v1/queue/"+path, body), http.StatusBadRequest, "invalid_body")
		}
	}
	w.Want(w.Do(world.TeacherID, "POST", "/api/v1/queue/retry", `{"all":true}`), http.StatusForbidden, "forbidden")
	if len(d.Actions) != 0 || len(w.Audit()) != before {
		t.Errorf("invalid input had an effect: %q", d.Actions)
	}
}

func TestRetryingAllReportsAnUnavailableRedis(t *testing.T) {
	t.Parallel()
	w, b := newBacklogWorld(t)
	b.RedisError, b.Gone = "WRONGPASS", backlog.Redis
	if r := w.Do(world.AdminID, "POST", "/api/v1/queue/retry",
		`{"all":true}`); fmt.Sprint(r.At("not_asked")) != "[redis]" {
		t.Errorf("got %s", r.Bytes)
	}
}

func TestQueueImport(t *testing.T) {
	t.Parallel()
	w, _ := newBacklogWorld(t)
	b64 := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	send := func(entries ...string) world.Reply {
		t.Helper()
		return w.Do(world.AdminID, "POST", "/api/v1/queue/import", `{"entries":["`+strings.Join(entries, `","`)+`"]}`)
	}
	r := send(b64("new"), b64("known"), b64("foreign"), "no base64!", b64("other"))
	w.Want(r, http.StatusOK, "")
	if got := fmt.Sprintf("%v %v", r.At("taken"), r.At("known")); got != "2 1" {
		t.Errorf("import: %s", r.Bytes)
	}
	rows, _ := r.At("errors").([]any)
	if len(rows) != 2 || fmt.Sprintf("%v %v", rows[0].(map[string]any)["row"], rows[1].(map[string]any)["row"]) != "3 4" {
		t.Errorf("refused: %s", r.Bytes)
	}
	if notes := w.Audit(); len(notes) != 1 || notes[0] != "outbox.imported 5 check-ins" {
		t.Errorf("audit trail: %q", notes)
	}
	w.Want(send(b64("new"), b64("full")), http.StatusServiceUnavailable, "overloaded")
	for _, body := range []string{`{}`, `{"entries":[]}`, `{"entries":"x"}`, `{"entries":[1]}`, `{"entries":["` + strings.Repeat(`x","`, 200) + `x"]}`} {
		w.Want(w.Do(world.AdminID, "POST", "/api/v1/queue/import", body), http.StatusBadRequest, "invalid_body")
	}
	w.Want(w.Do(world.TeacherID, "POST", "/api/v1/queue/import", `{"entries":["`+b64("new")+`"]}`), http.StatusForbidden, "forbidden")
}
