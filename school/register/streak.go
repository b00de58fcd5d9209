package register

import (
	"maps"
	"slices"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/store"
)

// firstLook is the number of days that AbsentDays reads first. Most streaks end within them.
const firstLook = 7

// streak counts a person's days of absence, from a day backwards.
type streak struct {
	user  uint64
	floor attendance.Day // the person has no letter before it
	days  int
	ended bool
}

// AbsentDays returns on how many school days in a row each missing member was absent before the day of their running
// session. Days without school or without a class are skipped, however many. Any session with another letter ends the
// row, also one on that day itself. The result lacks the people whose earlier days the caller may not see.
func AbsentDays(s *access.Scope, roll Roll) (map[uint64]int, error) {
	byDay := make(map[attendance.Day][]Member)
	for _, m := range roll.Members {
		byDay[m.Session.Day] = append(byDay[m.Session.Day], m)
	}
	all := make(map[uint64]int)
	for day, members := range byDay {
		counts, err := absentDaysBefore(s, members, day)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, counts)
	}
	return all, nil
}

func absentDaysBefore(s *access.Scope, members []Member, day attendance.Day) (map[uint64]int, error) {
	days := attendance.Period{Since: day + 1 - firstLook, Until: day + 1}
	var open []*streak
	for _, m := range members {
		if !m.Missing() || !s.ToView(days).Sees(m.ID) {
			continue
		}
		floor, err := firstDayInAGroup(s.ReadTx, m.ID, day)
		if err != nil {
			return nil, err
		}
		open = append(open, &streak{user: m.ID, floor: floor})
	}

	// Each round reads twice as many days, so the cost follows the length of a streak.
	counts := make(map[uint64]int)
	for len(open) > 0 {
		register, err := s.Register(days)
		if err != nil {
			return nil, err
		}
		register.LettersOnly = true
		for _, k := range open {
			_, facts, err := register.Read(k.user)
			if err != nil {
				return nil, err
			}
			k.extend(facts, days, day, s.Now())
			counts[k.user] = k.days
		}
		open = slices.DeleteFunc(open, func(k *streak) bool { return k.ended || k.floor >= days.Since })
		days = attendance.Period{Since: days.Since - attendance.Day(2*days.Len()), Until: days.Since}
	}
	return counts, nil
}

// extend continues the count through earlier days. Today can end it, and does not count.
func (k *streak) extend(f attendance.Facts, days attendance.Period, today attendance.Day, now attendance.Millis) {
	for day := days.Until - 1; day >= max(days.Since, k.floor) && !k.ended; day-- {
		var t attendance.Totals
		t.Add(attendance.Judge(f, day, now).Letters())
		k.ended = t.SchoolDays() > t[attendance.Absent]
		if day < today && t[attendance.Absent] == attendance.WholeDay {
			k.days++
		}
	}
}

// firstDayInAGroup returns the first day on which a user was a member of any group, or today if that is earlier.
func firstDayInAGroup(tx *store.ReadTx, user uint64, today attendance.Day) (attendance.Day, error) {
	first := today
	all, err := tx.MembershipsOf(user)
	for _, m := range all {
		if m.Part == store.Member && len(m.Periods) > 0 {
			first = min(first, m.Periods[0].Since)
		}
	}
	return first, err
}
