package lessons

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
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

func TestPeriodsStayWithinTheSession(t *testing.T) {
	morning := Plan{Start: 7 * 60, Length: 40, Count: 8}.Periods()
	withZero := append(Periods{{0, 6*60 + 20, 7 * 60}}, morning...)
	allDay := Plan{Start: 7 * 60, Length: 40, Count: 15, Breaks: map[uint8]attendance.Minute{8: 25}}.Periods()
	for _, tt := range []struct {
		name, start, end string
		periods          Periods
		want             string
	}{
		{"afternoon", "12:45", "17:30", morning, "1 12:45-13:25, 7 16:45-17:25"},
		{"second shift", "10:00", "12:30", morning, "1 10:00-10:40, 4 12:00-12:30"},
		{"late start", "09:00", "14:15", withZero, "1 09:00-09:40, 8 13:40-14:15"},
		{"early end", "07:00", "10:00", morning, "1 07:00-07:40, 4 09:00-09:40"},
		{"assembly", "06:30", "14:00", morning, "1 07:00-07:40, 8 11:40-12:20"},
		{"own numbers", "12:45", "17:30", allDay, "9 12:45-13:25, 15 16:45-17:25"},
		{"night", "22:00", "30:00", morning, "1 22:00-22:40, 3 23:20-24:00"},
		{"midnight", "00:10", "02:00", withZero, "1 00:10-00:50, 3 01:30-02:00"},
	} {
		if got := outline(tt.periods.within(session(t, tt.start, tt.end))); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func (s *school) wantPeriods(group uint64, day attendance.Day, want string) {
	s.T.Helper()
	_, err := s.Caller(teacher).Read(s.T.Context(), cluster.Read{}, func(tx *access.Scope) error {
		tx.MarkChecked()
		periods, err := PeriodsOn(tx.ReadTx, group, day)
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
	s.wantPeriods(class7A, day, "1 12:45-13:30, 6 16:30-17:15")
	s.wantPeriods(club, day, "1 12:45-13:30, 6 16:30-17:15")
	s.wantPeriods(class7B, day, "1 07:15-08:00, 8 12:30-13:15")

	ramadan := attendance.SpecialDay{
		Name: "Ramadan", Dates: attendance.Dates{First: day, Last: day + 30}, KeepDaysOff: true,
		Sessions: session(t, "08:00", "13:00"), Ends: attendance.Ends{4: 10 * 60},
	}
	s.Put(ramadan)
	friday := day + attendance.Day(4-day.Weekday()) + week
	s.wantPeriods(class7A, day, "1 12:45-13:30, 6 16:30-17:15")
	s.wantPeriods(class7B, day, "1 08:00-08:30, 8 11:30-12:00")
	s.wantPeriods(class7B, friday, "1 08:00-08:30, 4 09:30-10:00")
	s.wantPeriods(class7B, friday+1, "")

	ramadan.Groups, ramadan.Ends = []uint64{class7A}, attendance.Ends{}
	ramadan.Sessions = session(t, "13:00", "16:00")
	s.Put(ramadan)
	s.wantPeriods(class7A, day, "1 13:00-13:30, 6 15:30-16:00")
}
