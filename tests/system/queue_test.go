package system_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// receipt is the response to a check-in that was queued.
type receipt struct {
	user   uint64
	kind   string
	key    string
	Status string    `json:"status"`
	URL    string    `json:"status_url"`
	At     time.Time `json:"received_at"`
	Copies []struct {
		Where string `json:"where"`
		Fsync bool   `json:"fsync"`
	} `json:"copies"`
}

// queueCheckIn sends a check-in that must be queued on the disk of one node.
func queueCheckIn(t *testing.T, c api.Client, node string, user uint64, kind string) *receipt {
	t.Helper()
	r := &receipt{user: user, kind: kind, key: api.NewKey()}
	resp := do(t, c, "POST", "/api/v1/checkins", r.key, api.CheckIn{Type: kind, UserID: user})
	if resp.Status != 202 || json.Unmarshal(resp.Body, r) != nil || r.Status != "queued" || r.URL != "/api/v1/checkins/"+r.key {
		t.Fatalf("check-in without a quorum: %s", resp)
	}
	if len(r.Copies) != 1 || r.Copies[0].Where != node || !r.Copies[0].Fsync {
		t.Errorf("copies: %s", resp)
	}
	return r
}

// awaitStale waits until a node reports that its data is stale, because it has no quorum.
func awaitStale(t *testing.T, c api.Client) {
	t.Helper()
	must(t, api.Await(within(t, 20*time.Second), func() error {
		resp := do(t, c, "GET", "/api/v1/attendances?limit=1", "", nil)
		if resp.Status != 200 || fields(t, resp)["stale"] != true {
			return fmt.Errorf("not stale: %s", resp)
		}
		return nil
	}))
}

// sameTime reports whether a check-in was decided as of its receipt, although the decision was made
// seconds later. The time on the way to the leader is not part of its age. On a busy machine that
// takes a few hundred milliseconds.
func sameTime(decided, received time.Time) bool {
	late := decided.Sub(received)
	return -100*time.Millisecond < late && late < time.Second
}

// TestQueuedCheckInsAreDecidedAfterAnOutage kills two of three nodes. The survivor queues
// check-ins, and is killed and started again. When a majority is back, each check-in must be
// decided once, as of its original time.
func TestQueuedCheckInsAreDecidedAfterAnOutage(t *testing.T) {
	t.Parallel()
	const checkIns, senders = 120, 8
	c := newCluster(t, harness.Options{Students: checkIns/2 + 1, Prefix: "q"})
	must(t, c.Up(within(t, 60*time.Second)))
	survivor, others := c.Nodes[2], c.Nodes[:2]
	for _, n := range others {
		n.Kill()
	}
	awaitStale(t, c.At(survivor))

	receipts := make([]*receipt, checkIns)
	var took []time.Duration
	var mu sync.Mutex
	var wg sync.WaitGroup
	for s := range senders {
		wg.Go(func() {
			for i := s; i < checkIns; i += senders {
				begun := time.Now()
				receipts[i] = queueCheckIn(t, c.At(survivor), survivor.ID, uint64(harness.FirstStudent+i/2), []string{"in", "out"}[i%2])
				mu.Lock()
				took = append(took, time.Since(begun))
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	if t.Failed() || slices.Contains(receipts, nil) {
		t.FailNow()
	}
	slices.Sort(took)
	t.Logf("%d queued: median %s, p99 %s", checkIns, harness.Median(took), took[checkIns*99/100])

	// After a restart the survivor still has all of them, and one from four minutes ago.
	survivor.Kill()
	early := addToOutbox(t, survivor, uint64(harness.FirstStudent+checkIns/2), 4*time.Minute)
	must(t, survivor.Start())
	must(t, api.Await(within(t, 30*time.Second), func() error {
		resp, err := c.At(survivor).Do(within(t, 5*time.Second), "GET", "/readyz", "", nil)
		if err == nil && resp.Status != 200 {
			err = fmt.Errorf("the survivor is not ready to queue check-ins: %s", resp)
		}
		return err
	}))
	for _, r := range append(receipts, early) {
		var again receipt
		resp := do(t, c.At(survivor), "GET", keyPath(r), "", nil)
		if resp.Status != 200 || json.Unmarshal(resp.Body, &again) != nil || again.Status != "queued" || !again.At.Equal(r.At) {
			t.Fatalf("after the kill: %s, received at %s", resp, r.At)
		}
	}

	// While only the others run, the student of that early check-in checks in again there.
	survivor.Kill()
	for _, n := range others {
		must(t, n.Start())
	}
	must(t, c.Healthy(within(t, 40*time.Second)))
	live := checkIn(t, c.At(others[0]), "", api.CheckIn{Type: "in", UserID: early.user})
	must(t, survivor.Start())
	healed := time.Now()
	must(t, c.Healthy(within(t, 40*time.Second)))
	for i, r := range append(receipts, early) {
		var d api.Decision
		at := c.At(c.Nodes[i%3])
		must(t, api.Await(within(t, 30*time.Second), func() error {
			resp := do(t, at, "GET", keyPath(r), "", nil)
			if err := json.Unmarshal(resp.Body, &d); err != nil || resp.Status != 200 || d.Status == "queued" {
				return fmt.Errorf("%s is not decided yet: %s", r.key, resp)
			}
			return nil
		}))
		switch {
		case r == early:
			if d.Status != "duplicate" || d.Attendance == nil || d.Attendance.ID != live.Attendance.ID {
				t.Errorf("early check-in: %+v, live one %+v", d, live)
			}
		case d.Status != "accepted" || d.Attendance == nil || !sameTime(d.Attendance.Timestamp, r.At) || d.Attendance.Node != survivor.ID:
			t.Errorf("%s was received at %s and decided as %+v %+v", r.key, r.At, d, d.Attendance)
		}
	}
	t.Logf("all decided %s after the survivor was started", time.Since(healed).Round(time.Millisecond))

	// The two are one record with the time of the early one. The log has every key once.
	var record api.Attendance
	must(t, c.At(others[1]).Get(within(t, 10*time.Second), fmt.Sprintf("/api/v1/attendances/%d?consistency=strong", live.Attendance.ID), &record))
	if !sameTime(record.FirstSeenAt, early.At) || !record.Timestamp.Equal(live.Attendance.Timestamp) {
		t.Errorf("record: %+v, want first seen at %s", record, early.At)
	}
	for _, n := range c.Nodes {
		items, err := c.At(n).List(within(t, 20*time.Second), "/api/v1/logs", url.Values{"after": {"0"}, "consistency": {"strong"}})
		must(t, err)
		seen := map[string]int{}
		for _, item := range items {
			var e struct{ ID, Type string }
			must(t, json.Unmarshal(item, &e))
			if strings.HasPrefix(e.Type, "attendance.") {
				seen[e.ID]++
			}
		}
		for _, r := range append(receipts, early) {
			if seen[r.key] != 1 {
				t.Errorf("%s: key %s is in the log %d times", n.ID, r.key, seen[r.key])
			}
		}
		if len(seen) != checkIns+2 { // the early and the live one
			t.Errorf("%s: %d decisions for %d check-ins", n.ID, len(seen), checkIns+2)
		}
	}
	check(t, c, nil)
}

func keyPath(r *receipt) string { return "/api/v1/checkins/" + r.key }

// addToOutbox adds a check-in to the outbox of a stopped node, as if the node had received it a
// while ago.
func addToOutbox(t *testing.T, n *harness.Node, user uint64, ago time.Duration) *receipt {
	t.Helper()
	file, err := store.OpenNode(filepath.Join(n.Dir, "node.db"), rand.Reader)
	must(t, err)
	outbox, err := file.Outbox(store.OutboxOptions{})
	must(t, err)
	waiting, err := outbox.Waiting(0, 1)
	if err != nil || len(waiting) != 1 {
		t.Fatalf("outbox of %s: %+v, %v", n.ID, waiting, err)
	}
	e := waiting[0]
	// It copies another entry and moves both of its clocks back.
	e.Receipt.Wall -= attendance.Millis(ago.Milliseconds())
	e.Receipt.Boot -= attendance.Millis(ago.Milliseconds())
	e.Command.Key = api.NewKey()
	e.Command.Body = attendance.CheckIn{UserID: user, Kind: attendance.In, Recorded: true}
	_, err = outbox.Put(e)
	must(t, err)
	must(t, file.Close())
	return &receipt{user: user, kind: "in", key: e.Command.Key, At: e.Receipt.Wall.Time()}
}

// TestImportedOutboxIsDecidedOnce exports the outbox of a dead node and imports it into the cluster
// repeatedly.
func TestImportedOutboxIsDecidedOnce(t *testing.T) {
	needs.Programs(t, "shell", "sh")
	t.Parallel()
	c := newCluster(t, harness.Options{Students: 10, Prefix: "d"})
	must(t, c.Up(within(t, 60*time.Second)))
	dead, others := c.Nodes[2], c.Nodes[:2]
	for _, n := range others {
		n.Kill()
	}
	awaitStale(t, c.At(dead))
	var receipts []*receipt
	for i := range 8 {
		receipts = append(receipts, queueCheckIn(t, c.At(dead), dead.ID, uint64(harness.FirstStudent+i), "in"))
	}
	if out, err := command(t, "outbox", "export", dead.Dir, "--cluster-key-file", c.KeyFile); err == nil {
		t.Errorf("exported the outbox of a running node: %s", out)
	}
	dead.Kill()
	withoutKey, err := exec.Command(bin, "outbox", "export", dead.Dir).Output()
	must(t, err)
	otherKey := filepath.Join(t.TempDir(), "outbox")
	must(t, os.WriteFile(otherKey, withoutKey, 0o600))
	for _, n := range others {
		must(t, n.Start())
	}
	must(t, c.Healthy(within(t, 40*time.Second)))
	if out, err := command(t, "outbox", "import", otherKey, "--url", others[0].URL, "--token", c.Admin.Token); err == nil || !strings.Contains(out, "refused 8") {
		t.Errorf("import of an outbox that is signed with another key: %v, %s", err, out)
	}
	dir := t.TempDir()
	must(t, os.Symlink(dead.Dir, filepath.Join(dir, "data.old")))
	must(t, os.Symlink(c.KeyFile, filepath.Join(dir, "cluster.key")))
	for i, want := range []string{"imported 8, already known 0", "imported 0, already known 8", "imported 8, already known 0"} {
		// The third import goes to another node, to which they are new.
		out, err := runSection(t, "Rescue queued check-ins", "", dir, "", c.At(others[i/2]))
		if err != nil || !strings.Contains(out, want) {
			t.Errorf("import %d: want %q, got %v, %s", i, want, err, out)
		}
	}
	must(t, api.Await(within(t, 30*time.Second), func() error {
		for _, r := range receipts {
			var d api.Decision
			resp := do(t, c.At(others[1]), "GET", keyPath(r)+"?consistency=strong", "", nil)
			if json.Unmarshal(resp.Body, &d) != nil || d.Status != "accepted" {
				return fmt.Errorf("%s: %s", r.key, resp)
			}
			if !sameTime(d.Attendance.Timestamp, r.At) {
				t.Fatalf("%s was received at %s and decided as %s", r.key, r.At, resp)
			}
		}
		var v struct {
			Nodes []struct {
				ID      string
				Waiting int
			}
		}
		must(t, c.At(others[0]).Get(within(t, 10*time.Second), "/api/v1/queue", &v))
		for _, n := range v.Nodes {
			if n.Waiting > 0 {
				return fmt.Errorf("%s still has %d queued check-ins", n.ID, n.Waiting)
			}
		}
		if len(v.Nodes) != 3 || v.Nodes[0].ID != others[0].ID {
			return fmt.Errorf("queues: %+v", v)
		}
		return nil
	}))
	items, err := c.At(others[0]).List(within(t, 20*time.Second), "/api/v1/logs", url.Values{"after": {"0"}, "consistency": {"strong"}})
	must(t, err)
	decisions := 0
	for _, item := range items {
		if strings.Contains(string(item), `"attendance.`) {
			decisions++
		}
	}
	if decisions != len(receipts) {
		t.Errorf("%d decisions for %d check-ins", decisions, len(receipts))
	}
}
