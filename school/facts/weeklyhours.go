package facts

import (
	"reflect"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file summarizes schedules for display, such as "07:00 to 14:15, and from 1 March 07:30 to 12:00". Its input, an
// attendance.EvalInput, contains the schedules and special days (days off, or days with other hours) of one person or
// of the whole school, the site.

// WeeklyHours contains the hours of each weekday that apply from the day Since until the hours change again.
type WeeklyHours struct {
	attendance.Version
	IsSet         bool // false if no schedule applies
	ReplacesClass bool // the hours override those of the person's class, as for a work placement
}

// WeeklyHoursFrom returns the weekly hours that apply on a day, followed by each later change. Hours that were saved
// again unchanged do not count as a change.
func WeeklyHoursFrom(f *attendance.EvalInput, from attendance.Day) []WeeklyHours {
	all := []WeeklyHours{{}} // Before the first change, no schedule applies.
	for _, day := range changeDays(f) {
		before := all[len(all)-1]
		hours := WeeklyHours{Version: attendance.Version{Since: before.Since}} // so that only the hours can differ
		if v := f.Version(day); v != nil {
			hours.Week, hours.Breaks = v.Week, v.Breaks
			hours.IsSet, hours.ReplacesClass = true, f.Assignment(day).ClassWeek == attendance.ReplaceClass
		}
		if reflect.DeepEqual(hours, before) {
			continue
		}

		hours.Since = day
		if day <= from {
			all = nil // These hours supersede the earlier ones on the day from.
		}
		all = append(all, hours)
	}
	return all
}

// changeDays returns the days on which another week may begin to apply, ascending.
func changeDays(f *attendance.EvalInput) (days []attendance.Day) {
	for _, fact := range f.Entered {
		switch c := fact.Content.(type) {
		case attendance.Assignment:
			days = append(days, c.Since, c.Until)
		case attendance.Schedule:
			for _, v := range c.Versions {
				days = append(days, v.Since)
			}
		}
	}
	slices.Sort(days)
	return slices.DeleteFunc(slices.Compact(days), func(day attendance.Day) bool { return day == attendance.Forever })
}

// UsualDay returns the sessions that most school days of the week have. Of equally common ones, the earliest weekday
// wins.
func (h WeeklyHours) UsualDay() (usual []attendance.Hours) {
	most := 0
	for _, sessions := range h.Week {
		count := 0
		for _, other := range h.Week {
			if len(other) > 0 && slices.Equal(sessions, other) {
				count++
			}
		}
		if count > most {
			usual, most = sessions, count
		}
	}
	return usual
}

// IsForSome reports whether, on a day, a special day that is limited to some groups applies to one of them and differs
// from the site's own special day. If the site has an ordinary day, any special day of a group counts.
func IsForSome(site *attendance.EvalInput, day attendance.Day) bool {
	usual, isSpecial := site.Planned(day)
	for _, fact := range site.Entered {
		special, ok := fact.Content.(attendance.SpecialDay)
		if !ok || !special.Days().Has(day) {
			continue
		}
		for _, group := range special.Groups {
			sessions, applies := MemberOf(site, group).Planned(day)
			if applies && (!isSpecial || !slices.Equal(sessions, usual)) {
				return true
			}
		}
	}
	return false
}

// MemberOf returns the site's data as it applies to an imaginary person who is in one group only, and has no individual
// hours.
func MemberOf(site *attendance.EvalInput, group uint64) *attendance.EvalInput {
	member := *site
	member.Groups = map[uint64]attendance.DaySet{group: {attendance.Always()}}
	return &member
}

// NextDayOff returns the first day, in the year that begins at from, on which a special day cancels school for the
// whole site. It skips weekdays that are free anyway.
func NextDayOff(site *attendance.EvalInput, from attendance.Day) (day attendance.Day, ok bool) {
	for day := from; day < from+attendance.MaxDates; day++ {
		if sessions, isSpecial := site.Planned(day); !isSpecial || len(sessions) > 0 {
			continue
		}
		if v := site.Version(day); v == nil || len(v.Week[day.Weekday()]) > 0 {
			return day, true
		}
	}
	return 0, false
}
