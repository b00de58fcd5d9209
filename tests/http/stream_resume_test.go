package http_test

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestStreamResumesFromAShortEpoch(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	seq := w.CheckInSeq(world.AniID, 1)
	const long = "0102030000000000-1"
	for epoch, want := range map[string]string{
		"0102-1": "ok 0102-1", long: "ok " + long, "0102-2": "reset " + long, "0103-1": "reset " + long,
	} {
		s := w.Subscribe(world.AdminID, fmt.Sprintf("epoch=%s&after=%.0f", epoch, seq-1))
		hello := s.Next("hello")
		if got := fmt.Sprint(hello["resume"], " ", hello["epoch"]); got != want {
			t.Errorf("%s: %s, want %s", epoch, got, want)
		} else if hello["resume"] == "ok" && s.Next("event")["seq"] != seq {
			t.Errorf("%s: the stream does not continue with event %.0f", epoch, seq)
		}
	}
}
