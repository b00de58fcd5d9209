package http_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestCheckInIsAcceptedOnce(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze() // The duplicate below comes one second before the end of the window.
	r := w.CheckIn(world.AniID, strings.ToUpper(world.Key1), world.CheckInBody)
	w.Want(r, http.StatusCreated, "")
	for path, want := range map[string]any{
		"status": "accepted", "key": world.Key1, "attendance.user_id": json.Number("3"), "attendance.type": "in",
		"attendance.latitude": json.Number("-6.2009"), "attendance.longitude": json.Number("106.8451"),
		"attendance.accuracy_m": json.Number("18"), "attendance.node_id": "n1", "sync.handled_by": "n1", "sync.leader": "n2",
		"sync.term": json.Number("3"), "sync.forwarded": true, "sync.latency_ms.forward": json.Number("0.6"),
		"sync.latency_ms.commit": json.Number("2.9"), "sync.index": json.Number(r.Header.Get("X-Hadir-Index")),
		"sync.seq": r.At("attendance.seq"), "attendance.id": r.At("attendance.seq"),
		"attendance.first_seen_at": r.At("attendance.timestamp"),
	} {
		if got := r.At(path); got != want || got == nil {
			t.Errorf("%s = %v, want %v", path, got, want)
		}
	}
	at, _ := r.At("attendance.timestamp").(string)
	if _, err := time.Parse("2006-01-02T15:04:05.000Z", at); err != nil {
		t.Errorf("timestamp %q: %v", at, err)
	}
	if got, want := r.Header.Get("Location"), fmt.Sprint("/api/v1/attendances/", r.At("attendance.id")); got != want {
		t.Errorf("Location %q, want %q", got, want)
	}
	if r.Header.Get("Idempotency-Replayed") != "" {
		t.Error("the first response is marked as a replay")
	}

	// The same key gets the same response, in any spelling of the key and of the numbers.
	again := w.CheckIn(world.AniID, `"`+world.Key1+`"`, strings.Replace(world.CheckInBody, "-6.2009", "-62.0090e-1", 1))
	w.Want(again, http.StatusCreated, "")
	if again.Header.Get("Idempotency-Replayed") != "true" || fmt.Sprint(again.Doc["attendance"]) != fmt.Sprint(r.Doc["attendance"]) {
		t.Errorf("replay: %v %s", again.Header, again.Bytes)
	}
	// The same key with another body is rejected.
	other := w.CheckIn(world.AniID, world.Key1, `{"type":"out"}`)
	w.Want(other, http.StatusUnprocessableEntity, "key_reused")
	if other.Doc["status"] != "rejected" || other.Doc["reason"] != "key_reused" {
		t.Errorf("key reused: %s", other.Bytes)
	}
	// Keys of different users are independent.
	w.Want(w.CheckIn(world.BudiID, world.Key1, world.CheckInBody), http.StatusCreated, "")

	// A second check-in within the window is a duplicate.
	w.Clock.Advance(299 * time.Second)
	dup := w.CheckIn(world.AniID, world.Key2, world.CheckInBody)
	w.Want(dup, http.StatusConflict, "")
	if dup.Doc["status"] != "duplicate" || dup.At("attendance.id") != r.At("attendance.id") {
		t.Errorf("duplicate: %s", dup.Bytes)
	}
	if n, err := dup.Doc["delta_ms"].(json.Number).Int64(); err != nil || n < 299_000 || n >= 300_000 {
		t.Errorf("delta_ms %v %v", n, err)
	}
	w.Clock.Advance(2 * time.Second)
	w.Want(w.CheckIn(world.AniID, world.Key3, world.CheckInBody), http.StatusCreated, "")
}

func TestCheckInWithoutAKeyGetsOne(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := w.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"out","location_error":"denied","latitude":null}`)
	w.Want(r, http.StatusCreated, "")
	key, _ := r.Doc["key"].(string)
	if len(key) != 36 || key[14] != '7' {
		t.Fatalf("key %q is not a UUID of version 7", key)
	}
	if r.At("attendance.location_error") != "denied" || r.At("attendance.latitude") != nil {
		t.Errorf("location: %s", r.Bytes)
	}
	state := w.Get(world.AniID, "/api/v1/checkins/"+key)
	w.Want(state, http.StatusOK, "")
	if state.Doc["status"] != "accepted" || fmt.Sprint(state.Doc["attendance"]) != fmt.Sprint(r.Doc["attendance"]) {
		t.Errorf("state: %s", state.Bytes)
	}
}

func TestCheckInForOthers(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	body := func(user int) string { return fmt.Sprintf(`{"type":"in","user_id":%d}`, user) }
	for _, c := range []struct {
		who, whom, status int
		code              string
	}{
		{world.AniID, world.AniID, 201, ""},
		{world.AniID, world.BudiID, 403, "forbidden"},
		{world.AniID, 999, 403, "forbidden"},
		{world.TeacherID, world.BudiID, 201, ""},
		{world.TeacherID, world.TeacherID, 201, ""},
		{world.TeacherID, world.CitraID, 403, "forbidden"},
		{world.TeacherID, world.AdminID, 403, "forbidden"},
		{world.TeacherID, 999, 403, "forbidden"},
		{world.AdminID, world.CitraID, 201, ""},
		{world.AdminID, 999, 400, "invalid_body"},
		{world.AdminID, world.GoneID, 422, "inactive_user"},
	} {
		before := w.Node.Proposals()
		r := w.Do(c.who, "POST", "/api/v1/checkins", body(c.whom))
		w.Want(r, c.status, c.code)
		if refused := c.status == 400 || c.status == 403; refused != (w.Node.Proposals() == before) {
			t.Errorf("%d for %d: %d proposals", c.who, c.whom, w.Node.Proposals()-before)
		}
	}
}

func TestCheckInReview(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	// Records before the retention limit may be pruned, so the check for duplicates is impossible.
	params := attendance.DefaultParams()
	params.Window, params.Deferral, params.KeyRetention = 1000, 1000, 10_000
	w.Node.SetUp(t, attendance.SetParams{Params: params})
	now := attendance.MillisOf(w.Clock.Now())
	w.Clock.Advance(2100 * time.Millisecond)
	w.Node.SetUp(t, attendance.Audit{Action: "clock.moves"})
	w.Node.SetUp(t, attendance.Prune{Floor: now})
	params.Window, params.Deferral, params.KeyRetention = 10_000, 10_000, 100_000
	w.Node.SetUp(t, attendance.SetParams{Params: params})
	r := w.CheckIn(world.AniID, world.Key1, world.CheckInBody)
	w.Want(r, http.StatusAccepted, "")
	if r.Doc["status"] != "review" || r.Doc["reason"] != "too_old" || r.Doc["attendance"] != nil {
		t.Errorf("review: %s", r.Bytes)
	}
}

func TestCheckInNotDecided(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, c := range []struct {
		err  error
		code string
		text string
	}{
		{cluster.ErrNoLeader, "no_leader", "Nothing was recorded"},
		{cluster.ErrOverloaded, "overloaded", "Nothing was recorded"},
		{cluster.ErrClosing, "closing", "Nothing was recorded"},
		{cluster.ErrNotMember, "not_ready", "Nothing was recorded"},
		{cluster.ErrUnknown, "unknown_outcome", "same idempotency key"},
		{fmt.Errorf("%w: %w", cluster.ErrUnknown, cluster.ErrNoLeader), "unknown_outcome", "same idempotency key"},
		{fmt.Errorf("unexpected error"), "unknown_outcome", "same idempotency key"},
	} {
		w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = c.err })
		r := w.CheckIn(world.AniID, world.Key1, world.CheckInBody)
		w.Want(r, http.StatusServiceUnavailable, c.code)
		detail, _ := r.Doc["detail"].(string)
		if r.Header.Get("Retry-After") == "" || r.Doc["key"] != world.Key1 || !strings.Contains(detail, c.text) {
			t.Errorf("%v: %v %s", c.err, r.Header, r.Bytes)
		}
	}
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
}

func TestCheckInState(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	w.Want(w.CheckIn(world.CitraID, world.Key3, world.CheckInBody), http.StatusCreated, "")
	for _, c := range []struct {
		who    int
		path   string
		status int
		what   string // status in the body, or code
	}{
		{world.AniID, strings.ToUpper(world.Key1), 200, "accepted"},
		{world.AniID, world.Key2, 200, "duplicate"},
		{world.AniID, world.Key3, 404, "not_found"},
		{world.AniID, "nonsense", 404, "not_found"},
		{world.AniID, world.Key3 + "?user_id=5", 403, "forbidden"},
		{world.BudiID, world.Key1 + "?user_id=3", 403, "forbidden"},
		{world.TeacherID, world.Key1 + "?user_id=3", 200, "accepted"},
		{world.TeacherID, world.Key3 + "?user_id=5", 403, "forbidden"},
		{world.AdminID, world.Key3 + "?user_id=5", 200, "accepted"},
		{world.AdminID, world.Key3 + "?user_id=999", 404, "not_found"},
		{world.AdminID, world.Key3 + "?user_id=x", 400, "invalid_query"},
	} {
		r := w.Get(c.who, "/api/v1/checkins/"+c.path)
		if r.StatusCode != c.status || (r.Doc["status"] != c.what && r.Code() != c.what) {
			t.Errorf("%d %s: %d %s", c.who, c.path, r.StatusCode, r.Bytes)
		}
	}
}
