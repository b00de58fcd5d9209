package http_test

import (
	"context"
	"errors"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/rpc"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// Find knows one network, with a host for each result.
func (*fakeNode) Find(_ context.Context, host string) (string, error) {
	switch host {
	case "10.0.0.3", "fd00::3", "pc-3.local":
		return "n3", nil
	case "10.0.0.1":
		return "", errors.Join(rpc.ErrUnreachable, cluster.ErrOwnAddress)
	case "10.0.0.4":
		return "", transport.ErrWrongKey
	case "10.0.0.5":
		return "", transport.ErrWrongCluster
	case "10.0.0.6":
		return "", transport.ErrWrongEpoch
	case "10.0.0.7":
		return "", transport.ErrVersion
	}
	return "", rpc.ErrUnreachable
}

func TestServerIsFoundByATypedAddressWithoutAQuorum(t *testing.T) {
	t.Parallel()
	const path = "/admin/servers/find"
	s := newServerPages(t)
	s.setServers("vVV", 0)
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	wantParts(t, s.open("/cluster"), `href="`+path+`"`)
	wantParts(t, s.open(path), "Not found yet: n2, n3.", "check-ins are kept", "https://10.0.0.1:8080")

	for want, texts := range map[string][]string{
		"Found server n3.": {
			"10.0.0.3", " 10.0.0.3:8080 ", "https://10.0.0.3:8080/cluster?lang=id", "10.0.0.3/admin", "10.0.0.3.",
			"fd00::3", "https://[fd00::3]:8080", "pc-3.local",
		},
		"This is not an address.": {
			"", "10.0.3", "10,0,0,3", "10.0.0.256", "10.0.0.3 10.0.0.2", "https://", "<b>",
			"0.0.0.0", "255.255.255.255",
		},
		"own address":                       {"10.0.0.1"},
		"is not one of this school":         {"10.0.0.4", "10.0.0.5"},
		"has outdated data":                 {"10.0.0.6"},
		"another version of hadir":          {"10.0.0.7"},
		"No server answers at this address": {"10.0.0.8"},
	} {
		for _, text := range texts {
			_, page := postPage(s.world, s.admin, path, url.Values{"address": {text}})
			wantParts(t, page, want)
		}
	}

	s.setServers("vvv", 0)
	page := s.open(path + "?found=nobody")
	wantParts(t, page, "All servers are connected.", "https://10.0.0.3:8080")
	wantAbsent(t, page, texttest.English(t, "findservers.found", "nobody"), `name="address"`)
	wantAbsent(t, s.open("/cluster"), path)
}
