package live

import (
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/stream"
)

// progress tracks the replication and export of the newest check-ins, for users who subscribe to that progress.
type progress struct {
	wake chan struct{} // holds one signal

	mu    sync.Mutex
	fresh []followed // not taken yet

	steps []followed // oldest first; for the goroutine of feed only
}

// followed is a tracked check-in, with the progress that was last sent to its user.
type followed struct {
	seq, user uint64
	since     time.Time
	on, of    int // nodes that have applied it, and all nodes
	exported  []string
}

const (
	followTime  = time.Minute
	maxFollowed = 4096 // then the oldest are dropped
)

// follow starts to follow a check-in.
func (p *progress) follow(seq, user uint64) {
	p.mu.Lock()
	p.fresh = append(p.fresh, followed{seq: seq, user: user})
	p.fresh = p.fresh[max(0, len(p.fresh)-maxFollowed):]
	p.mu.Unlock()
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// take returns all check-ins that are followed, including new ones.
func (p *progress) take(now time.Time) []followed {
	p.mu.Lock()
	fresh := p.fresh
	p.fresh = nil
	p.mu.Unlock()
	for _, f := range fresh {
		f.since = now
		p.steps = append(p.steps, f)
	}
	p.steps = p.steps[max(0, len(p.steps)-maxFollowed):]
	return p.steps
}

type progressFrame struct {
	Seq       uint64   `json:"seq"`
	AppliedOn int      `json:"applied_on"`
	Of        int      `json:"of"`
	Exported  []string `json:"exported"`
}

// sendProgress sends progress to the people who checked in. A check-in is followed until all
// nodes have it or, with an export, for followTime.
func (l *Live) sendProgress(now time.Time) {
	steps := l.progress.take(now)
	if len(steps) == 0 {
		return
	}
	nodes := l.Node.Status().Nodes
	l.progress.steps = slices.DeleteFunc(steps, func(f followed) bool { return now.Sub(f.since) > followTime })
	for i := range l.progress.steps {
		f := &l.progress.steps[i]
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
		l.progress.steps = slices.DeleteFunc(l.progress.steps, func(f followed) bool { return f.of > 0 && f.on == f.of })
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
