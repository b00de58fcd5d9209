package judge

import (
	"fmt"

	"github.com/hadir-school/hadir/client/api"
)

// Hashes checks that all nodes have the same data: the same chain hash, which covers their events, and the same state
// hash. It returns a description of each node that differs or could not be compared. nodes is the size of the cluster.
func Hashes(hashes []api.Hashes, nodes int) (faults []string) {
	if len(hashes) != nodes {
		faults = append(faults, fmt.Sprintf("only %d of %d nodes were compared", len(hashes), nodes))
	}
	for _, h := range hashes {
		first := hashes[0]
		switch {
		case h.Error != "" || h.Chain == "" || h.State == "":
			faults = append(faults, fmt.Sprintf("%s could not be compared: %s", h.Node, h.Error))
		case h.Index != first.Index || h.Seq != first.Seq:
			faults = append(faults, fmt.Sprintf("%s was compared at index %d, seq %d, but %s at index %d, seq %d",
				h.Node, h.Index, h.Seq, first.Node, first.Index, first.Seq))
		case h.Chain != first.Chain:
			faults = append(faults, fmt.Sprintf("%s has chain hash %s, %s has %s", h.Node, h.Chain, first.Node, first.Chain))
		case h.State != first.State:
			faults = append(faults, fmt.Sprintf("%s has state hash %s, %s has %s", h.Node, h.State, first.Node, first.State))
		}
	}
	return faults
}

// Exports checks the SQL databases that the cluster exports its events to. It returns a description of each database
// that differs from the events, lacks events up to the sequence number newest, or could be compared only in part.
func Exports(exports []api.ExportReport, newest uint64) (faults []string) {
	for _, x := range exports {
		if !x.Equal || x.Different > 0 {
			faults = append(faults, fmt.Sprintf("%s differs from the events in %d rows", x.Target, x.Different))
		}
		if x.Watermark < newest {
			faults = append(faults, fmt.Sprintf("%s is at event %d of %d", x.Target, x.Watermark, newest))
		}
		if n := x.Parked + x.Missing + x.Unchecked; n > 0 {
			faults = append(faults, fmt.Sprintf("%s has %d events that are parked, missing or unchecked", x.Target, n))
		}
	}
	return faults
}

// Election is the leader of a term, as one node saw it.
type Election struct {
	Term   uint64
	Leader string
	SeenBy string
}

// Elections returns a description of each term for which the nodes report different leaders.
func Elections(seen []Election) (faults []string) {
	first := map[uint64]Election{}
	for _, e := range seen {
		f, known := first[e.Term]
		if !known {
			first[e.Term] = e
		} else if f.Leader != e.Leader {
			faults = append(faults, fmt.Sprintf("term %d has two leaders: %s reports %s, %s reports %s",
				e.Term, f.SeenBy, f.Leader, e.SeenBy, e.Leader))
		}
	}
	return faults
}
