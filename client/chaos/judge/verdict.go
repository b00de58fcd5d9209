package judge

import (
	"fmt"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/chaos/load"
)

// Verdict is the result of Judge. Each check-in that was sent counts in exactly one of the fields from Accepted to
// Unanswered. The cluster's decision selects the field, even if the client never received that decision.
type Verdict struct {
	Sent       int `json:"sent"`
	Accepted   int `json:"accepted"`
	Duplicate  int `json:"duplicate"`
	Review     int `json:"review"`
	Rejected   int `json:"rejected"`
	Queued     int `json:"queued"`     // stored by a node, but without a decision
	Unanswered int `json:"unanswered"` // without a decision or an acknowledgement

	Acknowledged int `json:"acknowledged"` // check-ins whose client got the response 201 (accepted)
	Lost         int `json:"lost"`         // decided or queued check-ins that at least one node lacks
	Doubled      int `json:"doubled"`      // keys decided twice, records sent to two clients, records too close to another
	// Faults describes each violation that was found, including the lost and the doubled check-ins.
	Faults []string `json:"faults"`

	lost    map[*load.Op]bool
	doubled map[string]bool
}

func (v *Verdict) fault(format string, args ...any) {
	v.Faults = append(v.Faults, fmt.Sprintf(format, args...))
}

// lose records a violation, and counts op as lost. An op counts once, however many nodes lack it.
func (v *Verdict) lose(op *load.Op, format string, args ...any) {
	v.lost[op] = true
	v.Lost = len(v.lost)
	v.fault(format, args...)
}

// double records a violation, and counts the key or record named what as doubled, once.
func (v *Verdict) double(what, format string, args ...any) {
	v.doubled[what] = true
	v.Doubled = len(v.doubled)
	v.fault(format, args...)
}

// String returns the counts and the first faults.
func (v *Verdict) String() string {
	const maxFaults = 20
	s := fmt.Sprintf("acknowledged %d, lost %d, doubled %d, faults %d", v.Acknowledged, v.Lost, v.Doubled, len(v.Faults))
	for i, f := range v.Faults {
		if i == maxFaults {
			return s + "\n  …"
		}
		s += "\n  " + f
	}
	return s
}

// tries describes the requests of op, for the message of a violation.
func tries(op *load.Op) string {
	var b strings.Builder
	for _, t := range op.Tries {
		fmt.Fprintf(&b, "[+%s %s %d in %s]", t.After.Round(time.Millisecond), t.URL, t.Status, t.Took.Round(time.Millisecond))
	}
	return b.String()
}
