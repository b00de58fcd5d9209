package system_test

import (
	"slices"
	"testing"

	"github.com/hadir-school/hadir/node/choices"
)

// threeNetworks is the script that adds a host-only adapter with an ordinary name, the school's network and a VPN. WSL
// gives the loopback interface a private address like this one.
const threeNetworks = `ip addr add 10.255.255.254/32 dev lo
for adapter in eth1=192.168.56.1 eth2=192.168.2.20 tun0=10.8.0.2; do
	name=${adapter%=*}
	ip link add $name up type veth peer name to-$name
	ip link set to-$name up
	ip addr add ${adapter#*=}/24 dev $name
	until ip link show $name | grep -q "state UP"; do sleep 0.05; done
done`

func TestAddressForPhonesIsOnTheDefaultRoute(t *testing.T) {
	t.Parallel()
	if !isolate(t) {
		return
	}
	must(t, call("sh", "-ec", threeNetworks))

	const hostOnly, school = "192.168.56.1", "192.168.2.20"
	want := func(hosts ...string) {
		t.Helper()
		got, err := choices.Hosts()
		must(t, err)
		got = slices.DeleteFunc(got, func(host string) bool { return host == schoolAddress })
		if !slices.Equal(got, hosts) {
			t.Errorf("got %q, want %q", got, hosts)
		}
	}
	want(hostOnly, school)
	must(t, ip("route", "add", "default", "via", "192.168.2.1", "dev", "eth2"))
	want(school, hostOnly)
	must(t, ip("route", "replace", "default", "via", "10.8.0.1", "dev", "tun0"))
	want(hostOnly, school)
}
