// Package report writes the result of a chaos run as a JSON document, and as an HTML page with a timeline. The page
// is self-contained and uses no JavaScript.
package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/client/chaos/revoke"
)

// Report is the result of a run. Times are in milliseconds since the load began.
type Report struct {
	Target    string    `json:"target"`
	Front     string    `json:"front"` // URL of the load balancer
	Nodes     []string  `json:"nodes"`
	Seed      uint64    `json:"seed"`
	StartedAt time.Time `json:"started_at"`
	Rate      int       `json:"rate"`
	People    int       `json:"people"`
	LastedMS  int64     `json:"lasted_ms"` // duration of the load
	HealedMS  int64     `json:"healed_ms"` // from the end of the load until the cluster was healthy and the queues empty

	Plan      []plan.Episode `json:"plan"`
	Faults    []Fault        `json:"faults"`
	Elections []Election     `json:"elections"`
	Timeline  []Second       `json:"timeline"`
	Streams   []string       `json:"streams"`
	Reads     load.Reads     `json:"reads"`

	StrongReads load.Reads    `json:"strong_reads"`
	Revocations revoke.Counts `json:"revocations"`

	Counts            judge.Verdict `json:"verdict"`
	GapMS             int64         `json:"longest_gap_ms"`      // between two decisions
	AcknowledgedGapMS int64         `json:"longest_kept_gap_ms"` // between two decided or queued check-ins
	Checks            []Check       `json:"checks"`
	OK                bool          `json:"ok"`
}

// Fault is a fault of the plan as it happened. Error is why it could not be injected or undone.
type Fault struct {
	Episode string    `json:"episode"`
	Kind    plan.Kind `json:"kind"`
	Role    string    `json:"role"` // as planned, such as "leader"
	Part    string    `json:"part"` // node that had the role, or service
	BeganMS int64     `json:"began_ms"`
	EndedMS int64     `json:"ended_ms"`
	Error   string    `json:"error,omitempty"`
	Stayed  bool      `json:"stayed"`  // it lasted until the other nodes had decided a check-in
	Stalled bool      `json:"stalled"` // the majority decided nothing in time
}

// Election is an election that at least one node saw.
type Election struct {
	Term         uint64 `json:"term"`
	Leader       string `json:"leader"`
	AtMS         int64  `json:"at_ms"`
	LeaderlessMS int64  `json:"leaderless_ms"`
}

// Second is one entry of the timeline. It counts what happened during about one second.
type Second struct {
	AtMS     int64    `json:"at_ms"` // end of the second
	Leader   string   `json:"leader"`
	Term     uint64   `json:"term"`
	Up       []string `json:"up"` // nodes that respond
	Sent     int      `json:"sent"`
	Decided  int      `json:"decided"`
	Recorded int      `json:"recorded"` // check-ins that a node queued for a later decision
	Failed   int      `json:"failed"`   // requests without an acknowledgement
	Open     int      `json:"open"`     // check-ins without a decision
	Reads    int      `json:"reads"`
	Answered int      `json:"answered"` // reads that were answered
	Strong   int      `json:"strong"`   // linearizable reads that were answered
	Revoked  int      `json:"revoked"`  // administrators revoked since the start
	Erased   int      `json:"erased"`   // people erased since the start
}

// Check is the result of one check. Faults lists the violations that it found, so it has passed if Faults is empty.
type Check struct {
	Name   string   `json:"name"`
	Faults []string `json:"faults"`
	Note   string   `json:"note,omitempty"`
}

// OK reports whether the check has passed.
func (c Check) OK() bool { return len(c.Faults) == 0 }

// Line returns the result in one line.
func (r *Report) Line() string {
	v := r.Counts
	s := fmt.Sprintf("sent %d = accepted %d + duplicate %d + review %d + rejected %d + queued %d", v.Sent, v.Accepted, v.Duplicate, v.Review,
		v.Rejected, v.Queued)
	if v.Unanswered > 0 {
		s += fmt.Sprintf(" + unanswered %d", v.Unanswered)
	}
	return s + fmt.Sprintf(", lost %d, doubled %d, longest gap %.2f s", v.Lost, v.Doubled, float64(r.GapMS)/1000)
}

// Save writes the document and the page into a directory, in files named after the seed, and returns the names
// of the files.
func (r *Report) Save(dir string) (names []string, err error) {
	document, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return nil, err
	}
	var page bytes.Buffer
	if err := r.WriteHTML(&page); err != nil {
		return nil, err
	}
	base := filepath.Join(dir, fmt.Sprintf("hadir-chaos-%d", r.Seed))
	names = []string{base + ".json", base + ".html"}
	if err := os.WriteFile(names[0], append(document, '\n'), 0o666); err != nil {
		return names, err
	}
	return names, os.WriteFile(names[1], page.Bytes(), 0o666)
}
