package http_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestSuccessMessageNamesWhatWasSavedOnlyForItsOwnForm(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	const named = "<strong>X-1 &lt;IPA&gt;</strong>"

	first := w.PostForm(world.AdminID, "/admin/groups/1", "name=X-1+%3CIPA%3E&kind=class")
	world.WantParts(t, w.WantDone(first, "/admin/groups/1", "group_changed"),
		"Nama dan jenisnya sudah disimpan.", named)
	if to := first.Header.Get("Location"); strings.Contains(to, "IPA") {
		t.Errorf("the name is in the URL %s", to)
	}

	// The sentence stands alone without the cookie, and with the cookie of a later form.
	later := w.PostForm(world.AdminID, "/admin/groups/2", "name=X-2+IPS&kind=class").Cookies()[0]
	for _, cookie := range []string{"", later.Name + "=" + later.Value, later.Name + "=!"} {
		page := w.Do(world.AdminID, "GET", first.Header.Get("Location"), "", "Cookie", cookie)
		w.WantPage(page, http.StatusOK, "Nama dan jenisnya sudah disimpan.</p>")
	}

	// The next user of the browser does not see the values.
	first.Header.Set("Location", strings.Replace(first.Header.Get("Location"), "/admin/groups/1", "/account", 1))
	world.WantParts(t, string(w.Follow(world.AdminID, first).Bytes), named)
	world.WantAbsent(t, w.WantPage(w.Follow(world.TeacherID, first), http.StatusOK), named)
}

func TestSuccessMessageNamesTheStoredDaysPeopleAndClasses(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "07:20")

	for _, tt := range []struct{ path, form, want string }{
		{"/admin/people/5/class", "class=1&on=" + world.Tuesday, "Citra · X-1 · mulai 24 Nov 2026"},
		{"/admin/people", "name=Dewi&role=student&class=2", "Dewi · X-2 · mulai 23 Nov 2026"},
		{"/admin/groups/1/leave", "as=teacher&pick.2=on", "Guru · X-1 · mulai 23 Nov 2026"},
		{"/people/3/guardians", "relation=mother&phone=081000001111", "Ani · Ibu"},
		{"/people/3/check-in", "type=in&back=/desk&date=" + world.Monday, "Ani · 23 Nov 2026 · 07.20"},
	} {
		sent := s.PostForm(world.AdminID, tt.path, tt.form)
		s.Want(sent, http.StatusSeeOther, "")
		s.WantPage(s.Follow(world.AdminID, sent), http.StatusOK, "<strong>"+tt.want+"</strong>")
	}
}

func TestButtonOfYesterdaysPageChecksNobodyIn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "07:20")

	s.WantPage(s.PostForm(world.AdminID, "/people/3/check-in", "type=in&back=/desk&date="+world.Monday),
		http.StatusConflict)
	s.WantAni(world.Tuesday, "not_yet")
	s.WantDone(s.PostForm(world.AdminID, "/people/3/check-in", "type=in&back=/desk&date="+world.Tuesday), "/desk",
		"checked_in")
	s.WantAni(world.Tuesday, "late 20")
}
