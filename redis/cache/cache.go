// Package cache stores downloads of attendance records in Redis, so that nodes can share them.
//
// A slow Redis barely delays a request: Get returns within 100 ms, and values are stored in the background.
//
// The caller derives each key from all inputs of the result, so a cache hit is never stale. Values are encrypted and
// authenticated, because they contain personal data, and because a value written by another Redis client must never
// be served. A value is limited to 4 MiB, and expires after a minute. Each node stores at most 16 MiB per minute.
package cache

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/sealed"
)

const (
	getTimeout = 100 * time.Millisecond
	// failPause is how long the cache is bypassed after a failed read. In that time, the health probe of package redis
	// notices if Redis hangs.
	failPause  = 2 * time.Second
	setTimeout = time.Second // may be long, because no request waits for a write
	lifetime   = time.Minute // time after which Redis deletes a value
	maxPending = 16          // values that wait to be stored

	// maxStored bounds the bytes that this node stores in one lifetime. Redis must keep room for the
	// copies of queued check-ins.
	maxStored = 16 << 20

	// MaxValue is the size limit of a value, in bytes.
	MaxValue = 4 << 20
)

// Config configures a cache. All fields are required.
type Config struct {
	Redis *redis.Client
	Clock clock.Clock
	Rand  io.Reader // cryptographic
	Log   *slog.Logger
	// Keys decrypt values. The first key also encrypts them.
	Keys [][]byte
}

// Cache is one node's access to the shared results. All methods may be called concurrently.
type Cache struct {
	cfg    Config
	space  atomic.Pointer[keyspace] // nil before Run knows the cluster
	writes chan write
	paused atomic.Int64 // the cache is bypassed until this time, in nanoseconds since 1970

	stored int64     // bytes stored since began; only Run uses these two fields
	began  time.Time // start of the current period for maxStored
}

// keyspace contains the prefix of this cluster's Redis keys, and the sealer that encrypts their values.
type keyspace struct {
	prefix string
	sealer *sealed.Sealer
}

type write struct {
	key   string
	value []byte
}

// New returns a cache that is empty until Run has started.
func New(c Config) *Cache { return &Cache{cfg: c, writes: make(chan write, maxPending)} }

// Up reports whether results are shared at the moment.
func (c *Cache) Up() bool {
	return c.space.Load() != nil && c.cfg.Redis.Err() == nil && c.cfg.Clock.Now().UnixNano() >= c.paused.Load()
}

// Get returns the value under a key. A value that Redis does not return within 100 ms, or that this
// cluster did not write, counts as missing.
func (c *Cache) Get(ctx context.Context, key [sha256.Size]byte) ([]byte, bool) {
	if !c.Up() {
		return nil, false
	}
	short, cancel := context.WithTimeout(ctx, getTimeout)
	defer cancel()
	space, name := c.space.Load(), hex.EncodeToString(key[:])
	raw, err := c.cfg.Redis.Get(short, space.prefix+name).Bytes()
	if err != nil {
		if !errors.Is(err, goredis.Nil) && ctx.Err() == nil {
			c.paused.Store(c.cfg.Clock.Now().Add(failPause).UnixNano())
		}
		return nil, false
	}
	value, err := space.sealer.Open(name, raw)
	return value, err == nil
}

// Put stores a value in the background, or drops it when Redis is slow or unreachable. It does not
// block. The caller must not change value afterwards.
func (c *Cache) Put(key [sha256.Size]byte, value []byte) {
	if !c.Up() || len(value) > MaxValue {
		return
	}
	select {
	case c.writes <- write{hex.EncodeToString(key[:]), value}:
	default: // Redis is slower than this node
	}
}

// Run stores what Put received until ctx ends.
func (c *Cache) Run(ctx context.Context) {
	id, err := c.cfg.Redis.AwaitCluster(ctx)
	if err != nil {
		return // the node stops
	}
	sealer, err := sealed.New(c.cfg.Keys, id, "cache", c.cfg.Rand)
	if err != nil {
		c.cfg.Log.Error("cannot share results through redis", "error", err)
		return
	}
	c.space.Store(&keyspace{prefix: redis.QueueOf(id) + ":result:", sealer: sealer})
	for {
		select {
		case <-ctx.Done():
			return
		case w := <-c.writes:
			if err := c.cfg.Redis.Guard(func() error { return c.store(ctx, w) }); err != nil {
				c.cfg.Log.Debug("cannot store a result in redis", "error", err)
			}
		}
	}
}

// store encrypts a value and writes it to Redis. It drops a value that would exceed maxStored.
func (c *Cache) store(ctx context.Context, w write) error {
	space := c.space.Load()
	sealed, err := space.sealer.Seal(w.key, w.value)
	if err != nil {
		return err
	}
	if now := c.cfg.Clock.Now(); now.Sub(c.began) >= lifetime {
		c.began, c.stored = now, 0
	}
	if c.stored+int64(len(sealed)) > maxStored {
		return nil
	}
	c.stored += int64(len(sealed))
	ctx, cancel := context.WithTimeout(ctx, setTimeout)
	defer cancel()
	return c.cfg.Redis.Set(ctx, space.prefix+w.key, sealed, lifetime).Err()
}
