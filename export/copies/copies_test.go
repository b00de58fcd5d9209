package copies_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/copies"
	"github.com/hadir-school/hadir/export/report"
)

const (
	file     = "sqlite:///d/{node}.db"
	database = "mysql://db:3306/hadir"
)

// node is a member of a cluster in memory, and its exporter. The leader is n2.
type node struct {
	name     string
	all      []*node
	answers  map[string]cluster.Answerer
	copies   *copies.Copies
	isDown   bool // The others know that it is unreachable.
	isFrozen bool // The others do not know yet.

	targets []report.Status
	fails   error
	calls   []string
}

func newCluster() []*node {
	all := []*node{{name: "n1"}, {name: "n2"}, {name: "n3"}}
	for _, n := range all {
		n.all, n.answers = all, make(map[string]cluster.Answerer)
		n.copies = copies.New(exporter{n}, peers{n})
	}
	return all
}

type peers struct{ *node }

func (p peers) Name() string { return p.name }

func (p peers) Status() cluster.Status {
	s := cluster.Status{Node: p.name, Leader: "n2"}
	for _, n := range p.all {
		s.Nodes = append(s.Nodes, cluster.NodeStatus{Name: n.name, Reachable: !n.isDown})
	}
	return s
}

func (p peers) Answer(question string, f cluster.Answerer) { p.answers[question] = f }

func (p peers) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	other := p.all[slices.IndexFunc(p.all, func(n *node) bool { return n.name == member })]
	if other.isDown {
		return nil, errors.New("connection refused")
	}
	if other.isFrozen {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return other.answers[question](ctx, body)
}

type exporter struct{ *node }

func (e exporter) Status(context.Context) ([]report.Status, error) { return e.targets, nil }

func (e exporter) Reset(_ context.Context, target string, how report.Reset) (string, error) {
	e.calls = append(e.calls, fmt.Sprint("reset ", target, " ", how))
	return "emptied", e.fails
}

func (e exporter) Retry(_ context.Context, target string, seqs []uint64) (int, error) {
	e.calls = append(e.calls, fmt.Sprint("retry ", target, " ", seqs))
	return len(seqs), e.fails
}

func (e exporter) Verify(_ context.Context, target string) (report.Verification, error) {
	e.calls = append(e.calls, "verify "+target)
	days := []report.Day{{Date: "2026-11-23", Want: "a", Got: "a"}, {Date: "2026-11-24", Want: "a", Got: "b"}}
	return report.Verification{Days: days, Different: 1}, e.fails
}

// wantList checks the list of copies on each node that responds.
func wantList(t *testing.T, all []*node, want ...string) {
	t.Helper()
	for _, n := range all {
		if n.isDown || n.isFrozen {
			continue
		}
		list, err := n.copies.List(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, s := range list {
			got = append(got, fmt.Sprintf("%s on %s: %s, %d parked", s.Database(), s.Node, s.State, s.Parked))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s lists %q, want %q", n.name, got, want)
		}
	}
}

func TestEveryNodeListsEveryFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := newCluster()
		for _, n := range all {
			n.targets = []report.Status{{Target: file, Kind: report.SQLite, State: report.Running}}
		}
		all[1].targets[0].Parked = 1
		wantList(t, all, "sqlite:///d/n1.db on n1: running, 0 parked", "sqlite:///d/n2.db on n2: running, 1 parked",
			"sqlite:///d/n3.db on n3: running, 0 parked")

		all[1].isFrozen, all[2].isDown = true, true
		wantList(t, all, "sqlite:///d/n1.db on n1: running, 0 parked", "sqlite:///d/n2.db on n2: silent, 0 parked",
			"sqlite:///d/n3.db on n3: silent, 0 parked")
	})
}

func TestFileOfOneNodeIsListedOnce(t *testing.T) {
	all := newCluster()
	all[2].targets = []report.Status{{Target: "sqlite:///d/copy.db", Kind: report.SQLite, State: report.Stopped}}
	wantList(t, all, "sqlite:///d/copy.db on n3: stopped, 0 parked")
}

func TestSharedDatabaseIsListedAsItsWriterSeesIt(t *testing.T) {
	all := newCluster()
	all[0].targets = []report.Status{{Target: database, Kind: report.MySQL, State: report.Unknown}}
	all[1].targets = []report.Status{{Target: database, Kind: report.MySQL, State: report.Stopped, Parked: 2}}
	all[2].targets = []report.Status{{Target: database, Kind: report.MySQL, State: report.Standby, Known: true}}
	wantList(t, all, database+" on n2: stopped, 2 parked")
	all[1].isDown = true
	wantList(t, all, database+" on n3: standby, 0 parked")
	all[2].isDown = true
	wantList(t, all, database+" on n1: unknown, 0 parked")
}

func TestActionRunsOnTheNodeOfTheCopy(t *testing.T) {
	all := newCluster()
	c := all[0].copies
	if n, err := c.Retry(t.Context(), "n3", file, []uint64{7, 9}); n != 2 || err != nil {
		t.Errorf("Retry returned %d, %v", n, err)
	}
	if decision, err := c.Reset(t.Context(), "n3", file, report.ResetEmpty); decision != "emptied" || err != nil {
		t.Errorf("Reset returned %q, %v", decision, err)
	}
	found, err := c.Verify(t.Context(), "n3", file)
	if err != nil || found.Equal() || len(found.Days) != 1 || found.Days[0].Date != "2026-11-24" {
		t.Errorf("Verify returned %+v, %v", found, err)
	}

	want := []string{"retry " + file + " [7 9]", "reset " + file + " empty", "verify " + file}
	if !slices.Equal(all[2].calls, want) || len(all[0].calls)+len(all[1].calls) > 0 {
		t.Errorf("calls: %q on n1, %q on n2, %q on n3", all[0].calls, all[1].calls, all[2].calls)
	}
}

func TestErrorOfAnotherNodeKeepsItsCauseAndText(t *testing.T) {
	all := newCluster()
	for _, cause := range []error{
		report.ErrUnknownTarget, report.ErrNothingToDo, report.ErrNeedsEmpty, report.ErrConfigured, report.ErrTarget,
	} {
		all[1].fails = fmt.Errorf("%w: details", cause)
		_, err := all[0].copies.Reset(t.Context(), "n2", file, report.ResetAuto)
		if !errors.Is(err, cause) || err.Error() != all[1].fails.Error() {
			t.Errorf("got %v, want %v", err, all[1].fails)
		}
	}

	all[1].isDown = true
	if _, err := all[0].copies.Retry(t.Context(), "n2", file, nil); !errors.Is(err, report.ErrSilent) {
		t.Errorf("got %v, want %v", err, report.ErrSilent)
	}
}
