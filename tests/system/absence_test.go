package system_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// absenceOptions returns how many events a node misses, and flags with which the logs of the others
// do not reach back that far. With the default flags a log keeps 10 240 entries, which may hold all
// events of the test: an entry has many check-ins.
func absenceOptions(t *testing.T) (events uint64, flags []string) {
	if longtest.Enabled(t) {
		return 200_000, []string{"--snapshot-kib", "8192", "--trailing-logs", "1024"}
	}
	return 2_000, []string{"--snapshot-kib", "64", "--trailing-logs", "8"}
}

// compacted is the log line of a node that has removed the beginning of its log. It names the last index removed.
var compacted = regexp.MustCompile(`compacting logs .* to=(\d+)`)

// TestNodeReturnsBySnapshotAfterLongAbsence stops a node for longer than the logs of the others
// reach back. Under load it must return by a snapshot, and clients of the stream must see no gap:
// neither on the other nodes nor, after the return, on this one, also when they resume at an event
// that it has only from the snapshot.
func TestNodeReturnsBySnapshotAfterLongAbsence(t *testing.T) {
	t.Parallel()
	missed, flags := absenceOptions(t)
	c := startCluster(t, harness.Options{Prefix: "a", Students: 300, Args: flags})
	follower := c.Follow("an admin", c.Admin, true, 0)
	t.Cleanup(follower.Stop)
	must(t, follower.AwaitSeq(within(t, longTimeout), 1))
	running := c.Load(load.Config{Rate: 20, StopTimeout: longTimeout})
	t.Cleanup(func() { running.Stop() })
	must(t, running.Progress(within(t, longTimeout), 20))
	leader, others, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	stopped := others[0]
	info := clusterEpoch{}
	must(t, c.Admin.Get(within(t, longTimeout), "/api/v1/cluster", &info))
	lastSeen := ownView(t, c, stopped, longTimeout).Seq
	stopped.Kill()
	before := newestSeq(t, c, leader)
	gone := ownView(t, c, leader, longTimeout).Applied

	began := time.Now()
	makeCheckIns(t, c, leader, missed)
	took := time.Since(began)
	if got := newestSeq(t, c, leader) - before; got < missed {
		t.Fatalf("%s misses %d events, want %d", stopped.ID, got, missed)
	}
	t.Logf("%d events without %s in %.1f s: %.0f a second", missed, stopped.ID, took.Seconds(), float64(missed)/took.Seconds())

	must(t, api.Await(within(t, longTimeout), func() error {
		for _, m := range compacted.FindAllStringSubmatch(leader.Proc().Stderr.String(), -1) {
			if to, err := strconv.ParseUint(m[1], 10, 64); err == nil && to > gone {
				return nil
			}
		}
		return fmt.Errorf("the log of %s still reaches back to %d", leader.ID, gone)
	}))

	start := time.Now()
	must(t, stopped.Start())
	must(t, c.Ready(within(t, longTimeout)))
	t.Logf("%s has caught up %.1f s after its start", stopped.ID, time.Since(start).Seconds())
	if !strings.Contains(stopped.Proc().Stderr.String(), "Installed remote snapshot") {
		t.Error("the node caught up from the log, not by a snapshot")
	}
	must(t, running.Progress(within(t, longTimeout), 20))
	ops := running.Stop()
	must(t, c.Healthy(within(t, longTimeout)))
	verifyEqual(t, c.Nodes[0].URL, "--token", c.Admin.Token)

	log, err := c.At(leader).Events(within(t, 10*time.Minute), 0)
	must(t, err)
	last := log[len(log)-1].Seq
	must(t, follower.AwaitSeq(within(t, longTimeout), last))
	follower.Stop()
	for _, fault := range follower.Check(log, func(api.Frame) bool { return true }) {
		t.Error(fault)
	}
	t.Log(follower)

	// A client of the stopped node resumes there.
	at := func(f api.Frame, seq uint64) int { return cmp.Compare(f.Seq, seq) }
	from, found := slices.BinarySearchFunc(log, lastSeen, at)
	if !found {
		t.Fatalf("the log has no event %d", lastSeen)
	}
	checkResumedEvents(t, c.At(stopped), info.Epoch, log[from:])

	// Every response agrees with the events.
	for _, op := range ops {
		if !op.Final() {
			t.Errorf("op %d (key %s) was never decided: %+v", op.N, op.Key, op.Tries)
			continue
		}
		i, found := slices.BinarySearchFunc(log, op.Answer.Sync.Seq, at)
		if !found || !strings.Contains(log[i].Text, op.Key) {
			t.Errorf("op %d (key %s) was decided as event %d, which is not in the log", op.N, op.Key, op.Answer.Sync.Seq)
		}
	}
	t.Log(load.Summary(ops))
}

// checkResumedEvents resumes the stream after the first of the given events and checks that it
// contains all others unchanged. A client that reads too slowly is disconnected and resumes.
func checkResumedEvents(t *testing.T, c api.Client, epoch string, log []api.Frame) {
	t.Helper()
	deadline := time.Now().Add(5 * time.Minute)
	for i := 1; i < len(log); {
		socket, err := c.Stream(within(t, longTimeout), url.Values{
			"topics": {"attendance"}, "epoch": {epoch}, "after": {strconv.FormatUint(log[i-1].Seq, 10)},
		})
		must(t, err)
		f, err := socket.Next(deadline)
		if err != nil || f.T != "hello" || f.Resume != "ok" {
			t.Fatalf("resume after event %d: %s, %v", log[i-1].Seq, f.Text, err)
		}
		for ; i < len(log); i++ {
			if f, err = socket.Next(deadline); err != nil {
				break
			}
			if f.Text != log[i].Text {
				t.Fatalf("event %s in the stream, %s in the log", f.Text, log[i].Text)
			}
		}
		socket.Close()
		if err != nil && !websocket.IsCloseError(err, 4008) {
			t.Fatalf("after event %d: %v", log[i-1].Seq, err)
		}
	}
}

// devices is how many devices send check-ins at once. The rate of a single device is limited.
const devices = 8

// makeCheckIns sends check-ins to a node from all devices, until count of them are decided.
func makeCheckIns(t *testing.T, c *harness.Cluster, at *harness.Node, count uint64) {
	t.Helper()
	var decided atomic.Uint64
	ctx := within(t, 20*time.Minute)
	var wg sync.WaitGroup
	for i := range devices {
		resp := do(t, c.At(at), "POST", "/api/v1/tokens", "", map[string]any{"name": fmt.Sprint("device ", i+1), "groups": []int{1}})
		var created struct{ Token string }
		if err := json.Unmarshal(resp.Body, &created); err != nil || resp.Status != 201 || created.Token == "" {
			t.Fatalf("token of device %d: %s", i+1, resp)
		}
		device := api.Client{HTTP: c.Admin.HTTP, Base: at.URL, Token: created.Token}
		for range 16 {
			wg.Go(func() {
				for decided.Load() < count {
					body := api.CheckIn{Type: []string{"in", "out"}[rand.IntN(2)], UserID: harness.FirstStudent + rand.Uint64N(200)}
					resp, err := device.Do(ctx, "POST", "/api/v1/checkins", api.NewKey(), body)
					switch {
					case ctx.Err() != nil:
						t.Errorf("%d of %d check-ins were decided in time", decided.Load(), count)
						return
					case err != nil:
						t.Errorf("device %d: %v", i+1, err)
						return
					case resp.Status == 201 || resp.Status == 409:
						decided.Add(1)
					case resp.Status != 429 && resp.Status != 202 && resp.Status != 503:
						t.Errorf("device %d: %s", i+1, resp)
						return
					}
				}
			})
		}
	}
	wg.Wait()
}
