package notices

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
)

// A notice is the stored state of one message to a guardian, and a hold is a reason to delay it, such as an offline
// card reader. Only the leader computes holds. This file publishes them, so that a page on any node can show why a
// message waits.

const questionReport = "notices.report"

// Report contains the holds that the leader found in its last step. Holds are never stored, so other nodes request the
// report from the leader.
type Report struct {
	IsOff     bool // messages are switched off
	IsFailing bool // messages wait, and the last attempt has failed because of the gateway
	Held      []Batch
	Settling  []uint64 // ids of the notices that only wait briefly for a check-in device's next request
	// Counts contains the number of waiting, sending and failed notices in each displayed state.
	Counts map[State]int
}

// Batch lists the notices that have the same holds.
type Batch struct {
	Holds []Hold
	IDs   []uint64
}

// newReport groups the open notices by their holds, and counts them. The hold "settling" is a normal wait, so it is
// listed apart and not shown.
func newReport(open []store.Notice, holds map[uint64][]Hold, isFailing bool) *Report {
	r := &Report{Counts: make(map[State]int)}
	for _, n := range open {
		shown := slices.DeleteFunc(slices.Clone(holds[n.ID]), func(h Hold) bool { return h.Reason == settling })
		if len(shown) < len(holds[n.ID]) {
			r.Settling = append(r.Settling, n.ID)
		}
		if len(shown) == 0 {
			r.Counts[State(n.State.String())]++
			continue
		}
		r.Counts[Held]++
		i := slices.IndexFunc(r.Held, func(b Batch) bool { return slices.Equal(b.Holds, shown) })
		if i < 0 {
			i, r.Held = len(r.Held), append(r.Held, Batch{Holds: shown})
		}
		r.Held[i].IDs = append(r.Held[i].IDs, n.ID)
	}
	r.IsFailing = isFailing && r.Counts["waiting"] > 0
	return r
}

// Report returns this node's report, which is read only; nil unless it leads.
func (s *Sender) Report() *Report { return s.report.Load() }

// LeadersReport returns the leader's report. It returns nil if the leader is unknown, does not answer or has no report
// yet.
func (s *Sender) LeadersReport(ctx context.Context) (r *Report) {
	if s.cfg.Node.Status().Leader == s.cfg.Node.Name() {
		return s.Report()
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	raw, err := s.askLeader(ctx, questionReport, nil, s.answerReport)
	if err == nil {
		err = json.Unmarshal(raw, &r)
	}
	if err != nil {
		s.cfg.Log.Debug("cannot ask the leader for the holds", "error", err)
		return nil
	}
	return r
}

func (s *Sender) answerReport(context.Context, []byte) ([]byte, error) {
	return json.Marshal(s.Report())
}

// askLeader returns the leader's answer to a question. If this node leads, own answers it.
func (s *Sender) askLeader(ctx context.Context, question string, body []byte, own cluster.Answerer) ([]byte, error) {
	leader := s.cfg.Node.Status().Leader
	switch leader {
	case "":
		return nil, cluster.ErrNoLeader
	case s.cfg.Node.Name():
		return own(ctx, body)
	}
	return s.cfg.Peers.Ask(ctx, leader, question, body)
}

// holdsLookup returns a function that returns the holds of a notice. The report may be nil.
func (r *Report) holdsLookup() func(store.Notice) []Hold {
	byID := make(map[uint64][]Hold)
	if r != nil {
		for _, b := range r.Held {
			for _, id := range b.IDs {
				byID[id] = b.Holds
			}
		}
	}
	return func(n store.Notice) []Hold {
		switch {
		case n.State != attendance.NoticeWaiting:
			return nil
		case r != nil && r.IsOff:
			return []Hold{{Reason: Off}}
		case !canBeHeld(n.Notice): // For example, a person has decided to send it.
			return nil
		case r == nil: // Without the leader's report, assume that the notice is held.
			return []Hold{{Reason: NoLeader}}
		}
		return byID[n.ID]
	}
}
