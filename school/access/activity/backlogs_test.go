package activity

import (
	"log/slog"
	"maps"
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

func TestLatestBacklogAtAnyNodeCounts(t *testing.T) {
	answerers, log := make(map[string]cluster.Answerer), slog.New(slog.DiscardHandler)
	a, b := newBacklogs(node{"a", answerers, false}, log), newBacklogs(node{"b", answerers, false}, log)
	earlier, later := Backlog{Unsent: 40, At: claimed}, Backlog{Unsent: 3, At: claimed + minute}
	a.Note(1, earlier)
	b.Note(1, later)
	a.Note(2, later)
	b.Note(2, earlier)

	if got, want := a.Last(t.Context()), (map[uint64]Backlog{1: later, 2: later}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
