package servers

import (
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

func TestOnlyAServerThatHasCaughtUpIsACopy(t *testing.T) {
	t.Parallel()
	for want, second := range map[Outlook]cluster.NodeStatus{
		Copied:  {Reachable: true},
		Copying: {Reachable: true, CatchingUp: true},
		Alone:   {Reachable: true, CatchingUp: true, Stall: cluster.StallBehind},
	} {
		s := cluster.Status{Quorum: 1, Nodes: []cluster.NodeStatus{{Voter: true, Reachable: true}, second}}
		if got := OutlookOf(s); got != want {
			t.Errorf("with %+v: %s, want %s", second, got, want)
		}
	}
}
