package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// newThreeYears returns a world with three classes: the first has the pupils 3 and 4, and the second has 5.
func newThreeYears(t *testing.T, second, third string) *world {
	w := newWorld(t)
	w.node.setUpAll(t, attendance.PutGroup{GroupID: 2, Name: second},
		attendance.PutGroup{Name: third, Kind: attendance.Class})
	return w
}

// promote sends a promotion for so many days from now. more has further fields, each after a comma.
func (w *world) promote(from, to int, ahead attendance.Day, more string) reply {
	body := fmt.Sprintf(`{"from":%d,"to":%d,"on":%q%s}`, from, to, w.day(ahead), more)
	return w.do(adminID, "POST", "/api/v1/groups/promote", body)
}

func TestPupilsMoveUpOnceInAnyOrderOfStepsAndDates(t *testing.T) {
	t.Parallel()
	for _, names := range [][2]string{{"XI-1", "XII-1"}, {"Mawar", "Melati"}} {
		for _, order := range [][2]int{{1, 2}, {2, 1}} {
			for _, days := range [][2]attendance.Day{{7, 7}, {7, 8}, {8, 7}, {7, 150}} {
				t.Run(fmt.Sprint(names, order, days), func(t *testing.T) {
					t.Parallel()
					w := newThreeYears(t, names[0], names[1])
					for i, from := range order {
						w.want(w.promote(from, from+1, days[i], ""), http.StatusOK, "")
					}
					w.wantMembers(151, "[]", "[3 4]", "[5]")
				})
			}
		}
	}
}

func TestSimultaneousPromotionsMoveAPupilOnce(t *testing.T) {
	t.Parallel()
	w := newThreeYears(t, "XI-1", "XII-1")
	w.node.onPropose = func(req cluster.Request) error {
		first, _ := req.Command.Body.(attendance.Promote)
		first.From, first.To = 1, 2
		first.On--
		req.Command = attendance.SystemCommand("n1", "", first)
		_, err := w.node.apply(req)
		return err
	}

	w.wantPage(w.promote(2, 3, 8, ""), http.StatusOK, `"users":[5]`)
	w.wantMembers(9, "[]", "[3 4]", "[5]")
}

func TestSecondPromotionNamesWhoStaysAndCanBeAskedFor(t *testing.T) {
	t.Parallel()
	w := newThreeYears(t, "XI-1", "XII-1")
	w.want(w.promote(1, 2, 7, `,"except":[4]`), http.StatusOK, "")
	w.want(w.promote(1, 2, 8, ""), http.StatusOK, "") // It replaces the stored promotion of the class.
	w.want(w.promote(1, 3, 6, ""), http.StatusConflict, "no_members")

	body := fmt.Sprintf(`{"from":2,"to":3,"on":%q}`, w.day(9))
	for range 2 {
		r := w.doWithKey(adminID, "POST", "/api/v1/groups/promote", key1, body)
		w.wantPage(r, http.StatusOK, `"users":[5]`, `"stayed":[3,4]`)
	}
	w.wantPage(w.promote(2, 3, 9, `,"except":[4],"again":true`), http.StatusOK, `"users":[3]`)
	w.wantPage(w.promote(2, 3, 372, ""), http.StatusOK, `"users":[4]`) // the next school year
}

func TestOnlyAMoveToAHigherYearKeepsAPupilBack(t *testing.T) {
	t.Parallel()
	w := newThreeYears(t, "XI-1", "XII-1")
	w.node.setUp(t, attendance.PutGroup{Name: "XI-2", Kind: attendance.Class})
	body := fmt.Sprintf(`{"users":[3,5],"since":%q}`, w.day(7))
	w.want(w.do(adminID, "POST", "/api/v1/groups/4/join", body), http.StatusNoContent, "")
	w.wantPage(w.promote(4, 3, 8, ""), http.StatusOK, `"users":[5]`, `"stayed":[3]`)
}

func TestPromotionPageSaysThatPupilsStayed(t *testing.T) {
	t.Parallel()
	w := newThreeYears(t, "XI-1", "XII-1")
	const path = "/admin/promotion"
	wantAbsent(t, w.wantPage(w.get(adminID, path), http.StatusOK), `name="again"`)
	rest := w.wantDone(w.postForm(adminID, path, "to.1=2&on="+w.day(7)), path, "promoted")
	wantParts(t, rest, `name="on" type="date" required value="`+w.day(7)+`"`)

	second := "to.2=3&on=" + w.day(8)
	page := w.wantDone(w.postForm(adminID, path, second), path, "promoted_others")
	wantParts(t, page, "kecuali untuk siswa yang sudah dinaikkan", `name="again"`)
	w.wantMembers(9, "[]", "[3 4]", "[5]")

	w.wantDone(w.postForm(adminID, path, second+"&again=on"), path, "promoted")
	w.wantMembers(9, "[]", "[]", "[3 4 5]")
}

func TestPromotionShowsAndSettlesLaterChanges(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	const path, on = "/admin/promotion", "2026-12-07"
	s.must(adminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
	s.form(adminID, path, "to.1=3&on="+on, http.StatusSeeOther)
	wantAbsent(t, s.page(adminID, path), `id="strays"`)

	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-23"}`)
	s.form(adminID, "/admin/groups/1/leave", "pick.4=on&as=member", http.StatusSeeOther)
	stays, left := "Stays in X-1 when the class moves up", "Has left X-1, but still moves up"
	wantParts(t, wordsOf(s.page(adminID, "/admin/groups/1")), "Citra: "+stays, "Budi: "+left)
	wantParts(t, s.page(adminID, "/admin/people/5"), stays)
	wantAbsent(t, s.page(adminID, "/admin/people/3"), stays, left)

	for range 2 {
		s.form(adminID, path+"/strays", "pick.3=on&pick.4=on&pick.5=on", http.StatusSeeOther)
		wantParts(t, string(s.must(adminID, "GET /groups/3?date="+on, "").body), `"members":[3,5]`)
	}
	wantAbsent(t, s.page(adminID, path), `id="strays"`)
	s.form(adminID, path+"/undo", "pick.1=on", http.StatusSeeOther)
	wantParts(t, string(s.must(adminID, "GET /groups/1?date="+on, "").body), `"members":[3,5]`)
}
