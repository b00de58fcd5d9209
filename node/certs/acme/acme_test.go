package acme

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	rfc8555 "github.com/mholt/acmez/v3/acme"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/certs/acme/acmetest"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/tests/ports"
)

const token = "right+token/of-a-test"

var guard Guard = acmetest.OnlyLoopback

var challenge = rfc8555.Challenge{Identifier: rfc8555.Identifier{Value: acmetest.Name}, KeyAuthorization: "a.b"}

func wantFault(t *testing.T, err error, want domain.Fault) {
	t.Helper()
	if got, ok := errors.AsType[*Error](err); !ok || got.Fault != want {
		t.Errorf("%#v, want the fault %q", err, want)
	}
}

func closedPort(t *testing.T) string {
	t.Helper()
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	return ports.Loopback(port)
}

// The guard is asked directly, so that its failure sends nothing either.
func TestOnlyLoopbackIsPermitted(t *testing.T) {
	for host, want := range map[string]error{
		"127.0.0.1": nil, "::1": nil, "localhost": nil,
		"authority.invalid": acmetest.ErrConfined, "192.0.2.1": acmetest.ErrConfined,
		"127.0.0.1.invalid": acmetest.ErrConfined, "": acmetest.ErrConfined,
	} {
		r := httptest.NewRequest(http.MethodGet, "https://"+net.JoinHostPort(host, "443"), nil)
		if _, err := guard.proxy(r); !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", host, err, want)
		}
	}
}

func TestUnusableCAIsExplained(t *testing.T) {
	untrusted := httptest.NewUnstartedServer(http.NotFoundHandler())
	untrusted.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug)
	untrusted.StartTLS()
	defer untrusted.Close()
	for directory, want := range map[string]domain.Fault{
		"https://" + closedPort(t): domain.AuthorityUnreachable, untrusted.URL: domain.AuthorityUntrusted,
	} {
		settings := domain.Settings{Domain: acmetest.Name, Method: domain.RFC2136, Directory: directory}
		_, err := (&Client{Guard: guard, Settings: settings, Items: newItems(t)}).Order(t.Context())
		wantFault(t, err, want)
	}
}

// api is a provider's API that logs the changes it accepts.
type api struct {
	mu      sync.Mutex
	changes []string
	record  map[string]any
}

func (a *api) duckDNS(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	if q.Get("token") != token || q.Get("domains") != "sman1" {
		fmt.Fprint(w, "KO")
		return
	}
	a.changes = append(a.changes, strings.TrimSpace(q.Get("ip")+q.Get("txt")+" "+q.Get("clear")))
	fmt.Fprint(w, "OK")
}

func (a *api) cloudflare(w http.ResponseWriter, r *http.Request) {
	var result any = []any{}
	switch call := r.Method + " " + strings.TrimPrefix(r.URL.Path, "/client/v4"); {
	case r.Header.Get("Authorization") != "Bearer "+token:
		w.WriteHeader(http.StatusForbidden)
	case call == "GET /zones" && r.URL.Query().Get("name") == "sman1.sch.id":
		result = []any{map[string]any{"id": "z", "name": "sman1.sch.id"}}
	case call == "POST /zones/z/dns_records" && json.NewDecoder(r.Body).Decode(&a.record) == nil:
		a.record["id"], result = "r", a.record
		a.changes = append(a.changes, fmt.Sprint(a.record["type"], " ", a.record["name"], " ", a.record["content"]))
	case call == "GET /zones/z/dns_records" && r.URL.Query().Get("name") == "_acme-challenge.absen.sman1.sch.id":
		result = []any{a.record}
	case call == "DELETE /zones/z/dns_records/r":
		a.changes, result = append(a.changes, "delete"), a.record
	}
	json.NewEncoder(w).Encode(map[string]any{"result": result}) //nolint:errcheck // the client reports it
}

func (a *api) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if r.URL.Path == "/update" {
		a.duckDNS(w, r)
	} else {
		a.cloudflare(w, r)
	}
}

func TestProvidersSetAndRemoveTheRecord(t *testing.T) {
	text := challenge.DNS01KeyAuthorization()
	for _, tt := range []struct {
		method       domain.Method
		name, others string
		want         []string
	}{
		{domain.DuckDNS, "sman1.duckdns.org", "sman2.duckdns.org", []string{text, text + " true"}},
		{
			domain.Cloudflare, "absen.sman1.sch.id", "absen.sman2.sch.id",
			[]string{`TXT _acme-challenge.absen "` + text + `"`, "delete"},
		},
	} {
		t.Run(string(tt.method), func(t *testing.T) {
			provider := &api{}
			server := httptest.NewServer(provider)
			defer server.Close()
			solve := func(name, secret, addr string) error {
				settings := domain.Settings{Domain: name, Method: tt.method, Secret: secret}
				c := &Client{Guard: guard, Settings: settings, api: addr}
				s, own := solver{c, c.provider()}, challenge
				own.Identifier.Value = name
				if err := cmp.Or(s.Present(t.Context(), own), s.CleanUp(t.Context(), own)); err != nil {
					return c.explain(err)
				}
				return nil
			}
			addr := server.Listener.Addr().String()
			if err := solve(tt.name, token, addr); err != nil || !slices.Equal(provider.changes, tt.want) {
				t.Errorf("%q, %v", provider.changes, err)
			}
			wantFault(t, solve(tt.name, "wrong-token", addr), domain.WrongSecret)
			wantFault(t, solve(tt.others, token, addr), domain.WrongSecret)
			wantFault(t, solve(tt.name, token, closedPort(t)), domain.ProviderUnreachable)
		})
	}
}

func TestDuckDNSIsPointedAtAnAddress(t *testing.T) {
	provider := &api{}
	server := httptest.NewServer(provider)
	defer server.Close()
	settings := domain.Settings{Domain: "absen.sman1.duckdns.org", Secret: token}
	c := &Client{Guard: guard, Settings: settings, api: server.Listener.Addr().String()}
	err := c.PointDuckDNS(t.Context(), "192.168.1.5")
	if err != nil || fmt.Sprint(provider.changes) != "[192.168.1.5]" {
		t.Errorf("%q, %v", provider.changes, err)
	}
}

func TestErrorsHaveNoSecret(t *testing.T) {
	c := &Client{Guard: guard, Settings: domain.Settings{Secret: token}}
	got := c.explain(errors.New("a " + token + " b right%2Btoken%2Fof-a-test")).Error()
	if got != "a [secret] b [secret]" {
		t.Error(got)
	}
}

func TestSignedUpdateSetsAndRemovesTheRecord(t *testing.T) {
	server := acmetest.NewDNS(t)
	c := &Client{Guard: guard, Settings: server.Settings(), Items: newItems(t)}
	s, name := solver{c, c.provider()}, challenge.DNS01TXTRecordName()
	if err := s.Present(t.Context(), challenge); err != nil ||
		!slices.Equal(server.Texts(name), []string{challenge.DNS01KeyAuthorization()}) {
		t.Fatal(server.Texts(name), err)
	}
	if err := s.CleanUp(t.Context(), challenge); err != nil || server.Texts(name) != nil {
		t.Fatal(server.Texts(name), err)
	}
	c.Settings.Secret = "d3Jvbmc="
	wantFault(t, c.explain(s.Present(t.Context(), challenge)), domain.WrongSecret)
}

func TestOrdersAtPebble(t *testing.T) {
	system, names := newItems(t), acmetest.NewDNS(t)
	// The node that orders never gets the CA's request.
	orders := httptest.NewServer(http.NotFoundHandler())
	defer orders.Close()
	answers := httptest.NewServer(http.HandlerFunc((&Client{Items: system}).Answer))
	defer answers.Close()
	addrOf := func(s *httptest.Server) *net.TCPAddr { return s.Listener.Addr().(*net.TCPAddr) } //nolint:errcheck // TCP
	right := acmetest.NewPebble(t, names, addrOf(answers).Port, time.Hour)
	elsewhere := acmetest.NewPebble(t, names, addrOf(orders).Port, time.Hour)
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	closed := acmetest.NewPebble(t, names, port, time.Hour)

	byHTTP, wrongKey := domain.Settings{Domain: acmetest.Name, Method: domain.HTTP}, names.Settings()
	wrongKey.Secret = "d3Jvbmc="
	for _, tt := range []struct {
		name     string
		pebble   acmetest.Pebble
		settings domain.Settings
		want     domain.Fault
	}{
		{"HTTP-01", right, byHTTP, ""},
		{"DNS-01", right, names.Settings(), ""},
		{"wrong key", right, wrongKey, domain.WrongSecret},
		{"other name server", right, acmetest.NewDNS(t).Settings(), domain.RecordUnseen},
		{"other program", elsewhere, byHTTP, domain.PointsElsewhere},
		{"closed port", closed, byHTTP, domain.PortClosed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.settings.Directory, tt.settings.Root = tt.pebble.Directory, tt.pebble.Root
			c := &Client{Guard: guard, Settings: tt.settings, Items: system, HTTP: addrOf(orders)}
			both, err := c.Order(t.Context())
			if tt.want != "" {
				wantFault(t, err, tt.want)
			} else if _, errPair := tls.X509KeyPair(both, both); err != nil || errPair != nil {
				t.Error(err, errPair)
			}
		})
	}
}

// newItems returns the items of a new school. They have the real time, which a DNS server compares with its own.
func newItems(t *testing.T) *items.System {
	t.Helper()
	system := schooltest.New(t).Items()
	system.Clock = clock.System{}
	return system
}
