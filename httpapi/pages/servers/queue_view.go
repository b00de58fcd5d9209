package servers

import (
	"time"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/ui"
)

// Queue shows the check-ins that wait for a decision, the jobs, and the failures of both. A check-in that the cluster
// cannot decide at once waits in the outbox: a queue on the disk of the node that has received it.
type Queue struct {
	ui.Inputs
	Missing []string // nodes that the last action could not reach
	Silent  []string // nodes that do not respond now, and whose failures are unknown
	Nodes   []QueueNode
	Redis   *QueueRedis // nil if Redis is not configured
	Jobs    []Jobs
	Hooks   []Webhook
	Removed []string // removed SQL exports and webhooks that still block deleting old school years
	Totals  QueueTotals
	// Reason and Where filter the failures by cause and by place. "" selects all.
	Reason, Where   string
	Reasons, Places []QueueFilter
	Rows            []SetAside
	// Note is the remark that the user typed into the form.
	Note string
	// Parked lists the databases of all nodes that have refused events.
	Parked  []report.Status
	Address string // URL of the list of failures, with its filter
}

// QueueTotals contains the counts of one outbox, or the sums over all nodes that respond.
type QueueTotals struct {
	Waiting, Failed uint64
	PerMinute       int
	// Oldest is the age of the oldest waiting check-in.
	Oldest time.Duration
	// EmptyIn estimates how long the outbox needs to become empty. It is negative if that is unknown.
	EmptyIn time.Duration
}

// QueueNode shows the state of one node's outbox.
type QueueNode struct {
	QueueTotals
	Name        string
	Error       string        // why the node did not answer; the other fields are then unset
	Unusable    string        // why the outbox cannot store check-ins; "" if it can
	Waited      int           // number of check-ins that were decided recently
	Median, P99 time.Duration // how long those waited
	Mirror      bool          // the node copies its outbox to Redis
	RedisUp     bool
	RedisSafe   bool        // the copies survive a power cut
	RedisWhy    string      // why Redis cannot be used; "" if it can
	Cache       *QueueCache // nil if unknown
}

// QueueCache counts a node's lookups in the cache of downloads.
type QueueCache struct{ MemoryHits, RedisHits, Misses uint64 }

// QueueRedis counts the check-in copies in Redis, by state.
type QueueRedis struct{ Scheduled, Pending, Active, Retry, Archived int }

// Jobs counts the jobs of one kind, by state.
type Jobs struct {
	Kind   string
	States []ui.Tally
}

// Webhook is the state of the deliveries to one endpoint.
type Webhook struct {
	Name, Place string
	State       string    // standby, delivering or waiting
	Lag         uint64    // number of events that are not delivered yet
	Reason      string    // reason of the last failure; "" for none
	Failed      time.Time // time of the last failure
	FailedSeq   uint64    // the event that is being retried; 0 for none
}

// QueueFilter is a value by which failures can be filtered, with the number of matching failures.
type QueueFilter struct {
	Value, Label string
	Count        int
}

// SetAside is a check-in or a job that failed and waits for a person.
type SetAside struct {
	ID, Where, Reason, Key string
	// Kind is "in" or "out" for a check-in, and otherwise the kind of the job. It is "" if that is unknown.
	Kind             string
	User             uint64 // 0 if unknown
	Person           string
	Received, Failed time.Time
}
