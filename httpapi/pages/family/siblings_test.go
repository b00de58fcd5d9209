package family_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestChangedNumberIsOfferedForSiblings(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const page, mother = "/people/3/guardians", "relation=mother&name=Wagiyem&phone=0800111122"
	for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
		s.Form(world.AdminID, fmt.Sprintf("/people/%d/guardians", pupil), mother+"33&id=0", http.StatusSeeOther)
	}
	wantEndings := func(endings ...string) {
		t.Helper()
		for i, ending := range endings {
			s.WantWords(world.AdminID, fmt.Sprintf("/people/%d/guardians", world.AniID+i),
				"Wagiyem Mother · 0800-1111-22"+ending)
		}
	}
	s.WantWords(world.TeacherID, page, "also change it for Budi",
		"!"+texttest.English(t, "guardians.sibling.too", "Citra"),
		"Citra (", "Ask an admin")
	world.WantParts(t, s.Page(world.TeacherID, page), `name="pick.2" value="on" checked`)

	// A refused form changes no sibling.
	s.Form(world.TeacherID, page, mother+"44&id=1&pick.2=on&pick.3=on", http.StatusForbidden)
	s.Form(world.TeacherID, page, "id=1&relation=uncle&phone=080011112244&pick.2=on", http.StatusBadRequest)
	wantEndings("33", "33", "33")

	s.Form(world.TeacherID, page, mother+"44&id=1&pick.2=on", http.StatusSeeOther)
	wantEndings("44", "44", "33")

	// Budi is not selected, and Citra has another number by now.
	s.Form(world.AdminID, page, mother+"55&id=1&pick.3=on", http.StatusSeeOther)
	wantEndings("55", "44", "33")
}
