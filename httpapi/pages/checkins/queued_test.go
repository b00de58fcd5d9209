package checkins_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestClusterViewShowsOutboxes(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	q := w.Queue
	q.Set(func(q *world.FakeQueue) { q.Queues = true })
	w.Watch.PublishAs("outbox", "n2", []byte("5"))
	w.Watch.PublishAs("outbox", "n3", []byte("x"))
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusAccepted, "")
	nodes, _ := w.Get(world.AdminID, "/api/v1/cluster").At("nodes").([]any)
	for i, want := range []string{"1", "5", "0"} {
		if node, _ := nodes[i].(map[string]any); fmt.Sprint(node["outbox"]) != want {
			t.Errorf("%v, want an outbox of %s", node, want)
		}
	}
}

func TestQueuedCheckIn(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	q := w.Queue
	q.Set(func(q *world.FakeQueue) { q.Queues = true })
	r := w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`, "Idempotency-Key", world.QueuedKey)
	w.Want(r, http.StatusAccepted, "")
	if r.At("status") != "queued" || r.At("key") != world.QueuedKey || r.At("status_url") != "/api/v1/checkins/"+world.QueuedKey || r.At("received_at") == nil {
		t.Errorf("queued: %s", r.Bytes)
	}
	copies, _ := r.At("copies").([]any)
	if len(copies) != 1 || copies[0].(map[string]any)["where"] != "n1" || copies[0].(map[string]any)["fsync"] != true {
		t.Errorf("copies: %s", r.Bytes)
	}
	if r.At("likely_duplicate") != nil || r.At("seq") != nil {
		t.Errorf("too much: %s", r.Bytes)
	}
	for _, who := range []int{world.AniID, world.TeacherID, world.AdminID} {
		path := "/api/v1/checkins/" + world.QueuedKey + "?user_id=3"
		if s := w.Get(who, path); s.StatusCode != http.StatusOK || s.At("status") != "queued" || s.At("received_at") != r.At("received_at") {
			t.Errorf("state for %d: %d %s", who, s.StatusCode, s.Bytes)
		}
	}
	w.Want(w.Get(world.CitraID, "/api/v1/checkins/"+world.QueuedKey+"?user_id=3"), http.StatusForbidden, "forbidden")
	w.Want(w.Get(world.CitraID, "/api/v1/checkins/"+world.QueuedKey), http.StatusNotFound, "not_found")

	// The check-in is set aside, then decided but not applied on this node yet.
	ani := attendance.Principal{Kind: attendance.UserPrincipal, ID: world.AniID}
	q.Set(func(q *world.FakeQueue) {
		e := q.Entries[world.KeyOf(ani, world.QueuedKey)]
		e.State = store.OutboxFailed
		q.Entries[world.KeyOf(ani, world.QueuedKey)] = e
	})
	if s := w.Get(world.AniID, "/api/v1/checkins/"+world.QueuedKey); s.At("status") != "queued" ||
		s.At("reason") != "set_aside" {
		t.Errorf("set aside: %s", s.Bytes)
	}
	q.Set(func(q *world.FakeQueue) {
		e := q.Entries[world.KeyOf(ani, world.QueuedKey)]
		e.State = store.OutboxDecided
		e.Outcome = attendance.Outcome{Status: attendance.ReviewStatus, Reason: attendance.TooOld, Seq: 77}
		q.Entries[world.KeyOf(ani, world.QueuedKey)] = e
	})
	if s := w.Get(world.AniID, "/api/v1/checkins/"+world.QueuedKey); s.StatusCode != http.StatusOK || s.At("status") != "review" || s.At("reason") != "too_old" {
		t.Errorf("decided: %s", s.Bytes)
	}
}

func TestQueuedNearARecord(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	q := w.Queue
	w.Want(w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	q.Set(func(q *world.FakeQueue) { q.Queues = true })
	if r := w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`); r.At("likely_duplicate") != true {
		t.Errorf("the same type: %s", r.Bytes)
	}
	if r := w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"out"}`); r.At("likely_duplicate") != nil {
		t.Errorf("another type: %s", r.Bytes)
	}
}

func TestQueueErrors(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	q := w.Queue
	for _, tc := range []struct {
		err    error
		status int
		code   string
	}{
		{store.ErrOutboxFull, http.StatusServiceUnavailable, "overloaded"},
		{store.ErrOutboxBroken, http.StatusServiceUnavailable, "storage_unavailable"},
		{errors.Join(cluster.ErrUnknown, store.ErrOutboxFull), http.StatusServiceUnavailable, "unknown_outcome"},
		{cluster.ErrOverloaded, http.StatusServiceUnavailable, "overloaded"},
	} {
		q.Set(func(q *world.FakeQueue) { q.Fails = tc.err })
		r := w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`)
		w.Want(r, tc.status, tc.code)
		if r.Header.Get("Retry-After") == "" {
			t.Errorf("%v: no Retry-After", tc.err)
		}
	}
	q.Set(func(q *world.FakeQueue) { q.Fails = store.ErrKeyReused })
	r := w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`, "Idempotency-Key", world.QueuedKey)
	w.Want(r, http.StatusUnprocessableEntity, "key_reused")
	if r.At("status") != "rejected" {
		t.Errorf("key reused: %s", r.Bytes)
	}
}

func TestReadyWhileCheckInsCanBeQueued(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	q := w.Queue
	w.Node.Set(func(n *world.FakeNode) {
		n.EditStatus = func(s *cluster.Status) {
			s.Leader, s.Fresh.Stale = "", true
			for i := range s.Nodes {
				s.Nodes[i].Reachable = i == 0
			}
		}
	})
	r := w.Get(0, "/readyz")
	if r.StatusCode != http.StatusOK || !strings.Contains(string(r.Bytes), "[-]raft leader known") ||
		!strings.Contains(string(r.Bytes), "[+]queue accepts check-ins") {
		t.Errorf("without a leader: %d %s", r.StatusCode, r.Bytes)
	}
	if r := w.Get(0, "/readyz?decide"); r.StatusCode != http.StatusServiceUnavailable ||
		!strings.Contains(string(r.Bytes), "[-]state is fresh") {
		t.Errorf("decide without a leader: %d %s", r.StatusCode, r.Bytes)
	}
	q.Set(func(q *world.FakeQueue) { q.Unable = store.ErrOutboxFull })
	if r := w.Get(0, "/readyz"); r.StatusCode != http.StatusServiceUnavailable ||
		!strings.Contains(string(r.Bytes), "[-]queue accepts check-ins") {
		t.Errorf("neither: %d %s", r.StatusCode, r.Bytes)
	}
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = nil })
	if r := w.Get(0, "/readyz"); r.StatusCode != http.StatusOK {
		t.Errorf("a leader and no outbox: %d %s", r.StatusCode, r.Bytes)
	}
}

func TestQueuedPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	q := w.Queue
	q.Set(func(q *world.FakeQueue) { q.Queues = true })
	b := w.Browser()
	world.PostPage(w, b, "/sign-in", url.Values{"login": {world.Emails[world.AniID]}, "password": {world.TestPassword}})
	r, page := world.PostPage(w, b, "/check-in?lang=en", url.Values{"key": {world.Key1}, "type": {"in"}})
	world.WantParts(t, page, "Received at ", "No need to repeat.", "via n1", world.Key1)
	if r.StatusCode != http.StatusAccepted {
		t.Errorf("status %d", r.StatusCode)
	}
	if strings.Contains(page, texttest.Phrase(t, "proof.confirmed", "Confirmed")) {
		t.Error("the page calls the check-in confirmed, but it is not decided")
	}
}
