package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/cluster"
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

func TestReplicaStateListsTheMembers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	wantParts(t, string(w.get(adminID, "/admin/replicas/state").body),
		`{"id":"n2","is_leader":true,"votes":true,"reachable":true,"seq":0}`,
		`{"id":"n3","is_leader":false,"votes":true,"reachable":false,"seq":0}`)
}

func TestLeaderTrailsItsFollowersOnlyIfItIsUnhealthy(t *testing.T) {
	t.Parallel()
	const trailing = `<td class="number">4700</td>`
	s := newServerPages(t)
	open := func(isDamaged bool) string {
		s.setStatus(func(s *cluster.Status) {
			s.Nodes[0].Seq, s.Nodes[2].Seq = 4713, 4713
			s.Nodes[1].Seq, s.Nodes[1].Lag = 4700, 13
			s.Nodes[1].Damaged = isDamaged
		})
		return s.open("/cluster/nodes")
	}
	wantAbsent(t, open(false), trailing)
	wantParts(t, open(true), trailing)
}
