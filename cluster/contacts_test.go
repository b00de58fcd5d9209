package cluster

import "testing"

func TestContactsFindOneWayTraffic(t *testing.T) {
	t.Parallel()
	const both = inbound | outbound
	for name, c := range map[string]struct {
		rounds []direction
		want   direction
	}{
		"healthy":              {[]direction{both, both, both, both}, 0},
		"only requests":        {[]direction{both, inbound, inbound, inbound}, inbound},
		"only responses":       {[]direction{outbound, outbound, outbound}, outbound},
		"a short gap":          {[]direction{both, outbound, outbound}, 0},
		"a late probe":         {[]direction{inbound, 0, inbound, inbound, 0}, inbound},
		"a starved peer":       {[]direction{outbound, 0, 0, outbound, inbound, outbound}, 0},
		"a burst after a stop": {[]direction{both, 0, 0, 0, 0, inbound}, 0},
		"the peer dies":        {[]direction{inbound, inbound, inbound, 0, 0, 0}, 0},
		"the fault ends":       {[]direction{inbound, inbound, inbound, both}, 0},
	} {
		var all contacts
		for _, d := range c.rounds {
			for range 10 { // the number of messages in a round has no effect
				all.note("n2", d)
			}
			all.endRound()
		}
		for _, d := range []direction{inbound, outbound} {
			if got := all.only("n2", d); got != (d == c.want) {
				t.Errorf("%s: only(%d) = %t", name, d, got)
			}
		}
	}
}
