package http_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// doWithKey sends a request with an idempotency key.
func doWithKey(w *world.World, user int, method, path, key, body string) world.Reply {
	w.T.Helper()
	return w.Do(user, method, path, body, "Idempotency-Key", key)
}

// readPages returns the ids of all pages of a list.
func readPages(w *world.World, user int, path string, limit int) (got []string) {
	w.T.Helper()
	mark := "?"
	if strings.Contains(path, "?") {
		mark = "&"
	}
	cursor := ""
	for {
		r := w.Get(user, fmt.Sprintf("%s%slimit=%d%s", path, mark, limit, cursor))
		w.Want(r, http.StatusOK, "")
		page := world.IDs(r, "id")
		if len(page) > limit {
			w.T.Fatalf("%s: a page has %d items", path, len(page))
		}
		got = append(got, page...)
		next, more := r.Doc["next_cursor"].(string)
		if !more {
			return got
		}
		cursor = "&cursor=" + url.QueryEscape(next)
	}
}

func TestUserList(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	for _, c := range []struct {
		who    int
		query  string
		people string
	}{
		{world.AdminID, "", "1 2 3 4 5 6"},
		{world.AdminID, "?q=I", "1 3 4 5"},
		{world.AdminID, "?q=ANI@", "3"},
		{world.AdminID, "?role=student", "3 4 5 6"},
		{world.AdminID, "?role=student&active=true", "3 4 5"},
		{world.AdminID, "?active=false", "6"},
		{world.AdminID, "?group=1", "2 3 4"},
		{world.AdminID, "?group=1&role=student&q=bud", "4"},
		{world.AdminID, "?group=99", ""},
		{world.AdminID, "?q=%25", ""},
		{world.TeacherID, "", "2 3 4"},
		{world.TeacherID, "?group=1&role=teacher", "2"},
		{world.TeacherID, "?q=citra", ""},
	} {
		for limit := 1; limit <= 7; limit += 2 {
			if got := strings.Join(readPages(w, c.who, "/api/v1/users"+c.query, limit), " "); got != c.people {
				t.Errorf("user %d, %s in pages of %d: %s, want %s", c.who, c.query, limit, got, c.people)
			}
		}
	}
	if total := w.Get(world.AdminID, "/api/v1/users?limit=1").Doc["total"]; total != json.Number("6") {
		t.Errorf("total %v", total)
	}
	for who, path := range map[int]string{world.AdminID: "/api/v1/users?q=a", world.TeacherID: "/api/v1/users"} {
		if total, there := w.Get(who, path).Doc["total"]; there {
			t.Errorf("a filtered list has total %v", total)
		}
	}
	w.Want(w.Get(world.TeacherID, "/api/v1/users?group=2"), http.StatusForbidden, "forbidden")
	for _, query := range []string{"role=boss", "active=yes", "group=0", "group=x", "cursor=-1", "limit=0", "sort=name"} {
		w.Want(w.Get(world.AdminID, "/api/v1/users?"+query), http.StatusBadRequest, "invalid_query")
	}
}

// A request with a filter that matches few users reads a bounded number of them. The cursors still lead
// to the end of the list. A search reads all, so its first page has everyone whom it finds.
func TestUserListIsBounded(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const scanned = 25 * store.MaxPage
	w.Node.AddStudents(t, scanned+10)
	first := w.Get(world.AdminID, "/api/v1/users?role=admin&active=false")
	w.Want(first, http.StatusOK, "")
	if next, more := first.Doc["next_cursor"].(string); !more || next != fmt.Sprint(scanned) || len(world.IDs(first, "id")) != 0 {
		t.Errorf("first page: %s", first.Bytes)
	}
	if got := world.IDs(w.Get(world.AdminID, "/api/v1/users?q=person%20"+fmt.Sprint(scanned+10)), "id"); len(got) != 1 {
		t.Errorf("the last user: %v", got)
	}
	for _, page := range []string{"/desk", "/admin/people"} {
		found := w.Get(world.AdminID, page+"?q=person%20"+fmt.Sprint(scanned+10))
		world.WantParts(t, string(found.Bytes), fmt.Sprint("Person ", scanned+10))
	}
}

func TestUser(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	r := w.Get(world.AdminID, "/api/v1/users/2")
	w.Want(r, http.StatusOK, "")
	if r.Doc["name"] != "Guru" || r.Doc["has_password"] != true || fmt.Sprint(r.Doc["groups"]) != "[map[as:teacher id:1 kind:class name:X-1 since:2026-11-23]]" {
		t.Errorf("teacher: %s", r.Bytes)
	}
	r = w.Get(world.AniID, "/api/v1/users/3")
	w.Want(r, http.StatusOK, "")
	if _, present := r.Doc["has_password"]; present || fmt.Sprint(r.Doc["groups"]) != "[map[as:member id:1 kind:class name:X-1 since:2026-11-23]]" {
		t.Errorf("student: %s", r.Bytes)
	}
	for _, c := range []struct {
		who    int
		id     string
		status int
		code   string
	}{
		{world.TeacherID, "4", 200, ""}, {world.TeacherID, "5", 403, "forbidden"},
		{world.TeacherID, "99", 403, "forbidden"},
		{world.AniID, "4", 403, "forbidden"}, {world.AdminID, "99", 404, "not_found"},
		{world.AdminID, "x", 404, "not_found"},
	} {
		w.Want(w.Get(c.who, "/api/v1/users/"+c.id), c.status, c.code)
	}
}

func TestUserCreate(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const body = `{"name":"Dewi Sartika","email":"Dewi@Sekolah.test","role":"teacher","password":"kata-sandi ✔"}`
	r := doWithKey(w, world.AdminID, "POST", "/api/v1/users", world.Key1, body)
	w.Want(r, http.StatusCreated, "")
	if r.Doc["id"] != json.Number("7") || r.Doc["role"] != "teacher" || r.Doc["active"] != true || r.Doc["created_at"] != r.Doc["updated_at"] ||
		r.Header.Get("Location") != "/api/v1/users/7" || r.Header.Get("Idempotency-Key") != world.Key1 {
		t.Errorf("created: %v %s", r.Header, r.Bytes)
	}
	if strings.Contains(string(r.Bytes), "argon2") || strings.Contains(string(r.Bytes), "kata") {
		t.Errorf("the response has a secret: %s", r.Bytes)
	}
	w.Want(w.SignIn("dewi@sekolah.TEST", "kata-sandi ✔"), http.StatusOK, "")
	got := w.Get(world.AdminID, "/api/v1/users/7?min_index="+r.Header.Get("X-Hadir-Index"))
	for _, field := range []string{"id", "name", "email", "role", "active", "created_at", "updated_at"} {
		if got.Doc[field] != r.Doc[field] || got.Doc[field] == nil {
			t.Errorf("%s: stored %v, response %v", field, got.Doc[field], r.Doc[field])
		}
	}

	again := doWithKey(w, world.AdminID, "POST", "/api/v1/users", world.Key1, body)
	w.Want(again, http.StatusCreated, "")
	if again.Header.Get("Idempotency-Replayed") != "true" || string(again.Bytes) != string(r.Bytes) {
		t.Errorf("replay: %v %s", again.Header, again.Bytes)
	}
	w.Want(doWithKey(w, world.AdminID, "POST", "/api/v1/users", world.Key1,
		strings.Replace(body, "Dewi S", "Dewa S", 1)), http.StatusUnprocessableEntity, "key_reused")
	taken := w.Do(world.AdminID, "POST", "/api/v1/users", strings.Replace(body, "Dewi@", "ANI@", 1))
	w.Want(taken, http.StatusConflict, "email_taken")
	if !strings.Contains(string(taken.Bytes), `"field":"email"`) {
		t.Errorf("email taken: %s", taken.Bytes)
	}

	// A user without a password cannot sign in until one is set.
	r = w.Do(world.AdminID, "POST", "/api/v1/users", `{"name":"Eka","email":"eka@sekolah.test","role":"student","active":true}`)
	w.Want(r, http.StatusCreated, "")
	if r.Header.Get("Idempotency-Key") == "" {
		t.Error("the response does not have the generated key")
	}
	if w.Get(world.AdminID, "/api/v1/users/"+fmt.Sprint(r.Doc["id"])).Doc["has_password"] != false {
		t.Error("has_password")
	}
	w.Want(w.SignIn("eka@sekolah.test", ""), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.Do(world.AdminID, "POST", fmt.Sprintf("/api/v1/users/%v/password", r.Doc["id"]), `{"password":"k7mq2xw9"}`), http.StatusNoContent, "")
	w.Want(w.SignIn("eka@sekolah.test", "k7mq2xw9"), http.StatusOK, "")
}

func TestInvalidUsersAreNotProposed(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.TokenOf(world.AdminID)
	before := w.Node.Proposals()
	for _, c := range []struct{ method, path, body, field string }{
		{"POST", "users", `{}`, "name"}, {"POST", "users", `{}`, "role"},
		{"POST", "users", `{"name":"","email":"a@b","role":"student"}`, "name"},
		{"POST", "users", `{"name":" A","email":"a@b","role":"student"}`, "name"},
		{"POST", "users", `{"name":"A\u0000","email":"a@b","role":"student"}`, "name"},
		{"POST", "users", `{"name":"` + strings.Repeat("é", 101) + `","email":"a@b","role":"student"}`, "name"},
		{"POST", "users", `{"name":"A","email":"a","role":"student"}`, "email"},
		{"POST", "users", `{"name":"A","email":"a@b@c","role":"student"}`, "email"},
		{"POST", "users", `{"name":"A","email":"ä@b","role":"student"}`, "email"},
		{"POST", "users", `{"name":"A","email":"a@b","role":"Student"}`, "role"},
		{"POST", "users", `{"name":"A","email":"a@b","role":"student","password":"short"}`, "password"},
		{"POST", "users", `{"name":"A","email":"a@b","role":"student","password":"` + strings.Repeat("x", 1025) + `"}`, "password"},
		{"POST", "users", `{"name":"A","email":"a@b","role":"student","id":9}`, "id"},
		{"POST", "users", `{"name":"A","email":"a@b","role":"student","password_hash":"x"}`, "password_hash"},
		{"PATCH", "users/3", `{}`, ""}, {"PATCH", "users/3", `{"active":null}`, ""}, {"PATCH", "users/3", `{"active":0}`, "active"},
		{"PATCH", "users/3", `{"password":"k7mq2xw9"}`, "password"}, {"PATCH", "users/3", `{"session_epoch":1}`, "session_epoch"},
		{"POST", "users/3/password", `{}`, "password"}, {"POST", "users/3/password", `{"password":"1234567"}`, "password"},
		{"POST", "users/1/password", `{"password":"k7mq2xw9"}`, "current_password"},
		{"POST", "groups", `{"name":"A"}`, "kind"}, {"POST", "groups", `{"kind":"class"}`, "name"},
		{"POST", "groups", `{"name":"A","kind":"club"}`, "kind"}, {"POST", "groups", `{"name":"A","kind":"class","members":3}`, "members"},
		{"POST", "groups", `{"name":"A","kind":"class","members":[0]}`, "members"},
		{"POST", "groups", `{"name":"A","kind":"class","members":["3"]}`, "members"},
		{"POST", "groups", `{"name":"A","kind":"class","members":[99]}`, "members"},
		{"POST", "groups", `{"name":"A","kind":"class","teachers":[3]}`, "teachers"},
		{"POST", "groups", `{"name":"A","kind":"class","add_members":[3]}`, "add_members"},
		{"PATCH", "groups/1", `{}`, ""}, {"PATCH", "groups/1", `{"members":[3],"add_members":[4]}`, "members"},
		{"PATCH", "groups/1", `{"add_members":[3,4],"remove_members":[4]}`, "add_members"},
		{"PATCH", "groups/1", `{"add_teachers":[5]}`, "teachers"}, {"PATCH", "groups/1", `{"member_count":9}`, "member_count"},
		{"POST", "tokens", `{}`, "name"}, {"POST", "tokens", `{"name":"Gate","groups":[9]}`, "groups"},
		{"POST", "tokens", `{"name":"Gate","token":"hd1.mine"}`, "token"},
	} {
		r := w.Do(world.AdminID, c.method, "/api/v1/"+c.path, c.body)
		w.Want(r, http.StatusBadRequest, "invalid_body")
		if !strings.Contains(string(r.Bytes), fmt.Sprintf(`"field":%q`, c.field)) {
			t.Errorf("%s %s %s: %s does not name %q", c.method, c.path, c.body, r.Bytes, c.field)
		}
	}
	for _, c := range [][3]string{
		{"PATCH", "users/99", `{"name":"A"}`}, {"PATCH", "users/x", `{"name":"A"}`}, {"DELETE", "users/99", ""}, {"DELETE", "users/0", ""},
		{"POST", "users/99/password", `{"password":"k7mq2xw9"}`}, {"DELETE", "users/99/sessions", ""},
		{"PATCH", "groups/99", `{"name":"A"}`}, {"DELETE", "groups/99", ""}, {"GET", "groups/99", ""},
		{"DELETE", "tokens/99", ""}, {"DELETE", "tokens/x", ""},
	} {
		w.Want(w.Do(world.AdminID, c[0], "/api/v1/"+c[1], c[2]), http.StatusNotFound, "not_found")
	}
	w.Want(doWithKey(w, world.AdminID, "DELETE", "/api/v1/users/3", "no-key", ""), http.StatusBadRequest, "invalid_key")
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/sessions", ""), http.StatusBadRequest, "invalid_query")
	if n := w.Node.Proposals() - before; n != 0 {
		t.Errorf("%d of the invalid requests were proposed", n)
	}
}

func TestUserPatch(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	was := w.StoredUser(world.AniID)
	w.Clock.Advance(time.Second)
	r := doWithKey(w, world.AdminID, "PATCH", "/api/v1/users/3", world.Key1, `{"name":"Ani Lestari"}`)
	w.Want(r, http.StatusOK, "")
	is := w.StoredUser(world.AniID)
	want := was
	want.Name, want.UpdatedAt = "Ani Lestari", is.UpdatedAt
	if is != want || is.UpdatedAt <= was.UpdatedAt || r.Doc["name"] != "Ani Lestari" || r.Doc["email"] != was.Email {
		t.Errorf("the patch changed %+v to %+v, response %s", was, is, r.Bytes)
	}
	token := w.TokenOf(world.AniID)
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/3", `{"email":"ani.lestari@sekolah.test","role":"teacher"}`), http.StatusOK, "")
	if is := w.StoredUser(world.AniID); is.Name != "Ani Lestari" || is.Email != "ani.lestari@sekolah.test" || is.Role != attendance.Teacher || !is.Active {
		t.Errorf("second patch: %+v", is)
	}
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusOK, "") // the session is kept

	// The first request is repeated, as after a lost response. It does not undo later changes.
	again := doWithKey(w, world.AdminID, "PATCH", "/api/v1/users/3", world.Key1, `{"name":"Ani Lestari"}`)
	w.Want(again, http.StatusOK, "")
	if again.Header.Get("Idempotency-Replayed") != "true" || again.Doc["email"] != was.Email {
		t.Errorf("replay: %v %s", again.Header, again.Bytes)
	}
	if is := w.StoredUser(world.AniID); is.Email != "ani.lestari@sekolah.test" || is.Role != attendance.Teacher {
		t.Errorf("a replay undid a later change: %+v", is)
	}
	w.Want(doWithKey(w, world.AdminID, "PATCH", "/api/v1/users/3", world.Key1, `{"name":"Other"}`),
		http.StatusUnprocessableEntity, "key_reused")
	w.Want(doWithKey(w, world.AdminID, "PATCH", "/api/v1/users/4", world.Key1, `{"name":"Ani Lestari"}`),
		http.StatusUnprocessableEntity, "key_reused")

	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/4", `{"email":"Citra@sekolah.test"}`), http.StatusConflict, "email_taken")
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/4", `{"email":"BUDI@sekolah.test"}`), http.StatusOK, "")
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/2", `{"role":"student"}`), http.StatusUnprocessableEntity, "not_a_teacher")
	for _, body := range []string{`{"role":"teacher"}`, `{"active":false}`} {
		w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/1", body), http.StatusConflict, "last_admin")
	}
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/users/1", ""), http.StatusConflict, "last_admin")
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/2", `{"role":"admin"}`), http.StatusOK, "")
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/users/1", ""), http.StatusNoContent, "")
	w.Want(w.Get(world.AdminID, "/api/v1/users"), http.StatusUnauthorized, "unauthenticated") // the administrator's own sessions have ended
}

// Concurrent changes of different fields both apply: a new name does not reactivate a user who was
// deactivated in between.
func TestConcurrentChangesOfAUser(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.TokenOf(world.AdminID)
	for name, between := range map[string]struct {
		bodies []attendance.Body
		want   attendance.User
	}{
		"another field": {
			[]attendance.Body{attendance.PutUser{UserID: world.AniID, Name: "Ani", Email: "new@sekolah.test", Role: attendance.Teacher, Active: new(true)}},
			attendance.User{Name: "Lestari", Email: "new@sekolah.test", Role: attendance.Teacher, Active: true},
		},
		"two of them, and another person": {
			[]attendance.Body{
				attendance.PutUser{UserID: world.AniID, Name: "Ani", Email: "one@sekolah.test", Role: attendance.Student, Active: new(true)},
				attendance.PutUser{UserID: world.AniID, Name: "Ani", Email: "two@sekolah.test", Role: attendance.Student, Active: new(true)},
				attendance.PutUser{UserID: world.BudiID, Name: "Budi", Email: "three@sekolah.test", Role: attendance.Teacher, Active: new(true)},
			},
			attendance.User{Name: "Lestari", Email: "two@sekolah.test", Role: attendance.Student, Active: true},
		},
		"the same field": {
			[]attendance.Body{attendance.PutUser{UserID: world.AniID, Name: "Other", Email: "ani@sekolah.test", Role: attendance.Student, Active: new(true)}},
			attendance.User{Name: "Lestari", Email: "ani@sekolah.test", Role: attendance.Student, Active: true},
		},
		"deactivation": {
			[]attendance.Body{attendance.DeactivateUser{UserID: world.AniID}},
			attendance.User{Name: "Lestari", Email: "ani@sekolah.test", Role: attendance.Student, Active: false},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, Name: "Ani", Email: "ani@sekolah.test", Role: attendance.Student, Active: new(true)})
			w.Node.Set(func(n *world.FakeNode) {
				n.OnPropose = func(cluster.Request) error {
					n.OnPropose = nil // once
					for _, body := range between.bodies {
						if _, err := n.Apply(cluster.Request{Command: attendance.Command{
							Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n2", Body: body,
						}}); err != nil {
							return err
						}
					}
					return nil
				}
			})
			r := w.Do(world.AdminID, "PATCH", "/api/v1/users/3", `{"name":"Lestari"}`)
			w.Want(r, http.StatusOK, "")
			is := w.StoredUser(world.AniID)
			is.ID, is.SignInEpoch, is.CreatedAt, is.UpdatedAt = 0, 0, 0, 0
			if is != between.want || r.Doc["email"] != is.Email || r.Doc["active"] != is.Active {
				t.Errorf("stored %+v, want %+v, response %s", is, between.want, r.Bytes)
			}
		})
	}
}

// Administrators receive the result of a change that ends their own permissions.
func TestOwnPermissionsEnd(t *testing.T) {
	t.Parallel()
	tests := []struct {
		method, path, media, body string
		want                      int
	}{
		{"PATCH", "/api/v1/users/1", "application/json", `{"role":"teacher"}`, http.StatusOK},
		{"PATCH", "/api/v1/users/1", "application/json", `{"active":false}`, http.StatusOK},
		{"POST", "/admin/people/1", world.FormMedia, "was.role=admin&role=teacher", http.StatusSeeOther},
	}
	for _, tt := range tests {
		w := world.New(t)
		w.Node.SetUp(t, attendance.PutUser{UserID: world.CitraID, Role: attendance.Admin})
		w.Want(w.Do(world.AdminID, tt.method, tt.path, tt.body, "Content-Type", tt.media), tt.want, "")
	}
}

func TestUserDelete(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	token := w.TokenOf(world.AniID)
	r := doWithKey(w, world.AdminID, "DELETE", "/api/v1/users/3", world.Key2, "")
	w.Want(r, http.StatusNoContent, "")
	if again := doWithKey(w, world.AdminID, "DELETE", "/api/v1/users/3", world.Key2, ""); again.StatusCode != 204 ||
		again.Header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("replay: %d %v", again.StatusCode, again.Header)
	}
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusUnauthorized, "unauthenticated")
	if got := world.IDs(w.Get(world.AdminID, "/api/v1/attendances?user_id=3"), "user_id"); len(got) != 1 {
		t.Errorf("the records were deleted: %v", got)
	}
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/3", `{"active":true}`), http.StatusOK, "")
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusUnauthorized, "unauthenticated") // the old session has ended
}

func TestOwnPassword(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	old := w.TokenOf(world.AniID)
	const path = "/api/v1/users/3/password"
	w.Want(w.Do(world.AniID, "POST", path, `{"password":"baru sekali","current_password":"wrong"}`), http.StatusForbidden, "wrong_password")
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
	r := doWithKey(w, world.AniID, "POST", path, world.Key1,
		`{"password":"baru sekali","current_password":"`+world.TestPassword+`"}`)
	w.Want(r, http.StatusOK, "")
	token, _ := r.Doc["token"].(string)
	cookies := r.Cookies()
	if r.At("user.id") != json.Number("3") || len(cookies) != 2 || cookies[0].Value != token || token == old {
		t.Fatalf("response: %v %s", r.Header, r.Bytes)
	}
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+old), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token), http.StatusOK, "")
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn(world.Emails[world.AniID], "baru sekali"), http.StatusOK, "")

	// A later end of all sessions includes the new session, and the one that a replay returns.
	w.Token[world.AniID] = token
	again := doWithKey(w, world.AniID, "POST", path, world.Key1,
		`{"password":"baru sekali","current_password":"baru sekali"}`)
	w.Want(again, http.StatusOK, "")
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/users/3/sessions", ""), http.StatusNoContent, "")
	for _, ended := range []any{token, again.Doc["token"]} {
		w.Want(w.Do(0, "GET", "/api/v1/session", "", "Authorization", fmt.Sprint("Bearer ", ended)), http.StatusUnauthorized, "unauthenticated")
	}

	// Only administrators can set other passwords, and need not know the current one.
	w.Want(w.Do(world.TeacherID, "POST", path, `{"password":"k7mq2xw9","current_password":"baru sekali"}`), http.StatusForbidden, "forbidden")
	w.Want(w.Do(world.BudiID, "POST", path, `{"password":"k7mq2xw9"}`), http.StatusForbidden, "forbidden")
	w.Want(w.Do(world.AdminID, "POST", path, `{"password":"k7mq2xw9","current_password":"wrong"}`), http.StatusForbidden, "wrong_password")
	set := w.Do(world.AdminID, "POST", path, `{"password":"k7mq2xw9"}`)
	w.Want(set, http.StatusNoContent, "")
	if len(set.Cookies()) != 0 {
		t.Error("an administrator got the session of another user")
	}
	w.Want(w.SignIn(world.Emails[world.AniID], "k7mq2xw9"), http.StatusOK, "")
}

// A stolen session must not help to guess the password.
func TestPasswordGuessesAreLimited(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.TokenOf(world.AniID)
	w.Clock.Freeze()
	for range 10 {
		w.Want(w.Do(world.AniID, "POST", "/api/v1/users/3/password", `{"password":"k7mq2xw9","current_password":"guess"}`), http.StatusForbidden, "wrong_password")
	}
	r := w.Do(world.AniID, "POST", "/api/v1/users/3/password", `{"password":"k7mq2xw9","current_password":"`+world.TestPassword+`"}`)
	w.Want(r, http.StatusTooManyRequests, "rate_limited")
	if r.Header.Get("Retry-After") == "" {
		t.Error("no Retry-After")
	}
}

func TestEndSignIns(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	ani, budi, admin := w.TokenOf(world.AniID), w.TokenOf(world.BudiID), w.TokenOf(world.AdminID)
	alive := func(token string) bool {
		return w.Do(0, "GET", "/api/v1/session", "", "Authorization", "Bearer "+token).StatusCode == http.StatusOK
	}
	w.Want(w.Do(world.TeacherID, "DELETE", "/api/v1/users/3/sessions", ""), http.StatusForbidden, "forbidden")
	w.Want(w.Do(world.AniID, "DELETE", "/api/v1/users/3/sessions", ""), http.StatusNoContent, "")
	if alive(ani) || !alive(budi) {
		t.Errorf("after ending Ani's: Ani %v, Budi %v", alive(ani), alive(budi))
	}
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/sessions?everybody=true", ""), http.StatusNoContent, "")
	if alive(budi) || alive(admin) {
		t.Errorf("after ending all: Budi %v, admin %v", alive(budi), alive(admin))
	}
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusOK, "")
}

// adminWrites has one request for each change.
var adminWrites = [][3]string{
	{"POST", "/api/v1/users", `{"name":"A","email":"a@b","role":"student"}`}, {"PATCH", "/api/v1/users/3", `{"name":"A"}`},
	{"DELETE", "/api/v1/users/3", ""}, {"POST", "/api/v1/users/3/password", `{"password":"k7mq2xw9"}`},
	{"POST", "/api/v1/users/1/password", `{"password":"k7mq2xw9","current_password":"` + world.TestPassword + `"}`},
	{"DELETE", "/api/v1/users/3/sessions", ""}, {"DELETE", "/api/v1/sessions?everybody=true", ""},
	{"POST", "/api/v1/groups", `{"name":"A","kind":"class"}`}, {"PATCH", "/api/v1/groups/1", `{"name":"A"}`}, {"DELETE", "/api/v1/groups/1", ""},
	{"POST", "/api/v1/tokens", `{"name":"A"}`},
}

// The response has the cause, and that nothing was changed. Sign-in works without a quorum.
func TestChangesWithoutAQuorum(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.TokenOf(world.AdminID)
	seq := func() (n uint64) {
		if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error { n = tx.Meta().Seq; return nil }); err != nil {
			t.Fatal(err)
		}
		return n
	}
	before := seq()
	for _, c := range []struct {
		err  error
		code string
		text string
	}{
		{cluster.ErrNoLeader, "no_leader", "Nothing was changed"},
		{cluster.ErrOverloaded, "overloaded", "Nothing was recorded"},
		{cluster.ErrUnknown, "unknown_outcome", "same idempotency key"},
		{errors.New("unexpected error"), "unknown_outcome", "same idempotency key"},
	} {
		w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = c.err })
		for _, write := range adminWrites {
			r := doWithKey(w, world.AdminID, write[0], write[1], world.Key1, write[2])
			w.Want(r, http.StatusServiceUnavailable, c.code)
			detail, _ := r.Doc["detail"].(string)
			if r.Header.Get("Retry-After") == "" || r.Doc["key"] != world.Key1 || !strings.Contains(detail, c.text) {
				t.Errorf("%v: %s %s: %v %s", c.err, write[0], write[1], r.Header, r.Bytes)
			}
		}
		for _, user := range []int{world.AdminID, world.TeacherID, world.AniID} {
			w.Want(w.SignIn(world.Emails[user], world.TestPassword), http.StatusOK, "")
		}
		w.Want(w.Get(world.AdminID, "/api/v1/users"), http.StatusOK, "")
	}
	if seq() != before {
		t.Error("a request was decided")
	}
}
