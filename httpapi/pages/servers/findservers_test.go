package servers_test

import (
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestServerIsFoundByATypedAddressWithoutAQuorum(t *testing.T) {
	t.Parallel()
	const path = "/admin/servers/find"
	s := world.NewServerPages(t)
	s.SetServers("vVV", 0)
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	world.WantParts(t, s.Open("/cluster"), `href="`+path+`"`)
	world.WantParts(t, s.Open(path), "Not found yet: n2, n3.", "check-ins are kept", "https://10.0.0.1:8080")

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
			_, page := world.PostPage(s.World, s.Admin, path, url.Values{"address": {text}})
			world.WantParts(t, page, want)
		}
	}

	s.SetServers("vvv", 0)
	page := s.Open(path + "?found=nobody")
	world.WantParts(t, page, "All servers are connected.", "https://10.0.0.3:8080")
	world.WantAbsent(t, page, texttest.English(t, "findservers.found", "nobody"), `name="address"`)
	world.WantAbsent(t, s.Open("/cluster"), path)
}
