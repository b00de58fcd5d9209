package recap

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestShareIsNeverRoundedToAllOrNothing(t *testing.T) {
	for _, c := range []struct {
		present, sick attendance.Halves
		per, want     int
	}{
		{500, 0, 100, 100}, {499, 1, 100, 99}, {9, 1, 100, 90}, {1, 499, 100, 1}, {0, 5, 100, 0}, {4999, 1, 1000, 999},
	} {
		totals := attendance.Totals{attendance.Present: c.present, attendance.Sick: c.sick}
		if got := AttendedShare(totals, c.per); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
