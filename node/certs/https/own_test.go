package https

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

func TestAllNodesSwitchToANewCA(t *testing.T) {
	s := newSchool(t)
	a, b := s.node("10.0.0.1", t.TempDir()), s.node("10.0.0.2", t.TempDir())
	s.step(a, b)
	old := a.Served()

	s.check(a.ReplaceAuthority(t.Context(), s.system, old.Version))
	installed := a.Served().Authority
	s.wantTrusted(a, installed, "10.0.0.1")
	s.step(b)
	s.wantTrusted(b, installed, "10.0.0.2")
	if s.verify(b, old.Authority, "10.0.0.2") == nil || b.Served().Name == old.Name {
		t.Error("the old authority is still in use")
	}

	err := b.ReplaceAuthority(t.Context(), s.system, old.Version)
	if !errors.Is(err, items.ErrChanged) {
		t.Errorf("a repeated request: %v", err)
	}
	s.step(a)
	s.wantTrusted(a, installed, "10.0.0.1")
}

func TestAddedKeyDoesNotRestoreAReplacedCA(t *testing.T) {
	s := newSchool(t)
	a := s.node("10.0.0.1", t.TempDir())
	s.step(a)
	old := a.Items.Keys[0]
	a.Items.Keys = items.Keys{bytes.Repeat([]byte{2}, 32)}
	s.step(a)

	s.check(a.ReplaceAuthority(t.Context(), s.system, a.Served().Version))
	installed := a.Served().Authority
	a.Items.Keys = append(a.Items.Keys, old)
	s.step(a)
	s.wantTrusted(a, installed, "10.0.0.1")
	s.check(s.system.View(t.Context(), func(tx *store.ReadTx) error {
		if names := tx.ItemNames(""); len(names) != 1 {
			t.Errorf("the state has the items %s", names)
		}
		return nil
	}))
}

func TestHostThatTheCACannotSignIsReportedUntilThereIsADomain(t *testing.T) {
	for host, isLocal := range map[string]bool{
		"absen.example": false, "absen": false, "203.0.113.7": false,
		"absen.lan": true, "10.0.0.1": true, "localhost": true,
	} {
		s := newSchool(t)
		m := s.node(host, t.TempDir())
		var log bytes.Buffer
		m.Log, m.ChecksHost = slog.New(slog.NewTextHandler(&log, nil)), true
		s.step(m, m)

		want, lines := host, 1
		if isLocal {
			want, lines = "", 0
			s.wantTrusted(m, m.Served().Authority, host)
		}
		if got := m.Served().Uncovered; got != want || strings.Count(log.String(), "--tls-cert") != lines {
			t.Errorf("%s: reports %q, and logs:\n%s", host, got, &log)
		}

		s.setDomain(name)
		s.step(m)
		if got := m.Served().Uncovered; got != "" {
			t.Errorf("%s: reports %q with a domain", host, got)
		}
	}
}
