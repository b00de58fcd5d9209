package store

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestOnlySoundEventsRefuteAChainHash(t *testing.T) {
	t.Parallel()
	s := newState(t)
	fill(t, s, 2500, 100)
	chains := []attendance.Hash{{}} // by seq
	view(t, s, func(tx *ReadTx) {
		tx.Events(0, 2500, func(seq uint64, event []byte) bool {
			chains = append(chains, attendance.Chain(chains[seq-1], event))
			return true
		})
	})
	other := attendance.Hash{1}

	view(t, s, func(tx *ReadTx) {
		for _, seq := range []uint64{1, 999, 1000, 1001, 2000, 2001, 2450, 2500} {
			if tx.RefutesChain(seq, chains[seq]) || !tx.RefutesChain(seq, other) {
				t.Errorf("after event %d, the state must refute only the other hash", seq)
			}
		}
		if tx.RefutesChain(0, other) || tx.RefutesChain(2501, other) {
			t.Error("the state refutes a hash outside its events")
		}
	})

	update(t, s, func(tx *Tx) error { return tx.tx.Bucket(bucketEvents).Delete(keySeq(1200)) })
	view(t, s, func(tx *ReadTx) {
		if tx.RefutesChain(1450, chains[1450]) {
			t.Error("a state that lacks an event refutes the true hash")
		}
	})
}
