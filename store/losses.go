package store

import (
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Loss records where a restore or a forced recovery has cut off a history, the cluster's sequence of events. The state
// may lack anything that was decided after that point. For example, restoring the backup from 02:00 at 10:00 loses the
// morning's check-ins.
//
// Each loss is a row of the meta bucket, which is written before any node uses the state. So it needs no command,
// outlives the events, and is part of later backups. Older releases keep the row and ignore it.
type Loss struct {
	History    string            // see [Meta.History]
	Seq        uint64            // the state contains the events of History up to this one
	Clock      attendance.Millis // the replicated clock of the surviving state
	SetBack    attendance.Millis // total by which that state's clock had been set back
	RestoredAt attendance.Millis // time of the restore by the restoring machine's clock, which may be wrong

	// IsRecovery marks a forced recovery, which signs out no device. It is stored as a second row, so that the first
	// keeps its format. Releases up to 0.8.0 did not write that row.
	IsRecovery bool
}

// LossAfter returns the Loss caused by restoring the state that m describes at restoredAt.
func LossAfter(m Meta, restoredAt attendance.Millis) Loss {
	return Loss{History: m.History(), Seq: m.Seq, Clock: m.Clock, SetBack: m.SetBack, RestoredAt: restoredAt}
}

func (l *Loss) fields() []any { return []any{&l.History, &l.Seq, &l.Clock, &l.SetBack, &l.RestoredAt} }

func (l *Loss) key(prefix []byte) []byte { return slices.Concat(prefix, []byte(l.History)) }

// AddLoss stores a loss. The caller begins a new epoch in the same transaction.
func (t *Tx) AddLoss(l Loss) error {
	meta := t.tx.Bucket(bucketMeta)
	if l.IsRecovery {
		if err := meta.Put(l.key(rowRecoveryPrefix), attendance.EncodeRow()); err != nil {
			return err
		}
	}
	return meta.Put(l.key(rowLossPrefix), attendance.EncodeRow(l.fields()...))
}

// Losses returns the losses of all histories from which the state descends.
func (r *ReadTx) Losses() (all []Loss, _ error) {
	for k, v := range r.rows(bucketMeta, rowLossPrefix, len(rowLossPrefix)) {
		var l Loss
		if err := attendance.DecodeRow(v, l.fields()...); err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrCorrupt, k, err)
		}
		l.IsRecovery = r.value(bucketMeta, l.key(rowRecoveryPrefix)) != nil
		all = append(all, l)
	}
	return all, nil
}

// LostIntervals returns, for each loss, the interval from the last time in the restored state until the restore. Unless
// there is an error, the result is not nil. A read-only transaction caches it, so the caller must not modify it.
func (r *ReadTx) LostIntervals() (attendance.LostIntervals, error) {
	if r.lost != nil {
		return r.lost, nil
	}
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
	if !r.tx.Writable() {
		r.lost = all
	}
	return all, nil
}

// LostIntervalsSince is like [ReadTx.LostIntervals] for an age limit that reaches back to t. It reads no events, and
// returns nil, if all intervals are known to have ended before t.
func (r *ReadTx) LostIntervalsSince(t attendance.Millis) (attendance.LostIntervals, error) {
	losses, err := r.Losses()
	if err != nil {
		return nil, err
	}
	// If RestoredAt is not after Clock, the restoring machine's clock was wrong, and only events reveal the end.
	mayEndLater := func(l Loss) bool { return l.RestoredAt >= t || l.RestoredAt <= l.Clock }
	if !slices.ContainsFunc(losses, mayEndLater) {
		return nil, nil
	}
	return r.LostIntervals()
}

// restoresSince is like [ReadTx.LostIntervalsSince], but omits the intervals of forced recoveries.
func (r *ReadTx) restoresSince(t attendance.Millis) (restores attendance.LostIntervals, _ error) {
	lost, err := r.LostIntervalsSince(t)
	if err != nil || lost == nil {
		return nil, err
	}
	losses, err := r.Losses()
	if err != nil {
		return nil, err
	}

	for i, l := range losses {
		if !l.IsRecovery {
			restores = append(restores, lost[i])
		}
	}
	return restores, nil
}

// Cutoff returns the earliest time that is within an age limit at now. Lost intervals do not count towards the age.
func (r *ReadTx) Cutoff(limit, now attendance.Millis) (attendance.Millis, error) {
	lost, err := r.LostIntervalsSince(now - limit)
	if err != nil {
		return 0, err
	}
	return now - lost.Extend(limit, now), nil
}

// FirstRecentDay returns the day that lies [attendance.NoteDaysBack] days before today, not counting lost intervals.
// On 20 March, that is 13 March. If a restore has lost the time from 10 to 18 March, it is 5 March.
func (r *ReadTx) FirstRecentDay(today attendance.Day) (attendance.Day, error) {
	zone := r.params.Zone
	midnight := zone.Start(today)
	cutoff, err := r.Cutoff(midnight-zone.Start(today-attendance.NoteDaysBack), midnight)
	if err != nil {
		return 0, err
	}
	first, _ := zone.Day(cutoff)
	return first, nil
}

// endOf returns the end of a loss's interval. The restore may have run on a new PC whose clock was wrong by years, so
// endOf considers three times: l.RestoredAt, the first event with a later time than l.Clock, and the first event after
// the clock was next set back. It returns the earliest of those that lie after l.Clock, or MaxMillis if none does.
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
