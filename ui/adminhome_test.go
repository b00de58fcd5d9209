package ui

import (
	"strings"
	"testing"
)

func TestHomeIsWellOnlyIfNoClosedMonthHasChanged(t *testing.T) {
	p := mustLoad(t, false)
	f := Frame{Lang: English, User: &User{Name: "Ratna", Role: "admin"}, Pulse: Pulse{Node: "n1", Leader: "n1"}}
	for _, tc := range []struct {
		changed ChangedMonths
		isWell  bool
	}{
		{ChangedMonths{}, true},
		{ChangedMonths{Months: []DraftMonth{{Groups: []string{"7A"}}}}, false},
		{ChangedMonths{Unchecked: 1}, false},
	} {
		page, err := p.Render("AdminHome", f, AdminHome{Changed: tc.changed})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(string(page), `id="healthy"`); got != tc.isWell {
			t.Errorf("%+v: all is well: %t, want %t", tc.changed, got, tc.isWell)
		}
	}
}
