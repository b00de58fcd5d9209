package admin_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// correctedList moves Cahya Dewi, renames three pupils of firstList, of whom Kirana also moves, and adds Zaki.
const (
	firstList = "nama,kelas\nCahya Dewi,7A\nM. Rizki,7A\nGita Permata,7A\nKirana Putri,7B\nEko,7B\n"

	correctedList = "nama,kelas\nCahya Dewi,7B\nMuhammad Rizki,7A\nGita Permatasari,7A\nKirana Wijaya,7A\nEko,7B\n" +
		"Zaki,7B\n"
	corrected = "moved class, updated name, updated name, moved name class, unchanged, created"
)

func answers(text string) string { return url.Values{"matches": {text}}.Encode() }

func TestImportWaitsForTheAnswersAboutLikelyMatches(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(firstList, "")
	asked := w.WantWaiting(correctedList, "", "[matches]").Questions
	if len(asked) != 4 || asked[1].Line != 3 || asked[1].People[0].Name != "M. Rizki" {
		t.Fatalf("questions %+v", asked)
	}
	w.WantWaiting(correctedList, answers(`{"`+asked[0].ID+`":"same"}`), "[matches]")
	w.WantWaiting(correctedList, answers(fmt.Sprintf(`{"*":"same",%q:"%d"}`, asked[0].ID, world.AniID)), "[matches]")
	for _, query := range []string{answers(`{"*":"yes"}`), answers(`[]`), "confirm=matches"} {
		w.Want(w.Send(correctedList, query), http.StatusBadRequest, "invalid_query")
	}

	oneIsNew := answers(`{"*":"same","` + asked[2].ID + `":"new"}`)
	w.WantOutcomes(w.Finish(w.Send(correctedList, oneIsNew+"&dry_run=true")),
		"moved class, updated name, created, moved name class, unchanged, created")
	w.WantOutcomes(w.ImportFile(correctedList, answers(`{"*":"same"}`)), corrected)
}

func TestListThatAddsNumbersAsksAboutTheSamePupils(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(firstList, "")
	const file = "nama,kelas,nis\nCahya Dewi,7B,1\nMuhammad Rizki,7A,2\nKirana Wijaya,7A,3\nEko,7B,4\n"
	w.WantWaiting(file, "", "[matches]")
	w.WantOutcomes(w.ImportFile(file, answers(`{"*":"same"}`)),
		"moved nis class, updated name nis, moved name nis class, updated nis")
}

func TestAnswerForAllChoosesNobodyAmongNamesakes(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	eko := w.ImportFile("nama,kelas\nEko,7A\nEko,7B\nNur,7A\n", "").Items[1].ID
	const file = "nama,kelas\nEko,8A\nNur,8A\nNur,8B\n"
	r := w.WantWaiting(file, answers(`{"*":"same"}`), "[matches]")
	if r.OpenQuestions() != 3 {
		t.Fatalf("questions %+v", r.Questions)
	}
	r = w.ImportFile(file, answers(fmt.Sprintf(`{"*":"new",%q:"%d"}`, r.Questions[0].ID, eko)))
	if world.Outcomes(r) != "moved class, created, created" || r.Items[0].ID != eko {
		t.Errorf("%+v", r.Items)
	}
}

func TestPreviewAsksAboutLikelyMatches(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile(firstList, "")
	before, page := w.Node.Proposals(), w.Preview(correctedList)
	body := w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Apakah ini orang yang sama?", "Semua sama",
		">1 siswa baru, 1 tetap, dan 4 pertanyaan perlu dijawab</h2>",
		"Baris 3 berisi <strong>Muhammad Rizki</strong>, 7A.", "Di sekolah ada <strong>M. Rizki</strong>, 7A,")
	world.WantAbsent(t, body, world.ApplyButton, "Ditolak", "baris ditolak")
	w.WantPage(w.PostForm(world.AdminID, page, world.ReadsSheet), http.StatusBadRequest)

	// A changed answer is shown before it is applied.
	cahya := regexp.MustCompile(`name="(match-[0-9a-f]+)" value="(\d+)"`).FindStringSubmatch(body)
	page = w.Next(page, "match-all=same&"+cahya[1]+"=new")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, ">2 siswa baru, ", world.ApplyButton)
	page = w.Next(page, cahya[1]+"="+cahya[2])
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, ">1 siswa baru, ", world.ApplyButton)
	if w.Node.Proposals() != before {
		t.Fatal("an answer has changed the school")
	}

	w.WantPage(w.Get(world.AdminID, w.Next(page, cahya[1]+"="+cahya[2])), http.StatusOK, "Sudah diimpor")
	w.WantOutcomes(w.ImportFile(correctedList, ""), strings.Repeat("unchanged, ", 5)+"unchanged")
}

func TestImplausibleImportNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	for need, c := range map[string]struct{ file, text string }{
		"moves_down":  {"nama,nis,kelas\nDewi,1,7A\nEka,2,VII B\nFajar,3,8A\n", "2 siswa turun tingkat"},
		"staff_class": {"nama,nis,kelas\nGita,4,8A\nHana,5,Guru & Staf\n", "di kelas baru Guru &amp; Staf"},
	} {
		start := func() world.ImportWorld {
			w := world.NewImportWorld(t)
			w.ImportFile("nama,nis,kelas\nDewi,1,8A\nEka,2,8A\nFajar,3,8A\n", "")
			return w
		}
		w := start()
		w.WantWaiting(c.file, "", "["+need+"]")
		if r := w.ImportFile(c.file, "confirm="+need); r.DryRun || r.Errors > 0 || r.Created+r.Moved != 2 {
			t.Errorf("%s is confirmed: %+v", need, r)
		}

		w = start()
		page := w.Preview(c.file)
		w.WantPage(w.PostForm(world.AdminID, page, world.ReadsSheet), http.StatusBadRequest, c.text, `id="wrong-`+need)
		w.WantPage(w.Get(world.AdminID, w.Next(page, need+"=on")), http.StatusOK, "Sudah diimpor")
	}
}

func TestOnePupilMayRepeatAYear(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.WantOutcomes(w.ImportFile("nama,email,kelas\nAni,ani@sekolah.test,IX-1\n", ""), "moved class")
}

func TestOutdatedPreviewIsShownAgainInsteadOfApplied(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	page := w.Preview("nama,email,kelas\nAni,ani@sekolah.test,X-1\nDewi,dewi@sekolah.test,X-1\n")
	w.ImportFile("nama,email,kelas\nAni,ani@sekolah.test,X-2\n", "")

	before := w.Node.Proposals()
	page = w.Next(page, "")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "data sekolah berubah", "X-2 → X-1", world.ApplyButton)
	if w.Node.Proposals() != before {
		t.Fatal("the import has made changes that its preview did not show")
	}
	w.WantPage(w.Get(world.AdminID, w.Next(page, "")), http.StatusOK, "Sudah diimpor", "Urungkan impor ini",
		`action="/undo/`)
	w.WantMembers(0, "[3 4 7]", "[5]")
}

func TestImportThatCannotBeUndoneLeadsToTheRightFile(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	report := w.Next(w.Preview("nama,email,kelas\nDewi,dewi@sekolah.test,X-1\n"), "")
	again := "/admin/people/import?on=" + w.Day(0)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, report), http.StatusOK, `action="/undo/`), again)

	world.School{World: w.World}.Must(world.AdminID, "POST /checkins", `{"user_id":7,"type":"in"}`)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, report), http.StatusOK, again), `action="/undo/`)
	w.WantPage(w.Get(world.AdminID, "/admin/people/import?on=2026-11-02"), http.StatusOK, `value="2026-11-02"`)
}

func TestUndoOfAnImportNamesThePasswordsThatStay(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	s := world.School{World: w.World}
	w.ImportFile("nama guru,nip\nDewi,1\n", "generate_passwords=true")
	report := w.Next(w.Preview("nama guru,nip,wali kelas\nDewi,1,8A\nLina,2,\n", "passwords", "all"), "")
	seq := regexp.MustCompile(`action="/undo/(\d+)"`).FindStringSubmatch(s.Page(world.AdminID, report))[1]

	s.WantWords(world.AdminID, report, "!cannot be undone")
	s.WantWords(world.AdminID, "/undo/"+seq, "Dewi", "An earlier one does not come back")
	for _, route := range []string{"POST /events/" + seq + "/undo", "GET /events/" + seq + "/undo"} {
		got := string(s.Must(world.AdminID, route, "").Bytes)
		world.WantParts(t, got, `{"what":"password","user_id":7,"stays":true}`)
		world.WantAbsent(t, got, `"password","user_id":8`)
	}

	world.WantParts(t, s.Page(world.AdminID, report), "was undone", "passwords from this import stay", report+"/slips")
	s.WantWords(world.AdminID, report+"/slips", "Dewi", "!Lina")
}

func TestNewHomeroomTeacherReplacesTheOldOne(t *testing.T) {
	t.Parallel()
	const header = "nama guru,nip,wali kelas\n"
	for file, want := range map[string]string{
		"Lina,2,8A":                "[{8A [Dewi] [Lina]} {9B [Lina] []}]",
		"Lina,2,8A\nDewi,1,9B":     "[{8A [Dewi] [Lina]} {9B [Lina] [Dewi]}]",
		"Lina,2,8A|9B\nDewi,1,8A":  "[{8A [Dewi] [Dewi Lina]}]",
		"Lina,2,8A|9B\nDewi,1,":    "[{8A [Dewi] [Lina]}]",
		"Nur,3,8A\nLina,2,9B":      "[{8A [Dewi] [Nur]}]",
		"Dewi,1,8A\nLina,2,9B|10A": "[]",
	} {
		w := world.NewImportWorld(t)
		w.ImportFile(header+"Dewi,1,8A\n", "")
		w.ImportFile(header+"Lina,2,9B\n", "")
		r := w.ImportFile(header+file, "")
		if got := fmt.Sprint(r.Homerooms); got != want {
			t.Errorf("%q: %s, want %s", file, got, want)
		}
		var teachers []string
		for _, id := range w.Members(3, store.Responsible) {
			teachers = append(teachers, w.StoredUser(id).Name)
		}
		if len(r.Homerooms) > 0 && fmt.Sprint(teachers) != fmt.Sprint(r.Homerooms[0].After) {
			t.Errorf("%q leaves 8A with %v", file, teachers)
		}
	}

	w := world.NewImportWorld(t)
	w.ImportFile(header+"Dewi,1,8A\nLina,2,9B\n", "")
	w.WantPage(w.Get(world.AdminID, w.Preview(header+"Lina,2,8A")), http.StatusOK,
		"Wali kelas 8A: Lina, menggantikan Dewi.", "9B menjadi tanpa wali kelas.")
}

const firstDayList = "nama,email,kelas,grup\nAni,ani@sekolah.test,X-1,Koor\nBudi,budi@sekolah.test,X-1,Koor\n"

// newWorldWithAbsentPupil returns a school on Tuesday. Ani and Budi have started on Monday, and only Ani has come.
func newWorldWithAbsentPupil(t *testing.T) world.ImportWorld {
	t.Helper()
	w := world.NewImportWorld(t)
	s := world.School{World: w.World}
	s.Must(world.AdminID, "POST /schedules", `{"name":"Reguler",`+world.WeekFrom("2026-11-01", world.UsualDay)+`}`)
	s.Must(world.AdminID, "POST /assignments", `{"to":"site","schedule_id":1,"since":"2026-11-01"}`)
	w.ImportFile(firstDayList, "")
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Clock.Advance(24 * time.Hour)
	w.Token[world.AdminID] = w.LongToken(world.AdminID)
	return w
}

func TestPastFirstDayMovesOnlyIfConfirmed(t *testing.T) {
	t.Parallel()
	w := newWorldWithAbsentPupil(t)
	for _, query := range []string{"", "confirm=first_days"} {
		r := w.ImportFile(firstDayList, query)
		w.WantOutcomes(r, "unchanged, unchanged")
		w.WantWarnings(r)
	}

	r := w.ImportFile(firstDayList, "on="+w.Day(2))
	w.WantOutcomes(r, "unchanged, unchanged")
	w.WantWarnings(r, "3 first_day stays 2026-11-23, with any absences since")
	w.WantMembers(-1, "[3 4]", "[5]", "[3 4]")

	w.WantOutcomes(w.ImportFile(firstDayList, "confirm=first_days&on="+w.Day(2)), "unchanged, updated first_day")
	w.WantMembers(-1, "[3]", "[5]", "[3]")
	w.WantMembers(2, "[3 4]", "[5]", "[3 4]")
}

func TestComingFirstDayMovesToTheGivenDay(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "nama,nis,kelas\nWulan,1,X-2\n"
	w.ImportFile(file, "")
	w.WantOutcomes(w.ImportFile(file, "on="+w.Day(3)), "updated first_day")
	w.WantMembers(2, "[3 4]", "[5]")
}

func TestPreviewOffersToMoveFirstDays(t *testing.T) {
	t.Parallel()
	w := newWorldWithAbsentPupil(t)
	page := w.Upload(strings.Replace(world.Upload(firstDayList), "2026-11-23", w.Day(0), 1)).Header.Get("Location")
	w.Work()
	const offer, question = `name="first_days" value="move"`, `id="past"`
	body := w.WantPage(w.Get(world.AdminID, page), http.StatusOK,
		">2 tetap</h2>", "1 siswa belum pernah hadir sebelum", "(Budi)", offer)
	world.WantAbsent(t, body, world.ApplyButton, question, "confirm first_days")

	page = w.Next(page, "first_days=move")
	w.WantPage(w.Get(world.AdminID, w.Next(page, "first_days=keep")), http.StatusOK, ">2 tetap</h2>", offer)
	page = w.Next(page, "check=on")
	w.WantPage(w.Get(world.AdminID, page), http.StatusOK, "Hari pertama 1 siswa menjadi", question, world.ApplyButton)
	w.WantMembers(-1, "[3 4]", "[5]", "[3 4]")

	w.WantPage(w.Get(world.AdminID, w.Next(page, "")), http.StatusOK, "Sudah diimpor")
	w.WantMembers(-1, "[3]", "[5]", "[3]")
	w.WantMembers(0, "[3 4]", "[5]", "[3 4]")
}
