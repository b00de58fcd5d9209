package demo

import (
	"fmt"
	"strings"
	"time"
)

// Report is the state of a [Morning], the demo's simulation that sends check-ins while nodes fail. It shows whether the
// failures have delayed or lost any check-in. At any moment, Sent = Accepted + Duplicate + Review + Rejected + Waiting.
type Report struct {
	Now time.Time `json:"now"` // by the demo's clock
	// Faults has the latest faults of the nodes, oldest first, also those outside a morning. It is never null.
	Faults []Fault `json:"faults"`
	// Servers lists the nodes that the demo runs.
	Servers []Server `json:"servers"`
	// Compose is set if the nodes are containers.
	Compose *ComposeReport `json:"compose,omitempty"`

	State     string     `json:"state"` // idle, running, finishing, checked
	StartedAt *time.Time `json:"started_at"`
	StoppedAt *time.Time `json:"stopped_at"`
	Sent      int        `json:"sent"`
	Accepted  int        `json:"accepted"`
	Duplicate int        `json:"duplicate"`
	Review    int        `json:"review"` // check-ins that the cluster has left for a person to decide
	Rejected  int        `json:"rejected"`
	Waiting   int        `json:"waiting"` // check-ins without a decision yet
	Failed    int        `json:"failed"`  // requests that were repeated
	// LongestGapMS is the longest time between two decisions.
	LongestGapMS int64 `json:"longest_gap_ms"`
	// Gap describes the pause in decisions after the latest fault of this morning. It is null if there was no fault.
	Gap *Gap `json:"gap"`
	// Lost counts the decided check-ins that a node lacks, or has with another decision. Doubled counts the check-ins
	// that a node has decided twice. A fault resets both to null until the next comparison. The nodes are compared
	// shortly after decisions resume, after a node has come back, and at the end.
	Lost    *int `json:"lost"`
	Doubled *int `json:"doubled"`
	// Compared is the number of check-ins in the latest comparison. Later check-ins wait for the next comparison.
	Compared int `json:"compared"`
	// Checked lists the nodes that were compared. Unchecked lists the nodes that were down, frozen or cut off, or did
	// not respond.
	Checked   []string `json:"checked"`
	Unchecked []string `json:"unchecked"`
	Error     string   `json:"error,omitempty"`
}

// ComposeReport is the part of a Report that only the Compose demo has.
type ComposeReport struct {
	Buttons bool `json:"buttons"` // whether the demo can act on the containers
	// Repairs has the command that makes a node run again, for each node that does not respond.
	Repairs map[string]string `json:"repairs"`
}

// Gap is the time after a fault in which no check-in is decided. If another fault occurs before a check-in is decided,
// the same Gap continues.
type Gap struct {
	Node string    `json:"node"` // the node of the first fault
	At   time.Time `json:"at"`   // the time of the first fault
	// MS is the time in milliseconds from At until a check-in was decided. If none was, it is the time until now, or
	// until the morning stopped retrying.
	MS int64 `json:"ms"`
	// Recorded is set when the cluster has decided a check-in that began after the faults. Then MS is final.
	Recorded bool `json:"recorded"`
	Over     bool `json:"over"` // Recorded is set, and all check-ins in Held are decided
	// Held has an element for each check-in that had to wait: the time at which it was sent, in milliseconds after At.
	Held []int64 `json:"held"`
}

// The states of a morning.
const (
	Idle      = "idle"      // no morning has been started
	Running   = "running"   // check-ins are being sent
	Finishing = "finishing" // the last check-ins are awaited, and the nodes are compared
	Checked   = "checked"   // the morning is over
)

// String returns the report as one line.
func (r Report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "sent %d = accepted %d + duplicate %d + review %d + rejected %d + waiting %d, failed requests %d, longest gap %.2f s",
		r.Sent, r.Accepted, r.Duplicate, r.Review, r.Rejected, r.Waiting, r.Failed, float64(r.LongestGapMS)/1000)
	if r.Lost != nil && r.Doubled != nil {
		fmt.Fprintf(&b, ", lost %d, doubled %d (checked on %s)", *r.Lost, *r.Doubled, strings.Join(r.Checked, ", "))
	}
	if len(r.Unchecked) > 0 {
		fmt.Fprintf(&b, ", not checked on %s", strings.Join(r.Unchecked, ", "))
	}
	if r.Error != "" {
		fmt.Fprintf(&b, ", not checked: %s", r.Error)
	}
	return b.String()
}
