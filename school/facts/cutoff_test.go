package facts

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestMovedCutOffKeepsItsDistanceBetweenLatenessAndTheEnd(t *testing.T) {
	for _, c := range []struct {
		start, end, tolerance, distance attendance.Minute
		want                            string
	}{
		{8 * 60, 12 * 60, 10, 60, "09:00"},
		{8 * 60, 12 * 60, 10, 11, "08:11"},
		{8 * 60, 12 * 60, 10, 10, "09:00"},
		{7 * 60, 12 * 60, 90, 60, "08:31"},
		{11*60 + 30, 12 * 60, 10, 60, "12:00"},
		{11*60 + 55, 12 * 60, 10, 0, "12:00"},
		{23*60 + 30, 30 * 60, 10, 60, "24:30"},
	} {
		h := attendance.NewHours(c.start, c.end)
		h.Tolerance = c.tolerance
		h.AbsentFrom = MoveCutOff(h, c.distance)
		if err := CheckFormHours(h); err != nil || h.AbsentFrom.String() != c.want {
			t.Errorf("%+v: got %s and %v", c, h.AbsentFrom, err)
		}
	}
}

func TestFormRefusesACutOffInTheLastPunctualMinute(t *testing.T) {
	h := attendance.NewHours(8*60, 12*60)
	h.AbsentFrom = 8*60 + 10
	if err := h.Check(); err != nil {
		t.Errorf("the API refuses it: %v", err)
	}
	if CheckFormHours(h) == nil {
		t.Error("a form accepts it")
	}
}
