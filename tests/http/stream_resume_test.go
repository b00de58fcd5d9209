package http_test

import (
	"fmt"
	"testing"
)

func TestStreamResumesFromAShortEpoch(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	seq := w.checkInSeq(aniID, 1)
	const long = "0102030000000000-1"
	for epoch, want := range map[string]string{
		"0102-1": "ok 0102-1", long: "ok " + long, "0102-2": "reset " + long, "0103-1": "reset " + long,
	} {
		s := w.subscribe(adminID, fmt.Sprintf("epoch=%s&after=%.0f", epoch, seq-1))
		hello := s.next("hello")
		if got := fmt.Sprint(hello["resume"], " ", hello["epoch"]); got != want {
			t.Errorf("%s: %s, want %s", epoch, got, want)
		} else if hello["resume"] == "ok" && s.next("event")["seq"] != seq {
			t.Errorf("%s: the stream does not continue with event %.0f", epoch, seq)
		}
	}
}
