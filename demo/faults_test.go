package demo

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
)

func change(node string, c proc.Change, at time.Time) proc.Event {
	return proc.Event{Info: proc.Info{Name: node}, Change: c, At: at}
}

func TestFaultsLastFromTheSignalUntilTheReturn(t *testing.T) {
	var log faultLog
	for second, step := range []struct {
		node    string
		change  proc.Change
		changed bool
	}{
		0: {"n1", proc.Started, false},
		1: {"n1", proc.Froze, true},
		2: {"n1", proc.Killed, true},
		3: {"n1", proc.Exited, false},
		4: {"n2", proc.Stopped, true},
		5: {"n2", proc.Exited, false},
		6: {"n1", proc.Started, true},
		7: {"n3", proc.Froze, true},
		8: {"n3", proc.Exited, true},
	} {
		if got := log.apply(change(step.node, step.change, time.Unix(int64(second), 0))); got != step.changed {
			t.Errorf("second %d: changed is %t", second, got)
		}
	}

	var got []string
	for _, f := range log.list() {
		text := fmt.Sprint(f.Node, " ", f.Kind, " ", f.At.Unix(), "-")
		if f.Until != nil {
			text += fmt.Sprint(f.Until.Unix())
		}
		got = append(got, text)
	}
	want := []string{"n1 frozen 1-2", "n1 killed 2-6", "n2 ended 4-", "n3 frozen 7-8", "n3 ended 8-"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestLastingFaultIsNeverDropped(t *testing.T) {
	var log faultLog
	log.apply(change("n1", proc.Killed, time.Unix(0, 0)))
	for i := range int64(30) {
		log.apply(change("n2", proc.Froze, time.Unix(i+1, 0)))
		log.apply(change("n2", proc.Thawed, time.Unix(i+1, 1)))
	}
	if len(log) != maxFaults || !log.down("n1") || log.down("n2") || log[1].At.Unix() != 12 {
		t.Errorf("%+v", log)
	}
}
