package main

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/longtest"
)

func TestSuiteWithATestLeftOutHasNotPassed(t *testing.T) {
	long, race := longtest.Suite{Tests: []string{"TestTunnel"}}, longtest.Suite{}
	for _, tc := range []struct {
		suite        longtest.Suite
		output, want string
	}{
		{long, "left out: 0\nslowest:\n     9.0 s  tests/system TestTunnel\n", "passed"},
		{long, "left out: 1\n  tests/system TestTunnel: needs ssh: none\n", "LEFT OUT TestTunnel: needs ssh: none"},
		{long, "left out: 1\n  tests/system TestTunnel/NAT: only on Linux\n", "LEFT OUT TestTunnel/NAT: only on Linux"},
		{long, "ok  \ttests/system\t0.1s [no tests to run]\n", "LEFT OUT a test is not built for this system"},
		{race, "left out: 1\n  queue TestJobs: needs redis: not found\n", "LEFT OUT TestJobs: needs redis: not found"},
		{race, "left out: 1\n  cluster TestPurges: make test-long LONG=disks runs it\n", "passed"},
	} {
		if got := strings.Join(strings.Fields(resultOf(tc.suite, tc.output)), " "); got != tc.want {
			t.Errorf("%q: got %q, want %q", tc.output, got, tc.want)
		}
	}
}
