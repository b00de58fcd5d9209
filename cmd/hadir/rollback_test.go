package main

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/internal/release"
)

func TestRollbackGoesOnlyToThePreviousRelease(t *testing.T) {
	for _, version := range []string{"0.7.0", "0.0.9"} {
		code, _, errs := try(t, "rollback", t.TempDir(), "--to="+version)
		if code != 2 || !strings.Contains(errs, "use --to "+release.Previous().Version) {
			t.Errorf("%s: code %d, %s", version, code, errs)
		}
	}
}
