package gates

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/store"
)

// A machine with a wrong clock works, but its lines wait for an administrator, and count for no session. The machine
// is therefore treated as out of service while it sends such lines, until they are accepted.

// held contains the waiting lines of a machine that a wrong clock has dated, as arrivals at their times of receipt.
type held struct {
	machine  store.Machine // the state of the machine when the lines were read
	arrivals []Scan        // ascending
}

// read returns the machine's held lines from since on. It returns h if the machine is unchanged, because years of lines
// may wait.
func (h held) read(tx *store.ReadTx, id uint64, since attendance.Millis) (held, error) {
	machine, err := tx.Machine(id)
	if err != nil || machine == h.machine {
		return h, err
	}

	h = held{machine: machine}
	for line, err := range tx.Bundle(id, "") {
		if err != nil {
			return held{}, err
		}
		isAhead := tx.Params().Zone.Instant(line.Wall) > line.Received+activity.MaxGap
		if line.Received < since || !(line.IsMisdated || isAhead) {
			continue
		}
		user, err := tx.HolderID(line.Badge())
		if err != nil {
			return held{}, err
		}
		h.arrivals = append(h.arrivals, Scan{user, line.Received, line.Received})
	}
	slices.SortFunc(h.arrivals, func(a, b Scan) int { return cmp.Compare(a.At, b.At) })
	return h, nil
}

// downtime returns the intervals in which the machine has sent the lines.
func (h held) downtime() (all []attendance.Span) {
	for _, a := range h.arrivals {
		if len(all) == 0 || a.At-all[len(all)-1].Until > activity.MaxGap {
			all = append(all, attendance.Span{From: a.At})
		}
		all[len(all)-1].Until = a.At + 1
	}
	return all
}
