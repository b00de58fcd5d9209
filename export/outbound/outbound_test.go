package outbound

import (
	"net/netip"
	"testing"
)

func TestReachAdmitsOnlyItsAddresses(t *testing.T) {
	for _, tc := range []struct {
		public, nearby bool
		addresses      []string
	}{
		{true, true, []string{"93.184.216.34:443", "[2606:2800:220:1::1]:443"}},
		{false, true, []string{
			"127.0.0.1:80", "10.1.2.3:80", "192.168.0.1:443", "100.64.0.1:1", "[::1]:80", "[fd00::1]:80",
			"[::ffff:127.0.0.1]:80", "[64:ff9b::7f00:1]:80", "[2002:7f00:1::1]:80", "[2001::1]:80",
			"[64:ff9b:1::7f00:1]:80", "240.0.0.1:80", "192.0.0.8:80",
		}},
		{false, false, []string{
			"169.254.169.254:80", "[::ffff:169.254.169.254]:80", "0.0.0.0:1", "[fe80::1]:80", "224.0.0.1:80", "x",
		}},
	} {
		for _, address := range tc.addresses {
			public, nearby := Reach(Public).check(address) == nil, Reach(Nearby).check(address) == nil
			if public != tc.public || nearby != tc.nearby {
				t.Errorf("%s: public %v, nearby %v", address, public, nearby)
			}
		}
	}
}

func TestOnlyAnAddressOfThisMachineIsOwn(t *testing.T) {
	for address, want := range map[string]bool{"127.0.0.1": true, "203.0.113.7": false, "2001:db8::7": false} {
		if got := isOwn(netip.MustParseAddr(address)); got != want {
			t.Errorf("%s: %v", address, got)
		}
	}
}
