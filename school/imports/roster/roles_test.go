package roster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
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

// The import applies from next week, but the role changes today. Sari also has a planned move to 8A.
func TestPupilWhoJoinsTheStaffLeavesHerClasses(t *testing.T) {
	const asPupil, asStaff = "nama,username,kelas\nSari,sari,", "nama,username,peran\nSari,sari,guru\n"
	const today = schooltest.Monday + 2
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := s.AddUser("Admin", attendance.Admin)
		_, err := runImport(s, admin, asPupil+"7A", spec{Secret: []byte("first")})
		s.Must(err)
		_, err = runImport(s, admin, asPupil+"8A", spec{Options: Options{On: today + 20}, Secret: []byte("second")})
		s.Must(err)
		s.At(today, "06:00")

		shown, err := runImport(s, admin, asStaff, spec{Options: Options{DryRun: true, On: today + 7}})
		s.Must(err)
		sari := shown.Items[0]
		if sari.Status != Moved || sari.OldClass != "7A" || sari.Class != "" {
			s.T.Errorf("the dry run reports %+v", sari)
		}

		how := spec{Options: Options{On: today + 7}, Secret: []byte("third")}
		inject(func() { _, err = runImport(s, admin, asStaff, how) })
		if err != nil {
			_, err = runImport(s, admin, asStaff, how)
			s.Must(err)
		}
		var classes []attendance.DayRange
		_, err = s.Caller(admin).Read(s.T.Context(), access.Strong, func(tx *access.Scope) error {
			all, err := tx.MembershipsOf(sari.ID)
			if err != nil {
				return err
			}
			for _, m := range all {
				classes = append(classes, m.Days...)
			}
			return nil
		})
		s.Must(err)
		if !slices.Equal(classes, []attendance.DayRange{{Since: schooltest.Monday, Until: today}}) {
			s.T.Errorf("Sari is in a class on %v", classes)
		}
	})
}
