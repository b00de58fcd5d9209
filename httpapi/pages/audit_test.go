package pages_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestAuditPageKeepsItsOldParameters(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	edit := w.PostForm(world.AdminID, "/admin/people/5", "name=Citra+<M>&email=citra@sekolah.test&role=student")
	w.WantDone(edit, "/admin/people/5", "person_changed")
	show := func(query string, parts ...string) string {
		t.Helper()
		return w.WantPage(w.Get(world.AdminID, "/admin/audit?"+query), http.StatusOK, parts...)
	}

	const changed, duplicate = "<strong>Admin</strong> mengubah data <strong>Citra &lt;M&gt;</strong>", " absen ganda<"
	page := show("", changed, "Nama: Citra menjadi Citra &lt;M&gt;", "user:1", "Kode verifikasi sampai #")
	world.WantAbsent(t, page, duplicate)
	page = show("kind=all&days=1", changed, duplicate, "&#34;delta_ms&#34;")
	if strings.Index(page, changed) > strings.Index(page, duplicate) {
		t.Error("the newest act is not the first")
	}
	world.WantAbsent(t, show("who=ani&event_type=attendance.duplicate&node_id=n1", duplicate),
		" "+texttest.Phrase(t, "log.checked_in", "absen")+"<", changed)
	show("node_id=n7", "Tidak ada kegiatan yang cocok.")
	show("at=999999", changed)
	w.WantPage(w.Get(world.AdminID, "/admin/audit?event_type=party"), http.StatusBadRequest, `id="wrong-event_type"`)
	for _, query := range []string{"at=x", "kind=party", "days=0"} {
		w.WantPage(w.Get(world.AdminID, "/admin/audit?"+query), http.StatusBadRequest)
	}

	record := regexp.MustCompile(`/admin/audit\?at=(\d+)`).
		FindStringSubmatch(string(w.Get(world.AdminID, "/records").Bytes))
	_, rows, _ := strings.Cut(show("at="+record[1]), `<details class="act"`)
	if first, _, _ := strings.Cut(rows, "</li>"); !strings.HasPrefix(first, " open>") ||
		!strings.Contains(first, "#"+record[1]) {
		t.Error("the requested event is not the first")
	}
}

func TestAuditPageHasOneRowForEachRequest(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	newest := func(parts ...string) {
		t.Helper()
		_, rows, _ := strings.Cut(s.Page(world.AdminID, "/admin/audit?lang=en"), `<summary class="row">`)
		row, _, _ := strings.Cut(rows, "</summary>")
		world.WantParts(t, world.WordsOf(row), parts...)
	}

	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	newest("took the roll for X-1", "3 present")

	s.Must(world.AdminID, "POST /corrections",
		`{"user_id":3,"date":"`+world.Monday+`","code":"sick","reason":"Letter"}`)
	newest("Admin changed the attendance of Ani", "For Monday, 23 November 2026 · “Letter”")

	s.Form(world.TeacherID, world.LinksPage, "", http.StatusSeeOther)
	newest("made 3 links for parents")
}

func TestImportIsOneRowOfTheAuditPage(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	rows := func() int {
		return strings.Count(string(w.Get(world.AdminID, "/admin/audit").Bytes), `<details class="act"`)
	}
	before := rows()
	w.ImportFile("name,email,role,class\nDewi,dewi@x.test,student,X-1\nEka,eka@x.test,student,X-2\n", "")
	w.ImportFile("name,email,role\nFajar,fajar@x.test,student\nGita,gita@x.test,student\n", "")

	if got := rows() - before; got != 2 {
		t.Errorf("two imports have %d rows", got)
	}
	world.WantParts(t, world.WordsOf(w.WantPage(w.Get(world.AdminID, "/admin/audit?lang=en"), http.StatusOK)),
		"Admin imported the data of", "added 2 people · set the class or department of 2 people")
}
