// Package report defines the types that describe export targets: their status, verification results, and the actions
// available to an administrator. It imports no database driver.
//
// A target is an SQL database to which hadir copies its events, so that a school can query attendance with SQL. Events
// are numbered in sequence, and the cluster prunes (deletes) old ones.
package report

import (
	"errors"
	"strings"
	"time"
)

// Kind is the type of an export target, such as MySQL or SQLite.
type Kind string

// The kinds.
const (
	MySQL  Kind = "mysql"  // and MariaDB; written by the leader
	SQLite Kind = "sqlite" // each node writes its own file

	// Webhook is the kind of a webhook that is no longer configured, but for which the cluster still keeps events. Its
	// state is always Unknown.
	Webhook Kind = "webhook"
)

// State is the state of a node's export to a target, such as running or stopped.
type State string

// The states.
const (
	Running State = "running" // this node exports to it
	Standby State = "standby" // another node exports to it
	Down    State = "down"    // cannot be reached
	Stopped State = "stopped" // answers, but cannot be written to
	Unknown State = "unknown" // not configured on this node, but the cluster keeps events for it
	Silent  State = "silent"  // the node that has the copy does not respond, so nothing else is known
)

// NodePlaceholder stands for the name of a node in the path of a SQLite target.
const NodePlaceholder = "{node}"

// Database returns the name of the database that a target denotes on a node. On n2, the target sqlite:///d/{node}.db
// denotes sqlite:///d/n2.db.
func Database(target, node string) string { return strings.ReplaceAll(target, NodePlaceholder, node) }

// Status is the state of a target as one node sees it.
type Status struct {
	Node      string // the node whose view this is; set only in a list of the whole cluster
	Target    string // URL without user, password and options, or the name of a webhook's stored watermark
	Kind      Kind
	State     State
	Connected bool
	Watermark uint64        // sequence number of the last exported event
	Known     bool          // the watermark has been read since this node started
	LagEvents uint64        // number of events after Watermark
	Lag       time.Duration // age of the oldest event that is not in the target
	LastError *Failure      // why it is down or stopped; nil otherwise

	Parked       uint64 // events that the database refused
	ParkedEvents []ParkedEvent

	// StoredWatermark is a lagging copy of Watermark in the replicated state. Later events are kept. Nodes exchange
	// the status as JSON, in which the name must stay.
	StoredWatermark uint64 `json:"Mark"`

	Exported uint64 // events that this node has written since it started
	Batches  uint64 // transactions in which it has written them
}

// Database returns the name of the database on s.Node.
func (s Status) Database() string { return Database(s.Target, s.Node) }

// Failure describes why the export to a target is down or stopped.
type Failure struct {
	At     time.Time // since when
	Reason Reason
	Detail string // error text of the database
}

// ParkedEvent is an event that the database refused.
type ParkedEvent struct {
	Seq      uint64
	Type     string
	Reason   string
	Attempts uint64
	Retry    bool // it will be retried
}

// Reason is the stable code of a Failure.
type Reason string

// The reasons. Unreachable is an outage, which ends by itself. All others stop the target
// until it is repaired or, for Gap, Ahead and Copy, until an administrator decides.
const (
	Unreachable Reason = "unreachable" // no connection, or it broke
	Schema      Reason = "schema"      // a newer hadir has written the schema
	Drift       Reason = "drift"       // a table or a column was changed
	Privileges  Reason = "privileges"  // the account lacks a privilege, or the database does not exist
	ReadOnly    Reason = "read_only"   // the database takes no writes
	DiskFull    Reason = "disk_full"   // the disk of the database is full
	Packet      Reason = "packet"      // max_allowed_packet is less than one event
	Damaged     Reason = "damaged"     // the file is damaged, or is not a database
	Gap         Reason = "gap"         // the next events were pruned
	Ahead       Reason = "ahead"       // the target has events that this cluster lacks, as after a restore
	Parked      Reason = "parked"      // too many events were refused
	Copy        Reason = "copy"        // this cluster was restored, and is not confirmed as the replacement
)

// Reset selects how an administrator resets a target.
type Reset string

// The decisions.
const (
	// ResetAuto loses no data. It keeps the target's rows if its newest event is also an event of this cluster, or if
	// only pruned events are missing. Otherwise it empties the target, provided that the rows are this school's and
	// that the cluster can export all events again.
	ResetAuto Reset = ""
	// ResetEmpty empties the target and exports all events that are kept.
	ResetEmpty Reset = "empty"
	// ResetRetire forgets a target that is no longer configured, so that the cluster keeps
	// no more events for it.
	ResetRetire Reset = "retire"
)

// Errors of Reset, Retry and Verify of an exporter.
var (
	// ErrUnknownTarget means that no target has that name.
	ErrUnknownTarget = errors.New("there is no such export target")
	// ErrNothingToDo means that the target works and needs no decision.
	ErrNothingToDo = errors.New("the target works: nothing to decide")
	// ErrNeedsEmpty means that the rows of the target cannot be kept, and that emptying it
	// loses rows of another school, or rows whose events were pruned.
	ErrNeedsEmpty = errors.New("cannot keep the rows of the target: reset it with --empty, " +
		"which also deletes rows of another school and rows whose events were pruned")
	// ErrConfigured means that a configured target cannot be retired.
	ErrConfigured = errors.New("the target is still configured: remove it from the command line of every node first")
	// ErrTarget means that the target does not respond, or refuses; it is wrapped with the cause.
	ErrTarget = errors.New("cannot use the export target")
	// ErrSilent means that the node that has the copy does not respond. It may still have received the request.
	ErrSilent = errors.New("the node of the copy does not respond")
)

// Verification is the result of comparing a target with the events of the cluster.
type Verification struct {
	Target    string
	Watermark uint64 // last event that was compared
	Days      []Day
	Tables    []Table // users and groups, which belong to no day
	// Differences lists the first hundred; Different counts all.
	Differences []Difference
	Different   int
	Parked      uint64 // events missing because the database refused them
	Missing     uint64 // events missing because they were pruned
	Unchecked   uint64 // rows whose events the cluster has pruned
}

// Equal reports whether the target has what it should have.
func (v Verification) Equal() bool { return v.Different == 0 }

// Day is the verification result for the events that were decided on one UTC day.
type Day struct {
	Date           string
	Events, Rows   int    // expected and actual number of rows in attendance_logs
	Records, Found int    // expected and actual number of rows in attendances
	Want, Got      string // checksums of the day's expected and actual rows
}

// Equal reports whether the day has the rows that it should have.
func (d Day) Equal() bool { return d.Want == d.Got }

// Table is the verification result for a table that is compared as a whole.
type Table struct {
	Table      string
	Want, Rows int // expected and actual number of rows
	Equal      bool
}

// Difference describes a row or a column that differs from its expected value.
type Difference struct {
	Table  string
	Key    string // primary key of the row
	Column string // "" when the row is missing or should not exist
	Want   string
	Got    string
}
