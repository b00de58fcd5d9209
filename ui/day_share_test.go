package ui_test

import (
	"testing"

	"github.com/hadir-school/hadir/ui"
)

func TestShareIsRoundedButNeverToAllOrNone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ came, due, want int }{
		{357, 366, 98}, {1, 8, 13}, {1, 3, 33}, {399, 400, 99}, {400, 400, 100}, {1, 400, 1}, {0, 400, 0}, {0, 0, 0},
	} {
		if got := (ui.Share{Came: c.came, Due: c.due}).Percent(); got != c.want {
			t.Errorf("%d of %d is %d %%, want %d %%", c.came, c.due, got, c.want)
		}
	}
}
