package judge

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
)

// Judge checks on every node that
//
//   - accepted check-ins of one person and type are at least the window apart;
//   - every check-in that got 201 has one record, and every check-in that was recorded (202) has one
//     decision;
//   - every key has one decision, the one that its client received;
//   - events are numbered without gaps, and in the order of real time;
//   - records and events have the same bytes as on the other nodes.
//
// The window is the minimum time between two accepted check-ins. An op is one check-in with all its tries under one
// idempotency key. In this package, a fault is a violation of these rules.
func Judge(e Evidence) *Verdict {
	v := &Verdict{Sent: len(e.Ops), lost: map[*load.Op]bool{}, doubled: map[string]bool{}}
	e.Window = cmp.Or(e.Window, Window)
	if len(e.Nodes) == 0 {
		v.fault("no state of any node was collected")
		return v
	}
	records := v.readRecords(e)
	v.checkResponses(e, records)
	v.checkOrder(e.Ops)
	v.checkKeys(e)
	v.checkLog(e)
	v.checkDecisions(e)
	return v
}

// readRecords decodes the records of each node by id, and compares the nodes.
func (v *Verdict) readRecords(e Evidence) map[string]map[uint64]api.Attendance {
	records := map[string]map[uint64]api.Attendance{}
	raw := map[string]map[uint64]json.RawMessage{}
	for _, n := range e.Nodes {
		records[n.Name], raw[n.Name] = map[uint64]api.Attendance{}, map[uint64]json.RawMessage{}
		for _, item := range n.Records {
			var a api.Attendance
			if err := json.Unmarshal(item, &a); err != nil {
				v.fault("%s has an invalid record: %s: %v", n.Name, item, err)
				continue
			}
			if _, twice := records[n.Name][a.ID]; twice {
				v.fault("%s lists record %d twice", n.Name, a.ID)
			}
			records[n.Name][a.ID], raw[n.Name][a.ID] = a, item
		}
		v.checkWindow(n.Name, records[n.Name], e.Window)
	}
	// Compare every other node with the first.
	first := e.Nodes[0].Name
	for _, n := range e.Nodes[1:] {
		for id, item := range raw[first] {
			if other, ok := raw[n.Name][id]; !ok {
				v.fault("%s has record %d, %s does not", first, id, n.Name)
			} else if !bytes.Equal(item, other) {
				v.fault("record %d is %s at %s and %s at %s", id, item, first, other, n.Name)
			}
		}
		if len(raw[n.Name]) > len(raw[first]) {
			v.fault("%s has %d records, %s has %d", n.Name, len(raw[n.Name]), first, len(raw[first]))
		}
	}
	return records
}

type personType struct {
	user uint64
	kind string
}

// checkWindow checks the time between accepted check-ins of one person and type.
func (v *Verdict) checkWindow(name string, records map[uint64]api.Attendance, window time.Duration) {
	all := map[personType][]api.Attendance{}
	for _, a := range records {
		k := personType{a.UserID, a.Type}
		all[k] = append(all[k], a)
	}
	for k, as := range all {
		slices.SortFunc(as, func(a, b api.Attendance) int { return a.Timestamp.Compare(b.Timestamp) })
		for i := 1; i < len(as); i++ {
			if d := as[i].Timestamp.Sub(as[i-1].Timestamp); d < window {
				record := fmt.Sprint("record ", k.user, k.kind, as[i].Timestamp)
				v.double(record, "%s: user %d has two check-ins of type %q within %s: records %d and %d",
					name, k.user, k.kind, d, as[i-1].ID, as[i].ID)
			}
		}
	}
}

// checkResponses compares the records that clients received with those on the nodes.
func (v *Verdict) checkResponses(e Evidence, records map[string]map[uint64]api.Attendance) {
	owner := map[uint64]*load.Op{} // by record id: the op that created the record
	for _, op := range e.Ops {
		for _, s := range op.Unexpected {
			v.fault("op %d (key %s) got an unexpected response: %s", op.N, op.Key, s)
		}
		if op.Final() && op.Answer.Key != op.Key {
			v.fault("op %d: sent key %s, received key %s", op.N, op.Key, op.Answer.Key)
		}
		// Only these two decisions contain a record.
		if op.Status != load.Accepted && op.Status != load.Duplicate {
			continue
		}
		a := op.Answer.Attendance
		if a == nil {
			v.fault("op %d (key %s): response %d without an attendance", op.N, op.Key, op.Status)
			continue
		}
		if a.UserID != op.User || a.Type != op.Type {
			v.fault("op %d was for user %d %q but received record %d of user %d %q", op.N, op.User, op.Type, a.ID, a.UserID, a.Type)
		}
		// Each accepted check-in must have a record of its own.
		if op.Status == load.Accepted {
			v.Acknowledged++
			if first := owner[a.ID]; first != nil {
				v.double("key "+op.Key, "record %d was sent to op %d (key %s) and op %d (key %s)", a.ID, first.N, first.Key, op.N, op.Key)
			}
			owner[a.ID] = op
		}
		// Every node must have the record as the client received it.
		for _, n := range e.Nodes {
			switch got, ok := records[n.Name][a.ID]; {
			case !ok && op.Status == load.Accepted:
				v.lose(op, "op %d (key %s): %s lacks the acknowledged record %d; tries %s", op.N, op.Key, n.Name, a.ID, tries(op))
			case !ok:
				v.fault("op %d (key %s): %s lacks record %d, of which it is a duplicate", op.N, op.Key, n.Name, a.ID)
			case got.UserID != a.UserID || got.Type != a.Type || !got.Timestamp.Equal(a.Timestamp) || got.Node != a.Node:
				v.fault("op %d: record %d was received as %+v but is %+v at %s", op.N, a.ID, *a, got, n.Name)
			}
		}
		// A duplicate must be within the window of its record, before or after it.
		if op.Status == load.Duplicate {
			switch d := op.Answer.DeltaMS; {
			case d == nil:
				v.fault("op %d (key %s): response 409 without delta_ms", op.N, op.Key)
			case max(*d, -*d) >= e.Window.Milliseconds():
				v.fault("op %d (key %s): response 409 for check-ins %d ms apart", op.N, op.Key, *d)
			}
		}
	}
}

// checkOrder checks real-time order: an operation that began after another one got its response has
// a later event. As each key belongs to one operation, no decision is older than its operation.
func (v *Verdict) checkOrder(ops []*load.Op) {
	var final []*load.Op
	for _, op := range ops {
		if op.Final() && op.Answer.Sync.Seq > 0 {
			final = append(final, op)
		}
	}
	byEnd := slices.Clone(final)
	slices.SortFunc(byEnd, func(a, b *load.Op) int { return a.End.Compare(b.End) })
	slices.SortFunc(final, func(a, b *load.Op) int { return a.Start.Compare(b.Start) })
	// Visit the ops in the order of their start. newest has the latest event among the ops that had ended by then.
	var newest *load.Op
	i := 0
	for _, op := range final {
		for ; i < len(byEnd) && byEnd[i].End.Before(op.Start); i++ {
			if newest == nil || byEnd[i].Answer.Sync.Seq > newest.Answer.Sync.Seq {
				newest = byEnd[i]
			}
		}
		if newest != nil && op.Answer.Sync.Seq <= newest.Answer.Sync.Seq {
			v.fault("op %d has seq %d, but op %d got its response with seq %d before it began",
				op.N, op.Answer.Sync.Seq, newest.N, newest.Answer.Sync.Seq)
		}
	}
}

// checkKeys compares the decision that each client received with the state of its key. If the client received no
// decision, the key may be either unknown (404) or known (200).
func (v *Verdict) checkKeys(e Evidence) {
	for _, op := range e.Ops {
		found := false
		for _, n := range e.Nodes {
			s, ok := n.Keys[op.Key]
			if !ok {
				continue
			}
			found = true
			d := s.Decision
			switch {
			case !op.Final() && (s.Status == 404 || s.Status == 200):
			case s.Status != 200 || d.Status != load.StatusText(op.Status):
				v.fault("%s has another state for op %d (key %s) than the response %d: %s; tries %s",
					n.Name, op.N, op.Key, op.Status, s.Text, tries(op))
			case op.Status != load.Accepted && op.Status != load.Duplicate: // decisions without a record
			case d.Attendance == nil || op.Answer.Attendance == nil || d.Attendance.ID != op.Answer.Attendance.ID:
				v.fault("%s has another record for key %s than the response %+v: %s", n.Name, op.Key, op.Answer.Attendance, s.Text)
			}
		}
		if !found {
			v.fault("no state was collected for op %d (key %s)", op.N, op.Key)
		}
	}
}

// checkLog checks that events are numbered without gaps and equal on all nodes.
func (v *Verdict) checkLog(e Evidence) {
	first := e.Nodes[0]
	for _, n := range e.Nodes {
		for i, item := range n.Events {
			if seq := seqOf(item); seq != e.After+uint64(i)+1 {
				v.fault("%s: event %d of the log has seq %d", n.Name, e.After+uint64(i)+1, seq)
				break
			}
		}
		if len(n.Events) != len(first.Events) {
			v.fault("%s has %d events, %s has %d", n.Name, len(n.Events), first.Name, len(first.Events))
		}
		for i := range min(len(n.Events), len(first.Events)) {
			if !bytes.Equal(n.Events[i], first.Events[i]) {
				v.fault("event %d is %s at %s and %s at %s", e.After+uint64(i)+1, first.Events[i], first.Name, n.Events[i], n.Name)
			}
		}
	}
}

// checkDecisions checks that each acknowledged key is decided exactly once, as in the response,
// and any other key at most once. It counts every operation by its decision.
func (v *Verdict) checkDecisions(e Evidence) {
	decisions := make([]map[string][]string, len(e.Nodes)) // by node and key
	for i, n := range e.Nodes {
		decisions[i] = map[string][]string{}
		for _, item := range n.Events {
			var ev event
			if err := json.Unmarshal(item, &ev); err != nil {
				v.fault("%s has an invalid event: %s: %v", n.Name, item, err)
				continue
			}
			if decision, ok := strings.CutPrefix(ev.Type, "attendance."); ok && ev.ID != nil {
				decisions[i][*ev.ID] = append(decisions[i][*ev.ID], decision)
			}
		}
	}
	for _, op := range e.Ops {
		for i, n := range e.Nodes {
			switch got := decisions[i][op.Key]; {
			case len(got) > 1:
				v.double("key "+op.Key, "%s decided op %d (key %s) %d times: %s", n.Name, op.N, op.Key, len(got), strings.Join(got, ", "))
			case len(got) == 0 && op.Acknowledged():
				v.lose(op, "op %d (key %s) was acknowledged but has no decision at %s; tries %s", op.N, op.Key, n.Name, tries(op))
			case len(got) == 1 && op.Final() && got[0] != load.StatusText(op.Status):
				v.fault("op %d (key %s) got response %d but is decided as %s at %s", op.N, op.Key, op.Status, got[0], n.Name)
			}
		}
		v.count(op, decisions[0][op.Key])
	}
}

// count adds op to the counter of its first decision. Without a decision, op counts as queued if a node confirmed that
// it had stored the check-in, and otherwise as unanswered.
func (v *Verdict) count(op *load.Op, decisions []string) {
	decision := ""
	if len(decisions) > 0 {
		decision = decisions[0]
	}
	switch decision {
	case load.StatusText(load.Accepted):
		v.Accepted++
	case load.StatusText(load.Duplicate):
		v.Duplicate++
	case load.StatusText(load.Review):
		v.Review++
	case load.StatusText(load.Rejected):
		v.Rejected++
	default:
		if op.Recorded.IsZero() {
			v.Unanswered++
		} else {
			v.Queued++
		}
	}
}
