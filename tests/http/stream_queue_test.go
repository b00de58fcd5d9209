package http_test

import (
	"errors"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/store"
)

// outboxEntry returns a queued check-in of a user.
func outboxEntry(user uint64, state store.OutboxState) store.OutboxEntry {
	return store.OutboxEntry{
		N: 7, State: state, Receipt: store.Receipt{Wall: 1_700_000_000_000},
		Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: queuedKey, Node: "n1",
			Body: attendance.CheckIn{UserID: user, Kind: attendance.In, Recorded: true},
		},
	}
}

// Only the user of a queued check-in gets its state.
func TestPendingTopic(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ani, citra, admin := w.subscribe(aniID, "topics=pending"), w.subscribe(citraID, "topics=pending"), w.subscribe(adminID, "topics=attendance,pending")
	for _, s := range []*subscriber{ani, citra, admin} {
		s.next("hello")
	}
	broken := outboxEntry(aniID, store.OutboxWaiting)
	broken.Damaged = errors.New("torn")
	w.api.QueueChanged(broken) // not sent: its user is unknown
	for _, tc := range []struct {
		state  store.OutboxState
		status string
	}{{store.OutboxWaiting, "queued"}, {store.OutboxFailed, "set_aside"}, {store.OutboxDecided, "decided"}} {
		w.api.QueueChanged(outboxEntry(aniID, tc.state))
		f := ani.next("pending")
		for name, want := range map[string]any{
			"key": queuedKey, "type": "in", "status": tc.status, "node_id": "n1", "received_at": "2023-11-14T22:13:20.000Z",
		} {
			if got := field(f, "data", name); got != want {
				t.Errorf("%s: %s is %v, want %v", f["text"], name, got, want)
			}
		}
	}
	// The others got only their own.
	for _, who := range []struct {
		s  *subscriber
		id uint64
	}{{citra, citraID}, {admin, adminID}} {
		e := outboxEntry(who.id, store.OutboxWaiting)
		e.Command.Key = key1
		w.api.QueueChanged(e)
		if f := who.s.next("pending"); field(f, "data", "key") != key1 {
			t.Errorf("user %d got the check-in of another user: %s", who.id, f["text"])
		}
	}
}

// The numbers are sent again when they have changed.
func TestQueueTopic(t *testing.T) {
	t.Parallel()
	outboxes, exports := &fakeBacklog{waiting: 3}, &fakeExports{}
	w := newWorld(t, func(c *httpapi.Config) { c.Backlog, c.Exports = outboxes, exports })
	s := w.subscribe(adminID, "topics=queue")
	f := s.next("queue")
	nodes, _ := field(f, "data", "nodes").([]any)
	if len(nodes) != 2 || field(f, "data", "failed") != 2. || field(f, "data", "redis", "scheduled") != 3. {
		t.Fatalf("the queue: %s", f["text"])
	}
	n1, _ := nodes[0].(map[string]any)
	waits, _ := n1["waits"].(map[string]any)
	if n1["waiting"] != 3. || waits["count"] != 9. || waits["median_ms"] != 800. || waits["p99_ms"] != 4000. {
		t.Errorf("n1: %s", f["text"])
	}
	if n2, _ := nodes[1].(map[string]any); n2["error"] != "out of reach" || n2["waits"] != nil {
		t.Errorf("n2: %s", f["text"])
	}
	targets, _ := field(f, "data", "exports").([]any)
	if target, _ := targets[0].(map[string]any); target["target"] == "" || target["parked"] != 1. {
		t.Errorf("exports: %s", f["text"])
	}
	outboxes.wait(4)
	w.api.QueueChanged(outboxEntry(aniID, store.OutboxWaiting))
	for {
		f := s.next("queue")
		nodes, _ := field(f, "data", "nodes").([]any)
		if n1, _ := nodes[0].(map[string]any); n1["waiting"] == 4. {
			break
		}
	}
	// Other roles are rejected.
	for _, who := range []int{aniID, teacherID} {
		_, r := w.dial(who, "topics=queue")
		w.want(r, 403, "forbidden")
	}
	// After a time without subscribers a new one gets the present numbers.
	s.conn.Close() //nolint:errcheck // it is not used any more
	awaitClients(t, w, 0)
	outboxes.wait(5)
	again := w.subscribe(adminID, "topics=queue")
	for deadline := time.Now().Add(20 * time.Second); ; {
		nodes, _ := field(again.next("queue"), "data", "nodes").([]any)
		if n1, _ := nodes[0].(map[string]any); n1["waiting"] == 5. {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal("the numbers are outdated")
		}
	}
}
