package activity

import (
	"log/slog"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

func TestRunsOfSeveralNodesAreJoined(t *testing.T) {
	t.Parallel()
	own := Runs{{0, 10 * minute, UnknownCause}, {60 * minute, 70 * minute, NodeWasOff}}
	got := own.With(Run{11 * minute, 20 * minute, DeviceWasOff}, Run{61 * minute, 62 * minute, DeviceWasOff})
	want := Runs{{0, 20 * minute, UnknownCause}, {60 * minute, 70 * minute, DeviceWasOff}}
	if !slices.Equal(got, want) {
		t.Errorf("runs %v, want %v", got, want)
	}
}

func TestRunsSurviveARestart(t *testing.T) {
	t.Parallel()
	peers, log := node{"a", make(map[string]cluster.Answerer), false}, slog.New(slog.DiscardHandler)
	path := filepath.Join(t.TempDir(), "devices.json")
	d := OpenDevices(peers, log, path, 0)
	d.Note(1, 10*minute)
	d.Note(1, 12*minute)
	d.Close()

	d = OpenDevices(peers, log, path, 60*minute)
	defer d.Close()
	d.Note(1, 61*minute)
	want := Runs{{10 * minute, 12 * minute, UnknownCause}, {61 * minute, 61 * minute, NodeWasOff}}
	if got := d.Own(61 * minute).Runs[1]; !slices.Equal(got, want) {
		t.Errorf("runs %v, want %v", got, want)
	}
}
