package gates

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/store"
)

// A kiosk whose reader is unplugged keeps calling, and so does a machine with a broken sensor. A reader that uses the
// API calls only when it has a check-in, so its silence shows nothing. This file recognises such an idle gate by a
// pause in its arrivals, if the people who came in that time on the previous school day are missing.

const (
	// minMissed is the number of missing people who show that a gate was idle. Three may simply be absent.
	minMissed = 4
	// idleLead is how long before the "absent from" time the missing people are counted. Until then they may be late.
	idleLead attendance.Millis = 60_000
)

// shift contains the sessions of the groups that have the same hours, today and on the previous school day.
type shift []session

func (sh shift) hasOutageIn(outages []attendance.Outage) bool {
	return slices.ContainsFunc(sh, func(s session) bool { return s.hasOutageIn(outages) })
}

// isDue reports whether the shift's latecomers have had time to come.
func (sh shift) isDue(zone attendance.Zone, now attendance.Millis) bool {
	return now >= max(sh[0].onTime.Until, sh[0].cutOff(zone)-idleLead)
}

func shiftsOf(sessions []session) (all []shift) {
	for _, s := range sessions {
		i := slices.IndexFunc(all, func(sh shift) bool {
			return sh[0].DatedSession == s.DatedSession && sh[0].previous == s.previous
		})
		if i < 0 {
			all, i = append(all, nil), len(all)
		}
		all[i] = append(all[i], s)
	}
	return all
}

// idleOutages returns the outages of a shift that follow from the gate's idleness, and are missing from stored.
func (g Gate) idleOutages(
	tx *store.ReadTx, sh shift, usage *Usage, stored []attendance.Outage,
) (added []attendance.Outage, _ error) {
	// A gate that was out of service, or has not delivered everything, has another reason for its pauses.
	first := sh[0]
	isPending := g.Scope != attendance.CheckInScope && (g.Heard < first.onTime.Until || !g.IsCaughtUp())
	if isPending || sh.hasOutageIn(stored) {
		return nil, nil
	}
	before, came := g.arrivalsIn(first.previous), usage.arrivedFor(first, tx.Params().Zone)
	if g.idleFrom(first, before, came) == 0 {
		return nil, nil
	}

	// The people's own data is read only now, because most days have no such pause.
	before, err := withoutExplained(tx, first, before, came)
	if err != nil {
		return nil, err
	}
	from := g.idleFrom(first, before, came)
	if from == 0 {
		return nil, nil
	}

	span := attendance.Span{From: from, Until: first.onTime.Until}
	for _, s := range sh {
		members, err := tx.MembersDuring(s.group, s.Day.Only())
		if err != nil {
			return nil, err
		}
		if hasArrivalOf(before, members) {
			added = withGroup(added, attendance.Outage{GateID: g.ID, Day: s.Day, Span: span, IsIdle: true}, s.group)
		}
	}
	return added, nil
}

// refutesIdle reports whether the people whom an idle outage has missed did check in, at a gate that was offline. It
// ignores notes, so that a later note changes no classmate's attendance code.
func (g Gate) refutesIdle(tx *store.ReadTx, o attendance.Outage, usage *Usage) (isRefuted bool, _ error) {
	sessions, err := readSessions(tx, o.Days())
	if err != nil {
		return false, err
	}
	for _, sh := range shiftsOf(sessions) {
		if !sh.hasOutageIn([]attendance.Outage{o}) {
			continue
		}
		before := g.arrivalsIn(sh[0].previous)
		if len(before) == 0 || g.idleFrom(sh[0], before, usage.arrivedFor(sh[0], tx.Params().Zone)) != 0 {
			return false, nil
		}
		isRefuted = true
	}
	return isRefuted, nil
}

// withoutExplained returns the arrivals of the people who have come to a gate for a session, or are missing there. It
// leaves out people who have leave, other hours or a day off. It keeps those who have checked in by phone, as people do
// at a broken gate.
func withoutExplained(tx *store.ReadTx, s session, all []Scan, came map[uint64]bool) (kept []Scan, _ error) {
	register, err := tx.Register(s.Day.Only())
	if err != nil {
		return nil, err
	}
	for _, a := range all {
		if came[a.UserID] {
			kept = append(kept, a)
			continue
		}
		f, err := register.Schedule(a.UserID)
		if err != nil {
			return nil, err
		}
		leave := f.Leave(s.DatedSession)
		isExcused := leave.Excuse.Code != 0 || leave.LateFrom() > s.LateFrom()
		if !isExcused && slices.Contains(f.Sessions(s.Day), s.Hours) {
			kept = append(kept, a)
		}
	}
	return kept, nil
}

// idleFrom returns the start of the first pause in which the gate was idle, or 0. before contains its arrivals on the
// previous school day, and came the people who have come today, at any gate. Of those who came in the pause on that
// day, over a third must be missing. Otherwise they may only have come earlier, like the passengers of a bus.
func (g Gate) idleFrom(s session, before []Scan, came map[uint64]bool) attendance.Millis {
	for _, pause := range pauses(g.arrivalsIn(s.onTime), s.onTime) {
		if pause.Until-pause.From <= activity.MaxGap {
			continue
		}

		usual, missed := make(map[uint64]bool), make(map[uint64]bool)
		for _, a := range before {
			if !pause.Has(s.likeBefore(a)) {
				continue
			}
			usual[a.UserID] = true
			if !came[a.UserID] {
				missed[a.UserID] = true
			}
		}
		if len(missed) >= minMissed && 3*len(missed) > len(usual) {
			return pause.From
		}
	}
	return 0
}
