package incomplete

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/store"
)

// site is a cluster as its node n1 sees it.
type site struct {
	clock     *clocktest.Clock
	status    cluster.Status
	peers     map[string]map[string]string // by topic and server id
	published map[string]string
	depth     store.OutboxDepth
	inRedis   bool
}

func newSite() (*site, *Monitor) {
	s := &site{
		clock: clocktest.New(), status: cluster.Status{Node: "n1", Leader: "n2"}, published: map[string]string{},
		peers: map[string]map[string]string{"outbox": {"n2-a": "0", "n3-a": "0"}, "set_aside": {"n2-a": "0"}},
	}
	for _, name := range []string{"n1", "n2", "n3"} {
		s.status.Nodes = append(s.status.Nodes, cluster.NodeStatus{ID: name + "-a", Name: name, Reachable: true})
	}
	return s, New(Config{
		Node: s, Clock: s.clock, Log: slog.New(slog.DiscardHandler),
		Depth: func() store.OutboxDepth { return s.depth }, InRedis: func() bool { return s.inRedis },
	})
}

func (s *site) Status() cluster.Status { return s.status }

func (s *site) Publish(topic string, body []byte) error {
	s.published[topic] = string(body)
	return nil
}

func (s *site) PeerStates(topic string) (all []cluster.PeerState) {
	for id, body := range s.peers[topic] {
		all = append(all, cluster.PeerState{ID: id, Body: []byte(body)})
	}
	return all
}

// catchUp gives n1 a new proof of freshness.
func (s *site) catchUp() {
	s.clock.Advance(time.Millisecond)
	s.status.Fresh.AsOf = s.clock.Now()
}

func TestReasons(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*site)
		want   []string
	}{
		"healthy":             {func(*site) {}, nil},
		"lag of a rush":       {func(s *site) { s.status.Nodes[0].Lag = 500 }, nil},
		"single node":         {func(s *site) { s.status.Nodes, s.peers = s.status.Nodes[:1], nil }, nil},
		"election":            {func(s *site) { s.status.Leader = "" }, []string{"no_leader"}},
		"stale":               {func(s *site) { s.status.Fresh.Stale = true }, []string{"behind"}},
		"node is down":        {func(s *site) { s.status.Nodes[2].Reachable = false }, []string{"node_away"}},
		"node is starting":    {func(s *site) { delete(s.peers["outbox"], "n3-a") }, []string{"node_away"}},
		"own queue":           {func(s *site) { s.depth.Waiting = 1 }, []string{"queued"}},
		"queue of a peer":     {func(s *site) { s.peers["outbox"]["n3-a"] = "10" }, []string{"queued"}},
		"only in Redis":       {func(s *site) { s.inRedis = true }, []string{"queued"}},
		"set aside here":      {func(s *site) { s.depth.Failed = 1 }, []string{"set_aside"}},
		"set aside by a peer": {func(s *site) { s.peers["set_aside"]["n2-a"] = "1" }, []string{"set_aside"}},
		"cut off": {func(s *site) {
			s.status.Leader, s.status.Fresh.Stale = "", true
			s.status.Nodes[1].Reachable, s.depth.Waiting = false, 3
		}, []string{"no_leader", "behind", "node_away", "queued"}},
	} {
		s, m := newSite()
		c.change(s)
		if got := m.Reasons().Names(); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestReasonEndsOnlyWhenThisNodeHasCaughtUp(t *testing.T) {
	s, m := newSite()
	for range 2 {
		s.peers["outbox"]["n3-a"] = "1"
		m.Reasons()
		s.catchUp()
		s.peers["outbox"]["n3-a"] = "0"
		for range 2 {
			if got := m.Reasons(); got != Queued {
				t.Fatalf("before the decision has arrived: %q", got.Names())
			}
		}
		s.catchUp()
		if got := m.Reasons(); got != 0 {
			t.Fatalf("afterwards: %q", got.Names())
		}
	}
}

func TestRemovedNodeIsNotAway(t *testing.T) {
	s, m := newSite()
	s.status.Nodes[2].Reachable = false
	m.Reasons()
	s.status.Nodes = s.status.Nodes[:2]
	m.Reasons()
	s.catchUp()
	if got := m.Reasons(); got != 0 {
		t.Errorf("%q", got.Names())
	}
}

func TestRunPublishesTheQueueAndNotesReasons(t *testing.T) {
	s, m := newSite()
	s.depth = store.OutboxDepth{Waiting: 7}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	m.Run(ctx)
	if want := map[string]string{"outbox": "7", "set_aside": "0"}; !maps.Equal(s.published, want) {
		t.Errorf("published %v", s.published)
	}
	s.depth.Waiting = 0
	if got := m.Reasons(); got != Queued {
		t.Errorf("just after the queue was emptied: %q", got.Names())
	}
}
