package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/store"
)

// syncer makes sure that every waiting check-in has a copy. Only the goroutine of Run uses it.
type syncer struct {
	*Mirror
	cluster attendance.ClusterID
	source  *queue.Queue
	marker  string // as this node left it; "" when unknown
	newest  uint64 // newest entry when the marker was written
	swept   bool   // everything that waited when the marker was written has a copy
	checked time.Time
	session uint64 // of Redis, at the last sync
}

// markerKey is the key of this node's marker. Redis has the copies only if it still has the marker.
func (s *syncer) markerKey() string { return redis.QueueOf(s.cluster) + ":mirror:" + s.cfg.Origin }

// sync copies again what Redis has lost.
func (s *syncer) sync(ctx context.Context) error {
	session, err := s.cfg.Redis.Session()
	if err != nil {
		return err
	}
	short, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	found, err := s.cfg.Redis.Get(short, s.markerKey()).Result()
	if err != nil && !errors.Is(err, goredis.Nil) {
		return err
	}
	if now := s.cfg.Clock.Now(); session != s.session || now.Sub(s.checked) >= s.paced(policyEvery) {
		if err := s.checkPolicy(short, session); err != nil {
			return err
		}
		s.checked = now
	}
	newest := s.source.Depth().Newest
	lost := s.marker == "" || found != s.marker           // flushed, empty, or an old dump
	if s.incomplete.Swap(false) || session != s.session { // after a restart, the last second may be lost
		s.swept = false
	}
	s.session = session
	if s.swept && !lost && newest == s.newest {
		return nil
	}
	// The marker first: a copy that is lost later is lost together with it.
	before, err := s.writeMarker(ctx, newest)
	if err != nil {
		return err
	}
	if lost || before != found || !s.swept {
		s.swept = false
		if err := s.sweep(ctx); err != nil {
			return err
		}
		s.swept = true
	}
	return nil
}

// writeMarker replaces the marker and returns the one before.
func (s *syncer) writeMarker(ctx context.Context, newest uint64) (before string, err error) {
	short, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	marker := fmt.Sprintf("%d.%d", s.cfg.Clock.Now().UnixNano(), newest)
	before, err = s.cfg.Redis.SetArgs(short, s.markerKey(), marker, goredis.SetArgs{Get: true}).Result()
	if err != nil && !errors.Is(err, goredis.Nil) {
		s.marker = "" // it may have been written
		return before, err
	}
	s.marker, s.newest = marker, newest
	return before, nil
}

// sweep copies everything that waits.
func (s *syncer) sweep(ctx context.Context) error {
	if err := s.cfg.Redis.AnnounceQueue(ctx, redis.QueueOf(s.cluster)); err != nil {
		return err
	}
	copied := 0
	for after := uint64(0); ; {
		page, err := s.source.Waiting(after, sweepPage)
		if err != nil || len(page) == 0 {
			if copied > 0 {
				s.cfg.Log.Info("copied queued check-ins to redis", "entries", copied)
			}
			return err
		}
		if err := s.copyAll(ctx, page); err != nil {
			return err
		}
		copied += len(page)
		after = page[len(page)-1].N
	}
}

func (s *syncer) copyAll(ctx context.Context, page []store.OutboxEntry) error {
	errs := make([]error, len(page))
	slots := make(chan struct{}, sweepAtOnce)
	var wg sync.WaitGroup
	for i, e := range page {
		if e.Damaged != nil {
			continue
		}
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			short, cancel := context.WithTimeout(ctx, callTimeout)
			defer cancel()
			errs[i] = s.cfg.Redis.Guard(func() error { return s.enqueue(short, s.cluster, e, false) })
		})
	}
	wg.Wait()
	return cmp.Or(errs...) // the first one
}

// checkPolicy notes whether copies survive a power cut. Only what Redis itself reports counts.
func (s *syncer) checkPolicy(ctx context.Context, session uint64) error {
	safe := true
	for name, want := range map[string]string{"appendonly": "yes", "appendfsync": "always", "maxmemory-policy": "noeviction"} {
		got, err := s.cfg.Redis.ConfigGet(ctx, name).Result()
		safe = safe && err == nil && got[name] == want
	}
	info, err := s.cfg.Redis.Info(ctx, "persistence").Result()
	if err := cmp.Or(ctx.Err(), s.cfg.Redis.Err()); err != nil {
		return err
	}
	safe = safe && err == nil && strings.Contains(info, "aof_last_write_status:ok")
	state := uint64(0)
	if safe {
		state = session
	}
	if s.safe.Swap(state) != state || session != s.session {
		s.cfg.Log.Info("redis keeps copies of queued check-ins", "fsync", safe)
	}
	return nil
}
