package incomplete

import (
	"context"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// On these topics, each node publishes how many check-ins are waiting in its queue, and how many are set aside because
// they cannot be decided and need an administrator.
const (
	WaitingTopic  = "outbox"
	setAsideTopic = "set_aside"
)

// interval is the time between two updates of a monitor.
const interval = 250 * time.Millisecond

// Node is the part of the cluster that a Monitor uses. *cluster.Node implements it.
type Node interface {
	Status() cluster.Status
	Publish(topic string, body []byte) error
	PeerStates(topic string) []cluster.PeerState
}

// Config configures a Monitor. Fields without "optional" are required.
type Config struct {
	Node  Node
	Clock clock.Clock
	Log   *slog.Logger
	// Depth returns how much is in this node's queue. It must not block.
	Depth func() store.OutboxDepth
	// InRedis reports whether check-ins wait in Redis. It must not block. Optional.
	InRedis func() bool
}

// Monitor determines whether check-ins may be missing from this node's data, so that a page can warn that a pupil shown
// as absent may have arrived. While the cluster cannot decide check-ins, as without a leader, they wait in a node's
// queue (its outbox) or in Redis. So each node publishes the size of its queue, and Monitor combines those sizes with
// the health of the cluster.
//
// Its methods may be called concurrently.
type Monitor struct {
	cfg Config

	mu    sync.Mutex
	last  Reasons   // the last reasons from ofQueues; kept until this node has caught up
	ended time.Time // when ofQueues first returned no reason; zero while it returns one
}

// New returns a monitor. The other nodes count this one as away until Run is called.
func New(c Config) *Monitor { return &Monitor{cfg: c} }

// Run publishes the size of this node's queue until ctx ends. It also calls Reasons regularly, so that the monitor
// notices a backlog even while no request asks.
func (m *Monitor) Run(ctx context.Context) {
	for {
		depth := m.cfg.Depth()
		m.publish(setAsideTopic, depth.Failed)
		m.publish(WaitingTopic, depth.Waiting)
		m.Reasons()
		if clock.AwaitTick(ctx, m.cfg.Clock, interval, nil) != nil {
			return
		}
	}
}

func (m *Monitor) publish(topic string, count uint64) {
	if err := m.cfg.Node.Publish(topic, strconv.AppendUint(nil, count, 10)); err != nil {
		m.cfg.Log.Warn("cannot publish state to other nodes", "topic", topic, "error", err)
	}
}

// Reasons returns why check-ins may be missing from a read that begins now. Call it before the read. Otherwise a queue
// could be emptied between the read and the call, and its check-ins would be missing without a reason.
func (m *Monitor) Reasons() Reasons {
	m.mu.Lock()
	defer m.mu.Unlock()
	status := m.cfg.Node.Status()

	// The decisions that have emptied a queue reach this node a moment later. So the queues' reasons are kept until the
	// state is known to be newer than the time at which they ended.
	switch present := m.ofQueues(status); {
	case present != 0:
		m.last, m.ended = present, time.Time{}
	case m.ended.IsZero():
		m.ended = m.cfg.Clock.Now()
	case status.Fresh.AsOf.After(m.ended):
		m.last = 0
	}

	r := m.last
	if status.Leader == "" {
		r |= NoLeader
	}
	if status.Fresh.Stale {
		r |= Behind
	}
	if status.Time.Doubt != "" {
		r |= WrongTime
	}
	if slices.Contains(status.Warnings, cluster.DiskLow) {
		r |= DiskFull
	}
	return r
}

// ofQueues returns the reasons that lie in the queues of the members and in Redis.
func (m *Monitor) ofQueues(status cluster.Status) (r Reasons) {
	waiting := m.cfg.Node.PeerStates(WaitingTopic)
	for _, n := range status.Nodes {
		published := func(s cluster.PeerState) bool { return s.ID == n.ID }
		// A member's queue is unknown if the member is unreachable, or is another node that has published nothing yet.
		if !n.Reachable || (n.Name != status.Node && !slices.ContainsFunc(waiting, published)) {
			r |= NodeAway
		}
	}

	own := m.cfg.Depth()
	if own.Waiting > 0 || slices.ContainsFunc(waiting, hasSome) || (m.cfg.InRedis != nil && m.cfg.InRedis()) {
		r |= Queued
	}
	if own.Failed > 0 || slices.ContainsFunc(m.cfg.Node.PeerStates(setAsideTopic), hasSome) {
		r |= SetAside
	}
	return r
}

// hasSome reports whether a node has published a count above zero.
func hasSome(s cluster.PeerState) bool { return string(s.Body) != "0" }
