package servers

import (
	"testing"

	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
)

func TestQueueListsNodesInTheSameOrderAtEveryNode(t *testing.T) {
	var d Queue
	setQueueNodes(&d, backlog.View{Nodes: []queue.View{{Node: "n2"}, {Node: "n3"}, {Node: "n1"}}})
	for i, want := range []string{"n1", "n2", "n3"} {
		if got := d.Nodes[i].Name; got != want {
			t.Errorf("node %d is %s, want %s", i, got, want)
		}
	}
}

func TestCopyWorksWhicheverNodeWritesIt(t *testing.T) {
	for name, c := range map[string]struct {
		status report.Status
		want   bool
	}{
		"at the writer":   {report.Status{State: report.Running}, true},
		"at another node": {report.Status{State: report.Standby, Known: true}, true},
		"not read yet":    {report.Status{State: report.Standby}, false},
		"unreachable":     {report.Status{State: report.Standby, Known: true, LastError: &report.Failure{}}, false},
		"far behind":      {report.Status{State: report.Standby, Known: true, Lag: MaxCopyLag}, false},
	} {
		if got := isWorkingCopy(c.status); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
