package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// day returns the local day so many days from now.
func (w *world) day(ahead attendance.Day) string {
	today, _ := attendance.DefaultParams().Zone.Day(attendance.MillisOf(w.clock.Now()))
	return (today + ahead).String()
}

// wantMembers checks the members of the first groups, so many days from now.
func (w *world) wantMembers(ahead attendance.Day, lists ...string) {
	w.t.Helper()
	for i, want := range lists {
		r := w.get(adminID, fmt.Sprintf("/api/v1/groups/%d?date=%s", i+1, w.day(ahead)))
		if got := fmt.Sprint(r.at("members")); got != want {
			w.t.Errorf("group %d on day %+d: %s, want %s", i+1, int(ahead), got, want)
		}
	}
}

func TestPromotionKeepsOldListsAndIsUndoneOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	body := fmt.Sprintf(`{"from":1,"to":2,"on":%q,"except":[4]}`, w.day(1))
	for range 2 {
		w.wantPage(w.doWithKey(adminID, "POST", "/api/v1/groups/promote", key1, body), http.StatusOK, `"users":[3]`)
	}
	w.want(w.do(adminID, "POST", "/api/v1/groups/promote", body), http.StatusConflict, "no_members")
	w.want(w.do(adminID, "POST", "/api/v1/groups/promote", fmt.Sprintf(`{"from":2,"graduate":true,"on":%q}`, w.day(1))), http.StatusOK, "")
	w.wantMembers(0, "[3 4]", "[5]")
	w.wantMembers(1, "[4]", "[3]")
	ani := w.get(aniID, "/api/v1/users/3")
	if now, all := fmt.Sprint(ani.at("groups")), fmt.Sprint(ani.at("memberships")); strings.Contains(now, "X-2") ||
		!strings.Contains(now, "until:"+w.day(1)) || !strings.Contains(all, "X-2 since:"+w.day(1)) {
		t.Errorf("%s", ani.body)
	}
	w.want(w.do(adminID, "DELETE", "/api/v1/groups/1/promotion", ""), http.StatusNoContent, "")
	w.want(w.do(adminID, "DELETE", "/api/v1/groups/1/promotion", ""), http.StatusConflict, "no_promotion")
	w.wantMembers(1, "[3 4]", "[]")
	w.wantPage(w.get(adminID, "/api/v1/logs"), http.StatusOK, "group.promoted", "group.promotion_undone")
}

func TestTeacherLosesPermissionsWhenTheDayBegins(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for group, body := range map[string]string{
		"1": fmt.Sprintf(`{"users":[2],"as_teachers":true,"since":%q,"until":%q}`, w.day(0), w.day(2)),
		"2": fmt.Sprintf(`{"users":[3],"since":%q}`, w.day(1)),
	} {
		w.want(w.do(adminID, "POST", "/api/v1/groups/"+group+"/join", body), http.StatusNoContent, "")
	}
	w.wantPage(w.get(adminID, "/api/v1/logs"), http.StatusOK, "group.membership_set")
	for _, pupil := range []string{"/api/v1/users/3", "/api/v1/users/4"} {
		w.clock.Advance(24 * time.Hour)
		stream := w.subscribe(teacherID, "topics=attendance")
		stream.next("hello")
		w.want(w.get(teacherID, pupil), http.StatusOK, "")
		w.node.setUp(t, attendance.BeginDay{})
		w.want(w.get(teacherID, pupil), http.StatusForbidden, "forbidden")
		stream.next("scope")
	}
}

func TestInvalidDatedChangesAreNotProposed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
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
		w.wantPage(w.do(adminID, "POST", "/api/v1/groups/"+c.path, c.body), http.StatusBadRequest, fmt.Sprintf(`"field":%q`, c.field))
	}
	w.want(w.get(adminID, "/api/v1/groups/1?date=July"), http.StatusBadRequest, "invalid_query")
	if n := w.node.proposals(); n != 0 {
		t.Errorf("%d proposals", n)
	}
}

func TestPromotionPage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const path = "/admin/promotion"
	w.node.setUpAll(t, attendance.PutGroup{GroupID: 2, Name: "XI-1"}, attendance.PutGroup{Name: "XII-1", Kind: attendance.Class})
	w.wantPage(w.get(adminID, path), http.StatusOK, `value="2" selected`, `value="3" selected`, `value="0" selected`)

	form := "key=" + key1 + "&to.1=2&to.2=3&to.3=0&on=" + w.day(1)
	w.wantPage(w.postForm(adminID, path, form+"&who=sekolah"), http.StatusUnprocessableEntity, `name="pick.4"`, w.day(1))
	w.wantPage(w.postForm(adminID, path, "to.1=2"), http.StatusBadRequest, `id="wrong-on"`)
	w.wantPage(w.postForm(adminID, path, "to.1=&on="+w.day(1)), http.StatusBadRequest, "Pilih dulu")
	w.node.set(func(n *fakeNode) {
		n.onPropose = func(req cluster.Request) error {
			if b, ok := req.Command.Body.(attendance.Promote); ok && b.From == 2 {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	w.wantPage(w.postForm(adminID, path, form+"&pick.4=on"), http.StatusServiceUnavailable, "Baru sebagian", key1, emails[budiID]+"</textarea>")

	// If the form is lost, too, the page offers the rest of the request.
	rest := w.wantPage(w.get(adminID, path), http.StatusOK, "belum selesai", `value="`+w.day(1),
		emails[budiID]+"</textarea>", `value="3" selected`)
	wantAbsent(t, rest, `value="2" selected`)
	w.node.set(func(n *fakeNode) { n.onPropose = nil })
	page := w.wantDone(w.postForm(adminID, path, form+"&who="+emails[budiID]), path, "promoted")
	wantAbsent(t, page, `value="2" selected`)
	w.wantMembers(1, "[4]", "[3]", "[5]")
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin/groups/2?date="+w.day(1)), http.StatusOK, "Ani"), "Citra", "pick.3")

	w.wantDone(w.postForm(adminID, path+"/undo", "pick.1=on&pick.2=on"), path, "promotion_undone")
	w.wantPage(w.postForm(adminID, path+"/undo", "pick.1=on"), http.StatusConflict, "sudah dibatalkan")
	page = w.wantDone(w.postForm(adminID, "/admin/people/3/class", "class=3&on="+w.day(2)), "/admin/people/3", "moved")
	wantParts(t, page, `href="/admin/groups/3?date=`+w.day(2))
	w.wantMembers(1, "[3 4]", "[5]", "[]")
	w.wantMembers(2, "[4]", "[5]", "[3]")
}
