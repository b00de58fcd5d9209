package store

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestReversalsAreFoundWithoutACopyPerRepeat(t *testing.T) {
	records := []attendance.Sighting{{Kind: attendance.In, At: 1}, {Kind: attendance.Out, At: 2}}
	var repeats []attendance.Sighting
	for i := range 2 * MaxPage {
		repeats = append(repeats, attendance.Sighting{Kind: records[i%2].Kind, At: attendance.Millis(3 + i)})
	}

	var got []attendance.Sighting
	allocations := testing.AllocsPerRun(10, func() { got = following(repeats, records, nil) })
	if !slices.Equal(got, repeats) {
		t.Errorf("%d of %d alternating repeats are reversals", len(got), len(repeats))
	}
	if allocations > 20 {
		t.Errorf("%d repeats take %.0f allocations", len(repeats), allocations)
	}
}
