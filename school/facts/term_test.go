package facts

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestNextDayOffTakesASchoolDayFromEveryone(t *testing.T) {
	t.Parallel()
	const monday attendance.Day = 20_780
	off := func(first, last attendance.Day, groups ...uint64) attendance.Fact {
		dates := attendance.Dates{First: monday + first, Last: monday + last}
		return attendance.Fact{Content: attendance.SpecialDay{Dates: dates, Groups: groups}}
	}
	site := attendance.EvalInput{Entered: []attendance.Fact{
		{ID: 1, Content: NewSiteSchedule(attendance.Version{Since: monday, Week: UsualWeek()})},
		{Content: SiteAssignment(1)},
		off(1, 1, 7), // of one class
		off(5, 8),    // from Saturday to Tuesday
	}}

	for from, want := range map[attendance.Day]attendance.Day{
		monday: monday + 7, monday + 8: monday + 8, monday + 9: 0,
	} {
		if got, ok := NextDayOff(&site, from); got != want || ok != (want != 0) {
			t.Errorf("from %v: %v, %t; want %v", from, got, ok, want)
		}
	}
}
