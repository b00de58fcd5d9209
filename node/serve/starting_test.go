package serve

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/node/choices"
)

// startingNode serves the port of a node that was set up, and whose start goes on. Its stored certificate is for the
// loopback address, and was issued at a time.
func startingNode(t *testing.T, issued time.Time) *running {
	t.Helper()
	n := &running{
		settings: &settings{Options: Options{DataDir: t.TempDir(), Chosen: &choices.Choices{}}},
		log:      slog.New(slog.DiscardHandler), listener: must(net.Listen("tcp", "127.0.0.1:0")),
	}
	school := must(authority.ParseSchool(must(authority.NewSchool())))
	if err := school.Save(n.DataDir, must(school.Issue(authority.LocalHosts(nil), issued))); err != nil {
		t.Fatal(err)
	}
	n.servePages()
	return n
}

func TestStartingNodeAnswersWithItsStoredCertificate(t *testing.T) {
	t.Parallel()
	n := startingNode(t, time.Now())
	defer n.abandon()

	for _, scheme := range []string{"http://", "https://"} {
		resp, err := newSetupBrowser(t).client.Get(scheme + n.listener.Addr().String() + "/readyz")
		if err != nil {
			t.Fatal(err)
		}
		text := string(must(io.ReadAll(resp.Body)))
		if resp.Body.Close() != nil || resp.StatusCode != http.StatusServiceUnavailable ||
			!strings.Contains(text, "node is starting") {
			t.Errorf("%s: %s, %s", scheme, resp.Status, text)
		}
	}
}

func TestStartShowsNoCertificateThatABrowserWouldRefuse(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		issued time.Time
		host   string
		shown  bool
	}{
		"by address": {time.Now(), "", true},
		"by name":    {time.Now(), "localhost", true},
		"by domain":  {time.Now(), "hadir.sekolah.example", false},
		"expired":    {time.Now().AddDate(-3, 0, 0), "", false},
	} {
		n := startingNode(t, c.issued)
		hello := &tls.ClientHelloInfo{ServerName: c.host, Conn: arrivedAt{addr: n.listener.Addr()}}
		if shown := n.storedCertificate(hello) != nil; shown != c.shown {
			t.Errorf("%s: shown is %t", name, shown)
		}

		n.abandon()
		if _, err := n.ownCertificate(hello); err == nil {
			t.Errorf("%s: a handshake succeeds after a failed start", name)
		}
	}
}

// arrivedAt is a connection to an address.
type arrivedAt struct {
	net.Conn
	addr net.Addr
}

func (c arrivedAt) LocalAddr() net.Addr { return c.addr }
