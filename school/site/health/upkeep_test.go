package health

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster/siteclock"
)

func TestOnlyABinaryKnownToBeOverAYearOldIsAWarning(t *testing.T) {
	date := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name   string
		date   time.Time
		days   int // after a year
		doubt  siteclock.Doubt
		jumped bool
		want   Level
	}{
		{name: "a year and a day", date: date, days: 1, want: Warning},
		{name: "ten years", date: date, days: 3300, want: Warning},
		{name: "a year", date: date},
		{name: "from the future", date: date, days: -1000},
		{name: "unknown date", days: 1},
		{name: "time in doubt", date: date, days: 1, doubt: siteclock.Ahead},
		{name: "time has jumped", date: date, days: 1, jumped: true},
	} {
		status := siteclock.Status{Jumped: c.jumped}
		status.Doubt = c.doubt
		var v Status
		v.addAge(c.date, date.AddDate(1, 0, c.days), status)
		if v.Level() != c.want {
			t.Errorf("%s: %v", c.name, v)
		}
	}
}
