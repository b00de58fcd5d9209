package devices

import (
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

func TestOnlyAReachableNodeOfAnotherVersionDelaysTheReloadOfScreens(t *testing.T) {
	for _, isReachable := range []bool{true, false} {
		status := cluster.Status{Nodes: []cluster.NodeStatus{
			{Version: "0.8.0", Reachable: true},
			{Version: "0.8.0", Reachable: true},
			{Version: "0.7.0", Reachable: isReachable},
		}}
		if got := hasMixedVersions(status); got != isReachable {
			t.Errorf("the old node is reachable: %t, the versions are mixed: %t", isReachable, got)
		}
	}
}
