package http_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"
)

var undoOfDeparture = regexp.MustCompile(`(?s)action="/undo/(\d+)".{0,400}(?:Undo the departure|catatan keluar)`)

// departureUndo returns the route of the API that undoes the departure whose undo a page offers.
func departureUndo(t *testing.T, page string) string {
	t.Helper()
	found := undoOfDeparture.FindStringSubmatch(page)
	if found == nil {
		t.Fatalf("the page offers no undo: %s", wordsOf(page))
	}
	return "POST /events/" + found[1] + "/undo"
}

// accountOf returns the status and the memberships of a user.
func (s school) accountOf(user int) string {
	doc := s.must(adminID, fmt.Sprint("GET /users/", user), "").doc
	return fmt.Sprint(doc["active"], doc["last_day"], doc["memberships"])
}

func TestUndoneDepartureRestoresHomeroomAndPlannedLastDay(t *testing.T) {
	t.Parallel()
	for _, isReactivated := range []bool{false, true} {
		s := newSchool(t)
		path := fmt.Sprint("/admin/people/", teacherID)
		s.form(adminID, path+"/active", "active=false&last_day="+s.dateIn(30), http.StatusSeeOther)
		planned := s.accountOf(teacherID)

		s.form(adminID, path+"/active", "active=false&last_day="+s.dateIn(0), http.StatusSeeOther)
		undo := departureUndo(t, s.page(adminID, path))
		if isReactivated {
			s.form(adminID, path+"/active", "active=true&since="+s.dateIn(0), http.StatusSeeOther)
			undo = departureUndo(t, s.page(adminID, path))
		}
		s.must(adminID, undo, "{}")

		if isReactivated {
			wantParts(t, s.accountOf(teacherID), "as:teacher", "until:"+s.dateIn(31))
			continue
		}
		if got := s.accountOf(teacherID); got != planned {
			t.Errorf("the account is %s, want %s", got, planned)
		}
	}
}

func TestDepartureOfTickedPeopleIsUndoneAtOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	before := s.accountOf(aniID) + s.accountOf(budiID) + s.dayMarks("user_id=3&date="+s.dateIn(-3))
	form := "pick.3=on&pick.4=on&past_since=2026-01-01&last_day=" + s.dateIn(-10)
	undo := departureUndo(t, s.posted("/admin/people/leavers", form, http.StatusOK))
	if later := departureUndo(t, s.page(adminID, "/admin/people/4")); later != undo {
		t.Errorf("the result offers %s, and the person's page %s", undo, later)
	}

	s.must(adminID, undo, "{}")
	if got := s.accountOf(aniID) + s.accountOf(budiID) + s.dayMarks("user_id=3&date="+s.dateIn(-3)); got != before {
		t.Errorf("the pupils are %s, want %s", got, before)
	}
	wantAbsent(t, s.page(adminID, "/admin/people/4"), `id="departure"`)
}

func TestDeactivationThroughTheAPICanBeUndone(t *testing.T) {
	t.Parallel()
	for route, body := range map[string]string{"DELETE /users/3": "", "PATCH /users/3": `{"active":false}`} {
		s := newSchool(t)
		before := s.accountOf(aniID)
		s.must(adminID, route, body)
		undo := departureUndo(t, s.page(adminID, "/admin/people/3"))
		s.must(adminID, undo, "{}")
		if got := s.accountOf(aniID); got != before {
			t.Errorf("%s: the account is %s, want %s", route, got, before)
		}
	}
}

func TestDepartedPupilIsOfferedNoMoveUntilThatIsUndone(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.form(adminID, "/admin/people/3/active", "active=false&last_day="+s.dateIn(0), http.StatusSeeOther)
	page := s.page(adminID, "/admin/people/3")
	wantAbsent(t, page, `id="move"`)

	s.must(adminID, departureUndo(t, page), "{}")
	wantParts(t, s.page(adminID, "/admin/people/3"), `id="move"`)
}

func TestUndoButtonCountsEachLeaverOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	form := "pick.3=on&pick.4=on&pick.5=on&last_day=" + s.dateIn(0)
	found := undoOfDeparture.FindStringSubmatch(s.posted("/admin/people/leavers", form, http.StatusOK))
	if found == nil {
		t.Fatal("the result offers no undo")
	}
	s.wantWords(adminID, "/undo/"+found[1], "3 people stay at the school.", "3 return to their", "Undo 3 changes")
}
