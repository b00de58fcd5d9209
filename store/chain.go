package store

import "github.com/hadir-school/hadir/attendance"

// RefutesChain reports whether this state proves that the chain hash after the event seq differs from chain.
//
// It computes the hash from the events between the two permanent checkpoints around seq, and trusts the result only if
// those events lead from one checkpoint to the next. So it returns false if the state lacks any of those events, if one
// was erased without a salt, or if the state itself is damaged there.
func (r *ReadTx) RefutesChain(seq uint64, chain attendance.Hash) bool {
	if stored, kept := r.ChainAt(seq); seq == 0 || seq > r.meta.Seq || kept && stored == chain {
		return false
	}
	from := (seq - 1) / chainEvery * chainEvery
	sum, _ := r.ChainAt(from) // The chain begins with the zero hash.
	end := r.meta.Chain
	if from+chainEvery < r.meta.Seq {
		end, _ = r.ChainAt(from + chainEvery)
	}

	own := chain
	r.Events(from, chainEvery, func(at uint64, event []byte) bool {
		sum = attendance.Chain(sum, event)
		if at == seq {
			own = sum
		}
		return true
	})
	return sum == end && own != chain
}
