package schoolday

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/register"
)

func TestShareOfTodayHasThePercentageOfTheReports(t *testing.T) {
	for _, c := range []struct{ late, onDuty, sick, want int }{
		{135, 28, 5, 97}, {0, 30, 0, 100}, {1, 0, 7, 12}, {399, 0, 1, 99}, {0, 0, 4, 0}, {0, 0, 0, 0},
	} {
		var class register.Roll
		for code, n := range map[attendance.Code]int{
			attendance.Late: c.late, attendance.OnDuty: c.onDuty, attendance.Sick: c.sick,
		} {
			for range n {
				class.Members = append(class.Members, register.Member{Mark: attendance.Mark{Code: code}})
			}
		}

		want := Share{Came: c.late, OnDuty: c.onDuty, Due: len(class.Members), Percent: c.want}
		if got := shareOf([]register.Roll{class}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
