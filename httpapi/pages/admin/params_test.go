package admin

import (
	"reflect"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

// The previous release computes the same values. During an upgrade, one version may render a form that the
// other version receives.
func TestFingerprintIsThatOfTheReleases(t *testing.T) {
	p := attendance.Params{
		Window: 300_000, Skew: 5_000, Deferral: 86_400_000, KeyRetention: 604_800_000, ExportMargin: 10_000,
		Zone: attendance.Zone{
			Name:    "Europe/Berlin",
			Changes: []attendance.ZoneChange{{OffsetS: 3600}, {From: 1_774_746_000_000, OffsetS: 7200}},
		},
		School: "SMA 1 Bogor", KeepYears: 4, NoRequests: true,
	}
	for _, c := range []struct {
		days uint32
		from attendance.Day
		want string
	}{
		{0, 0, "99e384c5bc2fae64"},
		{30, 0, "03ecee6901d469b0"},
		{0, 20_780, "5cb9bec564545ab3"},
		{30, 20_780, "ad3708cd59b89fef"},
		{30, attendance.Undecided, "a3d4882233046574"},
	} {
		p.CoordinateDays, p.CountsFrom = c.days, c.from
		if got := fingerprint(p); got != c.want {
			t.Errorf("with %d days and the first day %d: %s, want %s", c.days, c.from, got, c.want)
		}
	}
	if got, want := fingerprint(attendance.Params{}), "9bfcbe429a8f074d"; got != want {
		t.Errorf("without parameters: %s, want %s", got, want)
	}
}

func TestFingerprintHasEveryParameter(t *testing.T) {
	for of, decided := range map[reflect.Type][]string{
		reflect.TypeFor[attendance.Params](): {
			"Window", "Skew", "Deferral", "KeyRetention", "ExportMargin", "Zone", "School", "KeepYears", "NoRequests",
			"CoordinateDays", "CountsFrom",
		},
		reflect.TypeFor[attendance.Zone]():       {"Name", "Changes"},
		reflect.TypeFor[attendance.ZoneChange](): {"From", "OffsetS"},
	} {
		for field := range of.Fields() {
			if !slices.Contains(decided, field.Name) {
				t.Errorf("%s.%s is new: let fingerprint append it unless it is zero, and list it here", of, field.Name)
			}
		}
	}
}
