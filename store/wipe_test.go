package store

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/scratch"
)

func TestWipeOverwritesDeletedData(t *testing.T) {
	s := newState(t)
	fill(t, s, 100, 10)
	put := func(hash string) {
		update(t, s, func(tx *Tx) (err error) {
			for user := range uint64(3 * wipePages) {
				err = errors.Join(err, tx.PutPasswordHash(user, hash))
			}
			return err
		})
	}
	inspect := func() (hash attendance.Hash, hasSecret bool) {
		file, err := os.ReadFile(s.Path())
		if err == nil {
			view(t, s, func(r *ReadTx) { hash, err = r.StateHash() })
		}
		if err := errors.Join(err, s.Check()); err != nil {
			t.Fatal(err)
		}
		return hash, bytes.Contains(file, []byte("rahasia"))
	}
	put(strings.Repeat("rahasia ", pageSize/8))
	reader, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	put("")
	if err := s.Wipe(t.Context()); !errors.Is(err, ErrPagesInUse) {
		t.Errorf("beside a reader of the old state: %v", err)
	}
	reader.Release()
	before, hadSecret := inspect()
	if err := s.Wipe(t.Context()); err != nil {
		t.Fatal(err)
	}
	if after, hasSecret := inspect(); after != before || !hadSecret || hasSecret {
		t.Errorf("state hash %s, then %s; deleted data in the file: %v, then %v", before, after, hadSecret, hasSecret)
	}
}

func TestOutboxForgetsOnlyDecisionsThatTheStateHasDeleted(t *testing.T) {
	s, dir := newState(t), scratch.Dir(t)
	fill(t, s, 4, 4)
	update(t, s, func(tx *Tx) error {
		tx.SetMeta(func(m *Meta) { m.FirstSeq = 2 })
		return errors.Join(tx.PutUser(attendance.User{ID: 7}.Erase(1), attendance.User{}), tx.put(bucketMeta, rowLocations, keySeq(2)))
	})
	node, err := OpenNode(filepath.Join(dir, "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	o, err := node.Outbox(OutboxOptions{})
	if err != nil {
		t.Fatal(err)
	}
	entries := map[string]struct {
		user, seq uint64
		kept      bool
	}{
		"event is deleted": {1, 1, false}, "card is too old": {0, 2, false}, "user is erased": {7, 3, false},
		"another user": {1, 4, true}, "state is behind": {7, 5, true}, "still waiting": {7, 0, true},
	}
	for key, tt := range entries {
		b := attendance.CheckIn{UserID: tt.user, Kind: attendance.In}
		if tt.user == 0 {
			b.Badge = attendance.Identifier{Kind: attendance.Card, Value: "0000000007"}
		}
		e, err := o.Put(OutboxEntry{Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.DevicePrincipal, ID: 1}, Key: key, Node: "n1", Body: b,
		}})
		if err == nil && tt.seq != 0 {
			err = o.Decide(OutboxDecision{N: e.N, Outcome: attendance.Outcome{Seq: tt.seq}})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(s.View(o.Forget), o.Wipe(t.Context())); err != nil || o.Depth().Decided != 2 {
		t.Fatalf("%+v, %v", o.Depth(), err)
	}
	for key, tt := range entries {
		if kept := len(scratch.Grep(t, dir, []byte(key))) > 0; kept != tt.kept {
			t.Errorf("%s: kept is %v", key, kept)
		}
	}
}

func TestWipeEndsWhilePagesKeepBecomingFree(t *testing.T) {
	writes := 0
	err := wipe(t.Context(), func() bbolt.Stats { return bbolt.Stats{FreePageN: 1} }, func(func(*bbolt.Tx) error) error {
		writes++
		if writes > spareRounds+1 {
			return errors.New("too many writes")
		}
		return nil
	})
	if !errors.Is(err, ErrPagesInUse) {
		t.Error(err)
	}
}
