package checkins_test

import (
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
)

func TestReceiptWithoutJavaScriptNamesTheNodeAndTheLatency(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	receipt := func(key string) string {
		r := s.Do(world.AniID, "POST", "/check-in?lang=en", "type=in&key="+key, "Content-Type", world.FormMedia)
		return world.WordsOf(string(r.Bytes))
	}
	world.WantParts(t, receipt(world.Key1), "You can put your phone away. via n1 · 1 ms")
	world.WantParts(t, receipt(world.Key2), "First via n1, now via n1 · 1 ms")
	retried := receipt(world.Key1)
	world.WantParts(t, retried, "via n1")
	world.WantAbsent(t, retried, " ms")

	keepOneServer(s)
	// Only key3 is new, and so has a latency to hide.
	for _, key := range []string{world.Key1, world.Key2, world.Key3} {
		world.WantAbsent(t, receipt(key), "n1", " ms")
	}
	world.WantParts(t, s.Page(world.AniID, "/check-in"), "data-single-server")
}
