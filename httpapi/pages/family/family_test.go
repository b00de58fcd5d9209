package family_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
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
