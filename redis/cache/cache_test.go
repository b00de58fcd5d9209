package cache_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis/cache"
	"github.com/hadir-school/hadir/redis/redistest"
)

type member struct{ id byte }

func (m member) Status() cluster.Status {
	return cluster.Status{Cluster: attendance.ClusterID{m.id}}
}

func start(t *testing.T, r *redistest.Server, site, key byte) *cache.Cache {
	t.Helper()
	c := cache.New(cache.Config{
		Redis: r.Connect(member{site}), Clock: clock.System{}, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler), Keys: [][]byte{bytes.Repeat([]byte{key}, 32)},
	})
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { c.Run(ctx) })
	t.Cleanup(func() {
		cancel()
		wg.Wait()
	})
	return c
}

func awaitUp(t *testing.T, c *cache.Cache) {
	t.Helper()
	redistest.Await(t, "redis is reachable", c.Up)
}

func TestResultsAreSharedWithinCluster(t *testing.T) {
	r := redistest.Start(t)
	a, b, foreign, forger := start(t, r, 1, 1), start(t, r, 1, 1), start(t, r, 2, 1), start(t, r, 1, 9)
	key, other := sha256.Sum256([]byte("x")), sha256.Sum256([]byte("y"))
	if _, hit := a.Get(t.Context(), key); hit {
		t.Error("a hit before redis is connected")
	}
	for _, c := range []*cache.Cache{a, b, foreign, forger} {
		awaitUp(t, c)
	}
	a.Put(key, []byte("Ani was there"))
	redistest.Await(t, "b has it", func() bool { v, hit := b.Get(t.Context(), key); return hit && string(v) == "Ani was there" })
	for _, c := range []*cache.Cache{foreign, forger} {
		if _, hit := c.Get(t.Context(), key); hit {
			t.Error("another cluster or key can read it")
		}
	}
	names, err := r.Keys(t.Context(), "*:result:*").Result()
	if err != nil || len(names) != 1 {
		t.Fatal(names, err)
	}
	raw, err := r.Get(t.Context(), names[0]).Bytes()
	if err != nil || bytes.Contains(raw, []byte("Ani")) {
		t.Errorf("%q %v", raw, err)
	}
	if left := r.TTL(t.Context(), names[0]).Val(); left <= 0 || left > 10*time.Minute {
		t.Errorf("kept for %s", left)
	}
	forger.Put(key, []byte("Ani was away"))
	redistest.Await(t, "the value is replaced", func() bool { _, hit := b.Get(t.Context(), key); return !hit })
	a.Put(other, make([]byte, cache.MaxValue+1))
	a.Put(key, []byte("Ani was there"))
	redistest.Await(t, "b has it again", func() bool { _, hit := b.Get(t.Context(), key); return hit })
	if _, hit := b.Get(t.Context(), other); hit {
		t.Error("a value above the limit is stored")
	}
}

func TestHangingRedisDelaysOneRead(t *testing.T) {
	r := redistest.Start(t)
	a := start(t, r, 1, 1)
	awaitUp(t, a)
	r.Pause()
	for range 1000 { // minutes, if each of them waited
		if _, hit := a.Get(t.Context(), sha256.Sum256(nil)); hit {
			t.Fatal("a hit")
		}
	}
	if a.Up() {
		t.Error("a hanging redis counts as reachable")
	}
	r.Resume()
	awaitUp(t, a)
	r.Kill()
	redistest.Await(t, "redis counts as unreachable", func() bool { return !a.Up() })
	r.Restart()
	awaitUp(t, a)
}
