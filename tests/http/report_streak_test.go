package http_test

import (
	"regexp"
	"testing"
)

var streakPattern = regexp.MustCompile(`Ani previously absent (\d+) days? in a row`)

// Ani is in class 1 from 1 November and never comes, so she has 18 school days before Monday.
func TestDaysOfAbsenceInARowAreExact(t *testing.T) {
	t.Parallel()
	fix := func(day, fields string) step {
		return enter("POST /corrections", `{"user_id":3,"reason":"x","date":"`+day+`",`+fields+`}`)
	}
	lastYear := func(s school) { // 1 to 6 December 2025 are six school days
		s.must(adminID, "POST /schedules", `{"name":"Lama",`+weekFrom("2025-12-01", usualDay)+`}`)
		s.must(adminID, "POST /assignments", `{"to":"site","schedule_id":2,"since":"2025-12-01"}`)
		s.must(adminID, "POST /groups/2/join", `{"users":[3],"since":"2025-12-01","until":"2025-12-08"}`)
		s.callRolls(2, "2025-12-01", "2025-12-06")
	}
	longBreak := enter("POST /special-days", `{"name":"Libur","first":"2026-11-07","last":"2026-11-22","kind":"off"}`)
	for name, c := range map[string]struct {
		steps []step
		want  string
	}{
		"three weeks":         {nil, "18"},
		"a break of 16 days":  {[]step{longBreak}, "5"},
		"sick in between":     {[]step{fix("2026-11-04", `"code":"sick"`)}, "15"},
		"two sessions absent": {[]step{hoursOn("2026-11-20", splitDay)}, "18"},
		"one of two present": {
			[]step{hoursOn("2026-11-19", splitDay), fix("2026-11-19", `"session":2,"code":"present"`)}, "2",
		},
		"present this morning": {[]step{
			hoursOn(monday, splitDay), gate("in", monday, "06:55"), func(s school) { s.setClock(monday, "14:30") },
		}, ""},
		"another class, a year ago": {[]step{lastYear}, "24"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.callRolls(1, "2026-11-02", "2026-11-21")
			for _, do := range c.steps {
				do(s)
			}
			got := ""
			if found := streakPattern.FindStringSubmatch(wordsOf(s.page(teacherID, "/groups/1"))); found != nil {
				got = found[1]
			}
			if got != c.want {
				t.Errorf("absent %q days in a row, want %q", got, c.want)
			}
		})
	}
}
