package page

import (
	"net/netip"
	"testing"
)

func TestClientLearnsOnlyOriginsThatItCanUse(t *testing.T) {
	const (
		atSchool   = "192.168.1.50"
		onInternet = "8.8.8.8"
		onServer   = "127.0.0.1"
	)
	for _, c := range []struct {
		origin, client string
		want           bool
	}{
		{"https://192.168.1.2:8080", atSchool, true},
		{"https://pc2.local", atSchool, true},
		{"http://192.168.1.2:8080", atSchool, false},
		{"https://127.0.0.1:8082", atSchool, false},
		{"https://localhost:8082", atSchool, false},
		{"https://127.0.0.1:8082", onServer, true},
		{"https://192.168.1.2:8080", onInternet, false},
		{"https://pc2", onInternet, false},
		{"https://pc2.local", onInternet, false},
		{"https://pc2.lan", onInternet, false},
		{"https://pc2.home.arpa", onInternet, false},
		{"https://8.8.4.4", onInternet, true},
		{"https://dua.contoh.sch.id", onInternet, true},
	} {
		if got := isWithinReach(c.origin, "https://own", netip.MustParseAddr(c.client)); got != c.want {
			t.Errorf("%s for a client at %s: got %v, want %v", c.origin, c.client, got, c.want)
		}
	}
}
