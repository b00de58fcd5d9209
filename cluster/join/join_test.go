package join

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/ports"
)

// fakeLedger admits each request unless it has an error.
type fakeLedger struct {
	checkErr, useErr error
	checks, uses     atomic.Int32
}

func (l *fakeLedger) Check(context.Context, Request) error {
	l.checks.Add(1)
	return l.checkErr
}

func (l *fakeLedger) Use(_ context.Context, r Request) (string, error) {
	l.uses.Add(1)
	return r.Name + "-2", l.useErr
}

type noCluster struct{}

func (noCluster) Cluster() transport.Cluster { return transport.Cluster{} }

// freeAddr returns a loopback address that is reserved for this process.
func freeAddr(t *testing.T) string {
	t.Helper()
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	return ports.Loopback(port)
}

// startMember returns a token for a member with a new key. Its peer port also stands for its gossip port.
func startMember(t *testing.T, h Host) (token Token, key string) {
	t.Helper()
	key, errKey := transport.GenerateKey(rand.Reader)
	keys, err := transport.ParseKeys(key)
	if err := errors.Join(errKey, err); err != nil {
		t.Fatal(err)
	}
	addr := freeAddr(t)
	h.Grant.Keys = keys.Reveal()
	h.Grant.Seeds = append(h.Grant.Seeds, addr)
	l, err := transport.Listen(transport.Config{
		Addr: addr, Keys: keys, Self: transport.Self{ID: "n1-1"}, Identity: noCluster{},
		Admit: func(transport.Peer) error { return nil }, Clock: clock.System{}, Rand: rand.Reader,
		Logger: slog.New(slog.DiscardHandler),
		Guest:  func(ctx context.Context, conn net.Conn) error { return h.Serve(ctx, conn) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return Token{Pin: l.Pin(), Secret: Secret{7}, Addrs: []string{addr}}, key
}

func newGuest(t *testing.T) Guest {
	t.Helper()
	return Guest{Name: "pc", Claim: "claim", PeerAddr: freeAddr(t), GossipAddr: freeAddr(t)}
}

func TestRedeemPassesOverMembersThatCannotAnswer(t *testing.T) {
	token, key := startMember(t, Host{Ledger: &fakeLedger{}})
	stranger := &fakeLedger{}
	other, _ := startMember(t, Host{Ledger: stranger})
	token.Addrs = []string{freeAddr(t), other.Addrs[0], token.Addrs[0]}

	g := newGuest(t)
	w, err := Redeem(t.Context(), token, g)
	if err != nil || w.Keys != key+"\n" || w.Name != "pc-2" || w.PeerAdvertise != g.PeerAddr {
		t.Errorf("name %q at %s, error %v", w.Name, w.PeerAdvertise, err)
	}
	if stranger.checks.Load() != 0 {
		t.Error("a server of another cluster has received the secret")
	}
}

func TestRedeemSaysWhatToDo(t *testing.T) {
	closed := freeAddr(t)
	for _, tt := range []struct {
		name   string
		ledger *fakeLedger
		host   Host
		change func(*Token, *Guest)
		want   *Error
		says   string
		uses   int32
	}{
		{name: "unknown", ledger: &fakeLedger{checkErr: ErrUnknown}, want: ErrUnknown, says: "create a new one"},
		{name: "expired", ledger: &fakeLedger{checkErr: ErrExpired}, want: ErrExpired, says: "has expired"},
		{name: "used meanwhile", ledger: &fakeLedger{useErr: ErrUsed}, want: ErrUsed, says: "another server", uses: 1},
		{
			name: "use is not committed", ledger: &fakeLedger{useErr: errors.New("no leader")},
			want: ErrNotNow, says: "start those that are down", uses: 1,
		},
		{name: "older program", host: Host{Level: attendance.Level + 1}, want: ErrOld, says: "the same version"},
		{
			name: "other key", change: func(t *Token, _ *Guest) { t.Pin[0]++ },
			want: ErrOtherCluster, says: "is not the one that created this token",
		},
		{
			name: "member is down", change: func(t *Token, _ *Guest) { t.Addrs = []string{closed} },
			want: ErrUnreachable, says: closed + ": check that it runs",
		},
		{
			name: "member's gossip port is closed", host: Host{Grant: Grant{Seeds: []string{closed}}},
			want: ErrUnreachable, says: closed, uses: 1,
		},
		{
			name: "no way back", change: func(_ *Token, g *Guest) { g.GossipAdvertise = closed },
			want: ErrWayBack, says: closed + ": allow hadir in the firewall",
		},
		{
			name: "port is taken", change: func(t *Token, g *Guest) { g.PeerAddr = t.Addrs[0] },
			want: ErrPort, says: "stop the program",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.ledger == nil {
				tt.ledger = &fakeLedger{}
			}
			tt.host.Ledger = tt.ledger
			token, _ := startMember(t, tt.host)
			g := newGuest(t)
			if tt.change != nil {
				tt.change(&token, &g)
			}

			w, err := Redeem(t.Context(), token, g)
			if !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.says) || w.Keys != "" {
				t.Errorf("error %v, want %q without a key", err, tt.says)
			}
			if got := tt.ledger.uses.Load(); got != tt.uses {
				t.Errorf("%d uses of the token, want %d", got, tt.uses)
			}
		})
	}
}

func TestRefusalHasNoKey(t *testing.T) {
	request, err := json.Marshal(Request{Claim: "claim", PeerAddr: openAddr(t), GossipAddr: openAddr(t)})
	if err != nil {
		t.Fatal(err)
	}
	for _, ledger := range []Ledger{nil, &fakeLedger{checkErr: ErrUnknown}, &fakeLedger{useErr: ErrUsed}} {
		conn := bytes.NewBuffer(slices.Clone(request))
		err := Host{Ledger: ledger, Grant: Grant{Keys: "the key"}}.Serve(t.Context(), conn)
		if err == nil || !strings.HasPrefix(conn.String(), `{"error":`) || strings.Contains(conn.String(), "the key") {
			t.Errorf("sent %s, error %v", conn, err)
		}
	}
}

// openAddr returns an address that accepts connections.
func openAddr(t *testing.T) string {
	t.Helper()
	token, _ := startMember(t, Host{})
	return token.Addrs[0]
}

func TestAdvertise(t *testing.T) {
	local := &net.TCPAddr{IP: net.IPv4(192, 168, 1, 7), Port: 50000}
	for bound, want := range map[string]string{
		":7400": "192.168.1.7:7400", "0.0.0.0:7400": "192.168.1.7:7400", "[::]:7400": "192.168.1.7:7400",
		"10.0.0.10:7400": "10.0.0.10:7400",
	} {
		if got := advertise("", bound, local); got != want {
			t.Errorf("%s: %s, want %s", bound, got, want)
		}
	}
}
