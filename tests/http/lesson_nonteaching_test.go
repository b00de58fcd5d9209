package http_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/store"
)

func (s school) setNonTeaching(user int, nonTeaching bool) {
	s.t.Helper()
	s.must(adminID, fmt.Sprint("PATCH /users/", user), fmt.Sprintf(`{"non_teaching":%t}`, nonTeaching))
}

// wantNonTeaching checks which of the stored users do not teach.
func (w *world) wantNonTeaching(want ...uint64) {
	w.t.Helper()
	var users []attendance.User
	if err := w.node.machine.State().View(func(tx *store.ReadTx) (err error) {
		users, err = tx.Users(0, store.MaxPage)
		return err
	}); err != nil {
		w.t.Fatal(err)
	}

	var got []uint64
	for _, u := range users {
		if u.NonTeaching {
			got = append(got, u.ID)
		}
	}
	slices.Sort(want)
	if !slices.Equal(got, want) {
		w.t.Errorf("the users %v do not teach, want %v", got, want)
	}
}

func TestNonTeachingStaffHaveNoLessons(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.want(s.teach(`"date":"2026-11-16","present":[3,4]`), http.StatusCreated, "")
	s.setNonTeaching(subjectTeacherID, true)

	s.want(s.teach(`"present":[3,4]`), http.StatusForbidden, "forbidden")
	s.want(s.teach(`"present":[3,4],"as_roll":true`), http.StatusForbidden, "forbidden")
	s.want(s.send(subjectTeacherID, "DELETE /lessons/1", ""), http.StatusForbidden, "forbidden")
	for _, path := range []string{"/teaching/journal", newMaths, "/lessons/1", "/api/v1/lessons/1"} {
		s.want(s.get(subjectTeacherID, path), http.StatusForbidden, "")
	}
	for _, path := range []string{"/", "/me"} {
		wantAbsent(t, s.page(subjectTeacherID, path), "/teaching", "/lessons", `id="teaching"`)
	}
	wantAbsent(t, s.page(subjectTeacherID, "/teaching?date=2026-11-16"), "/lessons/", "Matematika", "X-1")
	s.page(subjectTeacherID, fmt.Sprint("/timesheets?user_id=", subjectTeacherID))

	// The school keeps the lesson, and no form offers its teacher as the one who is replaced.
	s.wantMarks(1, "3 present, 4 present")
	form := s.page(otherTeacherID, newMaths)
	wantAbsent(t, form, fmt.Sprint("Guru ", subjectTeacherID))

	s.setNonTeaching(subjectTeacherID, false)
	wantParts(t, s.page(otherTeacherID, newMaths), fmt.Sprint("Guru ", subjectTeacherID))
	s.want(s.teach(`"present":[3,4]`), http.StatusCreated, "")
}

func TestNonTeachingStaffKeepTheirClassAndDuties(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	s.want(s.teach(`"present":[3,4]`), http.StatusCreated, "")
	s.setNonTeaching(teacherID, true)

	s.want(s.get(teacherID, newMaths), http.StatusForbidden, "")
	s.page(teacherID, "/groups/1/roll-call")
	wantParts(t, s.page(teacherID, "/"), `id="class-1"`)
	wantParts(t, s.page(teacherID, "/teaching/journal"), "Matematika")

	s.assignDuty("front_desk")
	wantParts(t, s.page(teacherID, "/lessons/1"), `href="/teaching?date=`+monday)
	s.page(teacherID, "/teaching?date="+monday)
	s.want(s.send(teacherID, "DELETE /lessons/1", ""), http.StatusNoContent, "")
}

func TestNonTeachingIsAFieldOfTeachersAlone(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const mark = `"non_teaching":true`
	wantAbsent(t, string(s.get(adminID, fmt.Sprint("/api/v1/users/", teacherID)).body), "non_teaching")
	created := s.send(adminID, "POST /users", `{"name":"Slamet","role":"teacher",`+mark+`}`)
	s.want(created, http.StatusCreated, "")
	wantParts(t, string(created.body), mark)

	path := created.Header.Get("Location")
	wantParts(t, string(s.do(adminID, "PATCH", path, `{"name":"Pak Slamet"}`).body), mark)
	wantParts(t, string(s.get(adminID, path).body), mark)
	wantParts(t, string(s.get(adminID, "/api/v1/logs").body), mark)
	s.want(s.do(adminID, "PATCH", path, `{"non_teaching":"yes"}`), http.StatusBadRequest, "invalid_body")

	s.want(s.do(adminID, "PATCH", path, `{"role":"admin"}`), http.StatusOK, "")
	s.setNonTeaching(aniID, true)
	s.wantNonTeaching()
}

func TestBellsPageListsAndChangesWhoTeaches(t *testing.T) {
	t.Parallel()
	s := newLessonSchool(t)
	const path = "/admin/bells/teachers"
	both := fmt.Sprintf("pick.%d=on&pick.%d=on", subjectTeacherID, otherTeacherID)
	wantParts(t, wordsOf(s.page(adminID, "/admin/bells")), "Teaching staff (3)")

	s.form(adminID, path, "non_teaching=true&"+both, http.StatusSeeOther)
	s.wantNonTeaching(subjectTeacherID, otherTeacherID)
	teachers, others, _ := strings.Cut(wordsOf(s.page(adminID, "/admin/bells")), "Non-teaching staff (2)")
	wantParts(t, teachers, "Teaching staff (1)")
	wantParts(t, others, fmt.Sprintf("Guru %d Guru %d", subjectTeacherID, otherTeacherID))

	s.form(adminID, path, fmt.Sprintf("non_teaching=false&pick.%d=on", otherTeacherID), http.StatusSeeOther)
	s.wantPage(s.postForm(adminID, path, "non_teaching=false"), http.StatusBadRequest, `id="wrong-who_teaches"`)
	s.form(adminID, path, both, http.StatusBadRequest)
	s.wantNonTeaching(subjectTeacherID)
}

func TestPersonPageChangesWhoTeaches(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	path := fmt.Sprint("/admin/people/", teacherID)
	wantAbsent(t, s.page(adminID, fmt.Sprint("/admin/people/", aniID)), `name="non_teaching"`)

	s.form(adminID, path, "non_teaching=on", http.StatusSeeOther)
	wantParts(t, s.page(adminID, path), `name="non_teaching" value="on" checked`, "non-teaching staff")

	// A form that was opened before that change leaves it alone.
	s.form(adminID, path, "name=Sri&was.non_teaching=", http.StatusSeeOther)
	s.wantNonTeaching(teacherID)
	s.form(adminID, path, "was.non_teaching=on", http.StatusSeeOther)
	s.wantNonTeaching()

	s.form(adminID, "/admin/people", "name=Slamet&role=teacher&non_teaching=on", http.StatusSeeOther)
	wantParts(t, wordsOf(s.page(adminID, "/admin/people")), "Slamet non-teaching staff")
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
	w := newImportWorld(t)
	r := w.importFile(staffList(slices.Concat(teaching, others)...), "")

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
	w.wantNonTeaching(marked...)
	wantWarnings(t, r, "")
}

func TestImportWarnsOfAnUnknownOrEmptyPost(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	r := w.importFile(staffList("Lainnya", "", "-"), "")
	wantWarnings(t, r, "Pegawai A unknown_post [Lainnya], Pegawai B no_post [], Pegawai C no_post []")
	w.wantNonTeaching(r.Items[0].ID)
}

func TestImportKeepsThePermissionsOfStoredAccounts(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	first := w.importFile(staffList("Guru Mapel", "Laboran", "Laboran", "Guru Mapel"), "")

	r := w.importFile(staffList("Penjaga Sekolah", "Guru Mapel", "Laboran", "Lainnya"), "")
	w.wantOutcomes(r, "unchanged, unchanged, unchanged, unchanged")
	wantWarnings(t, r, "Pegawai A keeps_teaching [Penjaga Sekolah]")
	w.wantNonTeaching(first.Items[1].ID, first.Items[2].ID)
}
