package main

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/ui"
)

// forgetfulSchool records the first use of its token, and then fails to respond.
type forgetfulSchool struct {
	mu    sync.Mutex
	claim string
}

func (*forgetfulSchool) Cluster() transport.Cluster                { return transport.Cluster{} }
func (*forgetfulSchool) Check(context.Context, join.Request) error { return nil }

func (s *forgetfulSchool) Use(_ context.Context, r join.Request) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch s.claim {
	case "":
		s.claim = r.Claim
		return "", join.ErrNotNow
	case r.Claim:
		return "pc-2", nil
	}
	return "", join.ErrUsed
}

// startSchool returns the token and the key of a forgetfulSchool.
func startSchool(t *testing.T, addr string) (token, key string) {
	t.Helper()
	key, errKey := transport.GenerateKey(rand.Reader)
	keys, errParse := transport.ParseKeys(key)
	school := &forgetfulSchool{}
	host := join.Host{Ledger: school, Grant: join.Grant{Keys: keys.Reveal(), Seeds: []string{addr}}}
	l, err := transport.Listen(transport.Config{
		Addr: addr, Keys: keys, Self: transport.Self{ID: "n1-1"}, Identity: school,
		Admit: func(transport.Peer) error { return nil }, Clock: clock.System{}, Rand: rand.Reader,
		Logger: slog.New(slog.DiscardHandler),
		Guest:  func(ctx context.Context, conn net.Conn) error { return host.Serve(ctx, conn) },
	})
	if err := errors.Join(errKey, errParse, err); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() }) //nolint:errcheck // test
	if token, err = (join.Token{Pin: l.Pin(), Addrs: []string{addr}}).Reveal(); err != nil {
		t.Fatal(err)
	}
	return token, key
}

func TestJoinCanBeRepeatedOnlyByTheSameMachine(t *testing.T) {
	port, err := ports.Free(4)
	if err != nil {
		t.Fatal(err)
	}
	token, key := startSchool(t, ports.Loopback(port))
	dir := filepath.Join(t.TempDir(), "data")
	for _, step := range []struct {
		dir, token string
		code       int
		says       string
	}{
		{dir, token[:30], 1, "copy all of it again"},
		{dir, token, 1, "try again with the same token"},
		{t.TempDir(), token, 1, "another server has used this token"},
		{dir, token, 0, "joins the school as pc-2"},
		{dir, token, 1, "already belongs to a node"},
	} {
		code, out, errs := try(t, "join", step.token, "--data-dir", step.dir, "--http-addr", ports.Loopback(port+1),
			"--peer-addr", ports.Loopback(port+2), "--gossip-addr", ports.Loopback(port+3))
		if said := out + errs; code != step.code || !strings.Contains(said, step.says) {
			t.Errorf("code %d, want %d and %q: %s", code, step.code, step.says, said)
		}
	}

	chosen, errLoad := choices.Load(dir)
	stored, err := os.ReadFile(choices.KeyPath(dir))
	if err := errors.Join(errLoad, err); err != nil || string(stored) != key+"\n" {
		t.Errorf("the key is not stored: %v", err)
	}
	if chosen.Node != "pc-2" || chosen.Founding != nil || !slices.Equal(chosen.Join, []string{ports.Loopback(port)}) {
		t.Errorf("choices %+v", chosen)
	}
}

func TestTokenIsReadFromSeveralLines(t *testing.T) {
	token, err := join.Token{Addrs: []string{"10.0.0.1:7400"}}.Reveal()
	if err != nil {
		t.Fatal(err)
	}
	for input, want := range map[string]error{
		"\n" + token[:30] + "\r\n\r\n" + token[30:] + "\n": nil,
		token[:30] + "\n\n\n" + token[30:]:                 join.ErrMangled,
		"":                                                 join.ErrMangled,
	} {
		if _, err := scanToken(strings.NewReader(input)); !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", input, err, want)
		}
	}
}

func TestEveryRefusalOfATokenHasATextForTheSetup(t *testing.T) {
	for _, code := range join.Codes() {
		hasAddr := strings.Contains((&join.Error{Code: code, Addr: "@"}).Error(), "@")
		for _, lang := range []ui.Lang{ui.Indonesian, ui.English} {
			if text := lang.Text("joinstop."+string(code), "@"); text == "" || strings.Contains(text, "@") != hasAddr {
				t.Errorf("%s in %s: %q", code, lang, text)
			}
		}
	}
}
