package servers_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/ui"
)

func TestReplicasPageExistsOnlyInADemo(t *testing.T) {
	t.Parallel()
	const link = `href="/admin/replicas"`
	demo := world.New(t)
	demo.WantPage(demo.Get(world.AdminID, "/admin/replicas?lang=en"), http.StatusOK, `aria-current="page">Replicas<`)
	servers := demo.WantPage(demo.Get(world.AdminID, "/cluster"), http.StatusOK, "<a "+link)
	if ui.HasScripts() { // The second link belongs to the live view.
		world.WantParts(t, servers, `class="linked" `+link)
	}
	world.WantAbsent(t, demo.WantPage(demo.Get(world.TeacherID, "/cluster"), http.StatusOK), link)

	w := world.New(t, world.WithoutDemo)
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/cluster"), http.StatusOK), link)
	for _, path := range []string{"/admin/replicas", "/admin/replicas/state"} {
		r := w.Get(world.AdminID, path)
		w.Want(r, http.StatusNotFound, "")
		world.WantAbsent(t, string(r.Bytes), link)
	}
}

func TestReplicaStateHasEarlierHashesAndThePositionOfItsRows(t *testing.T) {
	t.Parallel()
	const path = "/admin/replicas/state"
	w := world.New(t)
	first := w.CheckInSeq(world.AniID, 1)
	hashOfFirst := fmt.Sprint("hashes.", first)
	want := w.Get(world.AdminID, path).At(hashOfFirst)
	w.NewAPIToken() // Its event is not a row.
	last := w.CheckInSeq(world.AniID, 2)

	r := w.Get(world.AdminID, path)
	if want == nil || r.At(hashOfFirst) != want || r.At(fmt.Sprint("hashes.", last)) == want {
		t.Errorf("want the hash %v only at event %v: %s", want, first, r.Bytes)
	}
	for rows, want := range []float64{last, last - 1, first - 1, 0} {
		if got := w.Get(world.AdminID, fmt.Sprint(path, "?rows=", rows)).
			At("after"); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%d rows begin after event %v, want %v", rows, got, want)
		}
	}
	w.Want(w.Get(world.AdminID, path+"?rows=-1"), http.StatusBadRequest, "")
}

func TestReplicaStateListsTheMembers(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	world.WantParts(t, string(w.Get(world.AdminID, "/admin/replicas/state").Bytes),
		`{"id":"n2","is_leader":true,"votes":true,"reachable":true,"seq":0}`,
		`{"id":"n3","is_leader":false,"votes":true,"reachable":false,"seq":0}`)
}

func TestLeaderTrailsItsFollowersOnlyIfItIsUnhealthy(t *testing.T) {
	t.Parallel()
	const trailing = `<td class="number">4700</td>`
	s := world.NewServerPages(t)
	open := func(isDamaged bool) string {
		s.SetStatus(func(s *cluster.Status) {
			s.Nodes[0].Seq, s.Nodes[2].Seq = 4713, 4713
			s.Nodes[1].Seq, s.Nodes[1].Lag = 4700, 13
			s.Nodes[1].Damaged = isDamaged
		})
		return s.Open("/cluster/nodes")
	}
	world.WantAbsent(t, open(false), trailing)
	world.WantParts(t, open(true), trailing)
}
