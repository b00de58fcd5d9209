package notices

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/store"
)

// This file keeps messages from waking guardians at night, and delays a correction that may come from a wrong clock. A
// notice is the stored state of one message, and a retraction is a notice that corrects an earlier message. It opens,
// that is, accepts check-ins, some time before its start.

// Messages normally wait between these times, by the school's clock.
const (
	nightFrom  attendance.Minute = 21 * 60
	nightUntil attendance.Minute = 6 * 60
)

// waitsForMorning reports whether it is night, and the session of a notice is not running.
//
// If a teacher enters a sick note at 23:30, its retraction waits until 06:00. In a session from 22:00 to 06:00, the
// absence of 23:00 is reported at once. A session runs from its opening to its end.
func (v *view) waitsForMorning(n store.Notice) (bool, error) {
	zone := v.Params().Zone
	if zone.At(v.today, nightUntil) <= v.now && v.now < zone.At(v.today, nightFrom) {
		return false, nil
	}

	l, err := v.dayCodes(n.UserID, n.Day)
	// A notice without a session always waits at night.
	if err != nil || n.Session == 0 || !l.has(n.Session) {
		return true, err
	}
	h := l.hours[n.Session-1]
	return v.now < l.at(h.Start+h.Opens) || v.now >= l.at(h.End), nil
}

// waitsForClock reports whether a retraction must wait because the cluster's clock may be a day behind. That is so in
// two cases:
//   - The server started in the last hour, after the session's end, and its clock may have stood still before that.
//   - A pending time correction ([attendance.TimeCorrection]) moves times forward from within a day after the session's
//     end. This delays only the retractions about pupils whose records of that day would move, and those that were
//     waiting at an upgrade.
//
// For example, a PC with a dead clock battery starts on Tuesday, but its clock shows Monday 15:20. Tuesday's roll call
// is then stored for Monday, and would wrongly retract Monday's absence message.
func (v *view) waitsForClock(n store.Notice, pending *incomplete.TimeCorrectionIndex) (bool, error) {
	if !n.Retracts || n.Session == 0 {
		return false, nil
	}
	l, err := v.dayCodes(n.UserID, n.Day)
	if err != nil || !l.has(n.Session) {
		return false, err
	}
	runs, err := v.ClockRuns()
	if err != nil {
		return false, err
	}
	corrections, err := v.TimeCorrections()
	if err != nil {
		return false, err
	}

	ended, start := l.at(l.hours[n.Session-1].End), runs.Current()
	// The first case: a recent start of the server.
	if start.MayHaveStoodStill(v.Params().Zone) && ended < start.Began && v.now < start.Began+attendance.HourMillis {
		return true, nil
	}
	// The second case: a pending time correction. adopted.Held lists the notices that were waiting at an upgrade.
	if err := pending.Follow(v.ReadTx); err != nil {
		return false, err
	}
	adopted, err := v.readBaseline()
	if err != nil {
		return false, err
	}
	isAffected := pending.Moves(n.Day, n.UserID) || slices.Contains(adopted.Held, n.ID)
	return isAffected && slices.ContainsFunc(corrections, func(s attendance.TimeCorrection) bool {
		return s.By >= 0 && ended < s.From && s.From < ended+attendance.DayMillis
	}), nil
}

// withoutNight returns the notices that need not wait for the morning or the clock.
func (s *Sender) withoutNight(ctx context.Context, all []store.Notice) (ready []store.Notice, err error) {
	if len(all) == 0 {
		return nil, nil
	}

	_, err = s.cfg.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		v := s.view(tx)
		for _, n := range all {
			waits, err := v.waitsForMorning(n)
			if err == nil && !waits {
				waits, err = v.waitsForClock(n, &s.leading.corrections)
			}
			if err != nil {
				return err
			}
			if !waits {
				ready = append(ready, n)
			}
		}
		return nil
	})
	return ready, err
}
