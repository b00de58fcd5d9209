package attendance_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestHistoryHasALongAndAShortName(t *testing.T) {
	history := attendance.ClusterID{0xc7, 0xf2, 0xa1}.History(2)
	for name, want := range map[string]bool{
		"c7f2a10000000000-2": true, "c7f2-2": true,
		"c7f2a10000000000-1": false, "c7f2a20000000000-2": false, "c7f2-1": false, "c7f3-2": false, "c7f2a1-2": false,
		"c7f2": false, "-2": false, "": false,
	} {
		if got := attendance.NamesHistory(name, history); got != want {
			t.Errorf("%q names %s: %v, want %v", name, history, got, want)
		}
	}
}
