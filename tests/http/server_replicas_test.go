package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/ui"
)

func TestReplicasPageExistsOnlyInADemo(t *testing.T) {
	t.Parallel()
	const link = `href="/admin/replicas"`
	demo := newWorld(t)
	demo.wantPage(demo.get(adminID, "/admin/replicas?lang=en"), http.StatusOK, `aria-current="page">Replicas<`)
	servers := demo.wantPage(demo.get(adminID, "/cluster"), http.StatusOK, "<a "+link)
	if ui.HasScripts() { // The second link belongs to the live view.
		wantParts(t, servers, `class="linked" `+link)
	}
	wantAbsent(t, demo.wantPage(demo.get(teacherID, "/cluster"), http.StatusOK), link)

	w := newWorld(t, withoutDemo)
	wantAbsent(t, w.wantPage(w.get(adminID, "/cluster"), http.StatusOK), link)
	for _, path := range []string{"/admin/replicas", "/admin/replicas/state"} {
		r := w.get(adminID, path)
		w.want(r, http.StatusNotFound, "")
		wantAbsent(t, string(r.body), link)
	}
}

func TestReplicaStateHasEarlierHashesAndThePositionOfItsRows(t *testing.T) {
	t.Parallel()
	const path = "/admin/replicas/state"
	w := newWorld(t)
	first := w.checkInSeq(aniID, 1)
	hashOfFirst := fmt.Sprint("hashes.", first)
	want := w.get(adminID, path).at(hashOfFirst)
	w.newAPIToken() // Its event is not a row.
	last := w.checkInSeq(aniID, 2)

	r := w.get(adminID, path)
	if want == nil || r.at(hashOfFirst) != want || r.at(fmt.Sprint("hashes.", last)) == want {
		t.Errorf("want the hash %v only at event %v: %s", want, first, r.body)
	}
	for rows, want := range []float64{last, last - 1, first - 1, 0} {
		if got := w.get(adminID, fmt.Sprint(path, "?rows=", rows)).at("after"); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%d rows begin after event %v, want %v", rows, got, want)
		}
	}
	w.want(w.get(adminID, path+"?rows=-1"), http.StatusBadRequest, "")
}
