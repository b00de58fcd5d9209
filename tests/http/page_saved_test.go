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
