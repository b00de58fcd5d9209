package activity

import (
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"hadir/cluster"
)

func TestDevicesAreHeardByAnyNodeAndAcrossARestart(t *testing.T) {
	answerers, log := make(map[string]cluster.Answerer), slog.New(slog.DiscardHandler)
	path := filepath.Join(t.TempDir(), "devices.json")
	if err := os.WriteFile(path, []byte(`{"1":`), 0o600); err != nil { // as after a power cut
		t.Fatal(err)
	}
	a, b := OpenDevices(node{"a", answerers, false}, log, ""), OpenDevices(node{"b", answerers, false}, log, path)
	a.Note(1, claimed+minute)
	b.Note(1, claimed)
	a.Note(2, claimed)
	b.Note(2, claimed)
	b.Note(2, claimed+2*minute)
	b.Close()
	OpenDevices(node{"b", answerers, false}, log, path)

	got, complete := a.Last(t.Context())
	if want := (Heard{1: claimed + minute, 2: claimed + 2*minute}); !maps.Equal(got, want) || complete {
		t.Errorf("got %v, complete: %t; want %v, without node c", got, complete, want)
	}
}
