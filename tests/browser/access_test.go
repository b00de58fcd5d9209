package browser_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// TestTeacherSeesOnlyOwnGroup opens every page with names as a teacher. None may name a student of
// another group.
func TestTeacherSeesOnlyOwnGroup(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	teacher := demo.account(t, "teacher")
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	p.signIn(teacher)

	// A student of the teacher and one of another group have just checked in.
	client, err := demo.Client.SignIn(within(t, 10*time.Second), teacher.Email, teacher.Password)
	must(t, err)
	items, err := client.List(within(t, 10*time.Second), "/api/v1/users", nil)
	must(t, err)
	var visible []uint64
	for _, item := range items {
		var user person
		must(t, json.Unmarshal(item, &user))
		visible = append(visible, user.ID)
	}
	pick := func(ours bool) person {
		i := slices.IndexFunc(demo.students, func(s person) bool { return slices.Contains(visible, s.ID) == ours })
		if i < 0 {
			t.Fatal("all students have checked in")
		}
		user := demo.students[i]
		demo.students = slices.Delete(demo.students, i, i+1)
		demo.checkIn(t, user, "in")
		return user
	}
	ours, theirs := pick(true), pick(false)

	groups, err := demo.admin.List(within(t, 10*time.Second), "/api/v1/groups", nil)
	must(t, err)
	refused := 0
	for _, path := range []string{"/", "/groups", "/dashboard", "/history"} {
		if status := p.open(path); status != 200 {
			t.Errorf("%s: %d", path, status)
		}
		if path == "/dashboard" {
			p.await(fmt.Sprintf("document.body.textContent.includes(%q)", ours.Name))
		}
		if text := value[string](p, "document.body.textContent"); strings.Contains(text, theirs.Name) {
			t.Errorf("%s names %s of another group", path, theirs.Name)
		}
	}
	for _, item := range groups {
		var g struct {
			ID   uint64
			Name string
		}
		must(t, json.Unmarshal(item, &g))
		status := p.open(fmt.Sprintf("/groups/%d", g.ID))
		text := value[string](p, "document.querySelector('main').textContent") // with the folded lists
		switch status {
		case 200:
			if !strings.Contains(text, ours.Name) || strings.Contains(text, theirs.Name) {
				t.Errorf("the page of %s: %q", g.Name, text)
			}
		case 403:
			refused++
			if strings.Contains(text, theirs.Name) || strings.Contains(text, g.Name) {
				t.Errorf("the refusal names the group or a student: %q", text)
			}
		default:
			t.Errorf("the page of %s: %d", g.Name, status)
		}
	}
	if refused != len(groups)-1 {
		t.Errorf("%d of %d groups were refused", refused, len(groups))
	}
}

// TestStudentCannotOpenPagesOfOtherRoles checks that a student gets neither the links nor the pages
// of other roles.
func TestStudentCannotOpenPagesOfOtherRoles(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	d := newDevice(t, b, chromium.Desktop)
	p := newTab(t, d, demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	const links = "[...document.querySelectorAll('nav.rail a:not(.beside)')].map((a) => a.getAttribute('href'))"
	all := value[[]string](p, links)
	p.signOut()
	p.signIn(demo.student(t))
	allowed := value[[]string](p, links)
	if len(all) != 4 || !slices.Equal(allowed, []string{"/", "/history", "/me"}) {
		t.Errorf("links for an administrator: %v, for a student: %v", all, allowed)
	}
	for _, path := range all {
		if status := p.open(path); status != 403 {
			t.Errorf("%s: %d for a student", path, status)
		}
		if text := p.text("main"); !strings.Contains(text, "Access is limited") {
			t.Errorf("%s: %q", path, text)
		}
	}
	if status := value[int](p, "fetch('/api/v1/users').then((r) => r.status)"); status != 403 {
		t.Errorf("the list of users: %d for a student", status)
	}
}
