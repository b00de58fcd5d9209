package http_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestAttendances(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	people := []int{world.AniID, world.BudiID, world.CitraID, world.TeacherID}
	for range 3 {
		for _, who := range people {
			w.Want(w.Do(who, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
			w.Want(w.Do(who, "POST", "/api/v1/checkins", `{"type":"out"}`), http.StatusCreated, "")
		}
		w.Clock.Advance(time.Hour)
	}
	for _, c := range []struct {
		who    int
		query  string
		people string // newest first
	}{
		{world.AniID, "", "3 3 3 3 3 3"},
		{world.AniID, "type=out", "3 3 3"},
		{world.AniID, "user_id=3&limit=1", "3"},
		{world.AniID, "node_id=n2", ""},
		{world.AniID, "date=2020-01-01", ""},
		{world.TeacherID, "type=in", "2 4 3 2 4 3 2 4 3"},
		{world.TeacherID, "user_id=4&type=in", "4 4 4"},
		{world.TeacherID, "q=BUD&type=in", "4 4 4"},
		{world.TeacherID, "q=citra", ""},
		{world.AdminID, "type=in&limit=8", "2 5 4 3 2 5 4 3"},
		{world.AdminID, "q=citra&type=in&limit=2", "5 5"},
		{world.AdminID, "user_id=5&q=citra&type=in", "5 5 5"},
		{world.AdminID, "user_id=999", ""},
		{world.AdminID, "consistency=strong&min_index=3&max_stale_ms=1000&type=in&user_id=3", "3 3 3"},
	} {
		r := w.Get(c.who, "/api/v1/attendances?"+c.query)
		w.Want(r, http.StatusOK, "")
		if got := strings.Join(world.IDs(r, "user_id"), " "); got != c.people {
			t.Errorf("user %d, %q: %s, want %s", c.who, c.query, got, c.people)
		}
		if r.Doc["index"] != json.Number(r.Header.Get("X-Hadir-Index")) || r.Doc["as_of"] == nil || r.Doc["stale"] != false {
			t.Errorf("freshness: %s", r.Bytes)
		}
	}
	// All pages together equal the whole list.
	for who, filter := range map[int]string{world.AniID: "", world.TeacherID: "", world.AdminID: "q=i&"} {
		whole := world.IDs(w.Get(who, "/api/v1/attendances?"+filter), "id")
		if len(whole) < 6 {
			t.Fatalf("%d sees %v", who, whole)
		}
		for limit := range 6 {
			var got []string
			cursor := ""
			for {
				r := w.Get(who, fmt.Sprintf("/api/v1/attendances?%slimit=%d%s", filter, limit+1, cursor))
				w.Want(r, http.StatusOK, "")
				got = append(got, world.IDs(r, "id")...)
				next, more := r.Doc["next_cursor"].(string)
				if !more {
					break
				}
				cursor = "&cursor=" + url.QueryEscape(next)
			}
			if !slices.Equal(got, whole) {
				t.Errorf("%d, pages of %d: %v, want %v", who, limit+1, got, whole)
			}
		}
	}
	w.Want(w.Get(world.AniID, "/api/v1/attendances?user_id=4"), http.StatusForbidden, "forbidden")
	w.Want(w.Get(world.TeacherID, "/api/v1/attendances?user_id=5"), http.StatusForbidden, "forbidden")
	w.Want(w.Get(world.AniID, "/api/v1/attendances?min_index=9999"), http.StatusServiceUnavailable, "behind")
}

func TestAttendanceAndLogs(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := w.CheckIn(world.AniID, world.Key1, world.CheckInBody)
	id := fmt.Sprint(r.At("attendance.id"))
	w.Want(w.CheckIn(world.AniID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	w.Want(w.CheckIn(world.TeacherID, world.Key3, `{"type":"in","user_id":3}`), http.StatusConflict, "")
	for _, c := range []struct{ who, status int }{
		{world.AniID, 200}, {world.BudiID, 403}, {world.TeacherID, 200}, {world.AdminID, 200},
	} {
		one := w.Get(c.who, "/api/v1/attendances/"+id)
		w.Want(one, c.status, "")
		logs := w.Get(c.who, "/api/v1/attendances/"+id+"/logs")
		w.Want(logs, c.status, "")
		if c.status != 200 {
			continue
		}
		if fmt.Sprint(one.Doc["id"]) != id || one.Doc["type"] != "in" || one.Doc["index"] == nil {
			t.Errorf("attendance: %s", one.Bytes)
		}
		if got := strings.Join(world.IDs(logs, "type"), " "); got != "attendance.accepted attendance.duplicate attendance.duplicate" {
			t.Errorf("logs: %s", logs.Bytes)
		}
		if got := strings.Join(world.IDs(logs, "attendance_id"), " "); got != strings.Join([]string{id, id, id}, " ") {
			t.Errorf("logs are about %s", got)
		}
		if got := strings.Join(world.IDs(logs, "id"),
			" "); got != strings.Join([]string{world.Key1, world.Key2, world.Key3}, " ") {
			t.Errorf("keys: %s", got)
		}
	}
	var all []string
	cursor := ""
	for range 3 {
		page := w.Get(world.AniID, "/api/v1/attendances/"+id+"/logs?limit=1"+cursor)
		all = append(all, world.IDs(page, "seq")...)
		next, more := page.Doc["next_cursor"].(string)
		if more != (len(all) < 3) {
			t.Errorf("page %d: %s", len(all), page.Bytes)
		}
		cursor = "&cursor=" + next
	}
	if whole := world.IDs(w.Get(world.AniID, "/api/v1/attendances/"+id+"/logs"), "seq"); !slices.Equal(all, whole) {
		t.Errorf("pages %v, whole %v", all, whole)
	}
}

func TestOfflineCheckInBeforeLevel6HasARecord(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := w.CheckInAtLevel5(world.AniID, world.Key1,
		`{"type":"in","offline":true,"client_time":"2026-01-05T06:58:13.902+07:00"}`)
	w.Want(r, http.StatusCreated, "")
	if r.At("attendance.offline") != true || r.At("attendance.claimed_at") != "2026-01-04T23:58:13.902Z" || r.At("attendance.claim_trusted") != false {
		t.Errorf("offline: %s", r.Bytes)
	}
}

func TestUsers(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for who, want := range map[int]string{world.TeacherID: "2 3 4", world.AdminID: "1 2 3 4 5 6"} {
		whole := w.Get(who, "/api/v1/users")
		w.Want(whole, http.StatusOK, "")
		if got := strings.Join(world.IDs(whole, "id"), " "); got != want {
			t.Errorf("%d sees %s, want %s", who, got, want)
		}
		if strings.Contains(string(whole.Bytes), "argon2") {
			t.Error("the response has a password hash")
		}
		for limit := 1; limit <= 7; limit++ {
			var got []string
			cursor := ""
			for {
				r := w.Get(who, fmt.Sprintf("/api/v1/users?limit=%d%s", limit, cursor))
				w.Want(r, http.StatusOK, "")
				got = append(got, world.IDs(r, "id")...)
				next, more := r.Doc["next_cursor"].(string)
				if !more {
					break
				}
				cursor = "&cursor=" + next
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%d, pages of %d: %v", who, limit, got)
			}
		}
	}
}

func TestClusterView(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	r := w.Get(world.TeacherID, "/api/v1/cluster")
	w.Want(r, http.StatusOK, "")
	if want := w.Clock.Now().UTC().Format("2006-01-02T15:04:05.000Z"); r.At("now") != want {
		t.Errorf("now = %v, want %s", r.At("now"), want)
	}
	for path, want := range map[string]any{
		"node_id": "n1", "leader_id": "n2", "epoch": "0102030000000000-1", "term": json.Number("3"), "quorum": json.Number("2"), "can_lose": json.Number("1"), "stale": false,
	} {
		if got := r.At(path); got != want {
			t.Errorf("%s = %v, want %v", path, got, want)
		}
	}
	if got := world.IDs(r, "id"); len(got) != 0 {
		t.Error("the cluster has no list of nodes")
	}
	for _, part := range []string{`"last_contact_ms":null`, `"state":"down"`, `"elections":[{"term":3,"leader":"n2"`, `"leaderless_ms":1000`} {
		if !strings.Contains(string(r.Bytes), part) {
			t.Errorf("%s is not in %s", part, r.Bytes)
		}
	}
	w.Node.Set(func(n *world.FakeNode) { n.EditStatus = func(s *cluster.Status) { s.Leader = "" } })
	r = w.Get(0, "/api/v1/cluster/health")
	w.Want(r, http.StatusOK, "")
	if r.Doc["leader_id"] != nil || strings.Contains(string(r.Bytes), "127.0.0.1") {
		t.Errorf("health: %s", r.Bytes)
	}
}

func TestAdminActions(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/cluster/transfer", ""), http.StatusOK, "")
	if w.Node.Transferred != 1 || w.Node.Proposals() != 1 {
		t.Errorf("%d transfers, %d events", w.Node.Transferred, w.Node.Proposals())
	}
	w.Node.Set(func(n *world.FakeNode) { n.ChangeErr = fmt.Errorf("cannot find peer") })
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/cluster/transfer", ""), http.StatusServiceUnavailable,
		"transfer_failed")
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/cluster/transfer", ""), http.StatusServiceUnavailable, "no_leader")
	if w.Node.Transferred != 2 {
		t.Error("a transfer has no audit event")
	}
	one := cluster.Comparison{Node: "n1", Index: 5, Seq: 9, Chain: attendance.Hash{1}, State: attendance.Hash{2}}
	two, other, silent := one, one, one
	two.Node, other.Node, silent.Node = "n2", "n3", "n3"
	other.State, silent.Err = attendance.Hash{3}, "does not answer"
	for _, c := range []struct {
		found []cluster.Comparison
		equal bool
	}{{[]cluster.Comparison{one, two}, true}, {[]cluster.Comparison{one, two, other}, false}, {[]cluster.Comparison{one, silent}, false}, {nil, false}} {
		w.Node.Set(func(n *world.FakeNode) { n.Compared = c.found })
		r := w.Do(world.AdminID, "POST", "/api/v1/cluster/verify", "")
		w.Want(r, http.StatusOK, "")
		if r.Doc["equal"] != c.equal || len(world.IDs(r, "node_id")) != len(c.found) {
			t.Errorf("verify: %s", r.Bytes)
		}
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/demo/n2/freeze", ""), http.StatusOK, "")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/demo/n8/kill", ""), http.StatusServiceUnavailable, "demo_failed")
	if got := strings.Join(w.Demo.Actions, ","); got != "freeze n2" {
		t.Errorf("actions: %s", got)
	}
}
