package devices_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

var (
	unknownCardPath = regexp.MustCompile(`/desk/cards/\d+`)
	undoPath        = regexp.MustCompile(`/undo/\d+`)
)

// linkToCitra returns a school in which the front desk has linked Ani's card, scanned at 06:55, to Citra at 08:30.
func linkToCitra(t *testing.T) (world.School, world.Reply) {
	s := world.NewSchool(t)
	s.PairKiosk()
	s.AssignDuty("front_desk")
	s.ReadCard("06:55", "in", world.AniCard)
	s.SetClock(world.Monday, "08:30")
	link := unknownCardPath.FindString(s.Page(world.TeacherID, "/desk"))
	return s, s.Form(world.TeacherID, link, fmt.Sprint("user_id=", world.CitraID), http.StatusSeeOther)
}

func TestDeskUndoesAWrongLinkAndLinksTheCardToItsOwner(t *testing.T) {
	t.Parallel()
	for _, from := range []string{"the message", "/desk", "/people/5/days/" + world.Monday} {
		s, linked := linkToCitra(t)
		markup := string(s.Follow(world.TeacherID, linked).Bytes)
		if strings.HasPrefix(from, "/") {
			markup = s.Page(world.TeacherID, from)
		} else {
			markup, _, _ = strings.Cut(markup, `id="linked"`)
		}
		s.UndoIn(world.TeacherID, markup)

		world.WantParts(t, string(s.Must(world.AdminID, "GET /days?user_id=5", "").Bytes), `"code":"unknown"`)
		s.WantWords(world.TeacherID, "/desk/inside", "Citra")
		s.WantWords(world.TeacherID, "/desk", "1 unknown card or PIN Card …7489 06:55 · Gerbang Link",
			"!"+texttest.Phrase(t, "desk.linked", "linked today"))

		link := unknownCardPath.FindString(s.Page(world.TeacherID, "/desk"))
		s.Form(world.TeacherID, link, fmt.Sprint("user_id=", world.AniID), http.StatusSeeOther)
		day := s.Must(world.AdminID, "GET /days?user_id=3", "")
		world.WantParts(t, string(day.Bytes), `"code":"present"`, `"arrived_at":"2026-11-22T23:55:00.000Z"`)
		s.WantAgreement()
	}
}

func TestOnlyAnAdministratorUndoesTheLinkOfAnEarlierDay(t *testing.T) {
	t.Parallel()
	s, _ := linkToCitra(t)
	path := undoPath.FindString(s.Page(world.TeacherID, "/desk"))
	s.Must(world.AdminID, "POST /duties", fmt.Sprintf(`{"user_id":2,"kind":"front_desk","first":%q}`, world.Tuesday))
	s.SetClock(world.Tuesday, "07:00")
	s.Form(world.TeacherID, path, "confirmed=true", http.StatusForbidden)

	s.WantWords(world.AdminID, path, "The card or PIN is free again.", "A check-in is taken back.")
	s.Form(world.AdminID, path, "confirmed=true", http.StatusSeeOther)
	s.WantWords(world.AdminID, "/reviews", "Card …7489", "06:55:00")
}

func TestTeacherWithoutTheDutyCannotUndoALink(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.ReadCard("06:55", "in", world.AniCard)
	s.SetClock(world.Monday, "08:30")
	link := unknownCardPath.FindString(s.Page(world.AdminID, "/desk"))
	s.Form(world.AdminID, link, fmt.Sprint("user_id=", world.AniID), http.StatusSeeOther)
	s.Form(world.TeacherID, undoPath.FindString(s.Page(world.AdminID, "/desk")), "confirmed=true", http.StatusForbidden)
}

func TestUndoneLinkLeavesALostCardLost(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.GiveCard(world.AniID, "0563537555")
	s.ReadCard("06:55", "in", world.AniCard)
	s.SetClock(world.Monday, "08:30")
	link := unknownCardPath.FindString(s.Page(world.AdminID, "/desk"))
	s.Form(world.AdminID, link, fmt.Sprint("confirmed=on&user_id=", world.CitraID), http.StatusSeeOther)
	s.UndoIn(world.AdminID, s.Page(world.AdminID, "/desk"))
	s.WantWords(world.AdminID, unknownCardPath.FindString(s.Page(world.AdminID, "/desk")), "It belonged to Ani")
}
