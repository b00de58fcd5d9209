package page

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/ui"
)

func TestDetailsSpellOutDays(t *testing.T) {
	monday, err := attendance.ParseDay("2027-01-04")
	if err != nil {
		t.Fatal(err)
	}
	for days, want := range map[attendance.DayRange]string{
		{}:                                 "",
		attendance.Always():                "",
		monday.Only():                      "Monday, 4 January 2027",
		monday.Onwards():                   "from 4 Jan 2027",
		{Since: monday, Until: monday + 3}: "4 Jan 2027 – 6 Jan 2027",
	} {
		if got := daysText(ui.English, days); got != want {
			t.Errorf("%v: got %q, want %q", days, got, want)
		}
	}
}

func TestDetailsNameThreePeopleAndCountTheOthers(t *testing.T) {
	nameOf := func(id uint64) (string, error) { return fmt.Sprint("P", id), nil }
	for want, ids := range map[string][]uint64{
		"":                      {0},
		"P2, P7":                {0, 7, 2, 7},
		"P1, P2, P3 and 2 more": {1, 2, 3, 4, 5},
	} {
		if got, err := listNames(ui.English, ids, nameOf); got != want || err != nil {
			t.Errorf("%v: got %q and %v, want %q", ids, got, err, want)
		}
	}
}
