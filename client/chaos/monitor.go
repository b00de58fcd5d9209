package chaos

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/report"
	"github.com/hadir-school/hadir/internal/clock"
)

// monitor polls the cluster status of every node during a chaos run. It finds the current leader for the faults that
// target it, and collects the elections for the report.
type monitor struct {
	mu    sync.Mutex
	views map[string]api.Cluster // the status from each node that responded to its last poll
	seen  map[judge.Election]api.Election

	end context.CancelFunc
	wg  sync.WaitGroup
}

func startMonitor(nodes map[string]api.Client) *monitor {
	m := &monitor{views: map[string]api.Cluster{}, seen: map[judge.Election]api.Election{}}
	ctx, end := context.WithCancel(context.Background())
	m.end = end
	for id, at := range nodes {
		m.wg.Go(func() {
			for ctx.Err() == nil {
				m.poll(ctx, id, at)
				_ = clock.Sleep(ctx, clock.System{}, pollEvery, nil) // the loop checks ctx
			}
		})
	}
	return m
}

func (m *monitor) poll(ctx context.Context, id string, at api.Client) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	v, err := at.Cluster(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil {
		delete(m.views, id)
		return
	}
	m.views[id] = v
	for _, e := range v.Elections {
		m.seen[judge.Election{Term: e.Term, Leader: e.Leader, SeenBy: id}] = e
	}
}

// now returns the leader of the newest term that a node reports, and the nodes that respond.
func (m *monitor) now() (leader string, term uint64, up []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for id, v := range m.views {
		up = append(up, id)
		if v.LeaderID != "" && v.Term >= term {
			leader, term = v.LeaderID, v.Term
		}
	}
	slices.Sort(up)
	return leader, term, up
}

func (m *monitor) leader() string {
	leader, _, _ := m.now()
	return leader
}

// stop stops polling and returns the elections that were seen.
func (m *monitor) stop() []judge.Election {
	m.end()
	m.wg.Wait()
	return slices.Collect(maps.Keys(m.seen))
}

// elections returns each election since the load began once, with the longest time without a
// leader that a node saw.
func (c *run) elections() []report.Election {
	byTerm := map[uint64]report.Election{}
	for _, e := range c.monitor.seen {
		at := e.At.Sub(c.began).Milliseconds()
		if at < 0 {
			continue
		}
		if old, known := byTerm[e.Term]; !known || e.LeaderlessMS > old.LeaderlessMS {
			byTerm[e.Term] = report.Election{Term: e.Term, Leader: e.Leader, AtMS: at, LeaderlessMS: e.LeaderlessMS}
		}
	}
	return slices.SortedFunc(maps.Values(byTerm), func(a, b report.Election) int { return int(a.AtMS - b.AtMS) })
}
