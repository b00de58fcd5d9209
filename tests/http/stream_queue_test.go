package http_test

import (
	"errors"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// outboxEntry returns a queued check-in of a user.
func outboxEntry(user uint64, state store.OutboxState) store.OutboxEntry {
	return store.OutboxEntry{
		N: 7, State: state, Receipt: store.Receipt{Wall: 1_700_000_000_000},
		Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user}, Key: world.QueuedKey, Node: "n1",
			Body: attendance.CheckIn{UserID: user, Kind: attendance.In, Recorded: true},
		},
	}
}

// Only the user of a queued check-in gets its state.
func TestPendingTopic(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	ani, citra, admin := w.Subscribe(world.AniID, "topics=pending"), w.Subscribe(world.CitraID, "topics=pending"), w.Subscribe(world.AdminID, "topics=attendance,pending")
	for _, s := range []*world.Subscriber{ani, citra, admin} {
		s.Next("hello")
	}
	broken := outboxEntry(world.AniID, store.OutboxWaiting)
	broken.Damaged = errors.New("torn")
	w.API.QueueChanged(broken) // not sent: its user is unknown
	for _, tc := range []struct {
		state  store.OutboxState
		status string
	}{{store.OutboxWaiting, "queued"}, {store.OutboxFailed, "set_aside"}, {store.OutboxDecided, "decided"}} {
		w.API.QueueChanged(outboxEntry(world.AniID, tc.state))
		f := ani.Next("pending")
		for name, want := range map[string]any{
			"key": world.QueuedKey, "type": "in", "status": tc.status, "node_id": "n1", "received_at": "2023-11-14T22:13:20.000Z",
		} {
			if got := world.Field(f, "data", name); got != want {
				t.Errorf("%s: %s is %v, want %v", f["text"], name, got, want)
			}
		}
	}
	// The others got only their own.
	for _, who := range []struct {
		s  *world.Subscriber
		id uint64
	}{{citra, world.CitraID}, {admin, world.AdminID}} {
		e := outboxEntry(who.id, store.OutboxWaiting)
		e.Command.Key = world.Key1
		w.API.QueueChanged(e)
		if f := who.s.Next("pending"); world.Field(f, "data", "key") != world.Key1 {
			t.Errorf("user %d got the check-in of another user: %s", who.id, f["text"])
		}
	}
}

// The numbers are sent again when they have changed.
func TestQueueTopic(t *testing.T) {
	t.Parallel()
	outboxes, exports := &world.FakeBacklog{Waiting: 3}, &world.FakeExports{}
	w := world.New(t, func(c *httpapi.Config) { c.Backlog, c.Exports = outboxes, exports })
	s := w.Subscribe(world.AdminID, "topics=queue")
	f := s.Next("queue")
	nodes, _ := world.Field(f, "data", "nodes").([]any)
	if len(nodes) != 2 || world.Field(f, "data", "failed") != 2. || world.Field(f, "data", "redis", "scheduled") != 3. {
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
	targets, _ := world.Field(f, "data", "exports").([]any)
	if target, _ := targets[0].(map[string]any); target["target"] == "" || target["parked"] != 1. {
		t.Errorf("exports: %s", f["text"])
	}
	outboxes.Wait(4)
	w.API.QueueChanged(outboxEntry(world.AniID, store.OutboxWaiting))
	for {
		f := s.Next("queue")
		nodes, _ := world.Field(f, "data", "nodes").([]any)
		if n1, _ := nodes[0].(map[string]any); n1["waiting"] == 4. {
			break
		}
	}
	// Other roles are rejected.
	for _, who := range []int{world.AniID, world.TeacherID} {
		_, r := w.Dial(who, "topics=queue")
		w.Want(r, 403, "forbidden")
	}
	// After a time without subscribers a new one gets the present numbers.
	s.Conn.Close() //nolint:errcheck // it is not used any more
	awaitClients(t, w, 0)
	outboxes.Wait(5)
	again := w.Subscribe(world.AdminID, "topics=queue")
	for deadline := time.Now().Add(20 * time.Second); ; {
		nodes, _ := world.Field(again.Next("queue"), "data", "nodes").([]any)
		if n1, _ := nodes[0].(map[string]any); n1["waiting"] == 5. {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal("the numbers are outdated")
		}
	}
}
