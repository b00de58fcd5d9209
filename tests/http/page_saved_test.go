package http_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestSuccessMessageNamesWhatWasSavedOnlyForItsOwnForm(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const named = "<strong>X-1 &lt;IPA&gt;</strong>"

	first := w.postForm(adminID, "/admin/groups/1", "name=X-1+%3CIPA%3E&kind=class")
	wantParts(t, w.wantDone(first, "/admin/groups/1", "group_changed"), "Nama dan jenisnya sudah disimpan.", named)
	if to := first.Header.Get("Location"); strings.Contains(to, "IPA") {
		t.Errorf("the name is in the URL %s", to)
	}

	// The sentence stands alone without the cookie, and with the cookie of a later form.
	later := w.postForm(adminID, "/admin/groups/2", "name=X-2+IPS&kind=class").Cookies()[0]
	for _, cookie := range []string{"", later.Name + "=" + later.Value, later.Name + "=!"} {
		page := w.do(adminID, "GET", first.Header.Get("Location"), "", "Cookie", cookie)
		w.wantPage(page, http.StatusOK, "Nama dan jenisnya sudah disimpan.</p>")
	}

	// The next user of the browser does not see the values.
	first.Header.Set("Location", strings.Replace(first.Header.Get("Location"), "/admin/groups/1", "/account", 1))
	wantParts(t, string(w.follow(adminID, first).body), named)
	wantAbsent(t, w.wantPage(w.follow(teacherID, first), http.StatusOK), named)
}

func TestSuccessMessageNamesTheStoredDaysPeopleAndClasses(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "07:20")

	for _, tt := range []struct{ path, form, want string }{
		{"/admin/people/5/class", "class=1&on=" + tuesday, "Citra · X-1 · mulai 24 Nov 2026"},
		{"/admin/people", "name=Dewi&role=student&class=2", "Dewi · X-2 · mulai 23 Nov 2026"},
		{"/admin/groups/1/leave", "as=teacher&pick.2=on", "Guru · X-1 · mulai 23 Nov 2026"},
		{"/people/3/guardians", "relation=mother&phone=081000001111", "Ani · Ibu"},
		{"/people/3/check-in", "type=in&back=/desk&date=" + monday, "Ani · 23 Nov 2026 · 07.20"},
	} {
		sent := s.postForm(adminID, tt.path, tt.form)
		s.want(sent, http.StatusSeeOther, "")
		s.wantPage(s.follow(adminID, sent), http.StatusOK, "<strong>"+tt.want+"</strong>")
	}
}

func TestButtonOfYesterdaysPageChecksNobodyIn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "07:20")

	s.wantPage(s.postForm(adminID, "/people/3/check-in", "type=in&back=/desk&date="+monday), http.StatusConflict)
	s.wantAni(tuesday, "not_yet")
	s.wantDone(s.postForm(adminID, "/people/3/check-in", "type=in&back=/desk&date="+tuesday), "/desk", "checked_in")
	s.wantAni(tuesday, "late 20")
}
