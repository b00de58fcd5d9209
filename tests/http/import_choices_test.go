package http_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestImportTakesChoicesForSheets(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "7,Dewi\n8,Eka\n"
	query := func(sheets string) string {
		return url.Values{"sheets": {sheets}, "columns": {`{"#1":"nis","#2":"name"}`}}.Encode()
	}
	long := `{"*":{"no_header":true,"class":"10.1"}` + strings.Repeat(" ", 200) + "}"
	r := w.importFile(file, query(long))
	if r.Created != 2 || r.Items[0].Class != "X-1" || r.Sheets[0].FirstPerson != "Dewi" {
		t.Errorf("%+v", r)
	}

	for sheets, text := range map[string]string{
		`{"*":{"skip":true}}`:    "is not a JSON object such as",
		`{"Lama":{"read":true}}`: "has no visible sheet",
		`{"*":{"class":"` + strings.Repeat("x", attendance.MaxName+1) + `"}}`: `"sheets"`,
	} {
		w.wantPage(w.send(file, query(sheets)), http.StatusBadRequest, text)
	}
}

func TestPreviewAppliesAChoiceForASheetOnlyAfterShowingIt(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.preview("Dewi\nEka\nFajar\n")
	page = w.next(page, "column-0=name&sheet-0-class=X-2")
	w.wantPage(w.get(adminID, page), http.StatusOK, "Impor 2 siswa", "“Dewi” dibaca sebagai judul kolom")

	page = w.next(page, "column-0=name&sheet-0-class=X-2&sheet-0-person=on")
	w.wantPage(w.get(adminID, page), http.StatusOK, "Impor 3 siswa")
	if n := w.node.proposals(); n != 0 {
		t.Fatalf("%d proposals before the choices were shown", n)
	}

	page = w.next(page, "column-0=name&sheet-0-class=X-2&sheet-0-person=on")
	result := w.wantPage(w.get(adminID, page), http.StatusOK, "Lihat 3 orang yang baru")
	wantAbsent(t, result, texttest.Phrase(t, "import.reading", "Kolom dan peran"))
	link := regexp.MustCompile(`href="(/admin/people\?ids=.*?)"`).FindStringSubmatch(result)[1]
	list := w.wantPage(w.get(adminID, html.UnescapeString(link)), http.StatusOK,
		"3 orang", "Dewi", "Fajar", `name="ids" value="7-9"`, "selection?ids=7-9")
	wantAbsent(t, list, "Budi")
}

func TestPreviewDescribesASheetByTheRowsThatItStores(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.preview("Daftar Guru\nnama,nis,peran,kelas,status\n" +
		"Lama,701,siswa,IX-1,Lulus\n123,702,siswa,IX-2,\nDewi,703,siswa,10.1,\n")
	sheets := between(t, w.wantPage(w.get(adminID, page), http.StatusOK), `class="card sheets"`, "</section>")
	wantParts(t, sheets, "X-1", "Dewi", "1 orang", "Sudah keluar: 1", "Ditolak: 1")
	wantAbsent(t, sheets, "IX-", texttest.Phrase(t, "import.sheet.teachers", "Daftar guru"))
}

func TestChangeOfAdministratorsNeedsATick(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.preview("nama,email,level\nAni,ani@sekolah.test,admin\n")
	w.wantPage(w.postForm(adminID, page, readsSheet), http.StatusBadRequest, "Menjadi admin", `id="wrong-admins"`)
	w.work()
	if w.storedUser(aniID).Role != attendance.Student {
		t.Fatal("a pupil has become an administrator without the tick")
	}

	result := w.next(page, "admins=on")
	w.wantPage(w.get(adminID, result), http.StatusOK, "menjadikan orang ini admin")
	if w.storedUser(aniID).Role != attendance.Admin {
		t.Error("the confirmed import has not changed the role")
	}
}

func TestStepForTeachersStatesTheirRole(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.wantPage(w.get(adminID, "/admin/people/import?list=teachers"), http.StatusOK,
		"Impor guru", `name="list" value="teachers"`)
	page := w.preview("No;Nama;NIP\n1;Wati;198001012005012033\n", "list", "teachers")
	w.wantPage(w.get(adminID, page), http.StatusOK, "Impor 1 guru", `<option value="teacher" selected>`)
}

func TestPeopleCanBeAddedWithoutAFile(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const pupil, teacher = `href="/admin/people/new"`, `href="/admin/people/new?role=teacher"`
	wantParts(t, s.page(adminID, "/admin/people/import"), pupil)
	wantParts(t, s.page(adminID, "/admin/people/import?list=teachers"), teacher)
	wantParts(t, s.posted("/admin/groups/1/join", "as=member&who=Zahra", http.StatusUnprocessableEntity), pupil)
}
