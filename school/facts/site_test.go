package facts

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
)

// afterSetup adds the default hours from today on, as the setup does, and returns an administrator.
func afterSetup(s *schooltest.School) (admin uint64) {
	schedule := s.Put(NewSiteSchedule(attendance.Version{Since: s.Today(), Week: UsualWeek()}))
	s.Put(SiteAssignment(schedule.ID))
	return s.AddUser("Admin", attendance.Admin)
}

func halfPastSeven(since attendance.Day) attendance.Version {
	day := []attendance.Hours{attendance.NewHours(7*60+30, 14*60)}
	return attendance.Version{Since: since, Week: attendance.Week{day, day, day, day, day, day}}
}

// wantVersions compares the site's versions, each as its distance from the first Monday and its start.
func wantVersions(s *schooltest.School, admin uint64, want string) {
	s.T.Helper()
	schedule, err := schooltest.Read(s, admin, func(scope *access.Scope) (attendance.Schedule, error) {
		_, schedule, err := SiteSchedule(scope, scope.Today())
		return schedule, err
	})
	s.Must(err)
	var got []string
	for _, v := range schedule.Versions {
		got = append(got, fmt.Sprintf("%d %s", v.Since-firstMonday, v.Week[0][0].Start))
	}
	if fmt.Sprint(got) != want {
		s.T.Errorf("versions %v, want %s", got, want)
	}
}

func TestFirstSavedHoursReplaceTheDefault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := afterSetup(s)
		caller, hers := s.Caller(admin), halfPastSeven(firstMonday-7)
		inject(func() { _, _ = SetSiteWeek(s.T.Context(), caller, "key", hers) }) // The retry completes it.

		days, err := SetSiteWeek(s.T.Context(), caller, "key", hers)
		if err != nil || days != hers.Since.Onwards() {
			s.T.Errorf("the hours apply on %v: %v", days, err)
		}
		wantVersions(s, admin, "[-7 07:30]")
	})
}

func TestEarlierDaysKeepTheDefaultAndSavedHoursEndEarlierOnes(t *testing.T) {
	t.Parallel()
	s := schooltest.New(t)
	admin := afterSetup(s)
	_, err := SetSiteWeek(t.Context(), s.Caller(admin), "first", halfPastSeven(firstMonday+7))
	s.Must(err)
	wantVersions(s, admin, "[0 07:00 7 07:30]")

	days, err := SetSiteWeek(t.Context(), s.Caller(admin), "second", halfPastSeven(firstMonday+2))
	if want := (attendance.DayRange{Since: firstMonday + 2, Until: firstMonday + 7}); err != nil || days != want {
		t.Errorf("the hours apply on %v, want %v: %v", days, want, err)
	}
}
