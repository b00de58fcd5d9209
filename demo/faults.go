package demo

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
)

// Fault is a time in which a node did not run.
type Fault struct {
	Node string    `json:"node"`
	Kind FaultKind `json:"kind"`
	// At is when the demo sent the signal. For an end without its signal, it is when the demo noticed the end.
	// For a frozen container, it is when the demo sent the first probe that got no response.
	At time.Time `json:"at"`
	// Until is when the node was started again or thawed, or its next fault began. It is null while the fault lasts.
	Until *time.Time `json:"until"`
}

// FaultKind is the cause of a fault.
type FaultKind string

// The kinds of faults.
const (
	Killed FaultKind = "killed" // by the demo's control
	Frozen FaultKind = "frozen"
	Ended  FaultKind = "ended" // in any other way: a shutdown, a crash, a signal from outside
)

// maxFaults bounds a faultLog. It exceeds the number of nodes, so a full log has a fault that is over.
const maxFaults = 20

// faultLog has the latest faults, oldest first. A node has at most one that lasts, and that one is never dropped.
type faultLog []Fault

var faultKinds = map[proc.Change]FaultKind{
	proc.Killed: Killed, proc.Froze: Frozen, proc.Stopped: Ended, proc.Exited: Ended,
}

// apply notes an event, and reports whether a fault has begun or ended.
func (l *faultLog) apply(e proc.Event) bool {
	at, lasting := e.At.UTC(), l.lasting(e.Name)
	if lasting != nil {
		if e.Change == proc.Exited && lasting.Kind != Frozen {
			return false // The fault began with the signal.
		}
		lasting.Until = &at
	}
	kind, begins := faultKinds[e.Change]
	if !begins {
		return lasting != nil
	}

	*l = append(*l, Fault{Node: e.Name, Kind: kind, At: at})
	slices.SortStableFunc(*l, func(a, b Fault) int { return a.At.Compare(b.At) }) // An exit may be reported late.
	if len(*l) > maxFaults {
		over := max(0, slices.IndexFunc(*l, func(f Fault) bool { return f.Until != nil }))
		*l = slices.Delete(*l, over, over+1)
	}
	return true
}

// lasting returns the fault that a node has now, or nil.
func (l *faultLog) lasting(node string) *Fault {
	i := slices.IndexFunc(*l, func(f Fault) bool { return f.Node == node && f.Until == nil })
	if i < 0 {
		return nil
	}
	return &(*l)[i]
}

// down reports whether a node is frozen or has ended.
func (l *faultLog) down(node string) bool { return l.lasting(node) != nil }

// list returns a copy that is not nil.
func (l *faultLog) list() []Fault { return append([]Fault{}, *l...) }
