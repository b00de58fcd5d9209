package gates

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/store"
)

// This file contains the rule that turns a gate's downtime into outages.

// arrivalSpread is how much earlier than her classmates a pupil may come. A gate that sleeps from 05:40 to 06:10, after
// the caretaker's scan, has missed no class that comes from 06:45 on.
const arrivalSpread attendance.Millis = 30 * 60_000

// session is a session of a group, by the group's timetable.
type session struct {
	group uint64
	attendance.DatedSession

	onTime attendance.Span // such as 05:30 to 07:11
	// previous is onTime for the session with the same number on the last day that had one. It is zero if there is no
	// such day within MaxHoliday.
	previous attendance.Span
}

// readSessions returns the sessions of all groups on the given days.
func readSessions(tx *store.ReadTx, days attendance.DayRange) (all []session, _ error) {
	groups, err := tx.GroupsDuring(days)
	if err != nil {
		return nil, err
	}
	known := attendance.DayRange{Since: days.Since - MaxHoliday, Until: days.Until}
	f, err := tx.SiteFacts(known)
	if err != nil {
		return nil, err
	}

	for _, g := range groups {
		f.Groups = map[uint64]attendance.DaySet{g.ID: {known}} // f is now a person who is only in this group.
		for day := days.Since; day < days.Until; day++ {
			for i, hours := range f.Timetable(day) {
				s := attendance.DatedSession{Day: day, Number: uint8(i + 1), Hours: hours}
				all = append(all, session{g.ID, s, s.OnTime(f.Zone), previousOnTime(&f, s)})
			}
		}
	}
	return all, nil
}

func previousOnTime(f *attendance.EvalInput, s attendance.DatedSession) attendance.Span {
	for day := s.Day - 1; day >= s.Day-MaxHoliday; day-- {
		if hours := f.Timetable(day); len(hours) >= int(s.Number) {
			return attendance.DatedSession{Day: day, Hours: hours[s.Number-1]}.OnTime(f.Zone)
		}
	}
	return attendance.Span{}
}

// missedFrom returns the time from which a session's group has missed the gate because of some downtime, or 0. That
// happens in three ways:
//
//   - The gate records the arrival of a member, and then fails before 07:11.
//   - The gate records another scan, and is then down less than arrivalSpread before the first member comes to it,
//     today or on the previous school day. That scan may be a check-out, as from a pupil who presses the wrong button.
//   - The gate has no scan, and is down at the time by which half of its arrivals had come on the previous school day.
//     A gate that is switched on every morning is in service by then.
func (g Gate) missedFrom(tx *store.ReadTx, s session, down attendance.Span) (attendance.Millis, error) {
	if !down.Overlaps(s.onTime) {
		return 0, nil
	}

	from := max(down.From, s.onTime.From)
	// The witnesses are the arrivals that show who would have used the gate.
	untilDown := attendance.Span{From: s.onTime.From, Until: down.From + 1}
	witnesses := slices.Concat(g.arrivalsIn(untilDown), within(g.held.arrivals, s.onTime))
	if len(witnesses) > 0 || len(g.departures.in(untilDown)) > 0 {
		witnesses = append(witnesses, g.arrivalsSoonAfter(s, down)...)
	} else {
		witnesses = g.arrivalsIn(s.previous)
		if len(witnesses) == 0 {
			return 0, nil
		}
		from = s.likeBefore(witnesses[len(witnesses)/2])
		if !down.Has(from) {
			return 0, nil
		}
	}

	members, err := tx.MembersDuring(s.group, s.Day.Only())
	if err != nil || !hasArrivalOf(witnesses, members) {
		return 0, err
	}
	return from, nil
}

// arrivalsSoonAfter returns today's arrivals in the arrivalSpread after some downtime, and those of the previous school
// day up to the end of that spread.
func (g Gate) arrivalsSoonAfter(s session, down attendance.Span) []Scan {
	soon := down.Until + arrivalSpread
	today := g.arrivalsIn(attendance.Span{From: down.Until, Until: min(soon, s.onTime.Until)})
	before := slices.DeleteFunc(g.arrivalsIn(s.previous), func(a Scan) bool { return s.likeBefore(a) >= soon })
	return append(today, before...)
}

// hasOutageIn reports whether one of the outages concerns the session.
func (s session) hasOutageIn(outages []attendance.Outage) bool {
	return slices.ContainsFunc(outages, func(o attendance.Outage) bool {
		return o.Overlaps(s.onTime) && slices.Contains(o.Groups, s.group)
	})
}

// cutOff returns the time from which a missing member is absent, such as 08:00.
func (s session) cutOff(z attendance.Zone) attendance.Millis { return z.At(s.Day, s.AbsentFrom) }

// likeBefore returns the time in the session that corresponds to an arrival in s.previous. It counts back from the end
// of the tolerance, because school may start at another time.
func (s session) likeBefore(a Scan) attendance.Millis {
	return max(s.onTime.From, s.onTime.Until-(s.previous.Until-a.At))
}

// newOutages returns the outages that follow from the gate's downtime, and are missing from stored. Groups that have
// missed the gate in the same span share an outage.
func (g Gate) newOutages(
	tx *store.ReadTx, sessions []session, downtime []attendance.Span, stored []attendance.Outage,
) (added []attendance.Outage, _ error) {
	for _, s := range sessions {
		for _, down := range downtime {
			if s.hasOutageIn(stored) || s.hasOutageIn(added) {
				break
			}
			from, err := g.missedFrom(tx, s, down)
			if err != nil {
				return nil, err
			}
			if from != 0 {
				span := attendance.Span{From: from, Until: s.onTime.Until}
				added = withGroup(added, attendance.Outage{GateID: g.ID, Day: s.Day, Span: span}, s.group)
			}
		}
	}
	return added, nil
}

// withGroup adds a group to the outage in all that has the day and the span of o, or else appends o for that group.
func withGroup(all []attendance.Outage, o attendance.Outage, group uint64) []attendance.Outage {
	i := slices.IndexFunc(all, func(other attendance.Outage) bool {
		return other.Day == o.Day && other.Span == o.Span && len(other.Groups) < attendance.MaxOutageGroups
	})
	if i < 0 {
		all = append(all, o)
		i = len(all) - 1
	}
	all[i].Groups = attendance.Union(all[i].Groups, []uint64{group})
	return all
}

// returnedFor is how long after a machine's return the lack of a handshake counts as evidence. Only one node hears the
// handshake, and that node may be replaced later.
const returnedFor attendance.Millis = 60 * 60_000

// refutes reports whether the gate is known to have worked during a stored outage, and has delivered its check-ins.
// accepted contains the machines' lines that an administrator has accepted.
func (g Gate) refutes(o attendance.Outage, downtime []attendance.Span, accepted Traffic, now attendance.Millis) bool {
	if !g.Runs.Knows(o.From) || slices.ContainsFunc(downtime, o.Overlaps) {
		return false
	}
	if g.Scope != attendance.MachineScope {
		return g.IsCaughtUp()
	}

	// A line is made shortly before its receipt, with which the outage of held lines begins.
	isAccepted := len(accepted.arrivalsIn(attendance.Span{From: o.From - activity.MaxGap, Until: o.Until})) > 0
	next := slices.IndexFunc(g.Runs, func(r activity.Run) bool { return r.From > o.From })
	hasReturned := next >= 0 && now-g.Runs[next].From < returnedFor && g.IsCaughtUp()
	return isAccepted || hasReturned || g.Filed > o.Until
}
