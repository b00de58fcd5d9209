package lessons

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

func session(t *testing.T, start, end string) []attendance.Hours {
	t.Helper()
	from, hasFrom := attendance.ParseMinute(start)
	until, hasUntil := attendance.ParseMinute(end)
	if !hasFrom || !hasUntil {
		t.Fatalf("%s to %s is no session", start, end)
	}
	return []attendance.Hours{attendance.NewHours(from, until)}
}

// outline returns the first and the last period.
func outline(all Periods) string {
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprint(all[:1], ", ", all[len(all)-1:])
}

// dayOf returns a day from hours such as "07:00-14:00", with "" for none. Special hours replace the usual ones.
func dayOf(t *testing.T, site, usual, special string) classDay {
	t.Helper()
	parse := func(hours string) []attendance.Hours {
		if start, end, ok := strings.Cut(hours, "-"); ok {
			return session(t, start, end)
		}
		return nil
	}
	return classDay{
		sessions: parse(cmp.Or(special, usual)), isSpecial: special != "",
		usual: attendance.Extent(parse(usual)), site: attendance.Extent(parse(site)),
	}
}

func TestBellsMoveByTheDifferenceOfTheStarts(t *testing.T) {
	const at7, at715 = "07:00-14:00", "07:15-14:00"
	const shift1, shift2 = "07:00-10:00", "10:00-13:00"
	const afternoon, asEntered = "12:45-17:30", "1 07:00-07:40, 8 11:40-12:20"
	morning := Plan{Start: 7 * 60, Length: 40, Count: 8}.Periods()
	withZero := append(Periods{{0, 6*60 + 20, 7 * 60}}, morning...)
	allDay := Plan{Start: 7 * 60, Length: 40, Count: 15, Breaks: map[uint8]attendance.Minute{8: 25}}.Periods()
	shifts := Plan{Start: 7 * 60, Length: 30, Count: 12}.Periods()
	for _, tt := range []struct {
		name, site, usual, special string
		periods                    Periods
		want                       string
	}{
		{"afternoon", at7, afternoon, "", morning, "1 12:45-13:25, 7 16:45-17:25"},
		{"afternoon, no site", "", afternoon, "", morning, "1 12:45-13:25, 7 16:45-17:25"},
		{"afternoon, assembly", "06:45-14:00", afternoon, "", morning, "1 13:00-13:40, 7 17:00-17:30"},
		{"afternoon, last bell near", at7, "11:40-16:00", "", morning, "1 11:40-12:20, 6 15:00-15:40"},
		{"second shift", at7, "10:00-12:30", "", morning, "1 10:00-10:40, 4 12:00-12:30"},
		{"class starts at period 2", at7, "07:40-14:00", "", morning, "1 07:40-08:20, 8 12:20-13:00"},
		{"late start", at7, at7, "09:00-14:15", withZero, "1 09:00-09:40, 8 13:40-14:15"},
		{"early end", at7, at7, shift1, morning, "1 07:00-07:40, 4 09:00-09:40"},
		{"assembly", at7, at7, "06:30-14:00", morning, asEntered},
		{"staff comes earlier", "06:30-15:00", at7, "", morning, asEntered},
		{"staff comes earlier, late start", "06:30-15:00", at7, "08:00-14:00", morning, "1 08:00-08:40, 8 12:40-13:20"},
		{"bell before the start, own end", at715, "07:15-16:00", "", morning, asEntered},
		{"bell before the start, early end", at715, at715, "07:15-11:00", morning, "1 07:00-07:40, 6 10:20-11:00"},
		{"bell before the start, late start", at715, at715, "08:15-14:00", morning, "1 08:00-08:40, 8 12:40-13:20"},
		{"bells long after the start", "05:00-14:00", "05:00-15:00", "", morning, asEntered},
		{"own numbers", at7, afternoon, afternoon, allDay, "9 12:45-13:25, 15 16:45-17:25"},
		{"own numbers end early", at7, afternoon, "", allDay[:13], "1 07:00-07:40, 13 15:25-16:05"},
		{"own numbers before noon", shift1, shift2, "", shifts, "1 07:00-07:30, 12 12:30-13:00"},
		{"own numbers, early end", shift1, shift2, "10:00-12:00", shifts, "7 10:00-10:30, 10 11:30-12:00"},
		{"own numbers, early start", shift1, shift2, "09:00-12:00", shifts, "7 09:00-09:30, 12 11:30-12:00"},
		{"night", at7, "22:00-30:00", "", morning, "1 22:00-22:40, 3 23:20-24:00"},
		{"midnight", at7, "00:10-02:00", "", withZero, "1 00:10-00:50, 3 01:30-02:00"},
		{"no hours", "", "", "", morning, asEntered},
		{"only a period 0", at7, afternoon, "", withZero[:1], ""},
	} {
		if got := outline(dayOf(t, tt.site, tt.usual, tt.special).periods(tt.periods, nil)); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestSpecialBellsRingUnlessThoseOfTheWeekdayAreNearer(t *testing.T) {
	const usual = "07:00-14:00"
	weekday := Plan{Start: 7 * 60, Length: 40, Count: 8}.Periods()
	ramadan := Plan{Start: 8 * 60, Length: 30, Count: 8}.Periods()
	for _, tt := range []struct {
		hours   string
		weekday Periods
		want    string
	}{
		{"", weekday, "1 07:00-07:40, 8 11:40-12:20"},
		{"07:00-11:00", weekday, "1 07:00-07:40, 6 10:20-11:00"},
		{"07:00-11:00", nil, "1 08:00-08:30, 6 10:30-11:00"},
		{"07:30-13:00", weekday, "1 08:00-08:30, 8 11:30-12:00"},
		{"08:00-13:00", weekday, "1 08:00-08:30, 8 11:30-12:00"},
		{"08:30-13:00", weekday, "1 08:30-09:00, 8 12:00-12:30"},
	} {
		if got := outline(dayOf(t, usual, usual, tt.hours).periods(tt.weekday, ramadan)); got != tt.want {
			t.Errorf("special hours %q: %s, want %s", tt.hours, got, tt.want)
		}
	}
}

func (s *school) wantPeriods(group uint64, day attendance.Day, want string) {
	s.T.Helper()
	_, err := s.Caller(teacher).Read(s.T.Context(), cluster.Read{}, func(tx *access.Scope) error {
		tx.MarkChecked()
		periods, err := PeriodsOn(unchecked.Tx(tx), group, day)
		if err != nil {
			return err
		}
		if got := outline(periods); got != want {
			s.T.Errorf("group %d on %s: %s, want %s", group, day, got, want)
		}
		return nil
	})
	s.Must(err)
}

func TestBellsFollowTheHoursOfTheClassOnThatDay(t *testing.T) {
	s := newSchool(t)
	day, afternoon := s.Today(), session(t, "12:45", "17:30")
	s.AddSchedule(class7A, attendance.Week{afternoon, afternoon, afternoon, afternoon, afternoon})
	s.wantPeriods(class7A, day, "1 13:00-13:45, 6 16:45-17:30")
	s.wantPeriods(club, day, "1 13:00-13:45, 6 16:45-17:30")
	s.wantPeriods(class7B, day, "1 07:15-08:00, 8 12:30-13:15")

	ramadan := attendance.SpecialDay{
		Name: "Ramadan", Dates: attendance.Dates{First: day, Last: day + 30}, KeepDaysOff: true,
		Sessions: session(t, "08:00", "13:00"), Ends: attendance.Ends{4: 10 * 60},
	}
	s.Put(ramadan)
	friday := day + attendance.Day(4-day.Weekday()) + week
	s.wantPeriods(class7A, day, "1 13:00-13:45, 6 16:45-17:30")
	s.wantPeriods(class7B, day, "1 08:15-08:45, 8 11:45-12:15")
	s.wantPeriods(class7B, friday, "1 08:15-08:45, 3 09:15-09:45")
	s.wantPeriods(class7B, friday+1, "")

	ramadan.Groups, ramadan.Ends = []uint64{class7A}, attendance.Ends{}
	ramadan.Sessions = session(t, "13:00", "16:00")
	s.Put(ramadan)
	s.wantPeriods(class7A, day, "1 13:15-13:45, 5 15:15-15:45")
}

func TestElectiveFollowsMostOfItsMembersWhoHaveSchool(t *testing.T) {
	s := newSchool(t)
	const inMorning, inAfternoon = "1 07:15-08:00, 8 12:30-13:15", "1 13:00-13:45, 6 16:45-17:30"
	eko := s.AddUser("Eko", attendance.Student)
	class8 := s.AddGroup("8", attendance.Class, []uint64{eko, s.AddUser("Fitri", attendance.Student)})
	choir := s.AddGroup("Paduan suara", attendance.Department, []uint64{ani, eko, eko + 1})
	afternoon := session(t, "12:45", "17:30")
	s.AddSchedule(class8, attendance.Week{afternoon, afternoon, afternoon, afternoon, afternoon})
	dayOff := func(day attendance.Day, classes ...uint64) {
		s.Put(attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: day, Last: day}, Groups: classes})
	}
	dayOff(monday+1, class7A)
	dayOff(monday+2, class8)
	dayOff(monday+3, class7A, class8)

	s.wantPeriods(choir, monday, inAfternoon)
	s.wantPeriods(choir, monday+1, inAfternoon)
	s.wantPeriods(choir, monday+2, inMorning)
	s.wantPeriods(choir, monday+3, "")
}
