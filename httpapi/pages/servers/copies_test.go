package servers_test

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/tests/http/world"
)

const fileTarget = "sqlite:///d/{node}.db"

// fileExports is a node's export to its own SQLite file.
type fileExports struct {
	world.FakeExports
	parked []report.ParkedEvent
}

func (f *fileExports) Status(context.Context) ([]report.Status, error) {
	return []report.Status{{
		Target: fileTarget, Kind: report.SQLite, State: report.Running, Known: true,
		Parked: uint64(len(f.parked)), ParkedEvents: f.parked,
	}}, nil
}

func (f *fileExports) Retry(_ context.Context, target string, seqs []uint64) (int, error) {
	return len(f.parked), f.Note("retry %s %v", target, seqs)
}

// withFiles returns n1 of a cluster in which the file of n2 has refused an event, and n3 does not answer.
func withFiles(t *testing.T) (w *world.World, n1, n2 *fileExports) {
	t.Helper()
	n1, n2 = &fileExports{}, &fileExports{parked: []report.ParkedEvent{{Seq: 7, Reason: "not today"}}}
	w = world.New(t, func(c *httpapi.Config) { c.Exports = n1 })
	w.Node.Peers.Store("n2", world.New(t, func(c *httpapi.Config) { c.Exports = n2 }).Node)
	return w, n1, n2
}

func TestPagesShowTheFileOfEveryNode(t *testing.T) {
	t.Parallel()
	w, _, _ := withFiles(t)
	queue := w.WantPage(w.Get(world.AdminID, "/admin/queue?lang=en"), http.StatusOK,
		"not today", "sqlite:///d/n2.db", `name="node" value="n2"`, "n3 are unknown")
	world.WantAbsent(t, queue, "Nothing has failed", "n1.db")

	export := w.WantPage(w.Get(world.AdminID, "/admin/export?lang=en"), http.StatusOK, "n1.db", "n2.db", "n3.db")
	_, silent, _ := strings.Cut(export, "n3.db")
	world.WantParts(t, silent, "Server n3 does not answer")
	world.WantAbsent(t, silent, "up to date", "chip good", `value="verify"`)
	w.WantMenuRow("/admin/settings", "/admin/export", "warn: The database has refused some events")

	frame := w.Subscribe(world.AdminID, "topics=queue").Next("queue")
	world.WantParts(t, frame["text"].(string), `"parked":1,"node_id":"n2"`, `"state":"silent"`)
}

func TestFileOfASilentNodeIsNotHealthy(t *testing.T) {
	t.Parallel()
	w := world.New(t, func(c *httpapi.Config) { c.Exports = &fileExports{} })
	w.WantMenuRow("/admin/settings", "/admin/export", "warn: The database copy on n2 is unknown")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/queue?lang=en"), http.StatusOK, "n2, n3"),
		"Nothing has failed")
}

func TestFormActsOnTheFileThatItNames(t *testing.T) {
	t.Parallel()
	w, n1, n2 := withFiles(t)
	form := "target=" + url.QueryEscape(fileTarget) + "&node="
	w.WantDone(w.PostForm(world.AdminID, "/admin/queue/parked", form+"n2&seq=7"), "/admin/queue", "retried")
	w.WantPage(w.PostForm(world.AdminID, "/admin/export/act", form+"n2&act=verify"), http.StatusOK,
		"<code>sqlite:///d/n2.db")
	w.WantDone(w.PostForm(world.AdminID, "/admin/export/act", form+"n2&act=empty"), "/admin/export", "export_empty")
	want := []string{"retry " + fileTarget + " [7]", "verify " + fileTarget, "reset " + fileTarget + ` "empty"`}
	if !slices.Equal(n2.Calls, want) || len(n1.Calls) > 0 {
		t.Errorf("calls: %q on n1, %q on n2", n1.Calls, n2.Calls)
	}
	w.WantPage(w.Get(world.AdminID, "/admin/audit"), http.StatusOK, "<strong>sqlite:///d/n2.db")

	// A retry without an effect claims none.
	w.WantDone(w.PostForm(world.AdminID, "/admin/queue/parked", form+"n1&all=yes"), "/admin/queue", "nothing_left")
	next := w.PostForm(world.AdminID, "/admin/queue/parked", form+"n3&all=yes").Header.Get("Location")
	if next != "/admin/queue?missing=n3" {
		t.Errorf("a retry on a silent node leads to %s", next)
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/export/act", form+"n3&act=verify"), http.StatusServiceUnavailable)
	w.WantPage(w.PostForm(world.AdminID, "/admin/queue/parked", form+"n9&all=yes"), http.StatusNotFound)
}

func TestRetryOfATargetReachesEveryFile(t *testing.T) {
	t.Parallel()
	w, n1, n2 := withFiles(t)
	r := w.Do(world.AdminID, "POST", "/api/v1/export/retry", `{"target":"`+fileTarget+`"}`)
	w.Want(r, http.StatusOK, "")
	world.WantParts(t, string(r.Bytes), `"retried":1,"not_asked":["n3"]`)
	if len(n1.Calls) != 1 || len(n2.Calls) != 1 {
		t.Errorf("calls: %q on n1, %q on n2", n1.Calls, n2.Calls)
	}
}
