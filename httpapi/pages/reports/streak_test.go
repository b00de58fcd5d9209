package reports_test

import (
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

var streakPattern = regexp.MustCompile(`Ani previously absent (\d+) days? in a row`)

// Ani is in class 1 from 1 November and never comes, so she has 18 school days before Monday.
func TestDaysOfAbsenceInARowAreExact(t *testing.T) {
	t.Parallel()
	fix := func(day, fields string) world.Step {
		return world.Enter("POST /corrections", `{"user_id":3,"reason":"x","date":"`+day+`",`+fields+`}`)
	}
	lastYear := func(s world.School) { // 1 to 6 December 2025 are six school days
		s.Must(world.AdminID, "POST /schedules", `{"name":"Lama",`+world.WeekFrom("2025-12-01", world.UsualDay)+`}`)
		s.Must(world.AdminID, "POST /assignments", `{"to":"site","schedule_id":2,"since":"2025-12-01"}`)
		s.Must(world.AdminID, "POST /groups/2/join", `{"users":[3],"since":"2025-12-01","until":"2025-12-08"}`)
		s.CallRolls(2, "2025-12-01", "2025-12-06")
	}
	longBreak := world.Enter("POST /special-days",
		`{"name":"Libur","first":"2026-11-07","last":"2026-11-22","kind":"off"}`)
	for name, c := range map[string]struct {
		steps []world.Step
		want  string
	}{
		"three weeks":         {nil, "18"},
		"a break of 16 days":  {[]world.Step{longBreak}, "5"},
		"sick in between":     {[]world.Step{fix("2026-11-04", `"code":"sick"`)}, "15"},
		"two sessions absent": {[]world.Step{world.HoursOn("2026-11-20", world.SplitDay)}, "18"},
		"one of two present": {
			[]world.Step{
				world.HoursOn("2026-11-19", world.SplitDay), fix("2026-11-19", `"session":2,"code":"present"`),
			}, "2",
		},
		"present this morning": {[]world.Step{
			world.HoursOn(world.Monday, world.SplitDay), world.Gate("in", world.Monday, "06:55"),
			func(s world.School) { s.SetClock(world.Monday, "14:30") },
		}, ""},
		"another class, a year ago": {[]world.Step{lastYear}, "24"},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewSchool(t)
			s.CallRolls(1, "2026-11-02", "2026-11-21")
			for _, do := range c.steps {
				do(s)
			}
			got := ""
			if found := streakPattern.FindStringSubmatch(world.WordsOf(s.Page(world.TeacherID,
				"/groups/1"))); found != nil {
				got = found[1]
			}
			if got != c.want {
				t.Errorf("absent %q days in a row, want %q", got, c.want)
			}
		})
	}
}
