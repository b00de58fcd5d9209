package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestPromotionKeepsOldListsAndIsUndoneOnce(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	body := fmt.Sprintf(`{"from":1,"to":2,"on":%q,"except":[4]}`, w.Day(1))
	for range 2 {
		w.WantPage(doWithKey(w, world.AdminID, "POST", "/api/v1/groups/promote", world.Key1, body), http.StatusOK,
			`"users":[3]`)
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups/promote", body), http.StatusConflict, "no_members")
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups/promote", fmt.Sprintf(`{"from":2,"graduate":true,"on":%q}`, w.Day(1))), http.StatusOK, "")
	w.WantMembers(0, "[3 4]", "[5]")
	w.WantMembers(1, "[4]", "[3]")
	ani := w.Get(world.AniID, "/api/v1/users/3")
	if now, all := fmt.Sprint(ani.At("groups")), fmt.Sprint(ani.At("memberships")); strings.Contains(now, "X-2") ||
		!strings.Contains(now, "until:"+w.Day(1)) || !strings.Contains(all, "X-2 since:"+w.Day(1)) {
		t.Errorf("%s", ani.Bytes)
	}
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/groups/1/promotion", ""), http.StatusNoContent, "")
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/groups/1/promotion", ""), http.StatusConflict, "no_promotion")
	w.WantMembers(1, "[3 4]", "[]")
	w.WantPage(w.Get(world.AdminID, "/api/v1/logs"), http.StatusOK, "group.promoted", "group.promotion_undone")
}

func TestTeacherLosesPermissionsWhenTheDayBegins(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for group, body := range map[string]string{
		"1": fmt.Sprintf(`{"users":[2],"as_teachers":true,"since":%q,"until":%q}`, w.Day(0), w.Day(2)),
		"2": fmt.Sprintf(`{"users":[3],"since":%q}`, w.Day(1)),
	} {
		w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups/"+group+"/join", body), http.StatusNoContent, "")
	}
	w.WantPage(w.Get(world.AdminID, "/api/v1/logs"), http.StatusOK, "group.membership_set")
	for _, pupil := range []string{"/api/v1/users/3", "/api/v1/users/4"} {
		w.Clock.Advance(24 * time.Hour)
		stream := w.Subscribe(world.TeacherID, "topics=attendance")
		stream.Next("hello")
		w.Want(w.Get(world.TeacherID, pupil), http.StatusOK, "")
		w.Node.SetUp(t, attendance.BeginDay{})
		w.Want(w.Get(world.TeacherID, pupil), http.StatusForbidden, "forbidden")
		stream.Next("scope")
	}
}

func TestInvalidDatedChangesAreNotProposed(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, c := range []struct{ path, body, field string }{
		{"promote", `{"from":1,"to":2}`, "on"},
		{"promote", `{"from":1,"to":2,"on":"0027-07-12"}`, "on"},
		{"promote", `{"from":1,"on":"2027-07-12"}`, "to"},
		{"promote", `{"from":1,"to":1,"on":"2027-07-12"}`, "to"},
		{"promote", `{"from":1,"to":2,"graduate":true,"on":"2027-07-12"}`, "to"},
		{"promote", `{"from":1,"to":2,"on":"2027-07-12","except":[99]}`, "except"},
		{"1/join", `{"since":"2027-07-12"}`, "users"},
		{"1/join", `{"users":[3],"since":"2027-07-12","until":"2027-07-11"}`, "since"},
		{"1/join", `{"users":[3],"since":"2027-07-12","until":"July"}`, "until"},
	} {
		w.WantPage(w.Do(world.AdminID, "POST", "/api/v1/groups/"+c.path, c.body), http.StatusBadRequest, fmt.Sprintf(`"field":%q`, c.field))
	}
	w.Want(w.Get(world.AdminID, "/api/v1/groups/1?date=July"), http.StatusBadRequest, "invalid_query")
	if n := w.Node.Proposals(); n != 0 {
		t.Errorf("%d proposals", n)
	}
}

func TestPromotionPage(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const path = "/admin/promotion"
	w.Node.SetUpAll(t, attendance.PutGroup{GroupID: 2, Name: "XI-1"}, attendance.PutGroup{Name: "XII-1", Kind: attendance.Class})
	w.WantPage(w.Get(world.AdminID, path), http.StatusOK, `value="2" selected`, `value="3" selected`,
		`value="0" selected`)

	form := "key=" + world.Key1 + "&to.1=2&to.2=3&to.3=0&on=" + w.Day(1)
	w.WantPage(w.PostForm(world.AdminID, path, form+"&who=sekolah"), http.StatusUnprocessableEntity, `name="pick.4"`, w.Day(1))
	w.WantPage(w.PostForm(world.AdminID, path, "to.1=2"), http.StatusBadRequest, `id="wrong-on"`)
	w.WantPage(w.PostForm(world.AdminID, path, "to.1=&on="+w.Day(1)), http.StatusBadRequest, "Pilih dulu")
	w.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(req cluster.Request) error {
			if b, ok := req.Command.Body.(attendance.Promote); ok && b.From == 2 {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	w.WantPage(w.PostForm(world.AdminID, path, form+"&pick.4=on"), http.StatusServiceUnavailable, "Baru sebagian", world.Key1, world.Emails[world.BudiID]+"</textarea>")

	// If the form is lost, too, the page offers the rest of the request.
	rest := w.WantPage(w.Get(world.AdminID, path), http.StatusOK, "belum selesai", `value="`+w.Day(1),
		world.Emails[world.BudiID]+"</textarea>", `value="3" selected`)
	world.WantAbsent(t, rest, `value="2" selected`)
	w.Node.Set(func(n *world.FakeNode) { n.OnPropose = nil })
	page := w.WantDone(w.PostForm(world.AdminID, path, form+"&who="+world.Emails[world.BudiID]), path, "promoted")
	world.WantAbsent(t, page, `value="2" selected`)
	w.WantMembers(1, "[4]", "[3]", "[5]")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/groups/2?date="+w.Day(1)), http.StatusOK, "Ani"),
		"Citra", "pick.3")

	w.WantDone(w.PostForm(world.AdminID, path+"/undo", "pick.1=on&pick.2=on"), path, "promotion_undone")
	w.WantPage(w.PostForm(world.AdminID, path+"/undo", "pick.1=on"), http.StatusConflict, "sudah dibatalkan")
	page = w.WantDone(w.PostForm(world.AdminID, "/admin/people/3/class", "class=3&on="+w.Day(2)), "/admin/people/3",
		"moved")
	world.WantParts(t, page, `href="/admin/groups/3?date=`+w.Day(2))
	w.WantMembers(1, "[3 4]", "[5]", "[]")
	w.WantMembers(2, "[4]", "[5]", "[3]")
}
