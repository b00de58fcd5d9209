package main

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster/offline"
)

func TestRollbackKnowsTheFormatsOfReleases(t *testing.T) {
	for version, want := range map[string]offline.Formats{
		"0.1.0": {Schema: 1, Level: 1},
		"0.2.0": {Schema: 3, Level: 13, Segments: true},
		"0.3.0": {Schema: 3, Level: 14, Segments: true},
		"0.4.0": {Schema: 3, Level: 15, Segments: true},
		"0.5.0": {Schema: 3, Level: 16, Segments: true},
		"0.6.0": {Schema: 3, Level: 17, Segments: true},
		"0.7.0": {Schema: 3, Level: 18, Segments: true},
	} {
		if got, err := formatsOf(version); got != want || err != nil {
			t.Errorf("%s: %+v, %v, want %+v", version, got, err, want)
		}
	}
	code, _, errs := try(t, "rollback", t.TempDir(), "--to=0.0.9")
	if code != 2 || !strings.Contains(errs, "choose one of 0.1.0, 0.2.0, 0.3.0, 0.4.0, 0.5.0, 0.6.0, 0.7.0") {
		t.Errorf("an unknown version: code %d, %s", code, errs)
	}
}
