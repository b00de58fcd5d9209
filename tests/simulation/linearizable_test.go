package simulation

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/hadir-school/hadir/attendance"
)

// The model is a school that decides one request at a time. A response names its place in the sequence of events, so
// the model knows which decision comes next, and the search is only for the instants of decisions and reads.

// decision is a request that has an event.
type decision struct {
	key      string
	seq      uint64
	previous uint64 // seq of the decision before it; 0 for the first
}

func (d decision) String() string { return fmt.Sprintf("the request %s (event %d)", d.key, d.seq) }

func (r read) String() string {
	return fmt.Sprintf("a strong read on %s (up to event %d)", r.node, r.seq)
}

// checkLinearizable checks that each decision and each strong read took effect at one instant between its request
// and its response. A request whose decision reached no client may have taken effect at any later time.
func (h *history) checkLinearizable() error {
	var operations []porcupine.Operation
	next, last := map[uint64]uint64{}, uint64(0)
	for _, e := range h.events {
		if r := h.requests[e.Key]; r != nil {
			operations = append(operations, porcupine.Operation{
				Input: decision{e.Key, e.Seq, last}, Call: r.call, Return: cmp.Or(r.answered, math.MaxInt64),
			})
			next[last], last = e.Seq, e.Seq
		}
	}
	next[last] = math.MaxUint64
	for _, r := range h.reads {
		if want := h.lastArrival(r.pupil, r.seq); r.record != want {
			return fmt.Errorf("%w: %s shows record %d, want %d", errWrongResponse, r, r.record, want)
		}
		operations = append(operations, porcupine.Operation{Input: r, Call: r.call, Return: r.answered})
	}

	// The state is the seq of the last decision. Events of the cluster itself may follow it.
	model := porcupine.Model{
		Init: func() any { return uint64(0) },
		Step: func(state, input, _ any) (bool, any) {
			at := state.(uint64)
			if d, ok := input.(decision); ok {
				return d.previous == at, d.seq
			}
			seen := input.(read).seq
			return at <= seen && seen < next[at], at
		},
	}
	if porcupine.CheckOperations(model, operations) {
		return nil
	}
	return fmt.Errorf("%w: %s", errNotLinearizable, explain(operations))
}

// lastArrival returns the record that a read of a pupil shows after an event.
func (h *history) lastArrival(pupil, seq uint64) uint64 {
	records := []attendance.Record{{At: readFrom}}
	for i := 0; i < len(h.events) && h.events[i].Seq <= seq; i++ {
		tap, _ := h.events[i].Detail.(attendance.Tap)
		if tap.UserID != pupil || tap.Kind != attendance.In {
			continue
		}
		if r, ok := h.events[i].Record(); ok && readFrom < r.At && r.At <= readUntil {
			records = append(records, r)
		} else if h.events[i].Type == attendance.RecordWithdrawn {
			records = slices.DeleteFunc(records, func(r attendance.Record) bool { return r.ID == tap.Winner })
		}
	}
	return slices.MaxFunc(records, func(a, b attendance.Record) int { return cmp.Compare(a.At, b.At) }).ID
}

// explain names an operation that began after one with a later event had ended.
func explain(operations []porcupine.Operation) string {
	seqOf := func(o porcupine.Operation) uint64 {
		if d, ok := o.Input.(decision); ok {
			return d.seq
		}
		return o.Input.(read).seq
	}
	for _, late := range operations {
		if i := slices.IndexFunc(operations, func(early porcupine.Operation) bool {
			return early.Return < late.Call && seqOf(early) > seqOf(late)
		}); i >= 0 {
			return fmt.Sprintf("%s began after the response to %s", late.Input, operations[i].Input)
		}
	}
	return "a read shows a decision from before its request"
}
