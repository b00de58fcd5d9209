package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const printPage = "/admin/cards/1/print"

// printedCode returns the code of a user's printed card, which no response has as text.
func (s school) printedCode(user uint64) string {
	s.t.Helper()
	var u attendance.User
	if err := s.node.machine.State().View(func(tx *store.ReadTx) (err error) {
		u, err = tx.User(user)
		return err
	}); err != nil {
		s.t.Fatal(err)
	}
	return u.PrintedCard
}

func (s school) wantCard(clock, card, want string) {
	s.t.Helper()
	if got := s.readCard(clock, "in", card); got != want {
		s.t.Errorf("%s at %s: %q, want %q", card, clock, got, want)
	}
}

// unknownCardPage returns the page of the front desk about the latest unknown card.
func (s school) unknownCardPage() string {
	return regexp.MustCompile(`/desk/cards/\d+`).FindString(s.page(adminID, "/desk"))
}

func TestPrintedCardChecksInUntilItIsReplaced(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.must(adminID, "PUT /users/3/identifiers/nis", `{"value":"21045"}`)
	wantParts(t, s.page(adminID, printPage), "2 people have no printed card yet.")
	s.form(adminID, printPage, "", http.StatusSeeOther)
	wantParts(t, wordsOf(s.page(adminID, printPage)), "Pupil card Ani NIS 21045", "Pupil card Budi")
	wantParts(t, wordsOf(s.page(adminID, "/admin/checklist")), "2 of 3 pupils have a card")
	ani, lost := s.printedCode(aniID), s.printedCode(budiID)
	s.form(adminID, printPage, "", http.StatusSeeOther)

	s.wantCard("07:00", ani, "in 07:00 Ani · X-1")
	s.wantCard("07:01", aniCard, "again 07:00 Ani · X-1")
	key := "key=" + uuid.NewString()
	s.form(adminID, printPage+"/replace?user_id=4", key, http.StatusSeeOther)
	replacement := s.printedCode(budiID)
	s.form(adminID, printPage+"/replace?user_id=4", key, http.StatusSeeOther)
	s.wantCard("07:02", lost, "unknown 07:02")
	s.wantCard("07:03", replacement, "in 07:03 Budi · X-1")

	desk := s.unknownCardPage()
	wantParts(t, s.page(adminID, desk+"?q=budi"), "This card was replaced", `href="/people/4/days/`+monday)
	s.form(adminID, desk, "user_id=5", http.StatusForbidden)

	for card, want := range map[string]any{lost: true, replacement: nil, "0071234567": nil} {
		r := s.do(kioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"card":%q}`, card))
		if r.StatusCode != http.StatusCreated || r.doc["replaced"] != want {
			t.Errorf("card %s: %s, want replaced: %v", card, r.body, want)
		}
	}
}

func TestCodeOfAPrintedCardIsInNoResponseAndEndsWithItsHolder(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.form(adminID, printPage, "", http.StatusSeeOther)
	code := s.printedCode(aniID)
	s.wantCard("07:00", code, "in 07:00 Ani · X-1")
	for _, path := range []string{
		"/api/v1/users", "/api/v1/users/3", "/api/v1/logs", "/api/v1/attendances", "/admin/people/3", "/admin/cards/1",
	} {
		wantAbsent(t, s.page(adminID, path), code, "printed_card")
	}
	wantAbsent(t, s.page(adminID, "/api/v1/users?q="+code), "Ani")
	s.want(s.send(adminID, "PUT /users/5/identifiers/printed_card", fmt.Sprintf(`{"value":%q}`, code)),
		http.StatusNotFound, "not_found")

	s.must(adminID, "PATCH /users/3", `{"active":false}`)
	s.must(adminID, "POST /users/3/erase", "")
	if err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		for seq := tx.Meta().FirstSeq; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			wantAbsent(t, fmt.Sprintf("%#v", e), code)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	s.wantCard("07:09", code, "unknown 07:09")
	wantAbsent(t, s.page(adminID, "/api/v1/reviews?all=true"), code)
}

func TestBarcodeCountsOnlyWithTheSettingAndNeverForTheWrongPerson(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	for path, value := range map[string]string{
		"3/identifiers/nisn": "0071234567", "4/identifiers/nis": "21.22/045", "5/identifiers/nisn": aniCard,
		"2/identifiers/nip": "19800101", "3/identifiers/card": aniCard,
	} {
		s.must(adminID, "PUT /users/"+path, fmt.Sprintf(`{"value":%q}`, value))
	}
	s.wantCard("07:00", "0071234567", "unknown 07:00")
	s.want(s.do(kioskID, "POST", "/kiosk/cards", `{"card":"21.22/045"}`), http.StatusBadRequest, "invalid_body")

	wantParts(t, s.page(adminID, "/admin/barcodes"), "easy to forge")
	s.form(adminID, "/admin/barcodes", "admit=true", http.StatusSeeOther)
	wantParts(t, string(s.get(kioskID, "/kiosk/state").body), `"barcodes":true`)
	s.wantCard("07:01", aniCard, "unknown 07:01")
	wantParts(t, wordsOf(s.page(adminID, s.unknownCardPage())), "…7489 matches two people 07:01", "Ani X-1",
		"Citra X-2")
	s.form(adminID, s.unknownCardPage(), "user_id=5", http.StatusForbidden)
	s.wantCard("07:02", "0071234567", "in 07:02 Ani · X-1")
	s.wantCard("07:03", "21.22/045", "in 07:03 Budi · X-1")
	s.wantCard("07:04", "19800101", "unknown 07:04")
	for _, nis := range []string{"21.22/046", "261046"} {
		s.wantCard("07:05", nis, "unknown 07:05")
		wantParts(t, s.page(adminID, s.unknownCardPage()), "No one has this NIS or NISN.")
	}

	s.form(adminID, "/admin/barcodes", "", http.StatusSeeOther)
	s.wantCard("07:06", aniCard, "again 07:02 Ani · X-1")
}

func TestOnlyTheWorkerOfTheCameraMayCompileCode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	wantAbsent(t, w.get(0, "/kiosk/offline").Header.Get("Content-Security-Policy"), "unsafe")
	r := w.get(0, "/kiosk/assets/icon.0.svg")
	w.want(r, http.StatusNotFound, "not_found")
	wantAbsent(t, r.Header.Get("Content-Security-Policy"), "unsafe")
}

func TestActivityLogNamesPrintedCards(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/cards/1/print", "", http.StatusSeeOther)
	s.wantWords(adminID, "/admin/audit", "made 2 printed cards", "!"+texttest.English(t, "log.changed", 2))
	s.form(adminID, "/admin/cards/2/print", "", http.StatusSeeOther)
	s.wantWords(adminID, "/admin/audit", "Citra Printed card")
}

func TestReplacedCardSaysThatTheOldOneHasStopped(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	for _, want := range []string{"ready to print", "The old card has stopped working."} {
		saved := s.form(teacherID, "/people/3/card", "", http.StatusSeeOther)
		s.wantWords(teacherID, saved.Header.Get("Location"), want)
	}
}
