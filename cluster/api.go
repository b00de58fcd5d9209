package cluster

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
)

// Errors of Propose, Read and Start. Only after ErrUnknown may the command have been decided.
var (
	// ErrNoLeader: nothing was decided; there was no leader in time.
	ErrNoLeader = errors.New("no leader")
	// ErrOverloaded: nothing was decided; the leader's queue is full.
	ErrOverloaded = errors.New("too many requests in flight")
	// ErrUnknown: the command may have been decided, or may be decided later. Retry only under
	// the same key.
	ErrUnknown = errors.New("outcome is not known yet")
	// ErrInvalid: the command can never be decided; it is wrapped with the reason.
	ErrInvalid = errors.New("command is not valid")
	// ErrClosing: nothing was decided; this node is shutting down.
	ErrClosing = errors.New("node is shutting down")
	// ErrBehind: this node had not applied the requested index, or was not as fresh as
	// requested, in time.
	ErrBehind = errors.New("node is behind")
	// ErrNotMember: this node has not been admitted to a cluster yet.
	ErrNotMember = errors.New("node is not a member of a cluster yet")
	// ErrNotLeader: only the leader can do this.
	ErrNotLeader = errors.New("not the leader")
	// ErrDiskLow: nothing was decided; this node's disk is nearly full.
	ErrDiskLow = errors.New("disk of this node is nearly full")
	// ErrTimeUnknown comes with ErrNoLeader: the leader waits for a person or a time source.
	ErrTimeUnknown = errors.New("time is unknown: set the clock of the server")
	// ErrUpgrading: nothing was decided; the command needs a higher command level than the cluster uses.
	ErrUpgrading = errors.New("command needs this version of hadir on all nodes: upgrade and start them")
	// ErrUnknownServer: no member has this id or name.
	ErrUnknownServer = errors.New("no such server in the cluster")
	// ErrQuorumAtRisk: without the server, too few of the remaining voters would answer.
	ErrQuorumAtRisk = errors.New("the cluster would lose its quorum")
)

// Request asks for a decision.
type Request struct {
	Command attendance.Command
	// ReceivedAt is when this node had read the whole request, by the injected clock, with the
	// monotonic reading. A check-in counts from then.
	ReceivedAt time.Time
}

// Result is a decision and how it was made.
type Result struct {
	Outcome   attendance.Outcome
	Leader    string // name of the node that led
	Term      uint64
	Index     uint64        // a read with this MinIndex sees the decision
	Forwarded bool          // another node led
	Forward   time.Duration // spent between this node and the leader; 0 when it led itself
	Commit    time.Duration // spent by the leader, from its queue to applied
}

// Consistency is how a read relates to writes on other nodes.
type Consistency uint8

// The read levels.
const (
	Local  Consistency = iota // what this node has applied, at once
	Strong                    // linearizable: everything acknowledged anywhere before the read began
)

// Read is how to serve a read. The zero value is a local read.
type Read struct {
	Consistency Consistency
	MinIndex    uint64        // wait until this index is applied: read your own writes on any node
	MaxStale    time.Duration // fail with ErrBehind if the state is older; 0 allows any age
}

// Freshness is how old the state behind an answer may be.
type Freshness struct {
	Index uint64        // applied raft index
	AsOf  time.Time     // everything acknowledged before this time is included; zero when never proven
	Age   time.Duration // since AsOf; negative when never proven
	Stale bool          // no proof of freshness for two seconds

	// HasNewLeader reports that this node has just learned of a leader, so that a proof may be about to arrive.
	HasNewLeader bool
}

// Role is a node's role in the Raft group.
type Role string

// The roles.
const (
	Leader    Role = "leader"
	Follower  Role = "follower"
	Candidate Role = "candidate"
	Joining   Role = "joining"  // not a member yet
	Down      Role = "down"     // does not answer
	Stopping  Role = "stopping" // is shutting down
)

// Status is a node's own view of the cluster. It needs no leader.
type Status struct {
	Node      string // name of the answering node
	Cluster   attendance.ClusterID
	Former    []attendance.ClusterID // clusters whose backups became this state, the newest first
	Epoch     uint64                 // of the history: grows with each restore and recovery
	Leader    string                 // name; "" without a leader
	Term      uint64
	Quorum    int // voters needed to decide; 0 when this node is not a member
	CanLose   int // how many of the voters that answer and make progress may fail before nothing can be decided
	Nodes     []NodeStatus
	Elections []Election // that this node has seen, newest first
	Candidate time.Time  // since when this node stands for election; zero if it does not
	Fresh     Freshness
	Starting  bool   // the node has not been up to date since its start, and nothing else explains that
	Health    Health // by the leader's autopilot
	Time      siteclock.Status
	MinFree   uint64 // see Config
	Warnings  []Warning
	Refusals  []Refusal // by name
	// Excluded reports whether the leader refuses this node, or enough nodes to decide without it. A node that only
	// lacks a quorum is not excluded.
	Excluded bool
}

// History returns the id of the history that the answering node has.
func (s Status) History() string { return s.Cluster.History(s.Epoch) }

// Clusters returns the ids under which check-ins of this cluster may have been kept: its own
// and the former ones.
func (s Status) Clusters() []attendance.ClusterID {
	return append([]attendance.ClusterID{s.Cluster}, s.Former...)
}

// Warning is a condition that needs a person's attention.
type Warning string

// The warnings.
const (
	// TwoVoters: neither may fail, which is worse than a single voter. Add a third.
	TwoVoters Warning = "two_voters"
	// DiskLow: the disk of a node is nearly full, and the node refuses commands.
	DiskLow Warning = "disk_low"
	// Stalled: a node runs, but its work stands still.
	Stalled Warning = "stalled"
	// Damaged: a node has found damage in its state.db, and has no healthy copy yet.
	Damaged Warning = "damaged"
)

// NodeStatus is one member as the answering node sees it.
type NodeStatus struct {
	ID          string // raft server id
	Name        string
	Address     string // for raft and node RPC
	HTTP        string // URL for people
	State       Role
	Voter       bool
	Reachable   bool          // answered a probe lately
	LastContact time.Duration // since that answer; negative when there was none
	Commit      uint64        // raft commit index
	Applied     uint64        // raft index that the state machine has applied
	Seq         uint64        // newest event
	Lag         uint64        // events behind the newest one that the answering node knows
	Version     string
	Level       uint32 // command level that its binary supports
	StartedAt   time.Time
	Replica     bool   // was started as a permanent non-voter
	Healthy     bool   // by the leader's autopilot; true while unknown
	DiskLow     bool   // its disk is nearly full
	DiskFree    uint64 // bytes left on its disk; 0 when unknown
	Stall       Stall  // why its work stands still; empty while it does not answer
	Damaged     bool   // its state.db waits for a repair
	// Blocked reports whether it runs, but the answering node cannot connect to it. For the answering node itself, it
	// reports whether a majority cannot connect.
	Blocked bool

	Paired     bool          // see Config.Paired
	ClockAhead time.Duration // of the answering node's machine, at least; 0 while it does not answer
}

// Election is a change of leader. A node reports its own times until those of the winner arrive, within a second.
type Election struct {
	Term       uint64
	Leader     string    // name
	Former     string    // name of the leader before; "" if it is unknown
	Called     time.Time // when the winner became a candidate; zero without the winner's times
	At         time.Time
	Leaderless time.Duration // how long there was no leader before
}
