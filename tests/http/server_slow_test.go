package http_test

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
)

// withSlowNodes marks the disks of n2 and n3, and the link to n3, as slow.
func withSlowNodes(s *cluster.Status) {
	s.Nodes[0].LogWrite, s.Nodes[1].RoundTrip = 1500*time.Microsecond, 400*time.Microsecond
	s.Nodes[1].LogWrite, s.Nodes[1].SlowDisk = 700*time.Millisecond, true
	s.Nodes[2].LogWrite, s.Nodes[2].SlowDisk = 200*time.Millisecond, true
	s.Nodes[2].RoundTrip, s.Nodes[2].SlowLink = 300*time.Millisecond, true
}

func TestSlowDisksAndLinksAreNamedInWarnings(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(withSlowNodes)

	wantParts(t, s.open("/health"),
		"ok\nwarning: The disk is slow on server n2, n3. A write takes up to 700 ms.",
		"\nwarning: The network is slow from server n1 to n3. A round trip takes up to 300 ms.")
	wantAbsent(t, s.open("/readyz?decide"), "[-]")
	wantParts(t, s.open("/cluster"), `data-warning="disk_slow"`, `data-warning="link_slow"`,
		"a write takes 700 ms", "a write takes 200 ms", "a round trip takes 300 ms",
		"1.5 ms</td>", "0.4 ms</td>", `700.0 ms <span class="chip warn">slow`, `300.0 ms <span class="chip warn">slow`)
	wantParts(t, string(s.get(adminID, "/api/v1/cluster").body), `"warnings":[]`, `"log_write_ms":1.5}`,
		`"log_write_ms":700,"slow_disk":true,"round_trip_ms":0.4}`, `"round_trip_ms":300,"slow_link":true}`)
}

func TestMissingLeaderIsReportedWithTheSlowDisks(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) {
		withSlowNodes(s)
		s.Leader, s.Fresh.Stale = "", true
	})
	wantParts(t, s.open("/health"), "check the servers' disks and the network", "The disk is slow on server n2, n3.")
}
