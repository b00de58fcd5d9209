package admin_test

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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantLacks checks the amber filters of the list, and that each lists as many people as it counts.
func wantLacks(s world.School, query string, want ...string) {
	s.T.Helper()
	var got []string
	for _, m := range world.LackLink.FindAllStringSubmatch(s.Page(world.AdminID, "/admin/people?"+query), -1) {
		got = append(got, m[2]+" "+m[3])
		_, narrowed, _ := strings.Cut(html.UnescapeString(m[1]), "?")
		if rows := s.Listed(narrowed); fmt.Sprint(len(rows)) != m[2] {
			s.T.Errorf("%s counts %s, and lists %v", narrowed, m[2], rows)
		}
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("%q has the filters %q, want %q", query, got, want)
	}
}

func TestListOfPeopleShowsClassAndAttendanceCodeAndParents(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PUT /users/3/identifiers/nis", `{"value":"260146"}`)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":3,"relation":"mother","phone":"081234567890"}`)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":3,"relation":"father","phone":"0215551234"}`)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":4,"relation":"father","name":"Agus"}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-30"}`)
	s.GiveCard(world.AniID, "17")
	s.CheckInAt("06:41", world.AniID, "in")

	rows := s.Listed("")
	world.WantParts(t, rows["3"], "Ani 260146 X-1 Present 06:41 Mother, Father (landline) Active")
	world.WantParts(t, rows["4"], "X-1, X-2 from 30", "No number yet No card yet")
	world.WantParts(t, rows["2"], "teacher", "Homeroom X-1")
	world.WantAbsent(t, rows["2"]+rows["6"], texttest.English(t, "people.no_class"),
		texttest.Phrase(t, "people.no_phone", "No number"), texttest.Phrase(t, "people.no_card", "No card"))
	if in := s.Listed("class=2"); len(in) != 2 || in["4"] == "" || in["5"] == "" {
		t.Errorf("X-2 has %v, want Citra and Budi, who will join", in)
	}
	for _, query := range []string{"lacks=money", "class=x"} {
		s.Want(s.Get(world.AdminID, "/admin/people?"+query), http.StatusBadRequest, "")
	}
}

func TestAmberFiltersCountWhatTheyList(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student"}`)
	s.AddGuardian(world.AniID, "6281234567890")
	s.GiveCard(world.AniID, "17")
	s.GiveCard(world.BudiID, "18")

	wantLacks(s, "", "1 class", "3 number", "2 card")
	wantLacks(s, "class=1", "1 number")
	wantLacks(s, "q=dewi", "1 class", "1 number", "1 card")
	wantLacks(s, "q=ani")
	wantLacks(s, "role=teacher")
	wantLacks(s, "active=false")

	s.Node.SetUp(t, settings.Gate.Put(false))
	wantLacks(s, "", "1 class", "3 number")
}

func TestPagesOfPeopleKeepTheFilters(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for i := range 60 {
		s.Node.SetUp(t, attendance.PutUser{Name: fmt.Sprint("Siswa ", i), Role: attendance.Student, Active: new(true)})
	}

	page := s.Page(world.AdminID, "/admin/people?lacks=class&q=siswa&role=student")
	world.WantParts(t, page, "60 people", `action="/admin/people/selection?lacks=class&amp;q=siswa&amp;role=student"`)
	_, query, _ := strings.Cut(html.UnescapeString(world.OlderLink.FindStringSubmatch(page)[1]), "?")
	world.WantParts(t, query, "lacks=class", "q=siswa", "role=student")
	if rows := s.Listed(query); len(rows) != 10 {
		t.Errorf("the second page has %d rows, want 10", len(rows))
	}
}

func TestPeoplePagesWithoutAGateHaveNoCards(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.GiveCard(world.BudiID, "18")
	s.Node.SetUp(t, settings.Gate.Put(false))
	s.SetClock(world.Monday, "07:30")

	aboutGates := regexp.MustCompile(`(?i)\b(cards?|machines?|pin)\b`)
	for _, path := range []string{
		"/admin/people", "/admin/people/new", "/admin/people/new?role=teacher", "/admin/people/3",
		"/admin/people/import", "/admin/groups", "/admin/groups/1",
	} {
		words := strings.ReplaceAll(world.WordsOf(s.Page(world.AdminID, path)), "report cards", "")
		if word := aboutGates.FindString(words); word != "" {
			t.Errorf("%s has the word %q", path, word)
		}
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/4"), `name="card"`)
	world.WantParts(t, s.Page(world.AdminID, "/admin/people?q=ani"), `class="chip unknown"`)
}

func TestImportTemplateHasCardsOnlyWithAGate(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, hasGate := range []bool{true, false} {
		s.Node.SetUp(t, settings.Gate.Put(hasGate))
		for lang, title := range map[string]string{"id": "Nomor Kartu", "en": "Card number"} {
			file := s.Get(world.AdminID, "/admin/people/import/template?lang="+lang).Bytes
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
