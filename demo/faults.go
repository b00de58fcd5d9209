package demo

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
)

// The demo's pages show when each node was killed, frozen or cut off. This file turns the events of the node processes
// into such periods. For example, "n2 killed at 09:00:05" and "n2 started at 09:00:20" become one Fault of 15 seconds.

// Fault is a period in which a node did not run, or was cut off from the other nodes.
type Fault struct {
	Node string    `json:"node"`
	Kind FaultKind `json:"kind"`
	// At is when the demo sent the signal. If the process ended without a signal from the demo, it is when the demo
	// noticed the end. For a frozen container, it is when the demo sent the first probe that got no response.
	At time.Time `json:"at"`
	// Until is when the node was started again, thawed or reconnected, or when a frozen node ended. It is null while
	// the fault lasts.
	Until *time.Time `json:"until"`
}

// FaultKind is the cause of a fault.
type FaultKind string

// The kinds of faults.
const (
	Killed FaultKind = "killed" // a kill was requested from the demo
	Frozen FaultKind = "frozen"
	Ended  FaultKind = "ended" // the process ended in another way: a shutdown, a crash, or an external signal
	Cut    FaultKind = "cut"   // independent of the other kinds: a node that is cut off can also be killed
)

// maxFaults limits the length of a faultLog. It exceeds the number of nodes, so a full log always contains a finished
// fault that can be dropped.
const maxFaults = 20

// faultLog contains the latest faults, oldest first. A fault is lasting until its Until is set. A node has at most one
// lasting fault, which is never dropped.
type faultLog []Fault

// faultKinds contains the changes of a process that begin a fault.
var faultKinds = map[proc.Change]FaultKind{
	proc.Killed: Killed, proc.Froze: Frozen, proc.Stopped: Ended, proc.Exited: Ended,
}

// apply records an event, and reports whether a fault has begun or ended. An event ends the node's lasting fault, and
// may begin another: for example, when a frozen node is killed.
func (l *faultLog) apply(e proc.Event) bool {
	at, lasting := e.At.UTC(), l.lasting(e.Name)
	if lasting != nil {
		if e.Change == proc.Exited && lasting.Kind != Frozen {
			return false // This exit follows a kill or a stop, which has already begun the fault.
		}
		lasting.Until = &at
	}
	kind, begins := faultKinds[e.Change]
	if !begins {
		return lasting != nil
	}

	l.add(Fault{Node: e.Name, Kind: kind, At: at})
	return true
}

// applyCut notes that a node was cut off or reconnected, and reports whether that is a change.
func (l *faultLog) applyCut(node string, isCutOff bool, at time.Time) bool {
	if isCutOff == l.down(node) {
		return false
	}
	if isCutOff {
		l.add(Fault{Node: node, Kind: Cut, At: at.UTC()})
	} else {
		l.end(node, at)
	}
	return true
}

// end ends the lasting fault of a node, if there is one.
func (l *faultLog) end(node string, at time.Time) {
	if f := l.lasting(node); f != nil {
		f.Until = new(at.UTC())
	}
}

// add inserts a fault by its time, because an exit may be reported late.
func (l *faultLog) add(f Fault) {
	*l = append(*l, f)
	slices.SortStableFunc(*l, func(a, b Fault) int { return a.At.Compare(b.At) })
	if len(*l) > maxFaults {
		// Drop the oldest finished fault.
		oldest := max(0, slices.IndexFunc(*l, func(f Fault) bool { return f.Until != nil }))
		*l = slices.Delete(*l, oldest, oldest+1)
	}
}

// merged returns a new log with the faults of both logs. A node may have a lasting fault from each.
func (l *faultLog) merged(other faultLog) faultLog {
	all := faultLog(l.list())
	for _, f := range other {
		all.add(f)
	}
	return all
}

// lasting returns the fault that a node has now, or nil.
func (l *faultLog) lasting(node string) *Fault {
	i := slices.IndexFunc(*l, func(f Fault) bool { return f.Node == node && f.Until == nil })
	if i < 0 {
		return nil
	}
	return &(*l)[i]
}

// down reports whether a node has a lasting fault.
func (l *faultLog) down(node string) bool { return l.lasting(node) != nil }

// list returns a copy that is not nil.
func (l *faultLog) list() []Fault { return append([]Fault{}, *l...) }
