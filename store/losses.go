package store

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Loss records where a restore or a forced recovery has cut off a history. The state may lack anything that was decided
// after that point.
//
// Each loss is a row of the meta bucket, which is written before any node uses the state. So it needs no command,
// outlives the events, and is part of later backups. Older releases keep the row and ignore it.
type Loss struct {
	History    string            // see [Meta.History]
	Seq        uint64            // the state contains the events of History up to this one
	Clock      attendance.Millis // the replicated clock of the surviving state
	SetBack    attendance.Millis // as in the Meta of that state
	RestoredAt attendance.Millis // by the clock of the restoring machine, which may be wrong
}

// LossAfter returns the Loss caused by restoring the state that m describes at restoredAt.
func LossAfter(m Meta, restoredAt attendance.Millis) Loss {
	return Loss{History: m.History(), Seq: m.Seq, Clock: m.Clock, SetBack: m.SetBack, RestoredAt: restoredAt}
}

func (l *Loss) fields() []any { return []any{&l.History, &l.Seq, &l.Clock, &l.SetBack, &l.RestoredAt} }

// AddLoss stores a loss. The caller begins a new epoch in the same transaction.
func (t *Tx) AddLoss(l Loss) error {
	key := slices.Concat(rowLossPrefix, []byte(l.History))
	return t.tx.Bucket(bucketMeta).Put(key, attendance.EncodeRow(l.fields()...))
}

// Losses returns the losses of all histories from which the state descends.
func (r *ReadTx) Losses() (all []Loss, _ error) {
	for k, v := range r.rows(bucketMeta, rowLossPrefix, len(rowLossPrefix)) {
		var l Loss
		if err := attendance.DecodeRow(v, l.fields()...); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, k, err)
		}
		all = append(all, l)
	}
	return all, nil
}

// LostIntervals returns the time from the surviving state to the restore, for each loss. The result is never nil.
func (r *ReadTx) LostIntervals() (attendance.LostIntervals, error) {
	losses, err := r.Losses()
	if err != nil {
		return nil, err
	}

	all := make(attendance.LostIntervals, len(losses))
	for i, l := range losses {
		end, err := r.endOf(l)
		if err != nil {
			return nil, err
		}
		all[i] = attendance.Span{From: l.Clock, Until: end}
	}
	return all, nil
}

// endOf returns when a loss has ended. The clock of a new PC may be wrong by years, so the result is the earliest
// plausible one of three times: RestoredAt, the next event, and the next event after the clock was set back.
func (r *ReadTx) endOf(l Loss) (attendance.Millis, error) {
	resumed, err := r.timeOfNext(l.Seq, func(e attendance.Event) bool { return e.Elapsed() > l.Clock+l.SetBack })
	if err != nil {
		return 0, err
	}
	corrected, err := r.timeOfNext(l.Seq, func(e attendance.Event) bool { return e.Elapsed() > e.At+l.SetBack })
	if err != nil {
		return 0, err
	}

	end := attendance.MaxMillis
	for _, at := range []attendance.Millis{l.RestoredAt, resumed, corrected} {
		if at > l.Clock {
			end = min(end, at)
		}
	}
	return end, nil
}

// timeOfNext returns the time of the first matching event after a seq, or else the replicated clock.
func (r *ReadTx) timeOfNext(after uint64, matches func(attendance.Event) bool) (attendance.Millis, error) {
	seq, err := r.firstEvent(max(after+1, r.meta.FirstSeq), matches)
	if err != nil {
		return 0, err
	}
	if seq > r.meta.Seq {
		return r.meta.Clock, nil
	}
	e, err := r.Event(seq)
	if err != nil {
		return 0, err
	}
	return e.At, nil
}
