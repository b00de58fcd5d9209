package transport

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
)

func TestMultiplierScalesTheTimeouts(t *testing.T) {
	fake := clocktest.New()
	n := startNode(t, mustKeys(t, testKeys(t, 1)...), "n1", func(c *Config) { c.Clock, c.Multiplier = fake, 3 })
	trans := mustRaftTransport(t, n, nil)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close() //nolint:errcheck // test
	addr := silent.Addr().String()

	errs := make(chan error, 2)
	go func() {
		errs <- trans.TimeoutNow("n2", raft.ServerAddress(addr), &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{})
	}()
	go func() {
		_, err := get(n, Target{ID: "n2", Addr: addr})
		errs <- err
	}()
	waitTimers(t, fake, 2)
	fake.Advance(6 * time.Second)
	for range 2 {
		if err := <-errs; err == nil || !strings.Contains(err.Error(), "after 6s") {
			t.Errorf("got %v, want a timeout after 6s", err)
		}
	}
}
