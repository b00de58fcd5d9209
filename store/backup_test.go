package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/scratch"
)

func backup(t testing.TB, s *State) []byte {
	t.Helper()
	return snapshotBytes(t, s, func(snap *Snapshot, w io.Writer) error { return snap.Write(context.Background(), w) })
}

func snapshotBytes(t testing.TB, s *State, write func(*Snapshot, io.Writer) error) []byte {
	t.Helper()
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Release()
	var b bytes.Buffer
	if err := write(snap, &b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func receiveBytes(t testing.TB, b []byte, dir string) (string, Header, error) {
	t.Helper()
	return Receive(context.Background(), bytes.NewReader(b), dir, testOptions)
}

func stateHash(t testing.TB, s *State) (h attendance.Hash) {
	t.Helper()
	view(t, s, func(tx *ReadTx) {
		var err error
		if h, err = tx.StateHash(); err != nil {
			t.Fatal(err)
		}
	})
	return h
}

func TestBackupHasTheStateOfItsSnapshot(t *testing.T) {
	s := newState(t)
	fill(t, s, 500, 50)
	want := stateHash(t, s)
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Release()
	fill(t, s, 500, 50) // after the snapshot was opened, before it is written
	var b bytes.Buffer
	if err := snap.Write(context.Background(), &b); err != nil {
		t.Fatal(err)
	}
	h, err := ReadHeader(bytes.NewReader(b.Bytes()))
	if err != nil || h.Seq != 500 || h.Index != 10 || h.Schema != Schema || h.Cluster != (attendance.ClusterID{7}) {
		t.Errorf("header %+v, %v", h, err)
	}

	other := newState(t)
	path, _, err := receiveBytes(t, b.Bytes(), filepath.Dir(other.Path()))
	if err != nil {
		t.Fatal(err)
	}
	if err := other.Replace(path); err != nil {
		t.Fatal(err)
	}
	if stateHash(t, other) != want {
		t.Error("restored state differs from the snapshot")
	}
	if err := other.Check(); err != nil {
		t.Error(err)
	}
}

func TestReadersFinishOnTheOldFileAfterReplace(t *testing.T) {
	s, source := newState(t), newState(t)
	fill(t, s, 100, 10)
	fill(t, source, 300, 10)
	path, _, err := receiveBytes(t, backup(t, source), filepath.Dir(s.Path()))
	if err != nil {
		t.Fatal(err)
	}
	old := stateHash(t, s)
	reading, swapped := make(chan struct{}), make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		err := s.View(func(tx *ReadTx) error {
			close(reading)
			<-swapped
			if h, err := tx.StateHash(); err != nil || h != old {
				t.Errorf("state of a running reader changed: %v", err)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
	<-reading
	if err := s.Replace(path); err != nil {
		t.Fatal(err)
	}
	if stateHash(t, s) != stateHash(t, source) {
		t.Error("new readers see the old state")
	}
	fill(t, s, 10, 5) // the new file is writable
	close(swapped)
	wg.Wait()
}

// Receive refuses a backup with any flipped bit or missing byte, and leaves no file behind.
func TestADamagedBackupIsRefused(t *testing.T) {
	s := newState(t)
	fill(t, s, 40, 10)
	good := backup(t, s)
	dir := scratch.Dir(t)
	step := 8
	if testing.Short() {
		step = 101
	}
	for bit := 0; bit < len(good)*8; bit += 1 + bit%step {
		bad := bytes.Clone(good)
		bad[bit/8] ^= 1 << (bit % 8)
		if _, _, err := receiveBytes(t, bad, dir); err == nil {
			t.Fatalf("backup with bit %d of %d flipped was accepted", bit, len(good)*8)
		}
	}
	for _, n := range []int{0, 1, 7, 8, 12, 40, len(good) / 2, len(good) - 33, len(good) - 32, len(good) - 1} {
		if _, _, err := receiveBytes(t, good[:n], dir); !errors.Is(err, ErrBackup) {
			t.Errorf("truncated to %d bytes: %v, want ErrBackup", n, err)
		}
	}
	if _, _, err := receiveBytes(t, append(bytes.Clone(good), 0), dir); !errors.Is(err, ErrBackup) {
		t.Error("backup with a byte after the digest was accepted")
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("files were left behind: %v, %v", left, err)
	}
}

func TestBackupWithWrongHeaderIsRefused(t *testing.T) {
	s := newState(t)
	fill(t, s, 40, 10)
	// backupWith returns a backup with a changed header and the right digest.
	backupWith := func(change func(h *Header)) []byte {
		snap, err := s.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		defer snap.Release()
		change(&snap.Header)
		var b bytes.Buffer
		if err := snap.Write(context.Background(), &b); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	tests := []struct {
		name   string
		change func(h *Header)
		want   error
	}{
		{"another seq", func(h *Header) { h.Seq++ }, ErrBackup},
		{"another cluster", func(h *Header) { h.Cluster[0]++ }, ErrBackup},
		{"another index", func(h *Header) { h.Index-- }, ErrBackup},
		{"length too large", func(h *Header) { h.Size++ }, ErrBackup},
		{"length too small", func(h *Header) { h.Size -= pageSize }, ErrBackup},
		{"newer schema", func(h *Header) { h.Schema++ }, ErrFutureSchema},
	}
	dir := scratch.Dir(t)
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if _, _, err := receiveBytes(t, backupWith(test.change), dir); !errors.Is(err, test.want) {
				t.Errorf("got %v, want %v", err, test.want)
			}
		})
	}
}

func TestBackupStopsWhenContextEnds(t *testing.T) {
	s := newState(t)
	fill(t, s, 40, 10)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Release()
	if err := snap.Write(ctx, &bytes.Buffer{}); !errors.Is(err, context.Canceled) {
		t.Errorf("Write: %v", err)
	}
	if _, _, err := Receive(ctx, bytes.NewReader(backup(t, s)), scratch.Dir(t), testOptions); !errors.Is(err, context.Canceled) {
		t.Errorf("Receive: %v", err)
	}
}

func TestInterruptedReceivesAreCleanedUp(t *testing.T) {
	dir := scratch.Dir(t)
	incoming, keep := filepath.Join(dir, "state-123.incoming"), filepath.Join(dir, "state.db")
	for _, name := range []string{incoming, keep} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := CleanIncoming(dir); err != nil {
		t.Fatal(err)
	}
	if there, _ := Exists(incoming); there {
		t.Error("incoming file still exists")
	}
	if there, _ := Exists(keep); !there {
		t.Error("state file was removed")
	}
}

// FuzzReceive checks that any input leads to an error or to exactly the state that was sent, without
// a panic or a file left behind.
func FuzzReceive(f *testing.F) {
	s := newState(f)
	fill(f, s, 3, 3)
	good, want := backup(f, s), stateHash(f, s)
	f.Add(good[:0], 0)
	f.Add(good[:8], 8)
	f.Add([]byte{1}, len(good)-1)
	f.Add(binary.BigEndian.AppendUint32(nil, 1<<31), 8)
	f.Add(good, 0)
	dir := scratch.Dir(f)
	f.Fuzz(func(t *testing.T, patch []byte, at int) {
		b := bytes.Clone(good)
		if at < 0 || at > len(b) {
			b = patch
		} else {
			b = append(b[:at], append(bytes.Clone(patch), b[min(len(b), at+len(patch)):]...)...)
		}
		path, _, err := receiveBytes(t, b, dir)
		if err == nil {
			got, err := OpenState(path, testOptions)
			if err != nil {
				t.Fatal(err)
			}
			if stateHash(t, got) != want {
				t.Error("accepted state differs from the one that was sent")
			}
			if err := errors.Join(got.Close(), os.Remove(path)); err != nil {
				t.Fatal(err)
			}
		}
		if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
			t.Fatalf("files were left behind: %v, %v", left, err)
		}
	})
}

func TestIncomingFilesAreRemovedFromAFolderWithBracketsInItsName(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "Tugas [2026]")
	left := filepath.Join(dir, "1.incoming")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(left, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	if err := CleanIncoming(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(left); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the file was not removed: %v", err)
	}
}
