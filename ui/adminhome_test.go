package ui

import (
	"strings"
	"testing"
)

func TestHomeIsWellOnlyIfNoClosedMonthHasChanged(t *testing.T) {
	p := mustLoad(t, false)
	for _, tc := range []struct {
		changed ChangedMonths
		isWell  bool
	}{
		{ChangedMonths{}, true},
		{ChangedMonths{Months: []DraftMonth{{Groups: []string{"7A"}}}}, false},
		{ChangedMonths{Unchecked: 1}, false},
	} {
		page, err := p.Render("AdminHome", Frame{Lang: English}, AdminHome{Changed: tc.changed})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(string(page), "All is well"); got != tc.isWell {
			t.Errorf("%+v: all is well: %t, want %t", tc.changed, got, tc.isWell)
		}
	}
}
