package load

import (
	"fmt"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// Try is one request of an operation.
type Try struct {
	URL    string        `json:"url"`
	After  time.Duration `json:"after"` // since the operation began
	Took   time.Duration `json:"took"`
	Status int           `json:"status"` // 0: no response
	Answer string        `json:"answer,omitempty"`
}

// Op is an operation: one check-in with all its tries, which share an idempotency key. N is its number in the load.
// Answer is the decision, and Replay reports whether the cluster repeated a decision that it had made for an earlier
// try.
type Op struct {
	N          int          `json:"n"`
	Key        string       `json:"key"`
	User       uint64       `json:"user"`
	Type       string       `json:"type"`
	Start      time.Time    `json:"start"`
	End        time.Time    `json:"end"`
	Status     int          `json:"status"`            // Accepted, Duplicate, Review or Rejected; 0 without a decision
	Recorded   time.Time    `json:"recorded,omitzero"` // when it first got 202 queued
	Replay     bool         `json:"replay"`
	Answer     api.Decision `json:"answer"`
	Tries      []Try        `json:"tries"`
	Unexpected []string     `json:"strange,omitempty"` // responses that no client should get
}

// The HTTP statuses of decisions.
const (
	Accepted  = 201
	Duplicate = 409
	Review    = 202 // a person must decide; 202 is also sent for a queued check-in, which has no decision yet
	Rejected  = 422
)

// statusTexts are the names of decisions in the API.
var statusTexts = map[int]string{Accepted: "accepted", Duplicate: "duplicate", Review: "review", Rejected: "rejected"}

// StatusText returns the name of a decision, or "".
func StatusText(status int) string { return statusTexts[status] }

// Final reports whether the operation got a decision.
func (o *Op) Final() bool { return o.Status != 0 }

// Acknowledged reports whether a response confirmed that the check-in is decided, or queued for a later decision.
func (o *Op) Acknowledged() bool { return o.Final() || !o.Recorded.IsZero() }

// Undecided counts the responses without a decision by status; 0 stands for no response.
func Undecided(ops []*Op) map[int]int {
	out := map[int]int{}
	for _, op := range ops {
		for i, t := range op.Tries {
			if !op.Final() || i < len(op.Tries)-1 {
				out[t.Status]++
			}
		}
	}
	return out
}

// Summary returns the counts in one line.
func Summary(ops []*Op) string {
	by, replays := map[int]int{}, 0
	for _, op := range ops {
		by[op.Status]++
		if op.Replay {
			replays++
		}
	}
	return fmt.Sprintf("sent %d = accepted %d + duplicate %d + review %d + rejected %d + undecided %d; replayed %d; responses that were retried, by status: %v",
		len(ops), by[Accepted], by[Duplicate], by[Review], by[Rejected], by[0], replays, Undecided(ops))
}
