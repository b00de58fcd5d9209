package transport

import (
	"crypto/rand"
	"crypto/tls"
	"errors"
	"net"
	"testing"
)

func mustCredentials(t *testing.T) *credentials {
	t.Helper()
	c, err := newCredentials(mustKeys(t, testKeys(t, 1)...), "n1-1", rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// acceptOnce runs one TLS handshake of a server. It returns the client's end, and the result of the server.
func acceptOnce(t *testing.T, config *tls.Config) (net.Conn, <-chan error) {
	t.Helper()
	l, err := tls.Listen("tcp", "127.0.0.1:0", config)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, errDial := net.Dial("tcp", l.Addr().String())
	server, err := l.Accept()
	if err := errors.Join(errDial, err); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() }) //nolint:errcheck // test

	result := make(chan error, 1)
	go func() {
		defer server.Close()
		result <- server.(*tls.Conn).Handshake()
	}()
	return client, result
}

func TestGuestTrustsOnlyThePinnedCA(t *testing.T) {
	school, stranger := mustCredentials(t), mustCredentials(t)
	borrowed := *stranger
	borrowed.issuer = school.issuer // every guest receives this certificate
	for name, tt := range map[string]struct {
		server *tls.Config
		want   error
	}{
		"the pinned CA":             {school.withGuests(school.server()), nil},
		"another CA":                {stranger.withGuests(stranger.server()), ErrWrongKey},
		"a leaf of another CA":      {borrowed.withGuests(borrowed.server()), ErrWrongKey},
		"a node that has no guests": {school.server(), ErrVersion},
	} {
		conn, served := acceptOnce(t, tt.server)
		if _, err := GuestHandshake(t.Context(), conn, pinOf(school.issuer)); !errors.Is(err, tt.want) {
			t.Errorf("%s: %v, want %v", name, err, tt.want)
		}
		if err := <-served; (err == nil) != (tt.want == nil) {
			t.Errorf("%s: the server has %v", name, err)
		}
	}
}

func TestOnlyGuestsNeedNoCertificate(t *testing.T) {
	school := mustCredentials(t)
	conn, served := acceptOnce(t, school.withGuests(school.server()))
	both := []string{string(ProtocolJoin), string(ProtocolRPC)}
	// In TLS 1.3 the client is done before the server has checked it.
	if err := tls.Client(conn, &tls.Config{InsecureSkipVerify: true, NextProtos: both}).Handshake(); err != nil {
		t.Fatal(err)
	}
	if err := <-served; err == nil {
		t.Error("node RPC is open without a certificate")
	}
}
