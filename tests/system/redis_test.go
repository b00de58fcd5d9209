package system_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hibiken/asynq"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestCopiesInRedisAreDecidedAfterDiskLoss kills two of three nodes. The survivor queues check-ins
// on its disk and in Redis, which is flushed meanwhile. Then the survivor loses its disk. The
// others must decide the copies in Redis, each once and as of its original time.
func TestCopiesInRedisAreDecidedAfterDiskLoss(t *testing.T) {
	t.Parallel()
	const checkIns = 60
	redis := redistest.Start(t, redistest.Safe...)
	addr := redis.Options().Addr
	c := newCluster(t, harness.Options{Students: checkIns/2 + 1, Prefix: "r", Args: []string{"--redis-url", "redis://" + addr + "/0"}})
	must(t, c.Up(within(t, 60*time.Second)))
	survivor, others := c.Nodes[2], c.Nodes[:2]
	must(t, api.Await(within(t, 20*time.Second), func() error {
		if !strings.Contains(survivor.Log(), "redis keeps copies") {
			return fmt.Errorf("%s does not log that redis keeps copies", survivor.ID)
		}
		return nil
	}))
	for _, n := range others {
		n.Kill()
	}
	awaitStale(t, c.At(survivor))

	var receipts []*receipt
	record := func(n int) {
		for range n {
			i := len(receipts)
			r := &receipt{user: uint64(harness.FirstStudent + i/2), kind: []string{"in", "out"}[i%2], key: api.NewKey()}
			resp := do(t, c.At(survivor), "POST", "/api/v1/checkins", r.key, api.CheckIn{Type: r.kind, UserID: r.user})
			if resp.Status != 202 || json.Unmarshal(resp.Body, r) != nil || r.Status != "queued" {
				t.Fatalf("check-in without a quorum: %s", resp)
			}
			receipts = append(receipts, r)
		}
	}
	record(checkIns / 2)
	// Single copies may be missing if Redis was slow.
	if !slices.ContainsFunc(receipts, func(r *receipt) bool {
		return len(r.Copies) == 2 && r.Copies[1].Where == "redis" && r.Copies[1].Fsync
	}) {
		t.Errorf("no response lists a copy in redis: %+v", receipts[0])
	}
	must(t, redis.FlushAll(context.Background()).Err())
	record(checkIns / 2)
	inspector := asynq.NewInspectorFromRedisClient(redis.Client)
	name := ""
	must(t, api.Await(within(t, 20*time.Second), func() error {
		queues, err := inspector.Queues()
		if err != nil || len(queues) != 1 {
			return fmt.Errorf("queues: %v, %w", queues, err)
		}
		name = queues[0]
		info, err := inspector.GetQueueInfo(name)
		if err == nil && info.Size != checkIns {
			err = fmt.Errorf("redis has %d copies after it was flushed, want %d", info.Size, checkIns)
		}
		return err
	}))
	survivor.Kill()

	// An unusable task comes before the others. Had the survivor taken it, its lease would outlast this test.
	_, err := asynq.NewClientFromRedisClient(redis.Client).Enqueue(asynq.NewTask("checkin", []byte("rubbish")), asynq.Queue(name), asynq.TaskID("rubbish"))
	must(t, err)

	must(t, os.RemoveAll(survivor.Dir))
	for _, n := range others {
		must(t, n.Start())
	}
	back := time.Now()
	must(t, c.Healthy(within(t, 40*time.Second)))
	for i, r := range receipts {
		var d api.Decision
		at := c.At(others[i%2])
		must(t, api.Await(within(t, 60*time.Second), func() error {
			resp := do(t, at, "GET", keyPath(r), "", nil)
			if err := json.Unmarshal(resp.Body, &d); err != nil || resp.Status != 200 || d.Status == "queued" {
				return fmt.Errorf("%s is not decided yet: %s", r.key, resp)
			}
			return nil
		}))
		if d.Status != "accepted" || d.Attendance == nil || !sameTime(d.Attendance.Timestamp, r.At) || d.Attendance.Node != survivor.ID {
			t.Errorf("%s was received at %s and decided as %+v %+v", r.key, r.At, d, d.Attendance)
		}
	}
	t.Logf("all decided %s after the others were started", time.Since(back).Round(time.Millisecond))
	must(t, api.Await(within(t, 20*time.Second), func() error {
		info, err := inspector.GetQueueInfo(name)
		if err == nil && (info.Archived != 1 || info.Size != 1) {
			err = fmt.Errorf("redis has %d tasks, %d of them archived, want only the unusable one", info.Size, info.Archived)
		}
		return err
	}))
	seen, poison := map[string]int{}, 0
	items, err := c.At(others[0]).List(within(t, 20*time.Second), "/api/v1/logs", url.Values{"after": {"0"}, "consistency": {"strong"}})
	must(t, err)
	for _, item := range items {
		var e struct {
			ID   string
			Type string
		}
		must(t, json.Unmarshal(item, &e))
		if strings.HasPrefix(e.Type, "attendance.") {
			seen[e.ID]++
		}
		if strings.Contains(string(item), "queue.poison") && strings.Contains(string(item), "rubbish") {
			poison++
		}
	}
	for _, r := range receipts {
		if seen[r.key] != 1 {
			t.Errorf("key %s is in the log %d times", r.key, seen[r.key])
		}
	}
	if len(seen) != checkIns || poison != 1 {
		t.Errorf("%d decisions for %d check-ins, %d audit events for the unusable task", len(seen), checkIns, poison)
	}
}
