package admin_test

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantOnlyInMessage checks that the success message of a page names something that the rest of the page lacks.
func wantOnlyInMessage(t *testing.T, page, name string) {
	t.Helper()
	before, rest, _ := strings.Cut(page, `<p class="done" role="status"`)
	message, after, _ := strings.Cut(rest, "</p>")
	world.WantParts(t, message, name)
	world.WantAbsent(t, before+after, name)
}

func TestDigitsOfARandomKeyAreNotContentOfAPage(t *testing.T) {
	t.Parallel()
	const key = "01a2cebb-5fcb-7cc4-9999-6f63cf0a599d"
	const page = `<input name="key" value="` + key + `"><time datetime="0001-01-01">`
	for text, want := range map[string]bool{"9999-": false, "1970": false, "0001-": true, key: true} {
		if got := world.PageContains(page, text); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}

// adminPages are the pages for administrators.
var adminPages = []string{
	"/admin/checklist", "/admin/letterhead", "/admin/gateway", "/admin/home", "/admin/bells",
	"/admin/time", "/admin/calendar/new", "/admin/calendar/import", "/admin/calendar/national",
	"/admin/backups", "/admin/backups/sheet", "/admin/restored", "/admin/address/authority",
	"/admin", "/admin/people", "/admin/people/3", "/admin/people/new", "/admin/people/import",
	"/admin/groups", "/admin/groups/1", "/admin/audit",
	"/admin/journal", "/admin/params", "/admin/tokens", "/admin/promotion",
}

// The lists are for teachers, too. Each page is available in both languages.
func TestAdminPagesAreForAdmins(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, path := range adminPages {
		page := w.WantPage(w.Get(world.AdminID, path), http.StatusOK, `<html lang="id">`, `aria-current="page"`)
		world.WantParts(t, page, `href="/admin"`)
		w.WantPage(w.Get(world.AdminID, path+"?lang=en"), http.StatusOK, `<html lang="en">`)
		for _, who := range []int{world.TeacherID, world.AniID} {
			w.WantPage(w.Get(who, path), http.StatusForbidden, "Hanya admin yang dapat")
		}
		if r := w.Get(0, path); r.StatusCode != http.StatusSeeOther || !world.LeadsToSignIn(r.Header) {
			t.Errorf("%s for a guest: %d", path, r.StatusCode)
		}
		w.WantPage(w.Get(world.AdminID, path+"?colour=blue"), http.StatusOK)
		if path != "/admin/people/import" {
			w.WantPage(w.Get(world.AdminID, path+"?min_index=blue"), http.StatusBadRequest)
		}
	}
	for _, path := range []string{"/records", "/reviews"} {
		world.WantAbsent(t, w.WantPage(w.Get(world.TeacherID, path), http.StatusOK, `href="/records"`), `href="/admin`)
		w.WantPage(w.Get(world.AdminID, path), http.StatusOK, `href="/admin"`)
		w.WantPage(w.Get(world.AniID, path), http.StatusForbidden)
	}
	world.WantAbsent(t, w.WantPage(w.Get(world.AniID, "/"), http.StatusOK), `href="/records"`, `href="/admin"`)
	for _, path := range []string{"/admin/people/99", "/admin/people/x", "/admin/groups/99", "/admin/people/0"} {
		w.WantPage(w.Get(world.AdminID, path), http.StatusNotFound, "Halaman ini tidak ada.")
	}
}

func TestRecordsPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for i, who := range []int{world.AniID, world.BudiID, world.CitraID} {
		w.Want(w.CheckIn(who, fmt.Sprintf("01930000-0000-7000-8000-00000000010%d", i), `{"type":"in"}`), http.StatusCreated, "")
	}
	w.Want(w.CheckIn(world.AniID, world.Key2, `{"type":"out"}`), http.StatusCreated, "")
	page := w.WantPage(w.Get(world.AdminID, "/records"), http.StatusOK, ">Ani</a>", ">Budi</a>", ">Citra</a>",
		`href="/api/v1/attendances?format=xlsx"`, "/admin/audit?at=")
	if n := strings.Count(page, `class="chip `); n != 4 {
		t.Errorf("%d rows", n)
	}
	world.WantAbsent(t, w.WantPage(w.Get(world.TeacherID, "/records"), http.StatusOK, ">Ani</span>", ">Budi</span>"), "Citra", "/admin/")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/records?q=an&type=out&node_id=n1&from=2020-01-01&to=2099-01-01&date="), http.StatusOK, ">Ani</a>",
		"from=2020-01-01&amp;node_id=n1&amp;q=an&amp;to=2099-01-01&amp;type=out", `value="2020-01-01"`),
		"Budi", `class="chip good"`)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/records?user_id=4"), http.StatusOK, "Hanya catatan Budi", `name="user_id" value="4"`, "user_id=4"), ">Ani<")
	w.WantPage(w.Get(world.AdminID, "/records?node_id=n9"), http.StatusOK,
		`<option value="n9" selected>`, "Tidak ada catatan yang cocok.")
	w.WantPage(w.Get(world.TeacherID, "/records?user_id=5"), http.StatusForbidden)
	for query, field := range map[string]string{
		"date=2026-01-01&from=2026-01-01": "date", "from=yesterday": "from", "to=x": "to", "from=2026-02-02&to=2026-01-01": "from",
	} {
		w.WantPage(w.Get(world.AdminID, "/records?"+query), http.StatusBadRequest, "Pencarian ini tidak benar", fmt.Sprintf(`id="wrong-%s"`, field))
	}
	w.WantPage(w.Get(world.AdminID, "/records?cursor=x"), http.StatusBadRequest)
	csv := w.Get(world.AdminID, "/api/v1/attendances?format=csv&q=an")
	if csv.StatusCode != http.StatusOK || strings.Count(string(csv.Bytes), "\r\n") != 3 {
		t.Errorf("the linked CSV file: %d %s", csv.StatusCode, csv.Bytes)
	}
}

// The next page continues the list, keeps its filter and links back.
func TestAdminPaging(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for i := range 60 {
		w.Clock.Advance(6 * time.Minute)
		w.Want(w.CheckIn(world.AniID, fmt.Sprintf("01930000-0000-7000-8000-%012d", i), world.CheckInBody),
			http.StatusCreated, "")
		w.Node.SetUp(t, attendance.PutUser{Name: fmt.Sprintf("Siswa %d", i), Email: fmt.Sprintf("s%d@x", i), Role: attendance.Student, Active: new(true)})
		w.Node.SetUp(t, attendance.PutGroup{Name: fmt.Sprintf("K-%d", i), Kind: attendance.Department})
	}
	for path, marks := range map[string]struct {
		mark string
		rest int
	}{
		"/records?q=ani":                                       {`class="chip good"`, 10},
		"/admin/people?q=siswa":                                {`<strong>Siswa`, 10},
		"/admin/groups?kind=department":                        {`<strong>K-`, 10},
		"/admin/audit?who=%233&event_type=attendance.accepted": {`class="act"`, 10},
	} {
		page := w.WantPage(w.Get(world.AdminID, path), http.StatusOK)
		if n := strings.Count(page, marks.mark); n != 50 {
			t.Errorf("%s: %d rows", path, n)
		}
		world.WantAbsent(t, page, texttest.Phrase(t, "pager.first", "Halaman pertama"))
		link := world.OlderLink.FindStringSubmatch(page)
		if link == nil {
			t.Errorf("%s: no link to the next page", path)
			continue
		}
		page = w.WantPage(w.Get(world.AdminID, strings.ReplaceAll(link[1], "&amp;", "&")), http.StatusOK,
			"Halaman pertama")
		if n := strings.Count(page, marks.mark); n != marks.rest {
			t.Errorf("%s: %d rows on the second page", path, n)
		}
	}
}

func TestPeoplePages(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantPage(w.Get(world.AdminID, "/admin/people"), http.StatusOK, "Citra", "gone@sekolah.test", "nonaktif",
		`name="key"`)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/people?q=ANI&role=student&active=true"), http.StatusOK, "ani@sekolah.test", `value="ANI"`), "budi@")
	w.WantPage(w.Get(world.AdminID, "/admin/people?role=boss"), http.StatusBadRequest)

	// Create a user, with invalid and valid input.
	bad := w.WantPage(w.PostForm(world.AdminID, "/admin/people", "key="+world.Key1+"&name=&email=nobody&role=boss&password=short"), http.StatusBadRequest,
		"Perbaiki isian", `id="wrong-name"`, `id="wrong-email"`, `id="wrong-role"`,
		`id="wrong-password"`, `value="nobody"`, `<details open>`)
	world.WantAbsent(t, bad, "short", `value="`+world.Key1+`"`)
	before := w.Node.Proposals()
	for _, body := range []string{"key=x&name=D&email=d@x&role=student", "name=D&name=E", "name=D&colour=blue&email=d@x&role=student"} {
		if r := w.PostForm(world.AdminID, "/admin/people", body); r.StatusCode != http.StatusBadRequest || w.Node.Proposals() != before {
			t.Errorf("%s: %d", body, r.StatusCode)
		}
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/people", "key="+world.Key1+"&name=D&email=ANI@sekolah.test&role=student"), http.StatusConflict,
		"alamat ini milik Ani", `id="wrong-email"`, `value="ANI@sekolah.test"`)
	form := "key=" + world.Key2 + "&name=+Dewi+&email=dewi@sekolah.test&role=student&password=rahasia+sekali"
	page := w.WantDone(w.PostForm(world.AdminID, "/admin/people", form), "/admin/people/7", "person_added")
	world.WantParts(t, page, "Dewi", "Data orang baru sudah disimpan. <strong>Dewi</strong>", "siswa")
	// The page asks this only about a person who has a password.
	world.WantParts(t, page, texttest.Phrase(t, "person.password.lost", "Lupa?"))
	w.WantDone(w.PostForm(world.AdminID, "/admin/people", form), "/admin/people/7", "created_before")
	if u := w.StoredUser(7); u.Name != "Dewi" || u.Role != attendance.Student || !u.Active {
		t.Errorf("%+v", u)
	}

	// Change, deactivate, reactivate.
	sent := w.PostForm(world.AdminID, "/admin/people/7", "name=Dewi+S&email=dewi@sekolah.test&role=teacher")
	world.WantParts(t, w.WantDone(sent, "/admin/people/7", "person_changed"), "Dewi S", "guru",
		"Data dirinya sudah disimpan")
	// Two administrators who have opened the same page each change one field.
	const showed = "&was.name=Dewi+S&was.email=dewi@sekolah.test&was.role=teacher"
	sent = w.PostForm(world.AdminID, "/admin/people/7", "name=Dewi+Sri&email=dewi@sekolah.test&role=teacher"+showed)
	w.WantDone(sent, "/admin/people/7", "person_changed")
	sent = w.PostForm(world.AdminID, "/admin/people/7", "name=Dewi+S&email=sri@sekolah.test&role=teacher"+showed)
	w.WantDone(sent, "/admin/people/7", "person_changed")
	if u := w.StoredUser(7); u.Name != "Dewi Sri" || u.Email != "sri@sekolah.test" {
		t.Errorf("after two changes: %+v", u)
	}
	before = w.Node.Proposals()
	sent = w.PostForm(world.AdminID, "/admin/people/7", "name=Dewi+S&email=dewi@sekolah.test&role=teacher"+showed)
	w.WantDone(sent, "/admin/people/7", "person_changed")
	if w.Node.Proposals() != before {
		t.Error("an unchanged form had an effect")
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/7", "name=&email=dewi@sekolah.test&role=teacher"+showed), http.StatusBadRequest, `id="wrong-name"`,
		`name="was.name" value="Dewi S"`, `name="was.email" value="dewi@sekolah.test"`)
	w.WantDone(w.PostForm(world.AdminID, "/admin/people/7", "name=Dewi+S"), "/admin/people/7", "person_changed")
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/7", "name=Dewi&email=budi@sekolah.test&role=teacher"), http.StatusConflict, `value="budi@sekolah.test"`, "<h1>Dewi S</h1>")
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/2", "name=Guru&email=guru@sekolah.test&role=student"),
		http.StatusUnprocessableEntity, "Siswa tidak dapat menjadi wali kelas")
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/1/active", "active=false"), http.StatusConflict,
		"Sekolah perlu admin yang tidak punya hari terakhir")
	sent = w.PostForm(world.AdminID, "/admin/people/7/active", "active=false")
	world.WantParts(t, w.WantDone(sent, "/admin/people/7", "deactivated"), "nonaktif", "Aktifkan lagi")
	w.WantDone(w.PostForm(world.AdminID, "/admin/people/7/active", "active=true"), "/admin/people/7", "readmitted")
	if !w.StoredUser(7).Active {
		t.Error("the user is not active again")
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/7/active", "active=maybe"), http.StatusBadRequest)
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/99/active", "active=false"), http.StatusNotFound)
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/99", "name=X&email=x@x&role=student"), http.StatusNotFound)

	// Sessions.
	ani := w.SignedIn(world.AniID)
	w.WantDone(w.PostForm(world.AdminID, "/admin/people/3/sessions", ""), "/admin/people/3", "sessions_ended")
	if _, page := world.GetPage(w, ani, "/history"); !strings.Contains(page, "Kata sandi") {
		t.Error("the session has not ended")
	}
}

func TestOwnPageLinksToTheAccount(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	b := w.SignedIn(world.AdminID)
	_, page := world.GetPage(w, b, "/admin/people/1")
	world.WantParts(t, page, `class="row" href="/account"`)
}

func TestGroupAdminPages(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantPage(w.Get(world.AdminID, "/admin/groups"), http.StatusOK, "X-1", "2 kelas · 3 siswa", "X-2")
	w.WantPage(w.Get(world.AdminID, "/admin/groups/1"), http.StatusOK, "Wali kelas", "Tambahkan ke kelas",
		"Hapus kelas")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/groups?q=x-2"), http.StatusOK, "X-2"), "X-1")
	w.WantPage(w.PostForm(world.AdminID, "/admin/groups", "name=&kind=club"), http.StatusBadRequest, `id="wrong-name"`, `id="wrong-kind"`)
	sent := w.PostForm(world.AdminID, "/admin/groups", "key="+world.Key1+"&name=TU&kind=department")
	page := w.WantDone(sent, "/admin/groups/3", "group_created")
	world.WantParts(t, page, "TU", "kepala bagian", "Tambahkan ke bagian")
	renamed := w.PostForm(world.AdminID, "/admin/groups/3", "name=Tata+Usaha&kind=department")
	world.WantParts(t, w.WantDone(renamed, "/admin/groups/3", "group_changed"), "Tata Usaha")
	w.WantPage(w.PostForm(world.AdminID, "/admin/groups/3", "name=&kind=department"), http.StatusBadRequest, `id="wrong-name"`, "<h1>Tata Usaha</h1>")

	// Members are found by email, id or name. An ambiguous name changes nothing.
	w.Node.SetUp(t, attendance.PutUser{Name: "Budi Kedua", Email: "budi2@sekolah.test", Role: attendance.Student, Active: new(true)}) // 7
	sent = w.PostForm(world.AdminID, "/admin/groups/3/join",
		"as=member&who=ani@sekolah.test%0D%0A%235%0D%0A%0D%0A+Budi+")
	w.WantDone(sent, "/admin/groups/3", "group_joined")
	if got := w.Members(3, store.Member); !slices.Equal(got, []uint64{world.AniID, world.BudiID, world.CitraID}) {
		t.Errorf("members %v", got)
	}
	before := w.Node.Proposals()
	page = w.WantPage(w.PostForm(world.AdminID, "/admin/groups/3/join", "as=member&who=sekolah.test%0Anobody%0Aguru@sekolah.test&pick.6=on"), http.StatusUnprocessableEntity,
		"Belum jelas siapa", "“sekolah.test” dapat berarti beberapa orang", "Tidak ada orang yang cocok dengan “nobody”", `name="pick.7"`,
		"gone@sekolah.test\nguru@sekolah.test\nnobody</textarea>")
	if w.Node.Proposals() != before {
		t.Error("an invalid form had an effect")
	}
	key := world.HiddenKey.FindStringSubmatch(page)[1]
	sent = w.PostForm(world.AdminID, "/admin/groups/3/join", "key="+key+"&as=member&who=guru@sekolah.test&pick.7=on")
	w.WantDone(sent, "/admin/groups/3", "group_joined")
	sent = w.PostForm(world.AdminID, "/admin/groups/3/join", "as=teacher&who=guru@sekolah.test")
	w.WantDone(sent, "/admin/groups/3", "group_joined")
	w.WantPage(w.PostForm(world.AdminID, "/admin/groups/3/join", "as=teacher&who=ani@sekolah.test"), http.StatusBadRequest, `id="wrong-teachers"`)
	for _, body := range []string{"as=member&who=", "as=boss&who=ani@sekolah.test", "as=member&who=" + strings.Repeat("a%0A", 201)} {
		w.WantPage(w.PostForm(world.AdminID, "/admin/groups/3/join", body), http.StatusBadRequest)
	}
	sent = w.PostForm(world.AdminID, "/admin/groups/3/leave", "as=member&pick.3=on&pick.2=on")
	world.WantParts(t, w.WantDone(sent, "/admin/groups/3", "group_left"), "Budi Kedua")
	if got := w.Members(3, store.Member); !slices.Equal(got, []uint64{world.BudiID, world.CitraID, 7}) {
		t.Errorf("members %v", got)
	}
	w.WantDone(w.PostForm(world.AdminID, "/admin/groups/3/leave", "as=teacher&pick.2=on"), "/admin/groups/3",
		"group_left")
	if got := w.Members(3, store.Responsible); len(got) != 0 {
		t.Errorf("teachers %v", got)
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/groups/3/leave", "as=member"), http.StatusBadRequest)
	w.WantPage(w.Get(world.AdminID, "/admin/people/7"), http.StatusOK, "Tata Usaha", "anggota")
	sent = w.PostForm(world.AdminID, "/admin/groups/3/delete", "")
	wantOnlyInMessage(t, w.WantDone(sent, "/admin/groups", "group_deleted"), "Tata Usaha")
	w.WantPage(w.PostForm(world.AdminID, "/admin/groups/3/delete", ""), http.StatusNotFound)
}

func TestPageDeletesAClassOnlyAfterItsPupilsHaveMoved(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const page, list = "/admin/groups/3", "/admin/people?class=3&role=student&active=true"
	const form = `action="/admin/groups/3/delete"`
	s.Must(world.AdminID, "POST /groups", `{"name":"X-3","kind":"class"}`)
	world.WantParts(t, s.Page(world.AdminID, page), form, "permanently deleted")

	for _, since := range []string{s.DateIn(30), s.DateIn(-7)} {
		s.Must(world.AdminID, "POST /groups/3/join", `{"users":[5],"since":"`+since+`"}`)
		world.WantAbsent(t, s.Page(world.AdminID, page), form)
		refused := s.Posted(page+"/delete", "", http.StatusConflict)
		world.WantParts(t, refused, `id="delete" open>`, "This class has pupils",
			strings.ReplaceAll(list, "&", "&amp;"))
		s.WantWords(world.AdminID, list, "Citra", "!Budi")
	}

	s.Posted("/admin/people/move", "pick.5=on&class=1&first_day="+s.DateIn(0), http.StatusOK)
	world.WantParts(t, s.Page(world.AdminID, page), form, "it is archived")
	s.Form(world.AdminID, page+"/delete", "", http.StatusSeeOther)
}

func TestReviewPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, w.Clock.Now().Add(-time.Hour).UTC().Format(time.RFC3339))
	seqs := make(map[int]string)
	for i, who := range []int{world.AniID, world.BudiID, world.CitraID} {
		r := w.CheckInAtLevel5(who, fmt.Sprintf("01930000-0000-7000-8000-00000000010%d", i), claim)
		w.Want(r, http.StatusCreated, "")
		seqs[who] = fmt.Sprint(r.At("attendance.id"))
	}
	page := w.WantPage(w.Get(world.AdminID, "/reviews"), http.StatusOK, "Ani", "Citra", "Menurut perangkat", "Terima jam HP", "Diterima n1")
	world.WantAbsent(t, w.WantPage(w.Get(world.TeacherID, "/reviews"), http.StatusOK, "Ani", "Keputusan diambil oleh admin."), "Citra", "<form method=\"post\" action=\"/reviews")
	key := regexp.MustCompile(`action="/reviews/` + seqs[world.AniID] + `"[^>]*>\s*<input type="hidden" name="key" value="([^"]+)"`).FindStringSubmatch(page)[1]
	form := "key=" + key + "&note=seen+at+the+gate&decision=accept"

	// After a failure the page keeps note and key.
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrUnknown })
	w.WantPage(w.PostForm(world.AdminID, "/reviews/"+seqs[world.AniID], form), http.StatusServiceUnavailable, "Belum ada kepastian", `value="seen at the gate"`, `value="`+key+`"`)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	world.WantAbsent(t, w.WantDone(w.PostForm(world.AdminID, "/reviews/"+seqs[world.AniID], form), "/reviews", "claim.accepted"), ">Ani<", "Ani <")
	w.WantDone(w.PostForm(world.AdminID, "/reviews/"+seqs[world.AniID], form), "/reviews", "claim.accepted") // a repeated request
	w.WantPage(w.PostForm(world.AdminID, "/reviews/"+seqs[world.AniID], "decision=accept"), http.StatusConflict, "Orang lain sudah memutuskannya")
	w.WantDone(w.PostForm(world.AdminID, "/reviews/"+seqs[world.BudiID], "decision=reject"), "/reviews",
		"claim.rejected")
	w.WantPage(w.PostForm(world.AdminID, "/reviews/"+seqs[world.CitraID], "decision=perhaps"), http.StatusBadRequest)
	w.WantPage(w.PostForm(world.AdminID, "/reviews/"+seqs[world.CitraID], "decision=accept&note="+strings.Repeat("x", 1001)), http.StatusBadRequest, `id="wrong-note"`)
	w.WantPage(w.PostForm(world.TeacherID, "/reviews/"+seqs[world.CitraID], "decision=accept"), http.StatusForbidden)
	for _, seq := range []string{"1", "99999", "0", "x"} {
		w.WantPage(w.PostForm(world.AdminID, "/reviews/"+seq, "decision=accept"), http.StatusNotFound)
	}
}

func TestJournalPage(t *testing.T) {
	t.Parallel()
	w, journal, _ := world.WithJournal(t)
	w.Want(w.SignIn("nobody@x.test", "wrong password"), http.StatusUnauthorized, "")
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.WantPage(w.Get(world.AniID, "/admin/journal"), http.StatusForbidden)
	if err := journal.Close(); err != nil { // writes waiting rows
		t.Fatal(err)
	}
	w.WantPage(w.Get(world.AdminID, "/admin/journal"), http.StatusOK, "Percobaan yang ditolak n1",
		"Gagal masuk", "nobody@x.test",
		"Dikirim dua kali", world.Key1, "Tidak berhak", ">Ani<", "user:3",
		`href="/admin/journal?node_id=n2"`, `href="/admin/journal?node_id=n3"`)
	w.WantPage(w.Get(world.AdminID, "/admin/journal?cursor=x"), http.StatusBadRequest)
	w.WantPage(w.Get(world.AdminID, "/admin/journal?node_id=n9"), http.StatusNotFound)

	// Another node shows the same journal, and calls the journal of a silent node unknown.
	other := world.New(t)
	other.Node.Peers.Store("n2", w.Node)
	other.WantPage(other.Get(world.AdminID, "/admin/journal?node_id=n2"), http.StatusOK, "ditolak n2", "nobody@x.test")
	other.WantPage(other.Get(world.AdminID, "/admin/journal?node_id=n3"), http.StatusOK, "Server n3 tidak menjawab")
}

func TestParamsPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	params := func() (p attendance.Params) {
		if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
			p = tx.Params()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		return p
	}
	page := w.WantPage(w.Get(world.AdminID, "/admin/params"), http.StatusOK, `name="window" type="number" min="0" step="1" required value="5"`, "Asia/Makassar", " WIB")
	seen := world.SeenField.FindStringSubmatch(page)[1]
	world.WantParts(t, page, `id="advanced">`)
	start := params()
	before := w.Node.Proposals()

	// The first step shows the changes, the second one applies them.
	page = w.WantPage(w.PostForm(world.AdminID, "/admin/params", world.ParamsForm+"&step=show&seen="+seen), http.StatusOK, "Yang akan berubah", "5 menit", "6 menit", `value="apply"`)
	if w.Node.Proposals() != before || strings.Count(page, `<th scope="row">`) != 1 {
		t.Error("the first step had an effect, or shows an unchanged value")
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/params", strings.Replace(world.ParamsForm, "window=6", "window=5", 1)+"&step=apply&seen="+seen), http.StatusOK, "Tidak ada yang berubah.")
	apply := world.ParamsForm + "&step=apply&seen=" + seen + "&key=" + world.Key1
	for err, text := range map[error]string{cluster.ErrNoLeader: "Terlalu sedikit server", cluster.ErrUnknown: "Belum ada kepastian"} {
		w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = err })
		w.WantPage(w.PostForm(world.AdminID, "/admin/params", apply), http.StatusServiceUnavailable, text, `value="6"`,
			world.Key1)
	}
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	w.WantDone(w.PostForm(world.AdminID, "/admin/params", apply), "/admin/params", "params_set")
	if p := params(); p.Window != 360_000 || p.Skew != start.Skew || len(p.Zone.Changes) != len(start.Zone.Changes) {
		t.Errorf("%+v", p)
	}

	// Another administrator has changed the parameters in between.
	other := strings.Replace(world.ParamsForm, "skew=2", "skew=3", 1)
	w.WantPage(w.PostForm(world.AdminID, "/admin/params", other+"&step=apply&seen="+seen), http.StatusConflict, "Orang lain baru saja mengubah", "2 detik", "3 detik")

	// A change of the zone sets its offsets.
	seen = world.SeenField.FindStringSubmatch(string(w.Get(world.AdminID, "/admin/params").Bytes))[1]
	zone := strings.Replace(world.ParamsForm, "Jakarta", "Makassar", 1)
	w.WantDone(w.PostForm(world.AdminID, "/admin/params", zone+"&step=apply&seen="+seen), "/admin/params", "params_set")
	if p := params(); p.Zone.Name != "Asia/Makassar" || p.Zone.Changes[0].OffsetS != 8*3600 {
		t.Errorf("%+v", p.Zone)
	}
	for change, field := range map[string]string{
		"window=6>window=0": "window", "window_unit=minute>window_unit=fortnight": "window",
		"skew=2>skew=61": "skew", "deferral=7>deferral=61": "deferral", "key_retention=8>key_retention=7": "key_retention",
		"export_margin=10000>export_margin=-1": "export_margin", "export_margin=10000>export_margin=4294967297": "export_margin",
		"Asia/Jakarta>Mars/Olympus": "time_zone", "Asia/Jakarta>Local": "time_zone", "Asia/Jakarta>": "time_zone", "Asia/Jakarta>../../etc/passwd": "time_zone",
		"window=6>window=99999999999999999": "window", "window=6>window=1.5": "window", "window=6>window=": "window",
	} {
		from, to, _ := strings.Cut(change, ">")
		before := w.Node.Proposals()
		refused := w.PostForm(world.AdminID, "/admin/params",
			strings.Replace(world.ParamsForm, from, to, 1)+"&step=apply")
		page := w.WantPage(refused, http.StatusBadRequest, fmt.Sprintf(`id="wrong-%s"`, field))
		if field != "time_zone" {
			world.WantParts(t, page, `id="advanced" open>`)
		}
		if w.Node.Proposals() != before {
			t.Errorf("%s was proposed", change)
		}
	}
}

func TestTokensPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "Belum ada perangkat.", `name="pick.1"`)
	w.WantPage(w.PostForm(world.AdminID, "/admin/tokens", "name=&pick.2=on"), http.StatusBadRequest, `id="wrong-name"`, `name="pick.2" value="on" checked`)
	w.WantPage(w.PostForm(world.AdminID, "/admin/tokens", "name=gate&pick.99=on"), http.StatusBadRequest,
		`id="wrong-groups"`)
	form := "key=" + world.Key1 + "&name=Gerbang&pick.1=on"
	page := w.WantPage(w.PostForm(world.AdminID, "/admin/tokens", form), http.StatusCreated, "Kode akses untuk Gerbang", "tidak akan ditampilkan lagi", "X-1")
	secret := regexp.MustCompile(`hd1\.[A-Za-z0-9_-]+`).FindString(page)
	// The token is limited to its group.
	checkIn := func(user int) world.Reply {
		return w.Do(0, "POST", "/api/v1/checkins", fmt.Sprintf(`{"type":"in","user_id":%d}`, user), "Authorization", "Bearer "+secret)
	}
	w.Want(checkIn(world.AniID), http.StatusCreated, "")
	w.Want(checkIn(world.CitraID), http.StatusForbidden, "forbidden")
	world.WantAbsent(t, w.WantPage(w.PostForm(world.AdminID, "/admin/tokens", form), http.StatusCreated, "sudah dibuat oleh kiriman sebelumnya"), secret)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "Gerbang", "Cabut"), secret)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	w.WantPage(w.PostForm(world.AdminID, "/admin/tokens", "key="+world.Key2+"&name=Pintu&pick.2=on"), http.StatusServiceUnavailable, "Terlalu sedikit server", `value="Pintu"`, world.Key2, `name="pick.2" value="on" checked`)
	w.WantPage(w.PostForm(world.AdminID, "/admin/tokens/1/revoke", ""), http.StatusServiceUnavailable, "Terlalu sedikit server", "Gerbang")
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	world.WantParts(t, w.WantDone(w.PostForm(world.AdminID, "/admin/tokens/1/revoke", ""), "/admin/tokens", "revoked"),
		"dicabut")
	w.Want(checkIn(world.AniID), http.StatusUnauthorized, "")
	w.WantPage(w.PostForm(world.AdminID, "/admin/tokens/9/revoke", ""), http.StatusNotFound)
}

// After a failure every page shows its form with the input, and whether the outcome is unknown.
func TestFormsKeepTheirInputWithoutAQuorum(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.SetUp(t, attendance.PutToken{Name: "gate", Hash: make([]byte, 32)})
	w.Node.SetUp(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class})
	for path, form := range map[string]struct{ body, kept string }{
		"/admin/people":            {"name=Dewi&email=dewi@x&role=teacher&password=rahasia+sekali", `value="dewi@x"`},
		"/admin/people/3":          {"name=Anita&email=ani@x&role=student", `value="Anita"`},
		"/admin/people/3/sessions": {"", `id="sign-out" open>`},
		"/admin/people/3/active":   {"active=false", `id="leaving" open>`},
		"/admin/people/6/active":   {"active=true", `id="leaving" open>`},
		"/admin/groups":            {"name=X-9&kind=department", `value="X-9"`},
		"/admin/groups/1":          {"name=X-9&kind=class", `value="X-9"`},
		"/admin/groups/1/join":     {"as=member&who=citra@sekolah.test&others.5=stay", "citra@sekolah.test</textarea>"},
		"/admin/groups/1/leave":    {"as=member&pick.3=on", "Ani"},
		"/admin/groups/3/delete":   {"", `id="delete" open>`},
		"/admin/params":            {world.ParamsForm, `value="6"`},
		"/admin/tokens":            {"name=gate", `value="gate"`},
		"/admin/tokens/1/revoke":   {"", "gate"},
	} {
		for _, lang := range []string{"id", "en"} {
			for err, text := range map[error][2]string{
				cluster.ErrNoLeader: {"Terlalu sedikit server", "Too few servers"}, cluster.ErrUnknown: {"Belum ada kepastian", "Not certain yet"},
			} {
				if errors.Is(err, cluster.ErrUnknown) && path == "/admin/params" {
					continue // its first step proposes nothing
				}
				w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = err })
				r := w.Do(world.AdminID, "POST", path+"?lang="+lang, "key="+world.Key1+"&"+form.body, "Content-Type",
					world.FormMedia)
				text := map[string]string{"id": text[0], "en": text[1]}[lang]
				page := w.WantPage(r, http.StatusServiceUnavailable, text, `name="key" value="`+world.Key1+`"`,
					form.kept)
				world.WantAbsent(t, page, "rahasia")
				if r.Header.Get("Retry-After") == "" {
					t.Errorf("%s: no Retry-After", path)
				}
			}
			w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
		}
	}
	w.Node.Set(func(n *world.FakeNode) { n.ReadErr = cluster.ErrNoLeader })
	w.WantPage(w.Get(world.AdminID, "/admin/people"), http.StatusServiceUnavailable)
}

// Administrators see who is connected to any node, teachers only members of their groups. Both see themselves.
func TestOnlinePage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Watch.PublishAs("people", "n2", nil)
	w.WantPage(w.Get(world.AdminID, "/online"), http.StatusOK, "1 orang · 1 sambungan", `href="/admin/people/1"`)
	w.Watch.PublishAs("people", "n2", live.EncodePeople(map[uint64]int{world.CitraID: 2, world.AniID: 1, 999: 1}))
	w.Watch.PublishAs("people", "n3", live.EncodePeople(map[uint64]int{world.AniID: 1}))
	w.WantPage(w.Get(world.AdminID, "/online"), http.StatusOK, `data-topic="presence"`, "3 orang · 5 sambungan",
		">Ani</a>", "n2, n3", ">Citra</a>", `href="/admin"`)
	world.WantAbsent(t,
		w.WantPage(w.Get(world.TeacherID, "/online"), http.StatusOK, ">Ani</span>", "2 orang · 3 sambungan"),
		"Citra", `href="/admin`)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/online/list"), http.StatusOK, ">Citra<"), "<html")
	w.Watch.PublishAs("people", "n3", live.EncodePeople(map[uint64]int{world.AdminID: 1}))
	w.WantPage(w.Get(world.AdminID, "/online/list"), http.StatusOK, "3 orang · 4 sambungan")
	for _, path := range []string{"/online", "/online/list"} {
		w.WantPage(w.Get(world.AniID, path), http.StatusForbidden)
	}
	w.WantPage(w.Get(0, "/online/list"), http.StatusUnauthorized)
}

func TestPagesShowTheNameOfTheSchool(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	seen := world.SeenField.FindStringSubmatch(string(w.Get(world.AdminID, "/admin/params").Bytes))[1]
	form := world.ParamsForm + "&step=apply&seen=" + seen + "&school_name="
	w.WantPage(w.PostForm(world.AdminID, "/admin/params", form+strings.Repeat("x", 201)), http.StatusBadRequest, `id="wrong-school_name"`)
	page := w.WantDone(w.PostForm(world.AdminID, "/admin/params", form+"SMP+<7>"), "/admin/params", "params_set")
	world.WantParts(t, page, `value="SMP &lt;7&gt;"`)
	w.WantPage(w.Get(0, "/"), http.StatusOK, "<h1>SMP &lt;7&gt;</h1>")
	w.WantPage(w.Get(world.AniID, "/history"), http.StatusOK, "SMP &lt;7&gt;")
}
