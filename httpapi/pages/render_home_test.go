package pages

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/ui"
)

func TestHomeIsWellOnlyIfNoClosedMonthHasChanged(t *testing.T) {
	p, err := templates()
	if err != nil {
		t.Fatal(err)
	}
	f := ui.Frame{
		Lang: ui.English, User: &ui.User{Name: "Ratna", Role: "admin"}, Pulse: ui.Pulse{Node: "n1", Leader: "n1"},
	}
	for _, tc := range []struct {
		changed overview.ChangedMonths
		isWell  bool
	}{
		{overview.ChangedMonths{}, true},
		{overview.ChangedMonths{Months: []overview.DraftMonth{{Groups: []string{"7A"}}}}, false},
		{overview.ChangedMonths{Unchecked: 1}, false},
	} {
		page, err := p.Render("AdminHome", f, admin.AdminHome{Changed: tc.changed})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(string(page), `id="healthy"`); got != tc.isWell {
			t.Errorf("%+v: all is well: %t, want %t", tc.changed, got, tc.isWell)
		}
	}
}
