package judge

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
)

var at = time.Date(2026, 11, 23, 7, 0, 0, 0, time.UTC)

// history returns evidence without faults: two accepted check-ins, of which one was recorded first,
// a duplicate, a review, and one that reached no node.
func history(t *testing.T) *Evidence {
	t.Helper()
	e := &Evidence{}
	for i := range 3 {
		e.Nodes = append(e.Nodes, Node{Name: fmt.Sprintf("n%d", i+1), Keys: map[string]State{}})
	}
	seq := uint64(0)
	add := func(key string, status int, a *api.Attendance) *load.Op {
		n := len(e.Ops)
		op := &load.Op{
			N: n, Key: key, User: 7, Type: "in", Status: status,
			Start: at.Add(time.Duration(n) * time.Second), End: at.Add(time.Duration(n)*time.Second + time.Millisecond),
		}
		e.Ops = append(e.Ops, op)
		if status == 0 {
			for i := range e.Nodes {
				e.Nodes[i].Keys[key] = State{Status: http.StatusNotFound}
			}
			return op
		}
		if a != nil {
			op.User, op.Type = a.UserID, a.Type
		}
		seq++
		delta := int64(1000)
		op.Answer = api.Decision{Status: load.StatusText(status), Key: key, Attendance: a, DeltaMS: &delta}
		op.Answer.Sync.Seq = seq
		e.Nodes[n%3].Keys[key] = State{Status: http.StatusOK, Decision: op.Answer}
		for i := range e.Nodes {
			e.Nodes[i].Events = append(e.Nodes[i].Events, newEvent(seq, key, load.StatusText(status)))
			if status == load.Accepted {
				e.Nodes[i].Records = append(e.Nodes[i].Records, record(t, *a))
			}
		}
		return op
	}
	first := api.Attendance{ID: 1, UserID: 7, Type: "in", Timestamp: at, Seq: 1, Node: "n1"}
	add("k1", load.Accepted, &first)
	add("k2", load.Duplicate, &first)
	add("k3", load.Accepted, &api.Attendance{ID: 3, UserID: 7, Type: "out", Timestamp: at.Add(time.Second), Seq: 3, Node: "n2"}).Recorded = at
	add("k4", load.Review, nil)
	add("k5", 0, nil)
	return e
}

func record(t *testing.T, a api.Attendance) json.RawMessage {
	t.Helper()
	b, err := json.Marshal(a)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func newEvent(seq uint64, key, decision string) json.RawMessage {
	return json.RawMessage(fmt.Sprintf(`{"seq":%d,"id":%q,"type":"attendance.%s"}`, seq, key, decision))
}

// everywhere calls f for every node.
func (e *Evidence) everywhere(f func(n *Node)) {
	for i := range e.Nodes {
		f(&e.Nodes[i])
	}
}

func TestJudgeFindsEachViolation(t *testing.T) {
	changeRecord := func(n *Node, i int, change func(a *api.Attendance)) {
		var a api.Attendance
		if err := json.Unmarshal(n.Records[i], &a); err != nil {
			t.Fatal(err)
		}
		change(&a)
		n.Records[i] = record(t, a)
	}
	for _, tc := range []struct {
		name, want    string
		lost, doubled int
		change        func(e *Evidence)
	}{
		{"no fault", "", 0, 0, func(*Evidence) {}},
		{"no evidence", "no state of any node was collected", 0, 0, func(e *Evidence) { e.Nodes = nil }},
		{"lost at one node", "n2 lacks the acknowledged record", 1, 0, func(e *Evidence) { e.Nodes[1].Records = e.Nodes[1].Records[:1] }},
		{"lost everywhere", "was acknowledged but has no decision", 1, 0, func(e *Evidence) {
			e.everywhere(func(n *Node) { n.Events[2] = json.RawMessage(`{"seq":3,"id":null,"type":"user.created"}`) })
		}},
		{"recorded and lost", "was acknowledged but has no decision", 1, 0, func(e *Evidence) { e.Ops[4].Recorded = at }},
		{"decided twice", "decided op 0 (key k1) 2 times", 0, 1, func(e *Evidence) {
			e.everywhere(func(n *Node) { n.Events = append(n.Events, newEvent(5, "k1", "duplicate")) })
		}},
		{"other decision", "got response 409 but is decided as accepted", 0, 0, func(e *Evidence) {
			e.everywhere(func(n *Node) { n.Events[1] = newEvent(2, "k2", "accepted") })
		}},
		{"record of a duplicate is missing", "lacks record 1, of which it is a duplicate", 1, 0, func(e *Evidence) { e.everywhere(func(n *Node) { n.Records = n.Records[1:] }) }},
		{"within the window", "two check-ins of type", 0, 1, func(e *Evidence) {
			e.everywhere(func(n *Node) {
				n.Records = append(n.Records, record(t, api.Attendance{ID: 9, UserID: 7, Type: "in", Timestamp: at.Add(Window - time.Millisecond)}))
			})
		}},
		{"exactly a window apart", "", 0, 0, func(e *Evidence) {
			e.everywhere(func(n *Node) {
				n.Records = append(n.Records, record(t, api.Attendance{ID: 9, UserID: 7, Type: "in", Timestamp: at.Add(Window)}))
			})
		}},
		{"listed twice", "lists record 1 twice", 0, 0, func(e *Evidence) { e.Nodes[2].Records = append(e.Nodes[2].Records, e.Nodes[2].Records[0]) }},
		{"one more record", "n2 has 3 records, n1 has 2", 0, 0, func(e *Evidence) {
			e.Nodes[1].Records = append(e.Nodes[1].Records, record(t, api.Attendance{ID: 9, UserID: 9, Type: "in", Timestamp: at}))
		}},
		{"other bytes", "record 3 is", 0, 0, func(e *Evidence) {
			changeRecord(&e.Nodes[2], 1, func(a *api.Attendance) { a.FirstSeenAt = time.Unix(1, 0) })
		}},
		{"not a record", "invalid record", 1, 0, func(e *Evidence) { e.Nodes[0].Records[0] = json.RawMessage(`7`) }},
		{"one record for two", "was sent to", 0, 1, func(e *Evidence) { e.Ops[1].Status = load.Accepted }},
		{"record of another user", "was for user", 0, 0, func(e *Evidence) { e.Ops[0].User = 99 }},
		{"changed afterwards", "was received as", 0, 0, func(e *Evidence) {
			e.everywhere(func(n *Node) {
				changeRecord(n, 0, func(a *api.Attendance) { a.Timestamp = a.Timestamp.Add(time.Second) })
			})
		}},
		{"other decision under the key", "another state for op 2", 0, 0, func(e *Evidence) { e.Nodes[2].Keys["k3"] = State{Status: http.StatusNotFound} }},
		{"another record under the key", "another record for key k3", 0, 0, func(e *Evidence) {
			s := e.Nodes[2].Keys["k3"]
			s.Decision.Attendance = &api.Attendance{ID: 8}
			e.Nodes[2].Keys["k3"] = s
		}},
		{"key was not looked up", "no state was collected for op 0", 0, 0, func(e *Evidence) { delete(e.Nodes[0].Keys, "k1") }},
		{"duplicate of a distant check-in", "apart", 0, 0, func(e *Evidence) { far := Window.Milliseconds(); e.Ops[1].Answer.DeltaMS = &far }},
		{"another key", "sent key k4, received key kx", 0, 0, func(e *Evidence) { e.Ops[3].Answer.Key = "kx" }},
		{"out of order", "got its response with seq 9 before it began", 0, 0, func(e *Evidence) { e.Ops[0].Answer.Sync.Seq = 9 }},
		{"server error", "unexpected response: 500", 0, 0, func(e *Evidence) { e.Ops[4].Unexpected = []string{"500 from n1"} }},
		{"a gap in the log", "event 2 of the log has seq 3", 1, 0, func(e *Evidence) { e.Nodes[1].Events = slices.Delete(slices.Clone(e.Nodes[1].Events), 1, 2) }},
		{"a shorter log", "n3 has 3 events, n1 has 4", 1, 0, func(e *Evidence) { e.Nodes[2].Events = e.Nodes[2].Events[:3] }},
		{"another event", "event 4 is", 1, 0, func(e *Evidence) { e.Nodes[2].Events[3] = newEvent(4, "kx", "review") }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			e := history(t)
			tc.change(e)
			v := Judge(*e)
			if tc.want == "" && len(v.Faults) > 0 || !strings.Contains(strings.Join(v.Faults, "\n"), tc.want) || v.Lost != tc.lost || v.Doubled != tc.doubled {
				t.Errorf("want lost %d, doubled %d and a fault with %q: %s", tc.lost, tc.doubled, tc.want, v)
			}
		})
	}
}

func TestEveryOperationIsCountedOnce(t *testing.T) {
	e := history(t)
	v := Judge(*e)
	if v.Sent != 5 || v.Accepted != 2 || v.Duplicate != 1 || v.Review != 1 || v.Rejected != 0 || v.Queued != 0 || v.Unanswered != 1 || v.Acknowledged != 2 {
		t.Errorf("%+v", v)
	}
	e.Ops[4].Recorded = at
	if v = Judge(*e); v.Queued != 1 || v.Unanswered != 0 {
		t.Errorf("recorded without a decision: %+v", v)
	}
}

func TestJudgeUsesTheWindowOfTheCluster(t *testing.T) {
	e := history(t)
	e.Window = 500 * time.Millisecond
	if v := Judge(*e); !strings.Contains(v.String(), "409 for check-ins 1000 ms apart") {
		t.Error(v)
	}
}

func TestCollectWaitsForEachNodeOrFails(t *testing.T) {
	want := history(t)
	nodes := map[string]api.Client{}
	broken := ""
	for i, n := range want.Nodes {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var out any
			switch key, isKey := strings.CutPrefix(r.URL.Path, "/api/v1/checkins/"); {
			case broken != "" && strings.Contains(r.URL.Path, broken):
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			case r.URL.Path == "/api/v1/attendances" && i == 0 && r.URL.Query().Get("consistency") != "strong":
				out = map[string]any{"items": n.Records[1:]} // this node is behind
			case r.URL.Path == "/api/v1/attendances":
				out = map[string]any{"items": n.Records}
			case r.URL.Path == "/api/v1/logs":
				out = map[string]any{"items": n.Events}
			case isKey && n.Keys[key].Status == http.StatusOK:
				out = n.Keys[key].Decision
			default:
				w.WriteHeader(http.StatusNotFound)
				out = map[string]any{}
			}
			json.NewEncoder(w).Encode(out) //nolint:errcheck // the client fails then
		}))
		t.Cleanup(s.Close)
		nodes[n.Name] = api.Client{HTTP: s.Client(), Base: s.URL}
	}
	v, err := Nodes(t.Context(), nodes, want.Ops)
	if err != nil || len(v.Faults) > 0 {
		t.Errorf("%v, %s", err, v)
	}
	for _, broken = range []string{"attendances", "logs"} {
		if _, err := Nodes(t.Context(), nodes, want.Ops); err == nil {
			t.Errorf("nodes without %s were judged", broken)
		}
	}
}

func TestHashesMustBeEqual(t *testing.T) {
	equal := func() []api.Hashes {
		var out []api.Hashes
		for _, node := range []string{"n1", "n2", "n3"} {
			out = append(out, api.Hashes{Node: node, Index: 9, Seq: 4, Chain: "c", State: "s"})
		}
		return out
	}
	for name, tc := range map[string]struct {
		want   string
		change func(h []api.Hashes) []api.Hashes
	}{
		"equal":        {"", func(h []api.Hashes) []api.Hashes { return h }},
		"one missing":  {"only 2 of 3 nodes were compared", func(h []api.Hashes) []api.Hashes { return h[:2] }},
		"none":         {"only 0 of 3 nodes were compared", func([]api.Hashes) []api.Hashes { return nil }},
		"not compared": {"n2 could not be compared: gone", func(h []api.Hashes) []api.Hashes { h[1] = api.Hashes{Node: "n2", Error: "gone"}; return h }},
		"empty":        {"n1 could not be compared", func(h []api.Hashes) []api.Hashes { h[0].Chain = ""; return h }},
		"other index":  {"compared at index 8", func(h []api.Hashes) []api.Hashes { h[2].Index = 8; return h }},
		"chain":        {"n3 has chain hash x", func(h []api.Hashes) []api.Hashes { h[2].Chain = "x"; return h }},
		"state":        {"n2 has state hash x", func(h []api.Hashes) []api.Hashes { h[1].State = "x"; return h }},
	} {
		got := strings.Join(Hashes(tc.change(equal()), 3), "\n")
		if tc.want == "" && got != "" || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}

func TestExportsMustBeComplete(t *testing.T) {
	for want, x := range map[string]api.ExportReport{
		"":                        {Target: "db", Watermark: 7, Equal: true},
		"differs from the events": {Target: "db", Watermark: 7, Different: 1},
		"is at event 6 of 7":      {Target: "db", Watermark: 6, Equal: true},
		"1 events that are":       {Target: "db", Watermark: 7, Equal: true, Parked: 1},
		"2 events that are":       {Target: "db", Watermark: 7, Equal: true, Missing: 1, Unchecked: 1},
	} {
		got := strings.Join(Exports([]api.ExportReport{x}, 7), "\n")
		if want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%+v: %q, want %q", x, got, want)
		}
	}
}

func TestTermsHaveOneLeader(t *testing.T) {
	seen := []Election{{2, "n1", "n1"}, {2, "n1", "n2"}, {3, "n2", "n3"}}
	if got := Elections(seen); len(got) > 0 {
		t.Errorf("one leader in each term: %v", got)
	}
	if got := Elections(append(seen, Election{3, "n1", "n1"})); len(got) != 1 {
		t.Errorf("two leaders in term 3: %v", got)
	}
}
