package devices_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestEnrolmentNeverGuessesTheBaseOfEightDigits(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/cards/1?user_id=3", "card=97329565", http.StatusBadRequest)
	for format, want := range map[string]string{"decimal": "0097329565", "hex": "2536674661", "typed": "0097329565"} {
		s.Form(world.AdminID, "/admin/cards/1?user_id=3", "card=97329565&format="+format, http.StatusSeeOther)
		if got := s.StoredUser(world.AniID).Card; got != want {
			t.Errorf("%s: card %s, want %s", format, got, want)
		}
	}
}

func TestUntestedKioskFindsACardInEitherBase(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, "97329565")
	s.GiveCard(world.BudiID, "0x0100123456")
	for _, tc := range [][3]string{
		{"97329565", "hex", `"look":"unknown"`},
		{"97329565", "untested", `"person":"Ani`},
		{"0100123456", "untested", `"person":"Budi`},
	} {
		r := s.Do(world.KioskID, "POST", "/kiosk/cards", `{"type":"in","card":"`+tc[0]+`","card_format":"`+tc[1]+`"}`)
		world.WantParts(t, string(r.Bytes), tc[2])
	}
}

func TestLongCardsWithTheSameBeginningDiffer(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()

	// The number of one card begins with that of the other.
	for _, card := range []string{"04A1B2C3D45E80", "04A1B2C3D4"} {
		if got := s.ReadCard("07:00", "in", card); got != "unknown 07:00" {
			t.Errorf("%s: %s", card, got)
		}
	}
	s.GiveCard(world.AniID, "04:a1:b2:c3:d4")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk")), "1 unknown card or PIN Card …5e80 07:00")
	if got := s.ReadCard("07:01", "in", "04A1B2C3D4"); got != "again 07:00 Ani · X-1" {
		t.Errorf("kiosk: %s", got)
	}
}
