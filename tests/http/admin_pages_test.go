package http_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	uploadMedia = "multipart/form-data; boundary=grenze"
	// paramsForm changes the window from five minutes to six.
	paramsForm = "window=6&window_unit=minute&skew=2&skew_unit=second&deferral=7&deferral_unit=day&key_retention=8&key_retention_unit=day&" +
		"export_margin=10000&time_zone=Asia/Jakarta"
)

// seenField matches the fingerprint in the form of the parameters.
var seenField = regexp.MustCompile(`name="seen" value="([^"]+)"`)

// upload returns the body of the form that imports a file as of the first day, with more names and values.
func upload(file string, fields ...string) (body string) {
	for field := range slices.Chunk(append(fields, "file", file, "on", "2026-11-23"), 2) {
		body += fmt.Sprintf("--grenze\r\nContent-Disposition: form-data; name=%q\r\n\r\n%s\r\n", field[0], field[1])
	}
	return body + "--grenze--\r\n"
}

// postForm posts a form without following the redirect.
func (w *world) postForm(user int, path, body string) reply {
	w.t.Helper()
	return w.do(user, "POST", path, body, "Content-Type", formMedia)
}

// follow opens the page to which a response redirects, with the details of its success message.
func (w *world) follow(user int, r reply) reply {
	w.t.Helper()
	var cookie string
	for _, c := range r.Cookies() {
		if strings.Contains(c.Name, "hadir_saved") {
			cookie = c.Name + "=" + c.Value
		}
	}
	return w.do(user, "GET", r.Header.Get("Location"), "", "Cookie", cookie)
}

// wantDone checks that a form redirects to a page with a result, and returns that page.
func (w *world) wantDone(r reply, page, result string) string {
	w.t.Helper()
	where, err := url.Parse(r.Header.Get("Location"))
	if err != nil || r.StatusCode != http.StatusSeeOther || where.Path != page || where.Query().Get("did") != result {
		w.t.Fatalf("%s %s: %d to %q, want %s and %s: %s", r.Request.Method, r.Request.URL, r.StatusCode, where, page, result, r.body)
	}
	next := w.follow(adminID, r)
	if next.StatusCode != http.StatusOK {
		w.t.Fatalf("%s: %d", where, next.StatusCode)
	}
	return string(next.body)
}

// wantOnlyInMessage checks that the success message of a page names something that the rest of the page lacks.
func wantOnlyInMessage(t *testing.T, page, name string) {
	t.Helper()
	before, rest, _ := strings.Cut(page, `<p class="done" role="status"`)
	message, after, _ := strings.Cut(rest, "</p>")
	wantParts(t, message, name)
	wantAbsent(t, before+after, name)
}

// wantPage checks the status of a page and its parts.
func (w *world) wantPage(r reply, status int, parts ...string) string {
	w.t.Helper()
	if r.StatusCode != status {
		w.t.Errorf("%s %s: %d, want %d", r.Request.Method, r.Request.URL, r.StatusCode, status)
	}
	for _, part := range parts {
		if !strings.Contains(string(r.body), part) {
			w.t.Errorf("%s %s: %q is not on the page:\n%s", r.Request.Method, r.Request.URL, part, r.body)
		}
	}
	return string(r.body)
}

// randomFormKey matches the UUIDs that forms carry as idempotency keys.
var randomFormKey = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

// pageContains reports whether a page contains a text. It ignores a match inside a random key, which may contain
// digits such as "9999-" by chance. A search for a whole key finds that key.
func pageContains(page, text string) bool {
	if !strings.Contains(page, text) {
		return false
	}
	return randomFormKey.MatchString(text) || strings.Contains(randomFormKey.ReplaceAllString(page, "…"), text)
}

func TestDigitsOfARandomKeyAreNotContentOfAPage(t *testing.T) {
	t.Parallel()
	const key = "01a2cebb-5fcb-7cc4-9999-6f63cf0a599d"
	const page = `<input name="key" value="` + key + `"><time datetime="0001-01-01">`
	for text, want := range map[string]bool{"9999-": false, "1970": false, "0001-": true, key: true} {
		if got := pageContains(page, text); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}

// wantAbsent checks that parts are not on a page. A part from ui/texts is looked up with package texttest.
func wantAbsent(t *testing.T, page string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if pageContains(page, part) || pageContains(page, escapeProse(part)) {
			t.Errorf("%q is on the page:\n%s", part, page)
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
	w := newWorld(t)
	for _, path := range adminPages {
		page := w.wantPage(w.get(adminID, path), http.StatusOK, `<html lang="id">`, `aria-current="page"`)
		wantParts(t, page, `href="/admin"`)
		w.wantPage(w.get(adminID, path+"?lang=en"), http.StatusOK, `<html lang="en">`)
		for _, who := range []int{teacherID, aniID} {
			w.wantPage(w.get(who, path), http.StatusForbidden, "Hanya admin yang dapat")
		}
		if r := w.get(0, path); r.StatusCode != http.StatusSeeOther || !leadsToSignIn(r.Header) {
			t.Errorf("%s for a guest: %d", path, r.StatusCode)
		}
		w.wantPage(w.get(adminID, path+"?colour=blue"), http.StatusOK)
		if path != "/admin/people/import" {
			w.wantPage(w.get(adminID, path+"?min_index=blue"), http.StatusBadRequest)
		}
	}
	for _, path := range []string{"/records", "/reviews"} {
		wantAbsent(t, w.wantPage(w.get(teacherID, path), http.StatusOK, `href="/records"`), `href="/admin`)
		w.wantPage(w.get(adminID, path), http.StatusOK, `href="/admin"`)
		w.wantPage(w.get(aniID, path), http.StatusForbidden)
	}
	wantAbsent(t, w.wantPage(w.get(aniID, "/"), http.StatusOK), `href="/records"`, `href="/admin"`)
	for _, path := range []string{"/admin/people/99", "/admin/people/x", "/admin/groups/99", "/admin/people/0"} {
		w.wantPage(w.get(adminID, path), http.StatusNotFound, "Halaman ini tidak ada.")
	}
}

func TestRecordsPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i, who := range []int{aniID, budiID, citraID} {
		w.want(w.checkIn(who, fmt.Sprintf("01930000-0000-7000-8000-00000000010%d", i), `{"type":"in"}`), http.StatusCreated, "")
	}
	w.want(w.checkIn(aniID, key2, `{"type":"out"}`), http.StatusCreated, "")
	page := w.wantPage(w.get(adminID, "/records"), http.StatusOK, ">Ani</a>", ">Budi</a>", ">Citra</a>",
		`href="/api/v1/attendances?format=xlsx"`, "/admin/audit?at=")
	if n := strings.Count(page, `class="chip `); n != 4 {
		t.Errorf("%d rows", n)
	}
	wantAbsent(t, w.wantPage(w.get(teacherID, "/records"), http.StatusOK, ">Ani</span>", ">Budi</span>"), "Citra", "/admin/")
	wantAbsent(t, w.wantPage(w.get(adminID, "/records?q=an&type=out&node_id=n1&from=2020-01-01&to=2099-01-01&date="), http.StatusOK, ">Ani</a>",
		"from=2020-01-01&amp;node_id=n1&amp;q=an&amp;to=2099-01-01&amp;type=out", `value="2020-01-01"`),
		"Budi", `class="chip good"`)
	wantAbsent(t, w.wantPage(w.get(adminID, "/records?user_id=4"), http.StatusOK, "Hanya catatan Budi", `name="user_id" value="4"`, "user_id=4"), ">Ani<")
	w.wantPage(w.get(adminID, "/records?node_id=n9"), http.StatusOK,
		`<option value="n9" selected>`, "Tidak ada catatan yang cocok.")
	w.wantPage(w.get(teacherID, "/records?user_id=5"), http.StatusForbidden)
	for query, field := range map[string]string{
		"date=2026-01-01&from=2026-01-01": "date", "from=yesterday": "from", "to=x": "to", "from=2026-02-02&to=2026-01-01": "from",
	} {
		w.wantPage(w.get(adminID, "/records?"+query), http.StatusBadRequest, "Pencarian ini tidak benar", fmt.Sprintf(`id="wrong-%s"`, field))
	}
	w.wantPage(w.get(adminID, "/records?cursor=x"), http.StatusBadRequest)
	csv := w.get(adminID, "/api/v1/attendances?format=csv&q=an")
	if csv.StatusCode != http.StatusOK || strings.Count(string(csv.body), "\r\n") != 3 {
		t.Errorf("the linked CSV file: %d %s", csv.StatusCode, csv.body)
	}
}

var olderLink = regexp.MustCompile(`href="([^"]+)">(?:Berikutnya|Next)<`)

// The next page continues the list, keeps its filter and links back.
func TestAdminPaging(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i := range 60 {
		w.clock.Advance(6 * time.Minute)
		w.want(w.checkIn(aniID, fmt.Sprintf("01930000-0000-7000-8000-%012d", i), checkInBody), http.StatusCreated, "")
		w.node.setUp(t, attendance.PutUser{Name: fmt.Sprintf("Siswa %d", i), Email: fmt.Sprintf("s%d@x", i), Role: attendance.Student, Active: new(true)})
		w.node.setUp(t, attendance.PutGroup{Name: fmt.Sprintf("K-%d", i), Kind: attendance.Department})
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
		page := w.wantPage(w.get(adminID, path), http.StatusOK)
		if n := strings.Count(page, marks.mark); n != 50 {
			t.Errorf("%s: %d rows", path, n)
		}
		wantAbsent(t, page, texttest.Phrase(t, "pager.first", "Halaman pertama"))
		link := olderLink.FindStringSubmatch(page)
		if link == nil {
			t.Errorf("%s: no link to the next page", path)
			continue
		}
		page = w.wantPage(w.get(adminID, strings.ReplaceAll(link[1], "&amp;", "&")), http.StatusOK, "Halaman pertama")
		if n := strings.Count(page, marks.mark); n != marks.rest {
			t.Errorf("%s: %d rows on the second page", path, n)
		}
	}
}

func TestPeoplePages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantPage(w.get(adminID, "/admin/people"), http.StatusOK, "Citra", "gone@sekolah.test", "nonaktif", `name="key"`)
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin/people?q=ANI&role=student&active=true"), http.StatusOK, "ani@sekolah.test", `value="ANI"`), "budi@")
	w.wantPage(w.get(adminID, "/admin/people?role=boss"), http.StatusBadRequest)

	// Create a user, with invalid and valid input.
	bad := w.wantPage(w.postForm(adminID, "/admin/people", "key="+key1+"&name=&email=nobody&role=boss&password=short"), http.StatusBadRequest,
		"Perbaiki isian", `id="wrong-name"`, `id="wrong-email"`, `id="wrong-role"`,
		`id="wrong-password"`, `value="nobody"`, `<details open>`)
	wantAbsent(t, bad, "short", `value="`+key1+`"`)
	before := w.node.proposals()
	for _, body := range []string{"key=x&name=D&email=d@x&role=student", "name=D&name=E", "name=D&colour=blue&email=d@x&role=student"} {
		if r := w.postForm(adminID, "/admin/people", body); r.StatusCode != http.StatusBadRequest || w.node.proposals() != before {
			t.Errorf("%s: %d", body, r.StatusCode)
		}
	}
	w.wantPage(w.postForm(adminID, "/admin/people", "key="+key1+"&name=D&email=ANI@sekolah.test&role=student"), http.StatusConflict,
		"alamat ini milik Ani", `id="wrong-email"`, `value="ANI@sekolah.test"`)
	form := "key=" + key2 + "&name=+Dewi+&email=dewi@sekolah.test&role=student&password=rahasia+sekali"
	page := w.wantDone(w.postForm(adminID, "/admin/people", form), "/admin/people/7", "person_added")
	wantParts(t, page, "Dewi", "Data orang baru sudah disimpan. <strong>Dewi</strong>", "siswa")
	// The page asks this only about a person who has a password.
	wantParts(t, page, texttest.Phrase(t, "person.password.lost", "Lupa?"))
	w.wantDone(w.postForm(adminID, "/admin/people", form), "/admin/people/7", "created_before")
	if u := w.storedUser(7); u.Name != "Dewi" || u.Role != attendance.Student || !u.Active {
		t.Errorf("%+v", u)
	}

	// Change, deactivate, reactivate.
	sent := w.postForm(adminID, "/admin/people/7", "name=Dewi+S&email=dewi@sekolah.test&role=teacher")
	wantParts(t, w.wantDone(sent, "/admin/people/7", "person_changed"), "Dewi S", "guru", "Data dirinya sudah disimpan")
	// Two administrators who have opened the same page each change one field.
	const showed = "&was.name=Dewi+S&was.email=dewi@sekolah.test&was.role=teacher"
	sent = w.postForm(adminID, "/admin/people/7", "name=Dewi+Sri&email=dewi@sekolah.test&role=teacher"+showed)
	w.wantDone(sent, "/admin/people/7", "person_changed")
	sent = w.postForm(adminID, "/admin/people/7", "name=Dewi+S&email=sri@sekolah.test&role=teacher"+showed)
	w.wantDone(sent, "/admin/people/7", "person_changed")
	if u := w.storedUser(7); u.Name != "Dewi Sri" || u.Email != "sri@sekolah.test" {
		t.Errorf("after two changes: %+v", u)
	}
	before = w.node.proposals()
	sent = w.postForm(adminID, "/admin/people/7", "name=Dewi+S&email=dewi@sekolah.test&role=teacher"+showed)
	w.wantDone(sent, "/admin/people/7", "person_changed")
	if w.node.proposals() != before {
		t.Error("an unchanged form had an effect")
	}
	w.wantPage(w.postForm(adminID, "/admin/people/7", "name=&email=dewi@sekolah.test&role=teacher"+showed), http.StatusBadRequest, `id="wrong-name"`,
		`name="was.name" value="Dewi S"`, `name="was.email" value="dewi@sekolah.test"`)
	w.wantDone(w.postForm(adminID, "/admin/people/7", "name=Dewi+S"), "/admin/people/7", "person_changed")
	w.wantPage(w.postForm(adminID, "/admin/people/7", "name=Dewi&email=budi@sekolah.test&role=teacher"), http.StatusConflict, `value="budi@sekolah.test"`, "<h1>Dewi S</h1>")
	w.wantPage(w.postForm(adminID, "/admin/people/2", "name=Guru&email=guru@sekolah.test&role=student"),
		http.StatusUnprocessableEntity, "Siswa tidak dapat menjadi wali kelas")
	w.wantPage(w.postForm(adminID, "/admin/people/1/active", "active=false"), http.StatusConflict,
		"Sekolah perlu admin yang tidak punya hari terakhir")
	sent = w.postForm(adminID, "/admin/people/7/active", "active=false")
	wantParts(t, w.wantDone(sent, "/admin/people/7", "deactivated"), "nonaktif", "Aktifkan lagi")
	w.wantDone(w.postForm(adminID, "/admin/people/7/active", "active=true"), "/admin/people/7", "readmitted")
	if !w.storedUser(7).Active {
		t.Error("the user is not active again")
	}
	w.wantPage(w.postForm(adminID, "/admin/people/7/active", "active=maybe"), http.StatusBadRequest)
	w.wantPage(w.postForm(adminID, "/admin/people/99/active", "active=false"), http.StatusNotFound)
	w.wantPage(w.postForm(adminID, "/admin/people/99", "name=X&email=x@x&role=student"), http.StatusNotFound)

	// Sessions.
	ani := w.signedIn(aniID)
	w.wantDone(w.postForm(adminID, "/admin/people/3/sessions", ""), "/admin/people/3", "sessions_ended")
	if _, page := getPage(w, ani, "/history"); !strings.Contains(page, "Kata sandi") {
		t.Error("the session has not ended")
	}
}

func TestOwnPageLinksToTheAccount(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	b := w.signedIn(adminID)
	_, page := getPage(w, b, "/admin/people/1")
	wantParts(t, page, `class="row" href="/account"`)
}

func TestGroupAdminPages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantPage(w.get(adminID, "/admin/groups"), http.StatusOK, "X-1", "2 kelas · 3 siswa", "X-2")
	w.wantPage(w.get(adminID, "/admin/groups/1"), http.StatusOK, "Wali kelas", "Tambahkan ke kelas", "Hapus kelas")
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin/groups?q=x-2"), http.StatusOK, "X-2"), "X-1")
	w.wantPage(w.postForm(adminID, "/admin/groups", "name=&kind=club"), http.StatusBadRequest, `id="wrong-name"`, `id="wrong-kind"`)
	sent := w.postForm(adminID, "/admin/groups", "key="+key1+"&name=TU&kind=department")
	page := w.wantDone(sent, "/admin/groups/3", "group_created")
	wantParts(t, page, "TU", "kepala bagian", "Tambahkan ke bagian")
	renamed := w.postForm(adminID, "/admin/groups/3", "name=Tata+Usaha&kind=department")
	wantParts(t, w.wantDone(renamed, "/admin/groups/3", "group_changed"), "Tata Usaha")
	w.wantPage(w.postForm(adminID, "/admin/groups/3", "name=&kind=department"), http.StatusBadRequest, `id="wrong-name"`, "<h1>Tata Usaha</h1>")

	// Members are found by email, id or name. An ambiguous name changes nothing.
	w.node.setUp(t, attendance.PutUser{Name: "Budi Kedua", Email: "budi2@sekolah.test", Role: attendance.Student, Active: new(true)}) // 7
	sent = w.postForm(adminID, "/admin/groups/3/join", "as=member&who=ani@sekolah.test%0D%0A%235%0D%0A%0D%0A+Budi+")
	w.wantDone(sent, "/admin/groups/3", "group_joined")
	if got := w.members(3, store.Member); !slices.Equal(got, []uint64{aniID, budiID, citraID}) {
		t.Errorf("members %v", got)
	}
	before := w.node.proposals()
	page = w.wantPage(w.postForm(adminID, "/admin/groups/3/join", "as=member&who=sekolah.test%0Anobody%0Aguru@sekolah.test&pick.6=on"), http.StatusUnprocessableEntity,
		"Belum jelas siapa", "“sekolah.test” dapat berarti beberapa orang", "Tidak ada orang yang cocok dengan “nobody”", `name="pick.7"`,
		"gone@sekolah.test\nguru@sekolah.test\nnobody</textarea>")
	if w.node.proposals() != before {
		t.Error("an invalid form had an effect")
	}
	key := hiddenKey.FindStringSubmatch(page)[1]
	sent = w.postForm(adminID, "/admin/groups/3/join", "key="+key+"&as=member&who=guru@sekolah.test&pick.7=on")
	w.wantDone(sent, "/admin/groups/3", "group_joined")
	sent = w.postForm(adminID, "/admin/groups/3/join", "as=teacher&who=guru@sekolah.test")
	w.wantDone(sent, "/admin/groups/3", "group_joined")
	w.wantPage(w.postForm(adminID, "/admin/groups/3/join", "as=teacher&who=ani@sekolah.test"), http.StatusBadRequest, `id="wrong-teachers"`)
	for _, body := range []string{"as=member&who=", "as=boss&who=ani@sekolah.test", "as=member&who=" + strings.Repeat("a%0A", 201)} {
		w.wantPage(w.postForm(adminID, "/admin/groups/3/join", body), http.StatusBadRequest)
	}
	sent = w.postForm(adminID, "/admin/groups/3/leave", "as=member&pick.3=on&pick.2=on")
	wantParts(t, w.wantDone(sent, "/admin/groups/3", "group_left"), "Budi Kedua")
	if got := w.members(3, store.Member); !slices.Equal(got, []uint64{budiID, citraID, 7}) {
		t.Errorf("members %v", got)
	}
	w.wantDone(w.postForm(adminID, "/admin/groups/3/leave", "as=teacher&pick.2=on"), "/admin/groups/3", "group_left")
	if got := w.members(3, store.Responsible); len(got) != 0 {
		t.Errorf("teachers %v", got)
	}
	w.wantPage(w.postForm(adminID, "/admin/groups/3/leave", "as=member"), http.StatusBadRequest)
	w.wantPage(w.get(adminID, "/admin/people/7"), http.StatusOK, "Tata Usaha", "anggota")
	sent = w.postForm(adminID, "/admin/groups/3/delete", "")
	wantOnlyInMessage(t, w.wantDone(sent, "/admin/groups", "group_deleted"), "Tata Usaha")
	w.wantPage(w.postForm(adminID, "/admin/groups/3/delete", ""), http.StatusNotFound)
}

func TestPageDeletesAClassOnlyAfterItsPupilsHaveMoved(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const page, list = "/admin/groups/3", "/admin/people?class=3&role=student&active=true"
	const form = `action="/admin/groups/3/delete"`
	s.must(adminID, "POST /groups", `{"name":"X-3","kind":"class"}`)
	wantParts(t, s.page(adminID, page), form, "permanently deleted")

	for _, since := range []string{s.dateIn(30), s.dateIn(-7)} {
		s.must(adminID, "POST /groups/3/join", `{"users":[5],"since":"`+since+`"}`)
		wantAbsent(t, s.page(adminID, page), form)
		refused := s.posted(page+"/delete", "", http.StatusConflict)
		wantParts(t, refused, `id="delete" open>`, "This class has pupils", strings.ReplaceAll(list, "&", "&amp;"))
		s.wantWords(adminID, list, "Citra", "!Budi")
	}

	s.posted("/admin/people/move", "pick.5=on&class=1&first_day="+s.dateIn(0), http.StatusOK)
	wantParts(t, s.page(adminID, page), form, "it is archived")
	s.form(adminID, page+"/delete", "", http.StatusSeeOther)
}

func TestReviewPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	claim := fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, w.clock.Now().Add(-time.Hour).UTC().Format(time.RFC3339))
	seqs := make(map[int]string)
	for i, who := range []int{aniID, budiID, citraID} {
		r := w.checkInAtLevel5(who, fmt.Sprintf("01930000-0000-7000-8000-00000000010%d", i), claim)
		w.want(r, http.StatusCreated, "")
		seqs[who] = fmt.Sprint(r.at("attendance.id"))
	}
	page := w.wantPage(w.get(adminID, "/reviews"), http.StatusOK, "Ani", "Citra", "Menurut perangkat", "Terima jam HP", "Diterima n1")
	wantAbsent(t, w.wantPage(w.get(teacherID, "/reviews"), http.StatusOK, "Ani", "Keputusan diambil oleh admin."), "Citra", "<form method=\"post\" action=\"/reviews")
	key := regexp.MustCompile(`action="/reviews/` + seqs[aniID] + `"[^>]*>\s*<input type="hidden" name="key" value="([^"]+)"`).FindStringSubmatch(page)[1]
	form := "key=" + key + "&note=seen+at+the+gate&decision=accept"

	// After a failure the page keeps note and key.
	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrUnknown })
	w.wantPage(w.postForm(adminID, "/reviews/"+seqs[aniID], form), http.StatusServiceUnavailable, "Belum ada kepastian", `value="seen at the gate"`, `value="`+key+`"`)
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	wantAbsent(t, w.wantDone(w.postForm(adminID, "/reviews/"+seqs[aniID], form), "/reviews", "claim.accepted"), ">Ani<", "Ani <")
	w.wantDone(w.postForm(adminID, "/reviews/"+seqs[aniID], form), "/reviews", "claim.accepted") // a repeated request
	w.wantPage(w.postForm(adminID, "/reviews/"+seqs[aniID], "decision=accept"), http.StatusConflict, "Orang lain sudah memutuskannya")
	w.wantDone(w.postForm(adminID, "/reviews/"+seqs[budiID], "decision=reject"), "/reviews", "claim.rejected")
	w.wantPage(w.postForm(adminID, "/reviews/"+seqs[citraID], "decision=perhaps"), http.StatusBadRequest)
	w.wantPage(w.postForm(adminID, "/reviews/"+seqs[citraID], "decision=accept&note="+strings.Repeat("x", 1001)), http.StatusBadRequest, `id="wrong-note"`)
	w.wantPage(w.postForm(teacherID, "/reviews/"+seqs[citraID], "decision=accept"), http.StatusForbidden)
	for _, seq := range []string{"1", "99999", "0", "x"} {
		w.wantPage(w.postForm(adminID, "/reviews/"+seq, "decision=accept"), http.StatusNotFound)
	}
}

func TestJournalPage(t *testing.T) {
	t.Parallel()
	w, journal, _ := withJournal(t)
	w.want(w.signIn("nobody@x.test", "wrong password"), http.StatusUnauthorized, "")
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.wantPage(w.get(aniID, "/admin/journal"), http.StatusForbidden)
	if err := journal.Close(); err != nil { // writes waiting rows
		t.Fatal(err)
	}
	w.wantPage(w.get(adminID, "/admin/journal"), http.StatusOK, "Percobaan yang ditolak n1",
		"Gagal masuk", "nobody@x.test",
		"Dikirim dua kali", key1, "Tidak berhak", ">Ani<", "user:3",
		`href="/admin/journal?node_id=n2"`, `href="/admin/journal?node_id=n3"`)
	w.wantPage(w.get(adminID, "/admin/journal?cursor=x"), http.StatusBadRequest)
	w.wantPage(w.get(adminID, "/admin/journal?node_id=n9"), http.StatusNotFound)

	// Another node shows the same journal, and calls the journal of a silent node unknown.
	other := newWorld(t)
	other.node.peers.Store("n2", w.node)
	other.wantPage(other.get(adminID, "/admin/journal?node_id=n2"), http.StatusOK, "ditolak n2", "nobody@x.test")
	other.wantPage(other.get(adminID, "/admin/journal?node_id=n3"), http.StatusOK, "Server n3 tidak menjawab")
}

func TestParamsPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	params := func() (p attendance.Params) {
		if err := w.node.machine.State().View(func(tx *store.ReadTx) error {
			p = tx.Params()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		return p
	}
	page := w.wantPage(w.get(adminID, "/admin/params"), http.StatusOK, `name="window" type="number" min="0" step="1" required value="5"`, "Asia/Makassar", " WIB")
	seen := seenField.FindStringSubmatch(page)[1]
	wantParts(t, page, `id="advanced">`)
	start := params()
	before := w.node.proposals()

	// The first step shows the changes, the second one applies them.
	page = w.wantPage(w.postForm(adminID, "/admin/params", paramsForm+"&step=show&seen="+seen), http.StatusOK, "Yang akan berubah", "5 menit", "6 menit", `value="apply"`)
	if w.node.proposals() != before || strings.Count(page, `<th scope="row">`) != 1 {
		t.Error("the first step had an effect, or shows an unchanged value")
	}
	w.wantPage(w.postForm(adminID, "/admin/params", strings.Replace(paramsForm, "window=6", "window=5", 1)+"&step=apply&seen="+seen), http.StatusOK, "Tidak ada yang berubah.")
	apply := paramsForm + "&step=apply&seen=" + seen + "&key=" + key1
	for err, text := range map[error]string{cluster.ErrNoLeader: "Terlalu sedikit server", cluster.ErrUnknown: "Belum ada kepastian"} {
		w.node.set(func(n *fakeNode) { n.proposeErr = err })
		w.wantPage(w.postForm(adminID, "/admin/params", apply), http.StatusServiceUnavailable, text, `value="6"`, key1)
	}
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	w.wantDone(w.postForm(adminID, "/admin/params", apply), "/admin/params", "params_set")
	if p := params(); p.Window != 360_000 || p.Skew != start.Skew || len(p.Zone.Changes) != len(start.Zone.Changes) {
		t.Errorf("%+v", p)
	}

	// Another administrator has changed the parameters in between.
	other := strings.Replace(paramsForm, "skew=2", "skew=3", 1)
	w.wantPage(w.postForm(adminID, "/admin/params", other+"&step=apply&seen="+seen), http.StatusConflict, "Orang lain baru saja mengubah", "2 detik", "3 detik")

	// A change of the zone sets its offsets.
	seen = seenField.FindStringSubmatch(string(w.get(adminID, "/admin/params").body))[1]
	zone := strings.Replace(paramsForm, "Jakarta", "Makassar", 1)
	w.wantDone(w.postForm(adminID, "/admin/params", zone+"&step=apply&seen="+seen), "/admin/params", "params_set")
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
		before := w.node.proposals()
		refused := w.postForm(adminID, "/admin/params", strings.Replace(paramsForm, from, to, 1)+"&step=apply")
		page := w.wantPage(refused, http.StatusBadRequest, fmt.Sprintf(`id="wrong-%s"`, field))
		if field != "time_zone" {
			wantParts(t, page, `id="advanced" open>`)
		}
		if w.node.proposals() != before {
			t.Errorf("%s was proposed", change)
		}
	}
}

func TestTokensPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "Belum ada perangkat.", `name="pick.1"`)
	w.wantPage(w.postForm(adminID, "/admin/tokens", "name=&pick.2=on"), http.StatusBadRequest, `id="wrong-name"`, `name="pick.2" value="on" checked`)
	w.wantPage(w.postForm(adminID, "/admin/tokens", "name=gate&pick.99=on"), http.StatusBadRequest, `id="wrong-groups"`)
	form := "key=" + key1 + "&name=Gerbang&pick.1=on"
	page := w.wantPage(w.postForm(adminID, "/admin/tokens", form), http.StatusCreated, "Kode akses untuk Gerbang", "tidak akan ditampilkan lagi", "X-1")
	secret := regexp.MustCompile(`hd1\.[A-Za-z0-9_-]+`).FindString(page)
	// The token is limited to its group.
	checkIn := func(user int) reply {
		return w.do(0, "POST", "/api/v1/checkins", fmt.Sprintf(`{"type":"in","user_id":%d}`, user), "Authorization", "Bearer "+secret)
	}
	w.want(checkIn(aniID), http.StatusCreated, "")
	w.want(checkIn(citraID), http.StatusForbidden, "forbidden")
	wantAbsent(t, w.wantPage(w.postForm(adminID, "/admin/tokens", form), http.StatusCreated, "sudah dibuat oleh kiriman sebelumnya"), secret)
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "Gerbang", "Cabut"), secret)
	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	w.wantPage(w.postForm(adminID, "/admin/tokens", "key="+key2+"&name=Pintu&pick.2=on"), http.StatusServiceUnavailable, "Terlalu sedikit server", `value="Pintu"`, key2, `name="pick.2" value="on" checked`)
	w.wantPage(w.postForm(adminID, "/admin/tokens/1/revoke", ""), http.StatusServiceUnavailable, "Terlalu sedikit server", "Gerbang")
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	wantParts(t, w.wantDone(w.postForm(adminID, "/admin/tokens/1/revoke", ""), "/admin/tokens", "revoked"), "dicabut")
	w.want(checkIn(aniID), http.StatusUnauthorized, "")
	w.wantPage(w.postForm(adminID, "/admin/tokens/9/revoke", ""), http.StatusNotFound)
}

// After a failure every page shows its form with the input, and whether the outcome is unknown.
func TestFormsKeepTheirInputWithoutAQuorum(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.setUp(t, attendance.PutToken{Name: "gate", Hash: make([]byte, 32)})
	w.node.setUp(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class})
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
		"/admin/params":            {paramsForm, `value="6"`},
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
				w.node.set(func(n *fakeNode) { n.proposeErr = err })
				r := w.do(adminID, "POST", path+"?lang="+lang, "key="+key1+"&"+form.body, "Content-Type", formMedia)
				text := map[string]string{"id": text[0], "en": text[1]}[lang]
				page := w.wantPage(r, http.StatusServiceUnavailable, text, `name="key" value="`+key1+`"`, form.kept)
				wantAbsent(t, page, "rahasia")
				if r.Header.Get("Retry-After") == "" {
					t.Errorf("%s: no Retry-After", path)
				}
			}
			w.node.set(func(n *fakeNode) { n.proposeErr = nil })
		}
	}
	w.node.set(func(n *fakeNode) { n.readErr = cluster.ErrNoLeader })
	w.wantPage(w.get(adminID, "/admin/people"), http.StatusServiceUnavailable)
}

// Administrators see who is connected to any node, teachers only members of their groups. Both see themselves.
func TestOnlinePage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.watch.publishAs("people", "n2", nil)
	w.wantPage(w.get(adminID, "/online"), http.StatusOK, "1 orang · 1 sambungan", `href="/admin/people/1"`)
	w.watch.publishAs("people", "n2", live.EncodePeople(map[uint64]int{citraID: 2, aniID: 1, 999: 1}))
	w.watch.publishAs("people", "n3", live.EncodePeople(map[uint64]int{aniID: 1}))
	w.wantPage(w.get(adminID, "/online"), http.StatusOK, `data-topic="presence"`, "3 orang · 5 sambungan",
		">Ani</a>", "n2, n3", ">Citra</a>", `href="/admin"`)
	wantAbsent(t, w.wantPage(w.get(teacherID, "/online"), http.StatusOK, ">Ani</span>", "2 orang · 3 sambungan"),
		"Citra", `href="/admin`)
	wantAbsent(t, w.wantPage(w.get(adminID, "/online/list"), http.StatusOK, ">Citra<"), "<html")
	w.watch.publishAs("people", "n3", live.EncodePeople(map[uint64]int{adminID: 1}))
	w.wantPage(w.get(adminID, "/online/list"), http.StatusOK, "3 orang · 4 sambungan")
	for _, path := range []string{"/online", "/online/list"} {
		w.wantPage(w.get(aniID, path), http.StatusForbidden)
	}
	w.wantPage(w.get(0, "/online/list"), http.StatusUnauthorized)
}

func TestPagesShowTheNameOfTheSchool(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	seen := seenField.FindStringSubmatch(string(w.get(adminID, "/admin/params").body))[1]
	form := paramsForm + "&step=apply&seen=" + seen + "&school_name="
	w.wantPage(w.postForm(adminID, "/admin/params", form+strings.Repeat("x", 201)), http.StatusBadRequest, `id="wrong-school_name"`)
	page := w.wantDone(w.postForm(adminID, "/admin/params", form+"SMP+<7>"), "/admin/params", "params_set")
	wantParts(t, page, `value="SMP &lt;7&gt;"`)
	w.wantPage(w.get(0, "/"), http.StatusOK, "<h1>SMP &lt;7&gt;</h1>")
	w.wantPage(w.get(aniID, "/history"), http.StatusOK, "SMP &lt;7&gt;")
}
