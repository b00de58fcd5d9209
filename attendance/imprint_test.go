package attendance_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestTypedPrincipalIsRecognisedByNIPOrElseByName(t *testing.T) {
	typed := attendance.Label{Name: "Dra. SITI Aminah, M.Pd.", NIP: "1970 01"}
	for _, c := range []struct {
		name, nip string
		role      attendance.Role
		want      bool
	}{
		{"Siti Aminah", "", attendance.Teacher, true},
		{"Bu Kepala", "197001", attendance.Admin, true},
		{"Siti Aminah", "198002", attendance.Teacher, false},
		{"Hj Siti Aminah S.Pd", "", attendance.Teacher, true},
		{"Siti", "", attendance.Teacher, false},
		{"Aminah", "", attendance.Teacher, false},
		{"Siti Amin", "", attendance.Teacher, false},
		{"Siti Aminah", "", attendance.Student, false},
	} {
		if got := typed.IsTypedFor(attendance.User{Name: c.name, NIP: c.nip, Role: c.role}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
