package devices_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// unknownCardPage returns the page of the front desk about the latest unknown card.
func unknownCardPage(s world.School) string {
	return regexp.MustCompile(`/desk/cards/\d+`).FindString(s.Page(world.AdminID, "/desk"))
}

func TestPrintedCardChecksInUntilItIsReplaced(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.Must(world.AdminID, "PUT /users/3/identifiers/nis", `{"value":"21045"}`)
	world.WantParts(t, s.Page(world.AdminID, world.PrintPage), "2 people have no printed card yet.")
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, world.PrintPage)), "Pupil card Ani NIS 21045",
		"Pupil card Budi")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/checklist")), "2 of 3 pupils have a card")
	ani, lost := s.PrintedCode(world.AniID), s.PrintedCode(world.BudiID)
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)

	s.WantCard("07:00", ani, "in 07:00 Ani · X-1")
	s.WantCard("07:01", world.AniCard, "again 07:00 Ani · X-1")
	key := "key=" + uuid.NewString()
	s.Form(world.AdminID, world.PrintPage+"/replace?user_id=4", key, http.StatusSeeOther)
	replacement := s.PrintedCode(world.BudiID)
	s.Form(world.AdminID, world.PrintPage+"/replace?user_id=4", key, http.StatusSeeOther)
	s.WantCard("07:02", lost, "unknown 07:02")
	s.WantCard("07:03", replacement, "in 07:03 Budi · X-1")

	desk := unknownCardPage(s)
	world.WantParts(t, s.Page(world.AdminID, desk+"?q=budi"), "This card was replaced",
		`href="/people/4/days/`+world.Monday)
	s.Form(world.AdminID, desk, "user_id=5", http.StatusForbidden)

	for card, want := range map[string]any{lost: true, replacement: nil, "0071234567": nil} {
		r := s.Do(world.KioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"card":%q}`, card))
		if r.StatusCode != http.StatusCreated || r.Doc["replaced"] != want {
			t.Errorf("card %s: %s, want replaced: %v", card, r.Bytes, want)
		}
	}
}

func TestCodeOfAPrintedCardIsInNoResponseAndEndsWithItsHolder(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.Form(world.AdminID, world.PrintPage, "", http.StatusSeeOther)
	code := s.PrintedCode(world.AniID)
	s.WantCard("07:00", code, "in 07:00 Ani · X-1")
	for _, path := range []string{
		"/api/v1/users", "/api/v1/users/3", "/api/v1/logs", "/api/v1/attendances", "/admin/people/3", "/admin/cards/1",
	} {
		world.WantAbsent(t, s.Page(world.AdminID, path), code, "printed_card")
	}
	world.WantAbsent(t, s.Page(world.AdminID, "/api/v1/users?q="+code), "Ani")
	s.Want(s.Send(world.AdminID, "PUT /users/5/identifiers/printed_card", fmt.Sprintf(`{"value":%q}`, code)),
		http.StatusNotFound, "not_found")

	s.Must(world.AdminID, "PATCH /users/3", `{"active":false}`)
	s.Must(world.AdminID, "POST /users/3/erase", "")
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
		for seq := tx.Meta().FirstSeq; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			world.WantAbsent(t, fmt.Sprintf("%#v", e), code)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	s.WantCard("07:09", code, "unknown 07:09")
	world.WantAbsent(t, s.Page(world.AdminID, "/api/v1/reviews?all=true"), code)
}

func TestBarcodeCountsOnlyWithTheSettingAndNeverForTheWrongPerson(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	for path, value := range map[string]string{
		"3/identifiers/nisn": "0071234567", "4/identifiers/nis": "21.22/045", "5/identifiers/nisn": world.AniCard,
		"2/identifiers/nip": "19800101", "3/identifiers/card": world.AniCard,
	} {
		s.Must(world.AdminID, "PUT /users/"+path, fmt.Sprintf(`{"value":%q}`, value))
	}
	s.WantCard("07:00", "0071234567", "unknown 07:00")
	s.Want(s.Do(world.KioskID, "POST", "/kiosk/cards", `{"card":"21.22/045"}`), http.StatusBadRequest, "invalid_body")

	world.WantParts(t, s.Page(world.AdminID, "/admin/barcodes"), "easy to forge")
	s.Form(world.AdminID, "/admin/barcodes", "admit=true", http.StatusSeeOther)
	world.WantParts(t, string(s.Get(world.KioskID, "/kiosk/state").Bytes), `"barcodes":true`)
	s.WantCard("07:01", world.AniCard, "unknown 07:01")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, unknownCardPage(s))), "…7489 matches two people 07:01",
		"Ani X-1",
		"Citra X-2")
	s.Form(world.AdminID, unknownCardPage(s), "user_id=5", http.StatusForbidden)
	s.WantCard("07:02", "0071234567", "in 07:02 Ani · X-1")
	s.WantCard("07:03", "21.22/045", "in 07:03 Budi · X-1")
	s.WantCard("07:04", "19800101", "unknown 07:04")
	for _, nis := range []string{"21.22/046", "261046"} {
		s.WantCard("07:05", nis, "unknown 07:05")
		world.WantParts(t, s.Page(world.AdminID, unknownCardPage(s)), "No one has this NIS or NISN.")
	}

	s.Form(world.AdminID, "/admin/barcodes", "", http.StatusSeeOther)
	s.WantCard("07:06", world.AniCard, "again 07:02 Ani · X-1")
}

func TestOnlyTheWorkerOfTheCameraMayCompileCode(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	world.WantAbsent(t, w.Get(0, "/kiosk/offline").Header.Get("Content-Security-Policy"), "unsafe")
	r := w.Get(0, "/kiosk/assets/icon.0.svg")
	w.Want(r, http.StatusNotFound, "not_found")
	world.WantAbsent(t, r.Header.Get("Content-Security-Policy"), "unsafe")
}

func TestActivityLogNamesPrintedCards(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/cards/1/print", "", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/audit", "made 2 printed cards", "!"+texttest.English(t, "log.changed", 2))
	s.Form(world.AdminID, "/admin/cards/2/print", "", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/admin/audit", "Citra Printed card")
}

func TestReplacedCardSaysThatTheOldOneHasStopped(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	for _, want := range []string{"ready to print", "The old card has stopped working."} {
		saved := s.Form(world.TeacherID, "/people/3/card", "", http.StatusSeeOther)
		s.WantWords(world.TeacherID, saved.Header.Get("Location"), want)
	}
}
