package roster

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/schooltest"
)

// schoolWithRoles returns a school with administrators, a teacher and a pupil, and the id of the importing user.
func schoolWithRoles(t *testing.T) (*schooltest.School, uint64) {
	t.Helper()
	const file = "nama,username,peran\nAdi,adi,admin\nBayu,bayu,admin\nGita,gita,guru\nSari,sari,siswa\n"
	s := schooltest.New(t)
	caller := s.AddUser("Operator", attendance.Admin)
	_, err := runImport(s, caller, file, spec{})
	must(t, err)
	return s, caller
}

// rolesIn returns the outcome and the role of each row, and the codes of the warnings.
func rolesIn(r Report) string {
	var all []string
	for _, row := range r.Items {
		all = append(all, cmp.Or(string(row.Code), string(row.Status))+" "+row.Role)
	}
	for _, w := range r.Warnings {
		all = append(all, fmt.Sprintf("%s: %s", w.Text, w.Code))
	}
	return strings.Join(all, ", ")
}

func TestGuessedColumnChoosesOnlyTheRoleOfANewPupilOrTeacher(t *testing.T) {
	const rows = "\nAdi,adi,Guru\nGita,gita,Siswa\nSari,sari,Admin\nNia,nia,Guru\nOki,oki,Admin\nUli,uli,operator\n"
	const want = "unchanged admin, unchanged teacher, unchanged student, created teacher, created student, " +
		"created student, : no_class_column, Oki: not_new_role, Uli: not_new_role"
	s, caller := schoolWithRoles(t)
	for _, title := range []string{"Hak Akses", "Level User", "Level Pengguna", "Jenis Pengguna", "Tipe Pengguna"} {
		r, err := runImport(s, caller, "nama,username,"+title+rows, spec{Options: Options{DryRun: true}})
		must(t, err)
		if got := rolesIn(r); got != want {
			t.Errorf("%s: %s, want %s", title, got, want)
		}
	}
}

func TestStatedRoleBeatsAGuessedColumn(t *testing.T) {
	s, caller := schoolWithRoles(t)
	how := spec{Options: Options{Mapping: Mapping{Role: attendance.Teacher}}}
	r, err := runImport(s, caller, "nama,username,hak akses\nNia,nia,siswa\n", how)
	must(t, err)
	if got := rolesIn(r); got != "created teacher" {
		t.Error(got)
	}
}

func TestEachChangeOfAdministratorsIsReportedAndMustHaveBeenPreviewed(t *testing.T) {
	const file = "nama,username,level\nAdi,adi,guru\nGita,gita,admin\nNia,nia,admin\n"
	s, caller := schoolWithRoles(t)
	shown, err := runImport(s, caller, file, spec{Options: Options{DryRun: true}})
	must(t, err)
	const warnings = "Adi: loses_admin, Gita: gains_admin, Nia: gains_admin"
	if got := rolesIn(shown); got != "updated teacher, updated admin, created admin, "+warnings {
		t.Fatalf("the dry run reports %s", got)
	}

	// Bayu has lost the role since the preview, so the file would now make him an administrator again.
	preview, err := runJob(s, caller, file+"Bayu,bayu,admin\n", spec{Options: Options{DryRun: true, KeepFile: true}})
	must(t, err)
	s.Do(attendance.PutUser{UserID: preview.Items[3].ID, Role: attendance.Teacher})
	how := spec{Options: Options{Accepted: preview.Needs}, Plan: preview.Plan, Confirmed: &classlist.Confirmation{}}
	how.Secret = []byte("second")
	r, err := runJob(s, caller, file+"Bayu,bayu,admin\n", how)
	must(t, err)
	if !r.IsOutdated || !r.DryRun || len(r.AdminChanges()) != 4 || fmt.Sprint(r.Needs) != "[admins]" {
		t.Errorf("the import reports %+v", r)
	}
}
