package demo

import (
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// restTime is the time after which a person can check in again without causing a duplicate. By default, the cluster
// treats a second check-in within five minutes as a duplicate. Half a minute is added for the delivery.
const restTime = 5*time.Minute + 30*time.Second

// passage is a person and a direction. Two check-ins can be duplicates of each other only if their passages are equal.
type passage struct {
	user uint64
	kind string // in or out
}

// pupil is a person whom a page may check in.
type pupil struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
	Type string `json:"type"` // "in" or "out": the check-in that the page should send
}

// ledger records who has recently checked in, so that the simulated morning and the demonstrations on the pages never
// cause a duplicate for each other. For example, a page reserves 30 pupils at 09:00, and the morning skips them for
// restTime. Unlike a node, the ledger also knows the check-ins that are still queued. Its methods may be called
// concurrently.
type ledger struct {
	mu       sync.Mutex
	used     map[passage]time.Time // time of the latest check-in
	reserved map[uint64]time.Time  // when a page last reserved each user
}

func newLedger() *ledger {
	return &ledger{used: make(map[passage]time.Time), reserved: make(map[uint64]time.Time)}
}

// note adds the cluster's recent attendance records. They include check-ins by the demo's visitors, and from an earlier
// run of the demo.
func (l *ledger) note(records []api.Attendance) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range records {
		if p := (passage{r.UserID, r.Type}); r.Timestamp.After(l.used[p]) {
			l.used[p] = r.Timestamp
		}
	}
}

// usedAt returns the time of the latest known check-in of a passage, or the zero time.
func (l *ledger) usedAt(p passage) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.used[p]
}

// isFreeAt reports whether the simulated morning may send a check-in at the given time: restTime has passed since both
// the last such check-in and the last reservation of the person.
func (l *ledger) isFreeAt(p passage, at time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.isFreeLocked(p, at)
}

func (l *ledger) isFreeLocked(p passage, at time.Time) bool {
	return at.Sub(l.used[p]) >= restTime && at.Sub(l.reserved[p.user]) >= restTime
}

// use notes a check-in of the morning. It reports false, and notes nothing, if the check-in would be a duplicate or a
// page has reserved the person.
func (l *ledger) use(p passage) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if !l.isFreeLocked(p, now) {
		return false
	}
	l.used[p] = now
	return true
}

// reserve reserves n different users for a page, or returns nil if fewer are free. It prefers users who can check in,
// and adds users who can check out only if those are too few.
func (l *ledger) reserve(n int, users []api.User) []pupil {
	l.mu.Lock()
	defer l.mu.Unlock()
	isFree := func(p passage) bool { return time.Since(l.used[p]) >= restTime }

	var arriving, leaving []pupil
	for _, u := range users {
		if isFree(passage{u.ID, "in"}) {
			arriving = append(arriving, pupil{u.ID, u.Name, "in"})
		} else if isFree(passage{u.ID, "out"}) {
			leaving = append(leaving, pupil{u.ID, u.Name, "out"})
		}
	}
	free := slices.Concat(arriving, leaving)
	if len(free) < n {
		return nil
	}

	now := time.Now()
	for _, p := range free[:n] {
		l.used[passage{p.ID, p.Type}], l.reserved[p.ID] = now, now
	}
	return free[:n]
}
