package http_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/store"
)

// correctedList moves Cahya Dewi, renames three pupils of firstList, of whom Kirana also moves, and adds Zaki.
const (
	firstList = "nama,kelas\nCahya Dewi,7A\nM. Rizki,7A\nGita Permata,7A\nKirana Putri,7B\nEko,7B\n"

	correctedList = "nama,kelas\nCahya Dewi,7B\nMuhammad Rizki,7A\nGita Permatasari,7A\nKirana Wijaya,7A\nEko,7B\n" +
		"Zaki,7B\n"
	corrected = "moved class, updated name, updated name, moved name class, unchanged, created"
)

func answers(text string) string { return url.Values{"matches": {text}}.Encode() }

// wantWaiting checks that an import changes nothing, reports errors, and waits for some needs.
func (w importWorld) wantWaiting(file, query, needs string) roster.Report {
	w.t.Helper()
	before := w.node.proposals()
	r := w.finish(w.send(file, query))
	if fmt.Sprint(r.Needs) != needs || !r.DryRun || r.Errors == 0 || w.node.proposals() != before {
		w.t.Fatalf("the import does not wait for %s: %+v", needs, r)
	}
	return r
}

func TestImportWaitsForTheAnswersAboutLikelyMatches(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile(firstList, "")
	asked := w.wantWaiting(correctedList, "", "[matches]").Questions
	if len(asked) != 4 || asked[1].Line != 3 || asked[1].People[0].Name != "M. Rizki" {
		t.Fatalf("questions %+v", asked)
	}
	w.wantWaiting(correctedList, answers(`{"`+asked[0].ID+`":"same"}`), "[matches]")
	w.wantWaiting(correctedList, answers(fmt.Sprintf(`{"*":"same",%q:"%d"}`, asked[0].ID, aniID)), "[matches]")
	for _, query := range []string{answers(`{"*":"yes"}`), answers(`[]`), "confirm=matches"} {
		w.want(w.send(correctedList, query), http.StatusBadRequest, "invalid_query")
	}

	oneIsNew := answers(`{"*":"same","` + asked[2].ID + `":"new"}`)
	w.wantOutcomes(w.finish(w.send(correctedList, oneIsNew+"&dry_run=true")),
		"moved class, updated name, created, moved name class, unchanged, created")
	w.wantOutcomes(w.importFile(correctedList, answers(`{"*":"same"}`)), corrected)
}

func TestListThatAddsNumbersAsksAboutTheSamePupils(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile(firstList, "")
	const file = "nama,kelas,nis\nCahya Dewi,7B,1\nMuhammad Rizki,7A,2\nKirana Wijaya,7A,3\nEko,7B,4\n"
	w.wantWaiting(file, "", "[matches]")
	w.wantOutcomes(w.importFile(file, answers(`{"*":"same"}`)),
		"moved nis class, updated name nis, moved name nis class, updated nis")
}

func TestAnswerForAllChoosesNobodyAmongNamesakes(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	eko := w.importFile("nama,kelas\nEko,7A\nEko,7B\nNur,7A\n", "").Items[1].ID
	const file = "nama,kelas\nEko,8A\nNur,8A\nNur,8B\n"
	r := w.wantWaiting(file, answers(`{"*":"same"}`), "[matches]")
	if r.OpenQuestions() != 3 {
		t.Fatalf("questions %+v", r.Questions)
	}
	r = w.importFile(file, answers(fmt.Sprintf(`{"*":"new",%q:"%d"}`, r.Questions[0].ID, eko)))
	if outcomes(r) != "moved class, created, created" || r.Items[0].ID != eko {
		t.Errorf("%+v", r.Items)
	}
}

func TestPreviewAsksAboutLikelyMatches(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile(firstList, "")
	before, page := w.node.proposals(), w.preview(correctedList)
	body := w.wantPage(w.get(adminID, page), http.StatusOK, "Apakah ini orang yang sama?", "Semua sama",
		">1 siswa baru, 1 tetap, dan 4 pertanyaan perlu dijawab</h2>",
		"Baris 3 berisi <strong>Muhammad Rizki</strong>, 7A.", "Di sekolah ada <strong>M. Rizki</strong>, 7A,")
	wantAbsent(t, body, applyButton, "Ditolak", "baris ditolak")
	w.wantPage(w.postForm(adminID, page, readsSheet), http.StatusBadRequest)

	// A changed answer is shown before it is applied.
	cahya := regexp.MustCompile(`name="(match-[0-9a-f]+)" value="(\d+)"`).FindStringSubmatch(body)
	page = w.next(page, "match-all=same&"+cahya[1]+"=new")
	w.wantPage(w.get(adminID, page), http.StatusOK, ">2 siswa baru, ", applyButton)
	page = w.next(page, cahya[1]+"="+cahya[2])
	w.wantPage(w.get(adminID, page), http.StatusOK, ">1 siswa baru, ", applyButton)
	if w.node.proposals() != before {
		t.Fatal("an answer has changed the school")
	}

	w.wantPage(w.get(adminID, w.next(page, cahya[1]+"="+cahya[2])), http.StatusOK, "Sudah diimpor")
	w.wantOutcomes(w.importFile(correctedList, ""), strings.Repeat("unchanged, ", 5)+"unchanged")
}

func TestImplausibleImportNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	for need, c := range map[string]struct{ file, text string }{
		"moves_down":  {"nama,nis,kelas\nDewi,1,7A\nEka,2,VII B\nFajar,3,8A\n", "2 siswa turun tingkat"},
		"staff_class": {"nama,nis,kelas\nGita,4,8A\nHana,5,Guru & Staf\n", "di kelas baru Guru &amp; Staf"},
	} {
		start := func() importWorld {
			w := newImportWorld(t)
			w.importFile("nama,nis,kelas\nDewi,1,8A\nEka,2,8A\nFajar,3,8A\n", "")
			return w
		}
		w := start()
		w.wantWaiting(c.file, "", "["+need+"]")
		if r := w.importFile(c.file, "confirm="+need); r.DryRun || r.Errors > 0 || r.Created+r.Moved != 2 {
			t.Errorf("%s is confirmed: %+v", need, r)
		}

		w = start()
		page := w.preview(c.file)
		w.wantPage(w.postForm(adminID, page, readsSheet), http.StatusBadRequest, c.text, `id="wrong-`+need)
		w.wantPage(w.get(adminID, w.next(page, need+"=on")), http.StatusOK, "Sudah diimpor")
	}
}

func TestOnePupilMayRepeatAYear(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.wantOutcomes(w.importFile("nama,email,kelas\nAni,ani@sekolah.test,IX-1\n", ""), "moved class")
}

func TestOutdatedPreviewIsShownAgainInsteadOfApplied(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	page := w.preview("nama,email,kelas\nAni,ani@sekolah.test,X-1\nDewi,dewi@sekolah.test,X-1\n")
	w.importFile("nama,email,kelas\nAni,ani@sekolah.test,X-2\n", "")

	before := w.node.proposals()
	page = w.next(page, "")
	w.wantPage(w.get(adminID, page), http.StatusOK, "data sekolah berubah", "X-2 → X-1", applyButton)
	if w.node.proposals() != before {
		t.Fatal("the import has made changes that its preview did not show")
	}
	w.wantPage(w.get(adminID, w.next(page, "")), http.StatusOK, "Sudah diimpor", "Urungkan impor ini", `action="/undo/`)
	w.wantMembers(0, "[3 4 7]", "[5]")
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
		w := newImportWorld(t)
		w.importFile(header+"Dewi,1,8A\n", "")
		w.importFile(header+"Lina,2,9B\n", "")
		r := w.importFile(header+file, "")
		if got := fmt.Sprint(r.Homerooms); got != want {
			t.Errorf("%q: %s, want %s", file, got, want)
		}
		var teachers []string
		for _, id := range w.members(3, store.Responsible) {
			teachers = append(teachers, w.storedUser(id).Name)
		}
		if len(r.Homerooms) > 0 && fmt.Sprint(teachers) != fmt.Sprint(r.Homerooms[0].After) {
			t.Errorf("%q leaves 8A with %v", file, teachers)
		}
	}

	w := newImportWorld(t)
	w.importFile(header+"Dewi,1,8A\nLina,2,9B\n", "")
	w.wantPage(w.get(adminID, w.preview(header+"Lina,2,8A")), http.StatusOK,
		"Wali kelas 8A: Lina, menggantikan Dewi.", "9B menjadi tanpa wali kelas.")
}

const firstDayList = "nama,email,kelas,grup\nAni,ani@sekolah.test,X-1,Koor\nBudi,budi@sekolah.test,X-1,Koor\n"

// newWorldWithAbsentPupil returns a school on Tuesday. Ani and Budi have started on Monday, and only Ani has come.
func newWorldWithAbsentPupil(t *testing.T) importWorld {
	t.Helper()
	w := newImportWorld(t)
	s := school{w.world}
	s.must(adminID, "POST /schedules", `{"name":"Reguler",`+weekFrom("2026-11-01", usualDay)+`}`)
	s.must(adminID, "POST /assignments", `{"to":"site","schedule_id":1,"since":"2026-11-01"}`)
	w.importFile(firstDayList, "")
	w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "")
	w.clock.Advance(24 * time.Hour)
	w.token[adminID] = w.longToken(adminID)
	return w
}

func TestPastFirstDayMovesOnlyIfConfirmed(t *testing.T) {
	t.Parallel()
	w := newWorldWithAbsentPupil(t)
	for _, query := range []string{"", "confirm=first_days"} {
		r := w.importFile(firstDayList, query)
		w.wantOutcomes(r, "unchanged, unchanged")
		w.wantWarnings(r)
	}

	r := w.importFile(firstDayList, "on="+w.day(2))
	w.wantOutcomes(r, "unchanged, unchanged")
	w.wantWarnings(r, "3 first_day stays 2026-11-23, with any absences since")
	w.wantMembers(-1, "[3 4]", "[5]", "[3 4]")

	w.wantOutcomes(w.importFile(firstDayList, "confirm=first_days&on="+w.day(2)), "unchanged, updated first_day")
	w.wantMembers(-1, "[3]", "[5]", "[3]")
	w.wantMembers(2, "[3 4]", "[5]", "[3 4]")
}

func TestComingFirstDayMovesToTheGivenDay(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "nama,nis,kelas\nWulan,1,X-2\n"
	w.importFile(file, "")
	w.wantOutcomes(w.importFile(file, "on="+w.day(3)), "updated first_day")
	w.wantMembers(2, "[3 4]", "[5]")
}

func TestPreviewOffersToMoveFirstDays(t *testing.T) {
	t.Parallel()
	w := newWorldWithAbsentPupil(t)
	page := w.upload(strings.Replace(upload(firstDayList), "2026-11-23", w.day(0), 1)).Header.Get("Location")
	w.work()
	const offer, question = `name="first_days" value="move"`, `id="past"`
	body := w.wantPage(w.get(adminID, page), http.StatusOK,
		">2 tetap</h2>", "1 siswa belum pernah hadir sebelum", "(Budi)", offer)
	wantAbsent(t, body, applyButton, question, "confirm first_days")

	page = w.next(page, "first_days=move")
	w.wantPage(w.get(adminID, w.next(page, "first_days=keep")), http.StatusOK, ">2 tetap</h2>", offer)
	page = w.next(page, "check=on")
	w.wantPage(w.get(adminID, page), http.StatusOK, "Hari pertama 1 siswa menjadi", question, applyButton)
	w.wantMembers(-1, "[3 4]", "[5]", "[3 4]")

	w.wantPage(w.get(adminID, w.next(page, "")), http.StatusOK, "Sudah diimpor")
	w.wantMembers(-1, "[3]", "[5]", "[3]")
	w.wantMembers(0, "[3 4]", "[5]", "[3 4]")
}
