package admin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

var undoOfDeparture = regexp.MustCompile(`(?s)action="/undo/(\d+)".{0,400}(?:Undo the departure|catatan keluar)`)

// departureUndo returns the route of the API that undoes the departure whose undo a page offers.
func departureUndo(t *testing.T, page string) string {
	t.Helper()
	found := undoOfDeparture.FindStringSubmatch(page)
	if found == nil {
		t.Fatalf("the page offers no undo: %s", world.WordsOf(page))
	}
	return "POST /events/" + found[1] + "/undo"
}

// accountOf returns the status and the memberships of a user.
func accountOf(s world.School, user int) string {
	doc := s.Must(world.AdminID, fmt.Sprint("GET /users/", user), "").Doc
	return fmt.Sprint(doc["active"], doc["last_day"], doc["memberships"])
}

func TestUndoneDepartureRestoresHomeroomAndPlannedLastDay(t *testing.T) {
	t.Parallel()
	for _, isReactivated := range []bool{false, true} {
		s := world.NewSchool(t)
		path := fmt.Sprint("/admin/people/", world.TeacherID)
		s.Form(world.AdminID, path+"/active", "active=false&last_day="+s.DateIn(30), http.StatusSeeOther)
		planned := accountOf(s, world.TeacherID)

		s.Form(world.AdminID, path+"/active", "active=false&last_day="+s.DateIn(0), http.StatusSeeOther)
		undo := departureUndo(t, s.Page(world.AdminID, path))
		if isReactivated {
			s.Form(world.AdminID, path+"/active", "active=true&since="+s.DateIn(0), http.StatusSeeOther)
			undo = departureUndo(t, s.Page(world.AdminID, path))
		}
		s.Must(world.AdminID, undo, "{}")

		if isReactivated {
			world.WantParts(t, accountOf(s, world.TeacherID), "as:teacher", "until:"+s.DateIn(31))
			continue
		}
		if got := accountOf(s, world.TeacherID); got != planned {
			t.Errorf("the account is %s, want %s", got, planned)
		}
	}
}

func TestDepartureOfTickedPeopleIsUndoneAtOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	before := accountOf(s, world.AniID) + accountOf(s, world.BudiID) + s.DayMarks("user_id=3&date="+s.DateIn(-3))
	form := "pick.3=on&pick.4=on&past_since=2026-01-01&last_day=" + s.DateIn(-10)
	undo := departureUndo(t, s.Posted("/admin/people/leavers", form, http.StatusOK))
	if later := departureUndo(t, s.Page(world.AdminID, "/admin/people/4")); later != undo {
		t.Errorf("the result offers %s, and the person's page %s", undo, later)
	}

	s.Must(world.AdminID, undo, "{}")
	if got := accountOf(s, world.AniID) + accountOf(s,
		world.BudiID) + s.DayMarks("user_id=3&date="+s.DateIn(-3)); got != before {
		t.Errorf("the pupils are %s, want %s", got, before)
	}
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/people/4"), `id="departure"`)
}

func TestDeactivationThroughTheAPICanBeUndone(t *testing.T) {
	t.Parallel()
	for route, body := range map[string]string{"DELETE /users/3": "", "PATCH /users/3": `{"active":false}`} {
		s := world.NewSchool(t)
		before := accountOf(s, world.AniID)
		s.Must(world.AdminID, route, body)
		undo := departureUndo(t, s.Page(world.AdminID, "/admin/people/3"))
		s.Must(world.AdminID, undo, "{}")
		if got := accountOf(s, world.AniID); got != before {
			t.Errorf("%s: the account is %s, want %s", route, got, before)
		}
	}
}

func TestDepartedPupilIsOfferedNoMoveUntilThatIsUndone(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Form(world.AdminID, "/admin/people/3/active", "active=false&last_day="+s.DateIn(0), http.StatusSeeOther)
	page := s.Page(world.AdminID, "/admin/people/3")
	world.WantAbsent(t, page, `id="move"`)

	s.Must(world.AdminID, departureUndo(t, page), "{}")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/3"), `id="move"`)
}

func TestUndoButtonCountsEachLeaverOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	form := "pick.3=on&pick.4=on&pick.5=on&last_day=" + s.DateIn(0)
	found := undoOfDeparture.FindStringSubmatch(s.Posted("/admin/people/leavers", form, http.StatusOK))
	if found == nil {
		t.Fatal("the result offers no undo")
	}
	s.WantWords(world.AdminID, "/undo/"+found[1], "3 people stay at the school.", "3 return to their", "Undo 3 changes")
}
