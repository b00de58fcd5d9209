package https

import (
	"bytes"
	"errors"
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
