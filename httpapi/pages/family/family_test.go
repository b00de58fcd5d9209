package family_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestGuardianSeesTheChildsComingDaysOffAndSpecialHours(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	for _, entry := range []string{
		`"name":"Di rumah","kind":"off","first":"2026-11-24","last":"2026-11-26","groups":[1]`,
		`"name":"Ujian","kind":"hours","first":"2026-11-25","sessions":[{"start":"07:00","end":"11:00"}],"groups":[1]`,
		`"name":"Kelas lain","kind":"off","first":"2026-11-27","groups":[2]`,
		`"name":"Semester","kind":"off","first":"2026-12-07","last":"2026-12-19"`,
		`"name":"Natal","kind":"off","first":"2026-12-25"`,
	} {
		s.Must(world.AdminID, "POST /special-days", "{"+entry+"}")
	}

	want := strings.Join([]string{
		"Tuesday, 24 November 2026 Di rumah · No school",
		"Wednesday, 25 November 2026 Ujian · starts 07:00, ends 11:00",
		"Thursday, 26 November 2026 Di rumah · No school",
		"Monday, 7 December 2026 – Saturday, 19 December 2026 Semester · No school",
	}, " ")
	for _, path := range []string{world.AnisPage, "/family"} {
		world.WantNone(t, mother.Open(path, http.StatusOK, want), "Kelas lain", "Natal")
	}
}

func TestApprovedRequestNamesTheDaysOnWhichAnotherCodeCounts(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	counts := texttest.Phrase(t, "family.overruled", "what counts is")
	mother.Post(world.AnisReport, world.Tiles("sick", world.Monday, world.Tuesday), http.StatusOK)
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	world.WantNone(t, mother.Open(world.AnisPage, http.StatusOK, "Sick · approved"), counts)

	for code, name := range map[string]string{"present": "Present", "absent": "Absent", "excused": "Excused"} {
		world.Correct(`"code":"` + code + `"`)(s)
		for _, path := range []string{world.AnisPage, "/family"} {
			page := mother.Open(path, http.StatusOK, "On 23 Nov 2026, what counts is: "+name+".")
			if n := strings.Count(page, counts); n != 1 {
				t.Errorf("%s names %d days, want only Monday", path, n)
			}
		}
	}
}

func TestLeaveForSomeHoursIsNotOverruledByAttendance(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	s.CheckInAt("06:50", world.AniID, "in")
	mother.Post(world.AnisReport, world.Tiles("excused", world.Monday)+"&from=11:00&until=12:00", http.StatusOK)
	s.Must(world.TeacherID, "PATCH /notes/1", `{"state":"approved"}`)
	world.WantNone(t, mother.Open(world.AnisPage, http.StatusOK, "Present", "· approved"),
		texttest.Phrase(t, "family.overruled", "what counts is"))
}
