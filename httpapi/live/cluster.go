package live

import (
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/incomplete"
)

// This file describes the cluster for the Servers page and the API: the leader, the state of each node, and the recent
// elections. The types named "view" are the JSON forms of the types in cluster.Status, whose comments describe the
// fields.

// nodeView is one node. Outbox counts the check-ins that wait on the node for a decision of the cluster, and Received
// counts the check-ins since the node started. Level is the newest version of the commands that its binary supports.
type nodeView struct {
	ID            string   `json:"id"`
	ServerID      string   `json:"server_id"`
	Address       string   `json:"address"`
	HTTP          string   `json:"http"`
	State         string   `json:"state"`
	Voter         bool     `json:"voter"`
	Reachable     bool     `json:"reachable"`
	LastContactMS *int64   `json:"last_contact_ms"`
	Commit        uint64   `json:"commit"`
	Applied       uint64   `json:"applied"`
	Seq           uint64   `json:"seq"`
	Lag           uint64   `json:"lag"`
	Connections   int      `json:"connections"`
	Outbox        int      `json:"outbox"`
	Received      *int     `json:"received,omitempty"`
	Version       string   `json:"version"`
	Level         uint32   `json:"level"`
	StartedAt     web.Time `json:"started_at"`
	Replica       bool     `json:"replica"`
	Paired        bool     `json:"paired"`
	Healthy       bool     `json:"healthy"`
	DiskLow       bool     `json:"disk_low"`
	DiskFree      uint64   `json:"disk_free_bytes"`
	Stall         string   `json:"stall,omitempty"`
	Damaged       bool     `json:"damaged,omitempty"`
	LogWriteMS    float64  `json:"log_write_ms,omitempty"`
	SlowDisk      bool     `json:"slow_disk,omitempty"`
	RoundTripMS   float64  `json:"round_trip_ms,omitempty"`
	SlowLink      bool     `json:"slow_link,omitempty"`
}

type electionView struct {
	Term         uint64   `json:"term"`
	Leader       string   `json:"leader"`
	Former       string   `json:"former,omitempty"`
	CalledAt     web.Time `json:"called_at,omitzero"`
	At           web.Time `json:"at"`
	LeaderlessMS int64    `json:"leaderless_ms"`
}

// refusalView is a running node with which this node cannot communicate.
type refusalView struct {
	NodeID string        `json:"node_id"`
	Cause  cluster.Cause `json:"cause"`
	Detail string        `json:"detail"`
}

// healthView is the assessment of the leader's autopilot, which monitors the servers.
type healthView struct {
	Healthy          bool `json:"healthy"`
	FailureTolerance int  `json:"failure_tolerance"`
}

// ClusterView is the cluster as this node sees it.
type ClusterView struct {
	NodeID    string            `json:"node_id"`
	ClusterID string            `json:"cluster_id"`
	Epoch     string            `json:"epoch"`
	LeaderID  *string           `json:"leader_id"`
	Term      uint64            `json:"term"`
	Quorum    int               `json:"quorum"`
	CanLose   int               `json:"can_lose"`
	Health    *healthView       `json:"health"` // nil while the autopilot has no result
	Warnings  []cluster.Warning `json:"warnings"`
	Refusals  []refusalView     `json:"refusals,omitempty"`
	Nodes     []nodeView        `json:"nodes"`
	Elections []electionView    `json:"elections"`
	Candidate web.Time          `json:"candidate_since,omitzero"`
	Now       web.Time          `json:"now"` // when the view was made
	web.Freshness
}

// LeaderOf returns the name of the leader, or nil.
func LeaderOf(s cluster.Status) *string {
	if s.Leader == "" {
		return nil
	}
	return &s.Leader
}

// contact returns milliseconds since the last answer, or nil if there was none.
func contact(d time.Duration) *int64 {
	if d < 0 {
		return nil
	}
	return new(d.Milliseconds())
}

// milliseconds returns d in milliseconds, with three decimals.
func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// ClusterView returns the present view. It needs neither a leader nor a readable state.
func (l *Live) ClusterView() ClusterView {
	now := l.Clock.Now() // The clock is read first, so that a delay never makes a contact seem newer than it is.
	s := l.Node.Status()
	connections := l.counts(connectionsTopic, l.hub.Connections())
	queued := l.counts(incomplete.WaitingTopic, l.queued())
	received := l.counts(receivedTopic, l.received())
	out := ClusterView{
		NodeID: s.Node, ClusterID: s.Cluster.String(), Epoch: s.History(), LeaderID: LeaderOf(s), Term: s.Term,
		Quorum: s.Quorum, CanLose: s.CanLose, Candidate: web.TimeOf(s.Candidate),
		Warnings: append([]cluster.Warning{}, s.Warnings...), Nodes: []nodeView{}, Elections: []electionView{},
		Now: web.TimeOf(now), Freshness: web.FreshnessOf(s.Fresh),
	}
	if s.Health.Known {
		out.Health = &healthView{s.Health.Healthy, s.Health.Tolerance}
	}
	for _, n := range s.Nodes {
		node := nodeView{
			ID: n.Name, ServerID: n.ID, Address: n.Address, HTTP: n.HTTP, State: string(n.State), Voter: n.Voter,
			Reachable: n.Reachable, LastContactMS: contact(n.LastContact), Commit: n.Commit, Applied: n.Applied, Seq: n.Seq,
			Lag: n.Lag, Connections: connections[n.Name], Outbox: queued[n.Name], Version: n.Version, Level: n.Level,
			StartedAt: web.TimeOf(n.StartedAt), Replica: n.Replica, Paired: n.Paired,
			Healthy: n.Healthy, DiskLow: n.DiskLow, DiskFree: n.DiskFree,
			Stall: string(n.Stall), Damaged: n.Damaged,
			LogWriteMS: milliseconds(n.LogWrite), SlowDisk: n.SlowDisk,
			RoundTripMS: milliseconds(n.RoundTrip), SlowLink: n.SlowLink,
		}
		if count, isKnown := received[n.Name]; isKnown {
			node.Received = &count
		}
		out.Nodes = append(out.Nodes, node)
	}
	for _, r := range s.Refusals {
		out.Refusals = append(out.Refusals, refusalView{r.Node, r.Cause, r.Cause.Explain()})
	}
	for _, e := range s.Elections {
		out.Elections = append(out.Elections, electionView{
			Term: e.Term, Leader: e.Leader, Former: e.Former, CalledAt: web.TimeOf(e.Called), At: web.TimeOf(e.At),
			LeaderlessMS: e.Leaderless.Milliseconds(),
		})
	}
	return out
}

// sendCluster publishes the view of the cluster when it has changed. Timestamps and measured durations change all the
// time, so a change in those alone is published only once per viewInterval.
func (l *Live) sendCluster(now time.Time) {
	if l.hub.DropUnused(stream.Cluster) {
		l.view = nil
		return
	}
	v := l.ClusterView()
	full := l.encode("cluster", v)
	v.Now, v.AsOf = 0, 0
	for i := range v.Nodes {
		v.Nodes[i].LastContactMS = nil
		v.Nodes[i].LogWriteMS, v.Nodes[i].RoundTripMS = 0, 0
	}
	withoutAges := l.encode("cluster", v)
	if full == nil || withoutAges == nil || (string(withoutAges) == string(l.view) && now.Sub(l.viewAt) < viewInterval) {
		return
	}
	l.view, l.viewAt = withoutAges, now
	l.hub.Publish(stream.Cluster, nil, full)
}

// statusFrame is the WebSocket message that reports whether the node that serves the stream is up to date.
type statusFrame struct {
	HasLeader bool `json:"has_leader"`
	Stale     bool `json:"stale"`
	Queued    *int `json:"queued,omitempty"` // check-ins that wait on this node; nil for a pupil
}

// status returns the answer to the message "status" of a client.
func (l *Live) status(isStaff bool) []byte {
	s := l.Node.Status()
	frame := statusFrame{HasLeader: s.Leader != "", Stale: s.Fresh.Stale}
	if isStaff {
		frame.Queued = new(l.queued())
	}
	return l.encode("status", frame)
}
