package recap

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

type months struct{ sheet.Language }

func (months) Month(t time.Time) string { return t.Format("Jan") }

func TestDatesOfSessionsAreJoinedWithinAMonth(t *testing.T) {
	const lastOfNovember attendance.Day = 20_787
	whole, second := attendance.DayCodes{attendance.Unknown}, attendance.DayCodes{attendance.Late, attendance.Unknown}
	var n NotTaken
	n.Add(lastOfNovember-1, whole, whole, second, attendance.DayCodes{attendance.Absent}, whole)
	n.Add(lastOfNovember-9, whole)
	n.Add(lastOfNovember, attendance.DayCodes{attendance.Unknown, attendance.Unknown})
	if got, want := n.Dates(months{}), "21, 29–30 Nov; 1, 3 Dec"; got != want || len(n) != 6 {
		t.Errorf("%v has the dates %q, want %q", n, got, want)
	}
}
