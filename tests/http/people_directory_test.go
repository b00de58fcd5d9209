package http_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var (
	personRow = regexp.MustCompile(`(?s)<tr><td class="tick">.*?name="pick\.(\d+)".*?</tr>`)
	lackLink  = regexp.MustCompile(`<a class="button warn" href="([^"]*)"[^>]*>(\d+) without a (\w+)`)
)

// listed returns the words of each row of the list of people, by id.
func (s school) listed(query string) map[string]string {
	s.t.Helper()
	rows := make(map[string]string)
	for _, m := range personRow.FindAllStringSubmatch(s.page(adminID, "/admin/people?"+query), -1) {
		rows[m[1]] = wordsOf(m[0])
	}
	return rows
}

// wantLacks checks the amber filters of the list, and that each lists as many people as it counts.
func (s school) wantLacks(query string, want ...string) {
	s.t.Helper()
	var got []string
	for _, m := range lackLink.FindAllStringSubmatch(s.page(adminID, "/admin/people?"+query), -1) {
		got = append(got, m[2]+" "+m[3])
		_, narrowed, _ := strings.Cut(html.UnescapeString(m[1]), "?")
		if rows := s.listed(narrowed); fmt.Sprint(len(rows)) != m[2] {
			s.t.Errorf("%s counts %s, and lists %v", narrowed, m[2], rows)
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%q has the filters %q, want %q", query, got, want)
	}
}

func TestListOfPeopleShowsClassAndAttendanceCodeAndParents(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "PUT /users/3/identifiers/nis", `{"value":"260146"}`)
	s.must(adminID, "POST /guardians", `{"user_id":3,"relation":"mother","phone":"081234567890"}`)
	s.must(adminID, "POST /guardians", `{"user_id":3,"relation":"father","phone":"0215551234"}`)
	s.must(adminID, "POST /guardians", `{"user_id":4,"relation":"father","name":"Agus"}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-30"}`)
	s.giveCard(aniID, "17")
	s.checkInAt("06:41", aniID, "in")

	rows := s.listed("")
	wantParts(t, rows["3"], "Ani 260146 X-1 Present 06:41 Mother, Father (landline) Active")
	wantParts(t, rows["4"], "X-1, X-2 from 30", "No number yet No card yet")
	wantParts(t, rows["2"], "teacher", "Homeroom X-1")
	wantAbsent(t, rows["2"]+rows["6"], texttest.English(t, "people.no_class"),
		texttest.Phrase(t, "people.no_phone", "No number"), texttest.Phrase(t, "people.no_card", "No card"))
	if in := s.listed("class=2"); len(in) != 2 || in["4"] == "" || in["5"] == "" {
		t.Errorf("X-2 has %v, want Citra and Budi, who will join", in)
	}
	for _, query := range []string{"lacks=money", "class=x"} {
		s.want(s.get(adminID, "/admin/people?"+query), http.StatusBadRequest, "")
	}
}

func TestAmberFiltersCountWhatTheyList(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.must(adminID, "POST /users", `{"name":"Dewi","role":"student"}`)
	s.addGuardian(aniID, "6281234567890")
	s.giveCard(aniID, "17")
	s.giveCard(budiID, "18")

	s.wantLacks("", "1 class", "3 number", "2 card")
	s.wantLacks("class=1", "1 number")
	s.wantLacks("q=dewi", "1 class", "1 number", "1 card")
	s.wantLacks("q=ani")
	s.wantLacks("role=teacher")
	s.wantLacks("active=false")

	s.node.setUp(t, settings.Gate.Put(false))
	s.wantLacks("", "1 class", "3 number")
}

func TestPagesOfPeopleKeepTheFilters(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for i := range 60 {
		s.node.setUp(t, attendance.PutUser{Name: fmt.Sprint("Siswa ", i), Role: attendance.Student, Active: new(true)})
	}

	page := s.page(adminID, "/admin/people?lacks=class&q=siswa&role=student")
	wantParts(t, page, "60 people", `action="/admin/people/selection?lacks=class&amp;q=siswa&amp;role=student"`)
	_, query, _ := strings.Cut(html.UnescapeString(olderLink.FindStringSubmatch(page)[1]), "?")
	wantParts(t, query, "lacks=class", "q=siswa", "role=student")
	if rows := s.listed(query); len(rows) != 10 {
		t.Errorf("the second page has %d rows, want 10", len(rows))
	}
}

func TestPeoplePagesWithoutAGateHaveNoCards(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.giveCard(budiID, "18")
	s.node.setUp(t, settings.Gate.Put(false))
	s.setClock(monday, "07:30")

	aboutGates := regexp.MustCompile(`(?i)\b(cards?|machines?|pin)\b`)
	for _, path := range []string{
		"/admin/people", "/admin/people/new", "/admin/people/new?role=teacher", "/admin/people/3",
		"/admin/people/import", "/admin/groups", "/admin/groups/1",
	} {
		words := strings.ReplaceAll(wordsOf(s.page(adminID, path)), "report cards", "")
		if word := aboutGates.FindString(words); word != "" {
			t.Errorf("%s has the word %q", path, word)
		}
	}
	wantParts(t, s.page(adminID, "/admin/people/4"), `name="card"`)
	wantParts(t, s.page(adminID, "/admin/people?q=ani"), `class="chip unknown"`)
}

func TestNicknameGreetsAndOutlivesOtherChanges(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantCalled := func(want string) {
		t.Helper()
		if got := s.storedUser(teacherID).Nickname; got != want {
			t.Errorf("the nickname is %q, want %q", got, want)
		}
	}
	wantAbsent(t, string(s.get(adminID, "/api/v1/users/2").body), "nickname")
	wantParts(t, string(s.must(adminID, "PATCH /users/2", `{"nickname":"Bu Dewi"}`).body), `"nickname":"Bu Dewi"`)
	wantParts(t, s.page(teacherID, "/"), ", Bu Dewi</h1>")

	s.must(adminID, "PATCH /users/2", `{"name":"Dewi Lestari, S.Pd."}`)
	s.form(adminID, "/admin/people/2", "sex=female", http.StatusSeeOther)
	s.want(s.send(adminID, "PATCH /users/2", `{"nickname":"Bu\nDewi"}`), http.StatusBadRequest, "invalid_body")
	wantCalled("Bu Dewi")

	s.form(teacherID, "/account/nickname", "nickname=+Ibu+Dewi", http.StatusSeeOther)
	s.form(teacherID, "/account/nickname", "nickname=X&role=admin", http.StatusBadRequest)
	s.form(aniID, "/account/nickname", "nickname=X", http.StatusForbidden)
	wantCalled("Ibu Dewi")
	wantParts(t, s.page(teacherID, "/account"), `value="Ibu Dewi"`)

	s.form(adminID, "/admin/people/2", "nickname=&was.nickname=Ibu+Dewi", http.StatusSeeOther)
	wantCalled("")
	wantParts(t, s.page(teacherID, "/"), ", Dewi Lestari</h1>")

	added := s.must(adminID, "POST /users", `{"name":"Joko Wijaya","role":"teacher","nickname":"Pak Joko"}`)
	wantParts(t, string(added.body), `"nickname":"Pak Joko"`)
}

func TestImportTemplateHasCardsOnlyWithAGate(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, hasGate := range []bool{true, false} {
		s.node.setUp(t, settings.Gate.Put(hasGate))
		for lang, title := range map[string]string{"id": "Nomor Kartu", "en": "Card number"} {
			file := s.get(adminID, "/admin/people/import/template?lang="+lang).body
			if has := strings.Contains(unzipped(t, file), title); has != hasGate {
				t.Errorf("gate %t: the template has %q: %t", hasGate, title, has)
			}
		}
	}
}

// unzipped returns the contents of all files in an archive.
func unzipped(t *testing.T, archive []byte) (all string) {
	t.Helper()
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files.File {
		content, err := fs.ReadFile(files, f.Name)
		if err != nil {
			t.Fatal(err)
		}
		all += string(content)
	}
	return all
}
