package admin_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestImportTakesChoicesForSheets(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "7,Dewi\n8,Eka\n"
	query := func(sheets string) string {
		return url.Values{"sheets": {sheets}, "columns": {`{"#1":"nis","#2":"name"}`}}.Encode()
	}
	long := `{"*":{"no_header":true,"class":"10.1"}` + strings.Repeat(" ", 200) + "}"
	r := w.ImportFile(file, query(long))
	if r.Created != 2 || r.Items[0].Class != "X-1" || r.Sheets[0].FirstPerson != "Dewi" {
		t.Errorf("%+v", r)
	}

	for sheets, text := range map[string]string{
		`{"*":{"skip":true}}`:    "is not a JSON object such as",
		`{"Lama":{"read":true}}`: "has no visible sheet",
		`{"*":{"class":"` + strings.Repeat("x", attendance.MaxName+1) + `"}}`: `"sheets"`,
	} {
		w.WantPage(w.Send(file, query(sheets)), http.StatusBadRequest, text)
	}
}

func TestPreviewAppliesAChoiceForASheetOnlyAfterShowingIt(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Preview("Dewi\nEka\nFajar\n")
	page = w.Next(page, "column-0=name&sheet-0-class=X-2")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Impor 2 siswa", "“Dewi” dibaca sebagai judul kolom")

	page = w.Next(page, "column-0=name&sheet-0-class=X-2&sheet-0-person=on")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Impor 3 siswa")
	if n := w.Node.Proposals(); n != 0 {
		t.Fatalf("%d proposals before the choices were shown", n)
	}

	page = w.Next(page, "column-0=name&sheet-0-class=X-2&sheet-0-person=on")
	result := w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Lihat 3 orang yang baru")
	world.WantAbsent(t, result, texttest.Phrase(t, "import.reading", "Kolom dan peran"))
	link := regexp.MustCompile(`href="(/admin/people\?ids=.*?)"`).FindStringSubmatch(result)[1]
	list := w.WantPage(w.Get(world.AdminID, html.UnescapeString(link)), http.StatusOK,
		"3 orang", "Dewi", "Fajar", `name="ids" value="7-9"`, "selection?ids=7-9")
	world.WantAbsent(t, list, "Budi")
}

func TestPreviewDescribesASheetByTheRowsThatItStores(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Preview("Daftar Guru\nnama,nis,peran,kelas,status\n" +
		"Lama,701,siswa,IX-1,Lulus\n123,702,siswa,IX-2,\nDewi,703,siswa,10.1,\n")
	sheets := world.Between(t, w.WantPage(w.Get(world.AdminID, page), http.StatusOK), `class="card sheets"`,
		"</section>")
	world.WantParts(t, sheets, "X-1", "Dewi", "1 orang", "Sudah keluar: 1", "Ditolak: 1")
	world.WantAbsent(t, sheets, "IX-", texttest.Phrase(t, "import.sheet.teachers", "Daftar guru"))
}

func TestChangeOfAdministratorsNeedsATick(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Preview("nama,email,level\nAni,ani@sekolah.test,admin\n")
	w.WantPage(w.PostForm(world.AdminID, page, world.ReadsSheet), http.StatusBadRequest, "Menjadi admin",
		`id="wrong-admins"`)
	w.Work()
	if w.StoredUser(world.AniID).Role != attendance.Student {
		t.Fatal("a pupil has become an administrator without the tick")
	}

	result := w.Next(page, "admins=on")
	w.WantPage(w.Get(world.AdminID, result), http.StatusOK, "menjadikan orang ini admin")
	if w.StoredUser(world.AniID).Role != attendance.Admin {
		t.Error("the confirmed import has not changed the role")
	}
}

func TestStepForTeachersStatesTheirRole(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.WantPage(w.Get(world.AdminID, "/admin/people/import?list=teachers"), http.StatusOK,
		"Impor guru", `name="list" value="teachers"`)
	page := w.Preview("No;Nama;NIP\n1;Wati;198001012005012033\n", "list", "teachers")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Impor 1 guru", `<option value="teacher" selected>`)
}

func TestPeopleCanBeAddedWithoutAFile(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const pupil, teacher = `href="/admin/people/new"`, `href="/admin/people/new?role=teacher"`
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/import"), pupil)
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/import?list=teachers"), teacher)
	world.WantParts(t, s.Posted("/admin/groups/1/join", "as=member&who=Zahra", http.StatusUnprocessableEntity), pupil)
}
