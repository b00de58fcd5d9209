package store

import "github.com/hadir-school/hadir/attendance"

// Restoring a backup loses what happened after the backup, which can make an absent mark unreliable. For example, a
// teacher marks a pupil absent at 07:20, and at 10:00 a backup from 07:30 is restored. The pupil may have arrived at
// 08:00, so the mark is "doubted", and the pupil's attendance is unknown.

// markDoubted sets [attendance.Observed.DoubtedAt] in the absent marks of f, one person's data. It does so if a backup
// was restored after the mark, and that restore lost a part of the mark's session (such as the school day's morning).
func (r *ReadTx) markDoubted(f *attendance.EvalInput) error {
	for i := range f.Observations {
		o := &f.Observations[i]
		if o.IsTick() || o.IsOwn() { // The mark says present or late, or is about the teacher who saved it.
			continue
		}
		restoredAt, err := r.restoredAt(f, o.Day, o.Session)
		if err != nil {
			return err
		}
		if o.At >= restoredAt {
			continue
		}

		statedAt, err := r.statedAt(*o)
		if err != nil {
			return err
		}
		if statedAt < restoredAt {
			o.DoubtedAt = restoredAt
		}
	}
	return nil
}

// restoredAt returns the time of the last restore that may have lost an arrival for a person's session, or 0.
func (r *ReadTx) restoredAt(f *attendance.EvalInput, day attendance.Day, number uint8) (attendance.Millis, error) {
	lost, err := r.LostIntervals()
	if err != nil || len(lost) == 0 {
		return 0, err
	}

	// Computing the sessions is expensive, and most days are far from any loss. A session may reach into adjacent days.
	from, until := f.Zone.Bounds(day.Only().Widen(2))
	if !lost.Overlap(attendance.Span{From: from, Until: until}) {
		return 0, nil
	}

	sessions := f.Sessions(day)
	if int(number) > len(sessions) {
		return 0, nil
	}
	session := attendance.DatedSession{Day: day, Number: number, Hours: sessions[number-1]}
	return lost.RestoredAt(session.Arrivals(f.Zone)), nil
}

// statedAt returns the time up to which an absent mark is known to be true. For Monday's roll call that is entered on
// Tuesday, that is Tuesday, because the teacher knows the whole session. A lesson that ends at 08:45 says nothing about
// 09:00, whenever it is entered.
func (r *ReadTx) statedAt(o attendance.Observed) (attendance.Millis, error) {
	// Only a roll call that was entered after its session has a later time, and only while its event is still stored.
	if !o.IsOfRoll() || !o.Afterwards || o.Seq < r.meta.FirstSeq {
		return o.At, nil
	}
	return r.SavedAt(attendance.Fact{Seq: o.Seq, Content: o.Observation})
}
