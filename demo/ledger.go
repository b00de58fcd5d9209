package demo

import (
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// restTime is the time after which a check-in can be repeated: the default duplicate window, and half a minute for
// the delivery.
const restTime = 5*time.Minute + 30*time.Second

// passage identifies the check-ins that can be duplicates of each other.
type passage struct {
	user uint64
	kind string // in or out
}

// pupil is a person whom a page may check in.
type pupil struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
	Type string `json:"type"` // of the check-in to send
}

// ledger shares the sample people between the morning and the pages, so that neither causes a duplicate for the other.
// Unlike a node, it also knows the check-ins that are still queued. Its methods may be called concurrently.
type ledger struct {
	mu       sync.Mutex
	used     map[passage]time.Time
	reserved map[uint64]time.Time // by user
}

func newLedger() *ledger {
	return &ledger{used: make(map[passage]time.Time), reserved: make(map[uint64]time.Time)}
}

func isRecent(t time.Time) bool { return time.Since(t) < restTime }

// isReserved reports whether the morning must skip a person.
func (l *ledger) isReserved(user uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return isRecent(l.reserved[user])
}

// use notes a check-in of the morning. It reports false, and notes nothing, if the person is reserved.
func (l *ledger) use(p passage) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if isRecent(l.reserved[p.user]) {
		return false
	}
	l.used[p] = time.Now()
	return true
}

// reserve reserves n different users for a page, or returns nil if fewer are free. It prefers arrivals to departures.
// records are the recent records of the cluster, which include check-ins by visitors and from an earlier run of the
// demo.
func (l *ledger) reserve(n int, users []api.User, records []api.Attendance) []pupil {
	recorded := make(map[passage]bool)
	for _, r := range records {
		recorded[passage{r.UserID, r.Type}] = true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	isFree := func(p passage) bool { return !recorded[p] && !isRecent(l.used[p]) }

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
