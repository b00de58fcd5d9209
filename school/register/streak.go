package register

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A class list shows for how long each missing pupil has been away, as in "absent for 3 days". This file counts those
// streaks and caches them. The running session is the current one.

// firstBatchDays is the number of days that AbsentDays reads first. Most streaks end within them.
const firstBatchDays = 7

// streak counts a person's consecutive days of absence, going backwards from a given day.
type streak struct {
	floor attendance.Day // the person has no attendance code before it
	days  int
	ended bool // a day with another attendance code was reached

	needsClass bool // an earlier day has an absence, which counts only if the class's attendance was taken
}

// AbsentDays returns, for each missing member, the number of consecutive school days of absence before the day of the
// running session. It skips any number of days on which there was no school, the member had no class, or attendance was
// not taken. A session with any other attendance code ends the streak, even on the day of the running session. The
// result omits people whose earlier days the caller may not see.
func (r *Rolls) AbsentDays(s *access.Scope, roll Roll) (map[uint64]int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.follow(unchecked.Tx(s), cacheKeyOf(unchecked.Tx(s), s.Today())); err != nil {
		return nil, err
	}
	register, err := unchecked.Tx(s).Register(s.Today().Only())
	if err != nil {
		return nil, err
	}

	// Take the streaks that are still valid from the cache, and collect the other members by the day of their session.
	all, seq := make(map[uint64]int), s.Meta().Seq
	uncached := make(map[attendance.Day][]Member)
	for _, m := range roll.Members {
		if !m.Missing() || !s.ToView(firstDays(m.Session.Day)).Sees(m.ID) {
			continue
		}
		old, isKept := r.streaks[m.ID]
		changed := max(r.changes.all, r.changes.users[m.ID])
		// Such a streak also depends on the classmates' earlier days. In a school with overnight sessions, even today's
		// arrivals can change those days, so the cache is not used.
		if old.needsClass {
			changed, isKept = max(changed, r.changes.earlier), !register.HasNights()
		}
		if isKept && old.steady == m.steady && changed <= min(old.seq, seq) {
			all[m.ID] = old.days
		} else {
			uncached[m.Session.Day] = append(uncached[m.Session.Day], m)
		}
	}
	for day, members := range uncached {
		streaks, err := absentDaysBefore(s, members, day)
		if err != nil {
			return nil, err
		}
		for _, m := range members {
			k := streaks[m.ID]
			all[m.ID], r.streaks[m.ID] = k.days, keptStreak{seq, m.steady, *k}
		}
	}
	return all, nil
}

// keptStreak is a cached result of AbsentDays. It is valid as long as the cached member for which it was counted.
type keptStreak struct {
	seq    uint64
	steady attendance.Span
	streak
}

// firstDays returns the days that AbsentDays reads first.
func firstDays(day attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: day + 1 - firstBatchDays, Until: day + 1}
}

// absentDaysBefore counts the streak of each member, going backwards from day. The result is keyed by user id.
func absentDaysBefore(s *access.Scope, members []Member, day attendance.Day) (map[uint64]*streak, error) {
	streaks := make(map[uint64]*streak)
	for _, m := range members {
		floor, err := firstDayInAGroup(unchecked.Tx(s), m.ID, day)
		if err != nil {
			return nil, err
		}
		streaks[m.ID] = &streak{floor: floor}
	}

	// Each round reads twice as many days, so the cost follows the length of a streak.
	days, open := firstDays(day), slices.Sorted(maps.Keys(streaks))
	for len(open) > 0 {
		all, err := unchecked.Tx(s).Turnouts(days, s.Now()).Codes(open)
		if err != nil {
			return nil, err
		}
		for _, j := range all {
			streaks[j.User.ID].extend(j.Codes, days, day)
		}
		open = slices.DeleteFunc(open, func(id uint64) bool {
			k := streaks[id]
			return k.ended || k.floor >= days.Since
		})
		days = attendance.DayRange{Since: days.Since - attendance.Day(2*days.Len()), Until: days.Since}
	}
	return streaks, nil
}

// extend continues the count through the attendance codes of earlier days. Today can end it, and does not count.
func (k *streak) extend(codes []attendance.DayCodes, days attendance.DayRange, today attendance.Day) {
	for day := days.Until - 1; day >= max(days.Since, k.floor) && !k.ended; day-- {
		var t attendance.Totals
		t.Add(codes[day-days.Since])
		// The streak ends on a day with a session that counts and is not an absence.
		k.ended = t.SchoolDays() > t[attendance.Absent]
		if day == today {
			continue
		}

		k.needsClass = k.needsClass || t[attendance.Absent]+t[attendance.Unknown] > 0
		if t[attendance.Absent] == attendance.WholeDay {
			k.days++
		}
	}
}

// firstDayInAGroup returns the first day on which a user was a member of any group, or today if that is earlier.
func firstDayInAGroup(tx *store.ReadTx, user uint64, today attendance.Day) (attendance.Day, error) {
	first := today
	all, err := tx.MembershipsOf(user)
	if err != nil {
		return 0, err
	}
	for _, m := range all {
		if m.Part == store.Member && len(m.Days) > 0 {
			first = min(first, m.Days[0].Since)
		}
	}
	return first, nil
}
