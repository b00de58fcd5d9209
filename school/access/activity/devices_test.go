package activity

import (
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

func TestDevicesAreHeardByAnyNodeAndAcrossARestart(t *testing.T) {
	answerers, log := make(map[string]cluster.Answerer), slog.New(slog.DiscardHandler)
	path := filepath.Join(t.TempDir(), "devices.json")
	if err := os.WriteFile(path, []byte(`{"1":`), 0o600); err != nil { // as after a power cut
		t.Fatal(err)
	}
	a, b := OpenDevices(node{"a", answerers, false}, log, "", 0), OpenDevices(node{"b", answerers, false}, log, path, 0)
	a.Note(1, claimed+minute)
	b.Note(1, claimed)
	a.Note(2, claimed)
	b.Note(2, claimed)
	b.Note(2, claimed+2*minute)
	b.Close()
	OpenDevices(node{"b", answerers, false}, log, path, 0)

	got, complete := a.Last(t.Context())
	if want := (Heard{1: claimed + minute, 2: claimed + 2*minute}); !maps.Equal(got, want) || complete {
		t.Errorf("got %v, complete: %t; want %v, without node c", got, complete, want)
	}
}

func TestSignsOfAClockThatWasAheadCountAsAReturn(t *testing.T) {
	d := OpenDevices(node{"a", make(map[string]cluster.Answerer), false}, slog.New(slog.DiscardHandler), "", 0)
	for token := range uint64(2) {
		d.Note(token, claimed+420*minute)
		d.NoteBacklog(token, claimed+420*minute)
	}
	d.Note(0, claimed)
	d.Note(0, claimed+minute)

	got := d.Own(claimed + minute)
	if got.Resumed[0] != claimed || got.Backlog[0] != claimed ||
		got.Heard[1] != claimed+minute || got.Resumed[1] != got.Heard[1] {
		t.Errorf("%+v", got)
	}
}

func TestDeliverySurvivesARestart(t *testing.T) {
	peers, log := node{"a", make(map[string]cluster.Answerer), false}, slog.New(slog.DiscardHandler)
	path, want := filepath.Join(t.TempDir(), "devices.json"), Delivery{At: claimed, Request: 7}
	d := OpenDevices(peers, log, path, claimed)
	d.NoteDelivery(1, want)
	d.Note(1, claimed)
	d.Close()

	if got := OpenDevices(peers, log, path, claimed).Deliveries()[1]; got != want {
		t.Errorf("the delivery is %+v, want %+v", got, want)
	}
}
