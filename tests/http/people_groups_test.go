package http_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

func TestGroupList(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups", `{"name":"Tata Usaha","kind":"department","members":[2,1]}`), http.StatusCreated, "")
	for _, c := range []struct {
		who    int
		query  string
		groups string
	}{
		{world.AdminID, "", "1 2 3"}, {world.AdminID, "?kind=class", "1 2"}, {world.AdminID, "?kind=department&q=USAHA", "3"}, {world.AdminID, "?q=x-", "1 2"},
		{world.AdminID, "?q=none", ""}, {world.TeacherID, "", "1"}, {world.TeacherID, "?q=x-2", ""},
	} {
		for limit := range 3 {
			if got := strings.Join(readPages(w, c.who, "/api/v1/groups"+c.query, limit+1), " "); got != c.groups {
				t.Errorf("user %d, %s: %s, want %s", c.who, c.query, got, c.groups)
			}
		}
	}
	r := w.Get(world.AdminID, "/api/v1/groups?limit=1")
	if r.Doc["total"] != json.Number("3") ||
		fmt.Sprint(r.Doc["items"]) != fmt.Sprint([]any{groupDoc(w, world.AdminID, 1)}) {
		t.Errorf("a list and its item: %s", r.Bytes)
	}
	w.Want(w.Get(world.TeacherID, "/api/v1/groups/1"), http.StatusOK, "")
	for _, id := range []string{"2", "3", "99"} {
		w.Want(w.Get(world.TeacherID, "/api/v1/groups/"+id), http.StatusForbidden, "forbidden")
	}
	w.Want(w.Get(world.AniID, "/api/v1/groups/1"), http.StatusForbidden, "forbidden")
	w.Want(w.Get(world.AdminID, "/api/v1/groups?kind=club"), http.StatusBadRequest, "invalid_query")
}

// groupDoc returns the JSON of a group without the freshness, which a list has only once.
func groupDoc(w *world.World, user int, id uint64) map[string]any {
	w.T.Helper()
	r := w.Get(user, fmt.Sprint("/api/v1/groups/", id))
	w.Want(r, http.StatusOK, "")
	for _, field := range []string{"index", "as_of", "stale"} {
		delete(r.Doc, field)
	}
	return r.Doc
}

// A page of large groups ends early.
func TestGroupListIsBounded(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.AddStudents(t, 5000)
	const groups = 6 // of 5 000 members: more than a page may have
	for i := range groups {
		w.Node.SetUp(t, attendance.PutGroup{Name: fmt.Sprint("Large ", i), Kind: attendance.Department})
	}
	for id := uint64(3); id < 3+groups; id++ {
		var bodies []attendance.Body
		for first := uint64(1); first <= 5000; first += 250 {
			b := attendance.PutGroup{GroupID: id, Name: fmt.Sprint("Large ", id), Kind: attendance.Department}
			for user := first; user < first+250; user++ {
				b.AddMembers = append(b.AddMembers, user)
			}
			bodies = append(bodies, b)
		}
		w.Node.SetUpAll(t, bodies...)
	}
	first := w.Get(world.AdminID, "/api/v1/groups")
	if got := world.IDs(first, "id"); len(got) >= groups || first.Doc["next_cursor"] == nil {
		t.Errorf("first page: %v, next %v", got, first.Doc["next_cursor"])
	}
	if got := readPages(w, world.AdminID, "/api/v1/groups", 200); !slices.Equal(got,
		strings.Fields("1 2 3 4 5 6 7 8")) {
		t.Errorf("all pages: %v", got)
	}
}

func TestGroupChanges(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const body = `{"name":"X-3","kind":"class","members":[5,3,5],"teachers":[2]}`
	r := doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, body)
	w.Want(r, http.StatusCreated, "")
	if r.Doc["id"] != json.Number("3") || fmt.Sprint(r.Doc["members"]) != "[3 5]" || r.Doc["member_count"] != json.Number("2") ||
		r.Header.Get("Location") != "/api/v1/groups/3" ||
		fmt.Sprint(groupDoc(w, world.AdminID, 3)) != fmt.Sprint(r.Doc) {
		t.Errorf("created %s, stored %v", r.Bytes, groupDoc(w, world.AdminID, 3))
	}
	again := doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, body)
	w.Want(again, http.StatusCreated, "")
	if again.Header.Get("Idempotency-Replayed") != "true" || string(again.Bytes) != string(r.Bytes) {
		t.Errorf("replay: %s", again.Bytes)
	}
	w.Want(doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, strings.Replace(body, "X-3", "X-4", 1)),
		http.StatusUnprocessableEntity, "key_reused")

	for i, c := range []struct{ body, name, members, teachers string }{
		{`{"name":"X-3a"}`, "X-3a", "[3 5]", "[2]"},
		{`{"add_members":[4,5]}`, "X-3a", "[3 4 5]", "[2]"},
		{`{"remove_members":[3,9],"add_teachers":[1],"kind":"department"}`, "X-3a", "[4 5]", "[1 2]"},
		{`{"remove_teachers":[1,9]}`, "X-3a", "[4 5]", "[2]"},
		{`{"members":[3,4],"teachers":[]}`, "X-3a", "[3 4]", "[]"},
		{`{"members":[4,3]}`, "X-3a", "[3 4]", "[]"},
	} {
		key := fmt.Sprintf("01930000-0000-7000-8000-00000000010%d", i)
		r := doWithKey(w, world.AdminID, "PATCH", "/api/v1/groups/3", key, c.body)
		w.Want(r, http.StatusOK, "")
		is := groupDoc(w, world.AdminID, 3)
		if is["name"] != c.name || fmt.Sprint(is["members"]) != c.members || fmt.Sprint(is["teachers"]) != c.teachers || fmt.Sprint(is) != fmt.Sprint(r.Doc) {
			t.Errorf("%s: response %s, stored %v", c.body, r.Bytes, is)
		}
		if got := w.Members(3, store.Member); fmt.Sprint(got) != c.members {
			t.Errorf("%s: %v", c.body, got)
		}
	}
	// A repeated request does not undo later changes.
	again = doWithKey(w, world.AdminID, "PATCH", "/api/v1/groups/3", "01930000-0000-7000-8000-000000000102",
		`{"remove_members":[3,9],"add_teachers":[1],"kind":"department"}`)
	w.Want(again, http.StatusOK, "")
	if again.Header.Get("Idempotency-Replayed") != "true" || fmt.Sprint(w.Members(3, store.Member)) != "[3 4]" || len(w.Members(3, store.Responsible)) != 0 {
		t.Errorf("replay: %s", again.Bytes)
	}
	for _, other := range []string{`{"name":"Other"}`, `{"remove_members":[9],"kind":"department"}`, `{"members":[3]}`} {
		w.Want(doWithKey(w, world.AdminID, "PATCH", "/api/v1/groups/3", "01930000-0000-7000-8000-000000000102", other),
			http.StatusUnprocessableEntity, "key_reused")
	}
	w.Want(doWithKey(w, world.AdminID, "PATCH", "/api/v1/groups/2", "01930000-0000-7000-8000-000000000102",
		`{"add_teachers":[1]}`), http.StatusUnprocessableEntity, "key_reused")

	// Teachers may be members of a department. Students may not be teachers.
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", `{"add_members":[2],"add_teachers":[2]}`),
		http.StatusOK, "")
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/users/2", `{"role":"student"}`), http.StatusUnprocessableEntity, "not_a_teacher")

	w.Want(doWithKey(w, world.AdminID, "DELETE", "/api/v1/groups/3", world.Key2, ""), http.StatusNoContent, "")
	again = doWithKey(w, world.AdminID, "DELETE", "/api/v1/groups/3", world.Key2, "")
	w.Want(again, http.StatusNoContent, "")
	if again.Header.Get("Idempotency-Replayed") != "true" {
		t.Error("the second request has deleted the group again")
	}
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/groups/3", ""), http.StatusNotFound, "not_found")
	w.Want(w.Get(world.AdminID, "/api/v1/users/3"), http.StatusOK, "")
}

// A group may be larger than one command. After an interruption the same key continues the request.
func TestLargeGroupIsCompletedUnderItsKey(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.AddStudents(t, 1100)
	body := `{"name":"Semua","kind":"department","members":` + world.IDList(101, 1100) + `,"teachers":[2]}`
	calls := 0
	interrupt := func(at int, err error) {
		calls = 0
		w.Node.Set(func(n *world.FakeNode) {
			n.OnPropose = func(cluster.Request) error {
				if calls++; calls == at {
					return err
				}
				return nil
			}
		})
	}
	interrupt(1, cluster.ErrNoLeader)
	w.Want(doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, body), http.StatusServiceUnavailable,
		"no_leader")
	interrupt(3, cluster.ErrNoLeader)
	r := doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, body)
	w.Want(r, http.StatusServiceUnavailable, "partly_done")
	if r.Doc["key"] != world.Key1 || r.Header.Get("Retry-After") == "" {
		t.Errorf("partly done: %v %s", r.Header, r.Bytes)
	}
	if n := len(w.Members(3, store.Member)); n == 0 || n >= 1000 {
		t.Errorf("%d members after a part", n)
	}
	interrupt(0, nil)
	r = doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, body)
	w.Want(r, http.StatusCreated, "")
	if got := w.Members(3, store.Member); len(got) != 1000 || got[0] != 101 || got[999] != 1100 {
		t.Errorf("%d members", len(got))
	}
	if total := w.Get(world.AdminID, "/api/v1/groups?limit=1").Doc["total"]; total != json.Number("3") {
		t.Errorf("%v groups: one was created more than once", total)
	}
	again := doWithKey(w, world.AdminID, "POST", "/api/v1/groups", world.Key1, body)
	w.Want(again, http.StatusCreated, "")
	if again.Header.Get("Idempotency-Replayed") != "true" || again.Doc["id"] != r.Doc["id"] {
		t.Errorf("replay: %v", again.Header)
	}

	interrupt(3, cluster.ErrUnknown)
	change := `{"members":` + world.IDList(1, 100) + `}`
	w.Want(doWithKey(w, world.AdminID, "PATCH", "/api/v1/groups/3", world.Key2, change), http.StatusServiceUnavailable,
		"partly_done")
	interrupt(0, nil)
	w.Want(doWithKey(w, world.AdminID, "PATCH", "/api/v1/groups/3", world.Key2, change), http.StatusOK, "")
	if got := w.Members(3, store.Member); len(got) != 100 || got[0] != 1 || got[99] != 100 {
		t.Errorf("%d members after the change", len(got))
	}

	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", `{"add_members":`+world.IDList(1, 1100)+`}`),
		http.StatusOK, "")
	interrupt(2, cluster.ErrNoLeader)
	w.Want(doWithKey(w, world.AdminID, "DELETE", "/api/v1/groups/3", world.Key3, ""), http.StatusServiceUnavailable,
		"partly_done")
	interrupt(0, nil)
	w.Want(doWithKey(w, world.AdminID, "DELETE", "/api/v1/groups/3", world.Key3, ""), http.StatusNoContent, "")
	w.Want(w.Get(world.AdminID, "/api/v1/groups/3"), http.StatusNotFound, "not_found")
}

func TestFullGroupAcceptsNoMembers(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Node.AddStudents(t, attendance.MaxGroupMembers+1)
	full := `{"name":"Semua","kind":"department","members":` + world.IDList(1, attendance.MaxGroupMembers) + `}`
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups", full), http.StatusCreated, "")
	before := w.Node.Proposals()
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", fmt.Sprintf(`{"add_members":[%d]}`, attendance.MaxGroupMembers+1)), http.StatusConflict, "group_full")
	if w.Node.Proposals() != before {
		t.Error("the request was proposed")
	}
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", fmt.Sprintf(`{"add_members":[%d],"remove_members":[1]}`, attendance.MaxGroupMembers+1)), http.StatusOK, "")
	// Another request fills the group between the check and the decision.
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", `{"remove_members":[2]}`), http.StatusOK, "")
	w.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(cluster.Request) error {
			n.OnPropose = nil
			_, err := n.Apply(cluster.Request{Command: attendance.Command{
				Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n2",
				Body: attendance.PutGroup{GroupID: 3, Name: "Semua", Kind: attendance.Department, AddMembers: []uint64{1}},
			}})
			return err
		}
	})
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/groups/3", `{"add_members":[2]}`), http.StatusConflict, "group_full")
}

func TestDepartmentsHeadCaresUntilAnAdministratorEndsThat(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	created := s.Must(world.AdminID, "POST /groups", `{"name":"Asrama","kind":"department","head_cares":true}`)
	dormitory := fmt.Sprint("/groups/", created.At("id"))
	wantCare := func(want bool) {
		t.Helper()
		if got := s.Must(world.AdminID, "GET "+dormitory, "").At("head_cares"); got != want {
			t.Errorf("head_cares is %v, want %t", got, want)
		}
	}

	s.Must(world.AdminID, "PATCH "+dormitory, `{"name":"Asrama Putri"}`)
	wantCare(true)
	s.Must(world.AdminID, "PATCH "+dormitory, `{"head_cares":false}`)
	wantCare(false)
}
