package servers_test

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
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
	s := world.NewServerPages(t)
	s.SetStatus(withSlowNodes)

	world.WantParts(t, s.Open("/health"),
		"ok\nwarning: The disk is slow on server n2, n3. A write takes up to 700 ms.",
		"\nwarning: The network is slow from server n1 to n3. A round trip takes up to 300 ms.")
	world.WantAbsent(t, s.Open("/readyz?decide"), "[-]")
	world.WantParts(t, s.Open("/cluster"), `data-warning="disk_slow"`, `data-warning="link_slow"`,
		"a write takes 700 ms", "a write takes 200 ms", "a round trip takes 300 ms",
		"1.5 ms</td>", "0.4 ms</td>", `700.0 ms <span class="chip warn">slow`, `300.0 ms <span class="chip warn">slow`)
	world.WantParts(t, string(s.Get(world.AdminID, "/api/v1/cluster").Bytes), `"warnings":[]`, `"log_write_ms":1.5}`,
		`"log_write_ms":700,"slow_disk":true,"round_trip_ms":0.4}`, `"round_trip_ms":300,"slow_link":true}`)
}

func TestMissingLeaderIsReportedWithTheSlowDisks(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) {
		withSlowNodes(s)
		s.Leader, s.Fresh.Stale = "", true
	})
	world.WantParts(t, s.Open("/health"), "check the servers' disks and the network",
		"The disk is slow on server n2, n3.")
}
