package live

import (
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/store"
)

// progress tracks the replication and export of the newest check-ins, for users who subscribe to that progress. After a
// check-in, the user's page can thus show that 2 of 3 nodes have it, and then all 3.
type progress struct {
	wake chan struct{} // wakes the goroutine of feed; buffers one signal

	mu      sync.Mutex
	fresh   []followed // new check-ins, which take has yet to move to tracked
	resumed []uint64   // users who have resumed their stream, and whose last record is not tracked yet

	tracked []followed // oldest first; only the goroutine of feed uses it
}

// followed is a tracked check-in, with the progress that was last sent to its user.
type followed struct {
	seq, user uint64
	since     time.Time // when the tracking began
	on, of    int       // nodes that have applied it, and all nodes
	exported  []string  // kinds of the export targets that have received it
}

const (
	followTime  = time.Minute // longest time for which a check-in is tracked
	maxFollowed = 4096        // beyond this number, the oldest check-ins are dropped
)

// follow starts to follow a check-in.
func (p *progress) follow(seq, user uint64) {
	p.mu.Lock()
	p.fresh = append(p.fresh, followed{seq: seq, user: user})
	p.fresh = p.fresh[max(0, len(p.fresh)-maxFollowed):]
	p.mu.Unlock()
	p.signal()
}

// resume starts to follow the last record of a user, whose stream may have been at another node when it was decided.
func (p *progress) resume(user uint64) {
	p.mu.Lock()
	p.resumed = append(p.resumed, user)
	p.mu.Unlock()
	p.signal()
}

func (p *progress) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// takeResumed returns the users who have resumed their stream since the last call.
func (p *progress) takeResumed() []uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	users := p.resumed
	p.resumed = nil
	return users
}

// take returns all check-ins that are followed, including new ones.
func (p *progress) take(now time.Time) []followed {
	p.mu.Lock()
	fresh := p.fresh
	p.fresh = nil
	p.mu.Unlock()
	for _, f := range fresh {
		f.since = now
		p.tracked = append(p.tracked, f)
	}
	p.tracked = p.tracked[max(0, len(p.tracked)-maxFollowed):]
	return p.tracked
}

type progressFrame struct {
	Seq       uint64   `json:"seq"`
	AppliedOn int      `json:"applied_on"`
	Of        int      `json:"of"`
	Exported  []string `json:"exported"`
}

// followResumed follows the last record of each user who has resumed her stream, unless it is over a day old.
func (l *Live) followResumed(now time.Time) {
	users := l.progress.takeResumed()
	if len(users) == 0 {
		return
	}
	_, err := l.Node.Read(l.ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		for _, user := range users {
			if seq := lastRecord(tx, user, attendance.MillisOf(now)); seq != 0 {
				l.progress.follow(seq, user)
			}
		}
		return nil
	})
	if err != nil {
		l.Log.Debug("cannot read the last records of resumed streams", "error", err)
	}
}

// lastRecord returns the seq of the later of a user's last arrival and last departure within a day, or 0.
func lastRecord(tx *store.ReadTx, user uint64, now attendance.Millis) (seq uint64) {
	for _, kind := range []attendance.Kind{attendance.In, attendance.Out} {
		// The leader's clock may be ahead of this node's.
		if last, _ := tx.Neighbours(user, kind, max(now, tx.Meta().Clock), attendance.DayMillis); last != nil {
			seq = max(seq, last.Seq)
		}
	}
	return seq
}

// sendProgress sends progress to the people who checked in. A check-in is tracked for followTime. Without an export
// target, the tracking ends as soon as all nodes have applied it.
func (l *Live) sendProgress(now time.Time) {
	l.followResumed(now)
	tracked := l.progress.take(now)
	if len(tracked) == 0 {
		return
	}
	nodes := l.Node.Status().Nodes
	l.progress.tracked = slices.DeleteFunc(tracked, func(f followed) bool { return now.Sub(f.since) > followTime })
	for i := range l.progress.tracked {
		f := &l.progress.tracked[i]
		on, exported := appliedOn(nodes, f.seq), []string{}
		if l.Exported != nil {
			exported = append(exported, l.Exported(f.seq)...)
		}
		if on == f.on && len(nodes) == f.of && slices.Equal(exported, f.exported) {
			continue
		}
		f.on, f.of, f.exported = on, len(nodes), exported
		if data := l.encode("progress", progressFrame{f.seq, on, len(nodes), exported}); data != nil {
			l.hub.Publish(stream.Progress, []uint64{f.user}, data)
		}
	}
	if l.Exported == nil {
		isOnAllNodes := func(f followed) bool { return f.of > 0 && f.on == f.of }
		l.progress.tracked = slices.DeleteFunc(l.progress.tracked, isOnAllNodes)
	}
}

// appliedOn returns the number of nodes that have an event.
func appliedOn(nodes []cluster.NodeStatus, seq uint64) int {
	on := 0
	for _, n := range nodes {
		if n.Seq >= seq {
			on++
		}
	}
	return on
}
