package cluster

import (
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
)

// This file contains the types and errors of the package's API. A command is a change to the replicated state, such as
// a check-in. It is decided when Raft has committed it and the state machine has computed its outcome. The command
// level is the version of the command format that all nodes use. A probe is the status request that members send each
// other twice a second.

// Errors returned by the methods of [Node]. ErrUnknown is the only error after which a command may have been decided.
var (
	// ErrNoLeader means that no leader could handle the request in time. Nothing was decided.
	ErrNoLeader = errors.New("no leader")
	// ErrOverloaded means that too many commands are waiting on the leader or on this node. Nothing was decided.
	ErrOverloaded = errors.New("too many requests in flight")
	// ErrUnknown means that the command may have been decided, or may still be decided later. Retry it only with the
	// same idempotency key.
	ErrUnknown = errors.New("outcome is not known yet")
	// ErrInvalid means that the command can never be decided. It is wrapped together with the reason.
	ErrInvalid = errors.New("command is not valid")
	// ErrClosing means that this node is shutting down. Nothing was decided.
	ErrClosing = errors.New("node is shutting down")
	// ErrBehind means that this node did not apply the requested index in time, or that its state is more stale than
	// the read allows.
	ErrBehind = errors.New("node is behind")
	// ErrNotMember means that this node has not been admitted to a cluster yet.
	ErrNotMember = errors.New("node is not a member of a cluster yet")
	// ErrNotLeader means that the operation must run on the leader.
	ErrNotLeader = errors.New("not the leader")
	// ErrDiskLow means that this node's disk is nearly full. Nothing was decided.
	ErrDiskLow = errors.New("disk of this node is nearly full")
	// ErrTimeUnknown means that the leader is waiting for an operator or a time source to supply the time. It is
	// wrapped together with ErrNoLeader.
	ErrTimeUnknown = errors.New("time is unknown: set the clock of the server")
	// ErrUpgrading means that the command needs attendance.Level, which a member may lack. Nothing was decided.
	ErrUpgrading = errors.New("command needs this version of hadir on all nodes: upgrade and start them")
	// ErrUnknownServer means that no member has the given server id or name.
	ErrUnknownServer = errors.New("no such server in the cluster")
	// ErrQuorumAtRisk means that a server was not removed, because too few of the remaining voters are reachable.
	ErrQuorumAtRisk = errors.New("the cluster would lose its quorum")
)

// Request is a command to submit with [Node.Propose].
type Request struct {
	Command attendance.Command
	// ReceivedAt is when this node finished reading the request. It must come from [Node.Clock] and include the
	// monotonic reading. The age of a check-in is measured from this time.
	ReceivedAt time.Time
}

// Result holds the outcome of a command, and describes how the command was committed.
type Result struct {
	Outcome   attendance.Outcome
	Leader    string // name of the leader that committed the command
	Term      uint64
	Index     uint64        // a read with this MinIndex sees the decision
	Forwarded bool          // whether the command was forwarded to another node
	Forward   time.Duration // time spent in transit to and from the leader; 0 if not forwarded
	Commit    time.Duration // time from the receipt of the command until the leader applied it
}

// Consistency specifies which writes a read is guaranteed to see.
type Consistency uint8

// The consistency levels.
const (
	Local  Consistency = iota // sees what this node has applied, without contacting the leader
	Strong                    // linearizable: sees every write that any node acknowledged before the read began
)

// Read holds the options of [Node.Read]. The zero value requests a local read.
type Read struct {
	Consistency Consistency
	MinIndex    uint64        // wait until this index is applied: read your own writes on any node
	MaxStale    time.Duration // fail with ErrBehind if the state is older; 0 allows any age
}

// Freshness describes how far a node's state may lag behind the cluster. A node confirms its freshness by requesting a
// read index from the leader and applying the log up to that index.
type Freshness struct {
	Index uint64        // applied raft index
	AsOf  time.Time     // the state includes every write acknowledged before this time; zero if never confirmed
	Age   time.Duration // time since AsOf; negative if freshness was never confirmed
	Stale bool          // whether freshness was never confirmed, or Age exceeds two seconds

	// HasNewLeader reports whether this node has just learned of a leader, and may soon confirm its freshness.
	HasNewLeader bool
	// Lags reports whether the state is stale by less than ten seconds although the leader responds, as on a follower
	// with a slow disk. Such a node can still forward commands.
	Lags bool
}

// Role is a node's role in the Raft group.
type Role string

// The roles.
const (
	Leader    Role = "leader"
	Follower  Role = "follower"
	Candidate Role = "candidate"
	Joining   Role = "joining"  // not a member yet
	Down      Role = "down"     // does not respond to probes
	Stopping  Role = "stopping" // is shutting down
)

// Status is one node's view of the cluster. It is available even without a leader.
type Status struct {
	Node      string // name of the reporting node
	Cluster   attendance.ClusterID
	Former    []attendance.ClusterID // clusters from whose backups this state was restored, newest first
	Epoch     uint64                 // history epoch; increases with each restore and recovery
	Leader    string                 // name of the leader; empty if there is none
	Term      uint64
	Quorum    int // voters needed to decide; 0 when this node is not a member
	CanLose   int // number of working voters that can fail without loss of the quorum
	Nodes     []NodeStatus
	Elections []Election // elections that this node has observed, newest first
	Candidate time.Time  // when this node became a candidate; zero if it is not a candidate
	Fresh     Freshness
	Starting  bool             // whether the node is still catching up after its start, with no known failure
	Health    Health           // as reported by the leader's autopilot
	Time      siteclock.Status // the time that all nodes use instead of their system clocks
	MinFree   uint64           // the value of Config.MinFree
	Warnings  []Warning
	Refusals  []Refusal // sorted by node name
	// Excluded reports whether this node is refused by the leader, or by enough nodes to form a quorum without it. A
	// node that merely cannot reach a quorum is not excluded.
	Excluded bool
}

// Diverged returns the names of the members whose history contradicts that of the reporting node.
func (s Status) Diverged() (names []string) {
	for _, r := range s.Refusals {
		if r.Cause == OtherHistory {
			names = append(names, r.Node)
		}
	}
	return names
}

// History returns the id of the reporting node's event history. The id changes with each restore and recovery.
func (s Status) History() string { return s.Cluster.History(s.Epoch) }

// Clusters returns the current cluster id, followed by the former ids. Queued check-ins that belong to this cluster may
// be stored under any of them.
func (s Status) Clusters() []attendance.ClusterID {
	return append([]attendance.ClusterID{s.Cluster}, s.Former...)
}

// Warning is a condition that needs an operator's attention.
type Warning string

// The warnings.
const (
	// TwoVoters means that the cluster has exactly two voters. It loses its quorum if either fails, so it is less
	// available than a single voter. Add a third voter.
	TwoVoters Warning = "two_voters"
	// DiskLow means that a node refuses commands because its disk is nearly full.
	DiskLow Warning = "disk_low"
	// Stalled means that a node is running but makes no progress.
	Stalled Warning = "stalled"
	// Damaged means that a node has detected corruption in its state.db, and has not replaced the file yet.
	Damaged Warning = "damaged"
)

// NodeStatus describes one member as seen by the reporting node.
type NodeStatus struct {
	ID          string // raft server id
	Name        string
	Address     string // host:port for Raft and the node RPC
	HTTP        string // URL for browsers
	State       Role
	Voter       bool
	Reachable   bool          // whether it responded to a recent probe
	LastContact time.Duration // time since its last response; negative if it has never responded
	Commit      uint64        // raft commit index
	Applied     uint64        // raft index that the state machine has applied
	Seq         uint64        // sequence number of its newest event
	Lag         uint64        // number of events by which it trails the most advanced member
	Version     string
	Level       uint32 // command level that its binary supports
	StartedAt   time.Time
	Replica     bool   // whether it was started as a permanent non-voter
	Healthy     bool   // as reported by the leader's autopilot; true if Status.Health.Known is false
	DiskLow     bool   // its disk is nearly full
	DiskFree    uint64 // bytes left on its disk; 0 when unknown
	Stall       Stall  // why it makes no progress; empty if it is working or unreachable
	Damaged     bool   // its state.db is corrupt and awaits repair
	// PurgeWaits reports whether deleted personal data stays in its files, because the purge lacks disk space or fails.
	PurgeWaits bool
	// SnapshotWaits reports whether its log keeps growing, because a snapshot lacks disk space.
	SnapshotWaits bool
	// CatchingUp reports whether its state is not proven to contain all writes up to ten seconds ago, as on a new
	// server that is receiving its first copy.
	CatchingUp bool
	// Blocked reports whether the member is running but the reporting node cannot connect to it. In the reporting
	// node's own entry, it reports whether blocked connections keep a majority from reaching that node.
	Blocked bool

	Paired     bool          // it is promoted only if the number of voters ends up odd; see Config.Paired
	ClockAhead time.Duration // minimum offset of its system clock from the reporting node's; 0 if unreachable

	// LogWrite is the typical duration of its recent log writes, including the sync. It is 0 if unknown: the member is
	// unreachable, or has been idle for ten minutes.
	LogWrite time.Duration
	SlowDisk bool // whether LogWrite is 100 ms or more
	// RoundTrip is the typical duration of the reporting node's recent probes of the member. It is 0 if unknown, and in
	// the reporting node's own entry.
	RoundTrip time.Duration
	SlowLink  bool // whether RoundTrip is 200 ms or more
}

// Election describes a change of leader. A node first reports the times that it observed itself. It replaces them with
// the winner's times when those arrive, normally within a second.
type Election struct {
	Term       uint64
	Leader     string    // name of the new leader
	Former     string    // name of the previous leader; empty if unknown
	Called     time.Time // when the winner became a candidate; zero until the winner's times arrive
	At         time.Time
	Leaderless time.Duration // how long the cluster had no leader
}
