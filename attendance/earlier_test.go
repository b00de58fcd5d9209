package attendance

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestEarlierTotalsMustFitTheirDays(t *testing.T) {
	for _, tt := range []struct {
		missed Missed
		field  string // "" if the totals are valid
	}{
		{Missed{}, ""},
		{Missed{Sick: 5, Excused: 3, Absent: 2}, ""},
		{Missed{Sick: 5, Excused: 3, Absent: 3}, "totals"},
		{Missed{Sick: 11, Excused: -1}, "excused"},
		{Missed{Absent: MaxDates + 1}, "absent"},
	} {
		err := EarlierTotals{UserID: 1, Dates: Dates{101, 110}, Missed: tt.missed}.check()
		field, _ := errors.AsType[invalid.Field](err)
		if field.Name != tt.field || (err == nil) != (tt.field == "") {
			t.Errorf("%+v in ten days: got %v, want an error about %q", tt.missed, err, tt.field)
		}
	}
}
