package lesson_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestNonTeachingStaffHaveNoLessons(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Want(s.Teach(`"date":"2026-11-16","present":[3,4]`), http.StatusCreated, "")
	s.SetNonTeaching(world.SubjectTeacherID, true)

	s.Want(s.Teach(`"present":[3,4]`), http.StatusForbidden, "forbidden")
	s.Want(s.Teach(`"present":[3,4],"as_roll":true`), http.StatusForbidden, "forbidden")
	s.Want(s.Send(world.SubjectTeacherID, "DELETE /lessons/1", ""), http.StatusForbidden, "forbidden")
	for _, path := range []string{"/teaching/journal", world.NewMaths, "/lessons/1", "/api/v1/lessons/1"} {
		s.Want(s.Get(world.SubjectTeacherID, path), http.StatusForbidden, "")
	}
	for _, path := range []string{"/", "/me"} {
		world.WantAbsent(t, s.Page(world.SubjectTeacherID, path), "/teaching", "/lessons", `id="teaching"`)
	}
	world.WantAbsent(t, s.Page(world.SubjectTeacherID, "/teaching?date=2026-11-16"), "/lessons/", "Matematika", "X-1")
	s.Page(world.SubjectTeacherID, fmt.Sprint("/timesheets?user_id=", world.SubjectTeacherID))

	// The school keeps the lesson, and no form offers its teacher as the one who is replaced.
	s.WantMarks(1, "3 present, 4 present")
	form := s.Page(world.OtherTeacherID, world.NewMaths)
	world.WantAbsent(t, form, fmt.Sprint("Guru ", world.SubjectTeacherID))

	s.SetNonTeaching(world.SubjectTeacherID, false)
	world.WantParts(t, s.Page(world.OtherTeacherID, world.NewMaths), fmt.Sprint("Guru ", world.SubjectTeacherID))
	s.Want(s.Teach(`"present":[3,4]`), http.StatusCreated, "")
}

func TestNonTeachingStaffKeepTheirClassAndDuties(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	s.Want(s.Teach(`"present":[3,4]`), http.StatusCreated, "")
	s.SetNonTeaching(world.TeacherID, true)

	s.Want(s.Get(world.TeacherID, world.NewMaths), http.StatusForbidden, "")
	s.Page(world.TeacherID, "/groups/1/roll-call")
	world.WantParts(t, s.Page(world.TeacherID, "/"), `id="class-1"`)
	world.WantParts(t, s.Page(world.TeacherID, "/teaching/journal"), "Matematika")

	s.AssignDuty("front_desk")
	world.WantParts(t, s.Page(world.TeacherID, "/lessons/1"), `href="/teaching?date=`+world.Monday)
	s.Page(world.TeacherID, "/teaching?date="+world.Monday)
	s.Want(s.Send(world.TeacherID, "DELETE /lessons/1", ""), http.StatusNoContent, "")
}

func TestBellsPageListsAndChangesWhoTeaches(t *testing.T) {
	t.Parallel()
	s := world.NewLessonSchool(t)
	const path = "/admin/bells/teachers"
	both := fmt.Sprintf("pick.%d=on&pick.%d=on", world.SubjectTeacherID, world.OtherTeacherID)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/bells")), "Teaching staff (3)")

	s.Form(world.AdminID, path, "non_teaching=true&"+both, http.StatusSeeOther)
	s.WantNonTeaching(world.SubjectTeacherID, world.OtherTeacherID)
	teachers, others, _ := strings.Cut(world.WordsOf(s.Page(world.AdminID, "/admin/bells")), "Non-teaching staff (2)")
	world.WantParts(t, teachers, "Teaching staff (1)")
	world.WantParts(t, others, fmt.Sprintf("Guru %d Guru %d", world.SubjectTeacherID, world.OtherTeacherID))

	s.Form(world.AdminID, path, fmt.Sprintf("non_teaching=false&pick.%d=on", world.OtherTeacherID), http.StatusSeeOther)
	s.WantPage(s.PostForm(world.AdminID, path, "non_teaching=false"), http.StatusBadRequest, `id="wrong-who_teaches"`)
	s.Form(world.AdminID, path, both, http.StatusBadRequest)
	s.WantNonTeaching(world.SubjectTeacherID)
}

func TestPersonPageChangesWhoTeaches(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	path := fmt.Sprint("/admin/people/", world.TeacherID)
	world.WantAbsent(t, s.Page(world.AdminID, fmt.Sprint("/admin/people/", world.AniID)), `name="non_teaching"`)

	s.Form(world.AdminID, path, "non_teaching=on", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, path), `name="non_teaching" value="on" checked`, "non-teaching staff")

	// A form that was opened before that change leaves it alone.
	s.Form(world.AdminID, path, "name=Sri&was.non_teaching=", http.StatusSeeOther)
	s.WantNonTeaching(world.TeacherID)
	s.Form(world.AdminID, path, "was.non_teaching=on", http.StatusSeeOther)
	s.WantNonTeaching()

	s.Form(world.AdminID, "/admin/people", "name=Slamet&role=teacher&non_teaching=on", http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/people")), "Slamet non-teaching staff")
}

// staffList returns a list of Dapodik with one person for each post.
func staffList(posts ...string) string {
	list := "Daftar Tenaga Kependidikan\nNama,NIP,Jenis PTK\n"
	for i, post := range posts {
		list += fmt.Sprintf("Pegawai %c,1970010119951210%02d,%s\n", 'A'+i, i+1, post)
	}
	return list
}

func wantWarnings(t *testing.T, r roster.Report, want string) {
	t.Helper()
	var got []string
	for _, note := range r.Warnings {
		got = append(got, fmt.Sprint(note.Text, " ", note.Code, " ", note.Args))
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("warnings %q, want %q", got, want)
	}
}

func TestImportReadsWhoTeachesFromThePost(t *testing.T) {
	t.Parallel()
	teaching := []string{
		"Guru", "Guru Mapel", "Guru Kelas", "Guru BK", "GURU TIK", "Guru Pendamping Khusus", "Guru Pengganti",
		"Kepala Sekolah", "Instruktur", "Tutor",
	}
	others := []string{
		"Tenaga Kependidikan", "Penjaga Sekolah", "Tenaga Administrasi Sekolah", "Petugas Keamanan", "Laboran",
		"Pesuruh/Office Boy", " tukang  kebun", "Tenaga Perpustakaan", "Pustakawan", "TU", "Kepala Tata Usaha",
	}
	w := world.NewImportWorld(t)
	r := w.ImportFile(staffList(slices.Concat(teaching, others)...), "")

	var marked []uint64
	for i, row := range r.Items {
		if row.NonTeaching != (i >= len(teaching)) {
			t.Errorf("line %d has non_teaching %t", row.Line, row.NonTeaching)
		}
		if row.NonTeaching {
			marked = append(marked, row.ID)
		}
	}
	if len(marked) != len(others) {
		t.Errorf("%d people do not teach, want %d", len(marked), len(others))
	}
	w.WantNonTeaching(marked...)
	wantWarnings(t, r, "")
}

func TestImportWarnsOfAnUnknownOrEmptyPost(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	r := w.ImportFile(staffList("Lainnya", "", "-"), "")
	wantWarnings(t, r, "Pegawai A unknown_post [Lainnya], Pegawai B no_post [], Pegawai C no_post []")
	w.WantNonTeaching(r.Items[0].ID)
}

func TestImportKeepsThePermissionsOfStoredAccounts(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	first := w.ImportFile(staffList("Guru Mapel", "Laboran", "Laboran", "Guru Mapel"), "")

	r := w.ImportFile(staffList("Penjaga Sekolah", "Guru Mapel", "Laboran", "Lainnya"), "")
	w.WantOutcomes(r, "unchanged, unchanged, unchanged, unchanged")
	wantWarnings(t, r, "Pegawai A keeps_teaching [Penjaga Sekolah]")
	w.WantNonTeaching(first.Items[1].ID, first.Items[2].ID)
}
