package main

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
)

func TestSlotWithATestLeftOutHasNotPassed(t *testing.T) {
	long, race := longtest.Slot{Long: []string{"TestTunnel"}}, longtest.Slot{}
	for _, tc := range []struct {
		slot         longtest.Slot
		output, want string
	}{
		{long, "left out: 0\nslowest:\n     9.0 s  tests/system TestTunnel\n", "passed"},
		{long, "left out: 1\n  tests/system TestTunnel: needs ssh: none\n", "LEFT OUT TestTunnel: needs ssh: none"},
		{long, "left out: 1\n  tests/system TestTunnel/NAT: only on Linux\n", "LEFT OUT TestTunnel/NAT: only on Linux"},
		{long, "ok  \ttests/system\t0.1s [no tests to run]\n", "LEFT OUT a test is not built for this system"},
		{race, "left out: 1\n  queue TestJobs: needs redis: not found\n", "LEFT OUT TestJobs: needs redis: not found"},
		{race, "left out: 1\n  cluster TestPurges: make slot SLOT=disks runs it\n", "passed"},
	} {
		if got := strings.Join(strings.Fields(resultOf(tc.slot, tc.output)), " "); got != tc.want {
			t.Errorf("%q: got %q, want %q", tc.output, got, tc.want)
		}
	}
}
