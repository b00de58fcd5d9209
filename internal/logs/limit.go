package logs

import (
	"sync"
	"time"
)

const (
	interval = time.Minute
	maxKeys  = 256
)

// Limit restricts repeated log lines to one per minute. Lines with the same key count as repetitions. It is safe for
// concurrent use.
type Limit struct {
	now  func() time.Time
	mu   sync.Mutex
	last map[string]line
}

// line stores when a key was last logged, and how many repetitions were dropped since then.
type line struct {
	at      time.Time
	dropped int
}

// NewLimit returns a Limit. Only differences between the results of now are used.
func NewLimit(now func() time.Time) *Limit {
	return &Limit{now: now, last: make(map[string]line)}
}

// Allow reports whether the line with this key may be written now.
func (l *Limit) Allow(key string) bool {
	_, ok := l.Take(key)
	return ok
}

// Take reports whether a line with this key may be logged now, and returns how many were dropped since the last one.
func (l *Limit) Take(key string) (dropped int, ok bool) {
	now := l.now()
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.last[key]
	if known && now.Sub(last.at) < interval {
		last.dropped++
		l.last[key] = last
		return 0, false
	}
	if len(l.last) >= maxKeys {
		// Untrusted clients can cause any number of different lines, so the map must be limited. Clearing it costs only
		// a few repeated lines.
		clear(l.last)
	}
	l.last[key] = line{at: now}
	return last.dropped, true
}
