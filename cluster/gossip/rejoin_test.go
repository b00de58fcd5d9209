package gossip

import (
	"net"
	"strings"
	"testing"
)

func TestOnlyARefusedJoinSuggestsAnotherKey(t *testing.T) {
	k := testKeys(t, 2)
	seed := start(t, keysOf(t, k[1]), "seed", nil)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	stopped := start(t, keysOf(t, k[0]), "stopped", nil)
	if err := stopped.Close(); err != nil {
		t.Fatal(err)
	}

	for name, c := range map[string]struct {
		addr string
		want bool
	}{
		"no connection": {stopped.addr(), false},
		"no response":   {silent.Addr().String(), false},
		"another key":   {seed.addr(), true},
	} {
		t.Run(name, func(t *testing.T) {
			n := start(t, keysOf(t, k[0]), "n1", nil)
			err := n.Join(c.addr)
			if err == nil {
				t.Fatal("the join succeeded")
			}

			// The seed is reachable by now, as it is when a partition has just ended.
			n.reportRefusal(seed.addr(), err)
			if got := strings.Contains(n.out.String(), "another cluster key"); got != c.want {
				t.Errorf("after %v: warned %t, want %t", err, got, c.want)
			}
		})
	}
}
