package facts

import (
	"reflect"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// Term is the week that applies from a day on, until the next term begins.
type Term struct {
	attendance.Version
	IsSet         bool // false if no schedule applies
	ReplacesClass bool
}

// Terms returns the term that contains a day, and those that follow it. Each differs from the one before, so hours that
// were saved again unchanged begin no term.
func Terms(f *attendance.JudgeInput, from attendance.Day) []Term {
	terms := []Term{{}}
	for _, day := range changeDays(f) {
		before := terms[len(terms)-1]
		term := Term{Version: attendance.Version{Since: before.Since}}
		if v := f.Version(day); v != nil {
			term.Week, term.Breaks = v.Week, v.Breaks
			term.IsSet, term.ReplacesClass = true, f.Assignment(day).ClassWeek == attendance.ReplaceClass
		}
		if reflect.DeepEqual(term, before) {
			continue
		}

		term.Since = day
		if day <= from {
			terms = nil
		}
		terms = append(terms, term)
	}
	return terms
}

// changeDays returns the days on which another week may begin to apply, ascending.
func changeDays(f *attendance.JudgeInput) (days []attendance.Day) {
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

// UsualDay returns the sessions that most school days of the term have. Of equally common ones, the earliest weekday
// wins.
func (t Term) UsualDay() (usual []attendance.Hours) {
	most := 0
	for _, sessions := range t.Week {
		count := 0
		for _, other := range t.Week {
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

// IsForSome reports whether a special day for some groups sets other hours on a day than the site has.
func IsForSome(site *attendance.JudgeInput, day attendance.Day) bool {
	usual, isSpecial := site.Planned(day)
	for _, fact := range site.Entered {
		special, ok := fact.Content.(attendance.SpecialDay)
		if !ok || !special.Days().Has(day) {
			continue
		}
		for _, group := range special.Groups {
			member := *site
			member.Groups = map[uint64]attendance.DaySet{group: {day.Only()}}
			sessions, applies := member.Planned(day)
			if applies && (!isSpecial || !slices.Equal(sessions, usual)) {
				return true
			}
		}
	}
	return false
}

// NextDayOff returns the first day, within a year from one on, that the calendar takes from the site's school days.
func NextDayOff(site *attendance.JudgeInput, from attendance.Day) (day attendance.Day, ok bool) {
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
