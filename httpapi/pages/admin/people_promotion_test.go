package admin_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPupilsMoveUpOnceInAnyOrderOfStepsAndDates(t *testing.T) {
	t.Parallel()
	for _, names := range [][2]string{{"XI-1", "XII-1"}, {"Mawar", "Melati"}} {
		for _, order := range [][2]int{{1, 2}, {2, 1}} {
			for _, days := range [][2]attendance.Day{{7, 7}, {7, 8}, {8, 7}, {7, 150}} {
				t.Run(fmt.Sprint(names, order, days), func(t *testing.T) {
					t.Parallel()
					w := world.NewThreeYears(t, names[0], names[1])
					for i, from := range order {
						w.Want(w.Promote(from, from+1, days[i], ""), http.StatusOK, "")
					}
					w.WantMembers(151, "[]", "[3 4]", "[5]")
				})
			}
		}
	}
}

func TestSimultaneousPromotionsMoveAPupilOnce(t *testing.T) {
	t.Parallel()
	w := world.NewThreeYears(t, "XI-1", "XII-1")
	w.Node.OnPropose = func(req cluster.Request) error {
		first, _ := req.Command.Body.(attendance.Promote)
		first.From, first.To = 1, 2
		first.On--
		req.Command = attendance.SystemCommand("n1", "", first)
		_, err := w.Node.Apply(req)
		return err
	}

	w.WantPage(w.Promote(2, 3, 8, ""), http.StatusOK, `"users":[5]`)
	w.WantMembers(9, "[]", "[3 4]", "[5]")
}

func TestOnlyAMoveToAHigherYearKeepsAPupilBack(t *testing.T) {
	t.Parallel()
	w := world.NewThreeYears(t, "XI-1", "XII-1")
	w.Node.SetUp(t, attendance.PutGroup{Name: "XI-2", Kind: attendance.Class})
	body := fmt.Sprintf(`{"users":[3,5],"since":%q}`, w.Day(7))
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups/4/join", body), http.StatusNoContent, "")
	w.WantPage(w.Promote(4, 3, 8, ""), http.StatusOK, `"users":[5]`, `"stayed":[3]`)
}

func TestPromotionPageSaysThatPupilsStayed(t *testing.T) {
	t.Parallel()
	w := world.NewThreeYears(t, "XI-1", "XII-1")
	const path = "/admin/promotion"
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, path), http.StatusOK), `name="again"`)
	rest := w.WantDone(w.PostForm(world.AdminID, path, "to.1=2&on="+w.Day(7)), path, "promoted")
	world.WantParts(t, rest, `name="on" type="date" required value="`+w.Day(7)+`"`)

	second := "to.2=3&on=" + w.Day(8)
	page := w.WantDone(w.PostForm(world.AdminID, path, second), path, "promoted_others")
	world.WantParts(t, page, "kecuali untuk siswa yang sudah dinaikkan", `name="again"`)
	w.WantMembers(9, "[]", "[3 4]", "[5]")

	w.WantDone(w.PostForm(world.AdminID, path, second+"&again=on"), path, "promoted")
	w.WantMembers(9, "[]", "[]", "[3 4 5]")
}

func TestPromotionShowsAndSettlesLaterChanges(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	const path, on = "/admin/promotion", "2026-12-07"
	s.Must(world.AdminID, "POST /groups", `{"name":"XI-1","kind":"class"}`)
	s.Form(world.AdminID, path, "to.1=3&on="+on, http.StatusSeeOther)
	world.WantAbsent(t, s.Page(world.AdminID, path), `id="strays"`)

	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-23"}`)
	s.Form(world.AdminID, "/admin/groups/1/leave", "pick.4=on&as=member", http.StatusSeeOther)
	stays, left := "Stays in X-1 when the class moves up", "Has left X-1, but still moves up"
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/groups/1")), "Citra: "+stays, "Budi: "+left)
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/5"), stays)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/people/3"), stays, left)

	for range 2 {
		s.Form(world.AdminID, path+"/strays", "pick.3=on&pick.4=on&pick.5=on", http.StatusSeeOther)
		world.WantParts(t, string(s.Must(world.AdminID, "GET /groups/3?date="+on, "").Bytes), `"members":[3,5]`)
	}
	world.WantAbsent(t, s.Page(world.AdminID, path), `id="strays"`)
	s.Form(world.AdminID, path+"/undo", "pick.1=on", http.StatusSeeOther)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /groups/1?date="+on, "").Bytes), `"members":[3,5]`)
}
