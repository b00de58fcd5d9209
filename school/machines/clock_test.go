package machines

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestEpisodesSeparateOffsets(t *testing.T) {
	line := func(received, offset attendance.Millis) Line {
		return Line{WaitingLine: store.WaitingLine{Received: received}, At: received + offset}
	}
	lines := []Line{
		line(0, 6*minute), line(20*minute, 6*minute-3000), // sent at once
		line(60*minute, 30*minute), line(60*minute+1000, 60*minute), // one upload after a time offline
		line(90*minute, -9000*minute),
	}
	slices.Reverse(lines)
	var got [][2]int
	for _, e := range Episodes(lines) {
		got = append(got, [2]int{e.Lines, Minutes(e.Offset())})
	}
	if want := [][2]int{{2, 6}, {2, 60}, {1, -9000}}; !slices.Equal(got, want) {
		t.Errorf("lines and offsets %v, want %v", got, want)
	}
}
