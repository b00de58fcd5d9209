package store

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/scratch"
)

func TestStateIsUnchangedAfterReopening(t *testing.T) {
	path := filepath.Join(scratch.Dir(t), "state.db")
	s := openState(t, path)
	fill(t, s, 2_345, 100)
	var before Meta
	var hash attendance.Hash
	view(t, s, func(tx *ReadTx) {
		before = tx.Meta()
		hash, _ = tx.StateHash()
	})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := s.View(func(*ReadTx) error { return nil }); !errors.Is(err, ErrClosed) {
		t.Errorf("View after Close: %v, want ErrClosed", err)
	}
	s = openState(t, path)
	view(t, s, func(tx *ReadTx) {
		if tx.Meta() != before {
			t.Errorf("meta is %+v, was %+v", tx.Meta(), before)
		}
		if got, _ := tx.StateHash(); got != hash {
			t.Error("the state hash changed")
		}
		if _, ok := tx.ChainAt(2_000); !ok {
			t.Error("the permanent checkpoint 2000 is missing")
		}
		if got, ok := tx.ChainAt(before.Seq); !ok || got != before.Chain {
			t.Error("the checkpoint at the last entry is missing or wrong")
		}
	})
	if err := s.Check(); err != nil {
		t.Error(err)
	}
}

func TestASecondProcessIsRefused(t *testing.T) {
	s := newState(t)
	_, err := OpenState(s.Path(), testOptions)
	if !errors.Is(err, ErrLocked) {
		t.Errorf("got %v, want ErrLocked", err)
	}
}

func TestFailedUpdateChangesNothing(t *testing.T) {
	s := newState(t)
	fill(t, s, 10, 10)
	var before attendance.Hash
	view(t, s, func(tx *ReadTx) { before, _ = tx.StateHash() })
	failure := errors.New("failure")
	err := s.Update(func(tx *Tx) error {
		if _, err := accept(tx, 9, attendance.Out, testClock, "n2"); err != nil {
			return err
		}
		tx.SetMeta(func(m *Meta) { m.Applied = 99 })
		return failure
	})
	if !errors.Is(err, failure) {
		t.Fatalf("got %v", err)
	}
	view(t, s, func(tx *ReadTx) {
		if after, _ := tx.StateHash(); after != before {
			t.Error("a failed transaction changed the state")
		}
	})
}

// Each case damages a good file. Opening it must return a one-line error that names the file.
func TestDamagedFilesAreRefused(t *testing.T) {
	good := filepath.Join(scratch.Dir(t), "good.db")
	s := openState(t, good)
	fill(t, s, 3_456, 64)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	edit := func(f func(tx *bbolt.Tx) error) func(t *testing.T, path string) {
		return func(t *testing.T, path string) {
			t.Helper()
			db, err := bbolt.Open(path, 0o600, nil)
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(db.Update(f), db.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
	truncate := func(size int64) func(t *testing.T, path string) {
		return func(t *testing.T, path string) {
			t.Helper()
			if err := os.Truncate(path, size); err != nil {
				t.Fatal(err)
			}
		}
	}
	tests := []struct {
		name   string
		damage func(t *testing.T, path string)
		want   error
	}{
		{"both meta pages zeroed", func(t *testing.T, path string) {
			t.Helper()
			overwrite(t, path, 0, make([]byte, 2*pageSize))
		}, ErrCorrupt},
		{"text instead of a database", func(t *testing.T, path string) {
			t.Helper()
			if err := os.WriteFile(path, bytes.Repeat([]byte("no database "), 5_000), 0o600); err != nil {
				t.Fatal(err)
			}
		}, ErrCorrupt},
		{"truncated after the first page", truncate(pageSize), ErrCorrupt},
		{"truncated after the meta pages", truncate(2 * pageSize), ErrCorrupt},
		{"truncated in the middle", truncate(int64(len(content) / 2 / pageSize * pageSize)), ErrCorrupt},
		{"all pages but the metas zeroed", func(t *testing.T, path string) {
			t.Helper()
			overwrite(t, path, 2*pageSize, make([]byte, len(content)-2*pageSize))
		}, ErrCorrupt},
		{"another program's file", func(t *testing.T, path string) {
			t.Helper()
			edit(func(tx *bbolt.Tx) error { return tx.DeleteBucket(bucketMeta) })(t, path)
		}, ErrCorrupt},
		{"events of a later command level", edit(func(tx *bbolt.Tx) error {
			read, err := newReadTx(tx)
			if err != nil {
				return err
			}
			read.meta.Level = attendance.Level + 1
			return errors.Join(
				tx.Bucket(bucketMeta).Put(rowState, attendance.EncodeRow(read.meta.fields()...)),
				tx.Bucket(bucketEvents).Put(keySeq(read.meta.Seq), []byte("of a later layout")),
			)
		}), ErrFutureSchema},
		{"an event of a later command level that continues the chain", edit(func(tx *bbolt.Tx) error {
			read, err := newReadTx(tx)
			if err != nil {
				return err
			}
			event := []byte("of a later layout")
			read.meta.Level = attendance.Level + 1
			read.meta.Seq++
			read.meta.Chain = attendance.Chain(read.meta.Chain, event)
			return errors.Join(
				tx.Bucket(bucketMeta).Put(rowState, attendance.EncodeRow(read.meta.fields()...)),
				tx.Bucket(bucketEvents).Put(keySeq(read.meta.Seq), event),
			)
		}), ErrFutureSchema},
		{"the chain hash of another history", edit(func(tx *bbolt.Tx) error {
			read, err := newReadTx(tx)
			if err != nil {
				return err
			}
			read.meta.Chain[0]++
			return tx.Bucket(bucketMeta).Put(rowState, attendance.EncodeRow(read.meta.fields()...))
		}), ErrCorrupt},
		{"a bucket is missing", edit(func(tx *bbolt.Tx) error { return tx.DeleteBucket(bucketKeys) }), ErrCorrupt},
		{"newer schema", edit(func(tx *bbolt.Tx) error {
			w := attendance.NewWriter(nil)
			w.Uint(Schema + 1)
			return tx.Bucket(bucketMeta).Put(rowSchema, w.Data())
		}), ErrFutureSchema},
		{"meta row is garbage", edit(func(tx *bbolt.Tx) error {
			return tx.Bucket(bucketMeta).Put(rowState, []byte{1, 2, 3})
		}), ErrCorrupt},
		{"parameters are garbage", edit(func(tx *bbolt.Tx) error {
			return tx.Bucket(bucketMeta).Put(rowParams, []byte{9})
		}), ErrCorrupt},
		{"the last event is missing", edit(func(tx *bbolt.Tx) error {
			return tx.Bucket(bucketEvents).Delete(keySeq(3_456))
		}), ErrCorrupt},
		{"a late event is missing", edit(func(tx *bbolt.Tx) error {
			return tx.Bucket(bucketEvents).Delete(keySeq(3_100))
		}), ErrCorrupt},
		{"one bit of a late event flipped", edit(func(tx *bbolt.Tx) error {
			b := bytes.Clone(tx.Bucket(bucketEvents).Get(keySeq(3_200)))
			b[len(b)-1] ^= 1
			return tx.Bucket(bucketEvents).Put(keySeq(3_200), b)
		}), ErrCorrupt},
		{"the checkpoint is missing", edit(func(tx *bbolt.Tx) error {
			return tx.Bucket(bucketChain).Delete(keySeq(3_000))
		}), ErrCorrupt},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			path := filepath.Join(scratch.Dir(t), "state.db")
			if err := os.WriteFile(path, content, 0o600); err != nil {
				t.Fatal(err)
			}
			test.damage(t, path)
			s, err := OpenState(path, testOptions)
			if !errors.Is(err, test.want) {
				if s != nil {
					_ = s.Close()
				}
				t.Fatalf("got %v, want %v", err, test.want)
			}
			if strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), path) {
				t.Errorf("error is not one line with the path: %q", err)
			}
			if strings.Contains(err.Error(), "directory away") {
				t.Errorf("%v: the only server of a school would lose its log", err)
			}
		})
	}
}

func overwrite(t *testing.T, path string, at int64, b []byte) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.WriteAt(b, at)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestNodeFileKeepsItsRows(t *testing.T) {
	path := filepath.Join(scratch.Dir(t), "node.db")
	open := func(rand io.Reader) *Node {
		t.Helper()
		n, err := OpenNode(path, rand)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	n := open(strings.NewReader("12345678"))
	if got, want := n.Incarnation(), "3132333435363738"; got != want {
		t.Errorf("incarnation %s, want %s", got, want)
	}
	if n.Generation() != 1 {
		t.Errorf("generation %d, want 1", n.Generation())
	}
	if err := n.SetSeen("n2-bb", 42); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenNode(path, strings.NewReader("")); !errors.Is(err, ErrLocked) {
		t.Errorf("second opening: %v, want ErrLocked", err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}

	// Reopening keeps the incarnation and raises the generation.
	n = open(strings.NewReader(""))
	if n.Incarnation() != "3132333435363738" || n.Generation() != 2 {
		t.Errorf("after reopening: %s, generation %d", n.Incarnation(), n.Generation())
	}
	if seen, err := n.Seen(); err != nil || len(seen) != 1 || seen["n2-bb"] != 42 {
		t.Errorf("seen %v, %v", seen, err)
	}
	if err := errors.Join(n.SetSeen("n2-bb", 41), n.SetFounding([]byte("set"))); err != nil {
		t.Fatal(err)
	}
	if seen, err := n.Seen(); err != nil || seen["n2-bb"] != 42 {
		t.Errorf("after an older generation: %v, %v", seen, err)
	}
	if set, err := n.Founding(); err != nil || string(set) != "set" {
		t.Errorf("founding %q, %v", set, err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}

	if _, err := OpenNode(filepath.Join(scratch.Dir(t), "node.db"), strings.NewReader("short")); err == nil {
		t.Error("a node without an incarnation was created")
	}
	if err := os.WriteFile(path, bytes.Repeat([]byte("x"), 3*pageSize), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenNode(path, strings.NewReader("12345678")); !errors.Is(err, ErrCorrupt) {
		t.Errorf("damaged: %v, want ErrCorrupt", err)
	}
}

// A file that exists during its creation is what a crash at that moment would leave.
func TestNewFilesAppearComplete(t *testing.T) {
	for range 50 {
		dir := scratch.Dir(t)
		path := filepath.Join(dir, "node.db")
		seen := make(chan int64)
		go func() {
			for {
				if info, err := os.Stat(path); err == nil {
					seen <- info.Size()
					return
				}
			}
		}()
		n, err := OpenNode(path, rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		if size := <-seen; size < emptyFileSize {
			t.Errorf("file had %d bytes when it appeared", size)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
		if left, err := filepath.Glob(filepath.Join(dir, "*.incoming")); err != nil || left != nil {
			t.Errorf("files were left behind: %v, %v", left, err)
		}
	}
}
