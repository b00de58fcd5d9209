package store

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/scratch"
)

// damageable returns a state with trees of several levels, a user, a fact, and an old event with a personal part.
func damageable(t *testing.T) *State {
	t.Helper()
	s := newState(t)
	fill(t, s, 1_500, 500)
	update(t, s, func(tx *Tx) error {
		u := attendance.User{ID: 1, Name: "Siti Aminah", Email: "siti@example.test"}
		_, err := tx.Append(attendance.Event{
			Type: attendance.UserUpdated, Salt: attendance.Salt{1},
			Detail: attendance.UserChange{User: attendance.User{ID: 2, Name: "Budi Santoso"}},
		})
		dates := attendance.Dates{First: 9, Last: 9}
		note := attendance.Note{UserID: 1, Dates: dates, Code: attendance.Sick, Text: "demam"}
		return errors.Join(err, tx.PutUser(u, attendance.User{}), tx.PutFact(attendance.Fact{ID: 1, Content: note}))
	})
	update(t, s, func(tx *Tx) (err error) {
		for i := range attendance.Millis(12_000) {
			_, failed := accept(tx, 60, attendance.Out, testClock+i*1_000, "n2")
			err = errors.Join(err, failed)
		}
		return err
	})
	return s
}

// flip changes one bit in the file of an open state, wherever it has the pattern.
func flip(t *testing.T, s *State, pattern []byte, offset int) {
	t.Helper()
	file, err := os.ReadFile(s.Path())
	if err != nil || !bytes.Contains(file, pattern) {
		t.Fatalf("the file lacks %x: %v", pattern, err)
	}
	for at := 0; bytes.Contains(file[at:], pattern); at += len(pattern) {
		at += bytes.Index(file[at:], pattern)
		if _, err := s.file.raw.WriteAt([]byte{file[at+offset] ^ 0x10}, int64(at+offset)); err != nil {
			t.Fatal(err)
		}
	}
}

// rootPage returns the start of the root page of a bucket.
func rootPage(t *testing.T, r *ReadTx, s *State, bucket []byte) []byte {
	t.Helper()
	page := make([]byte, pageHeader+2*pageElement)
	if _, err := s.file.raw.ReadAt(page, int64(r.tx.Bucket(bucket).Root())*pageSize); err != nil {
		t.Fatal(err)
	}
	return page
}

// writeUnchecked writes a backup as the releases up to 0.2.0 do.
func writeUnchecked(t *testing.T, s *Snapshot) *bytes.Buffer {
	t.Helper()
	var backup bytes.Buffer
	if err := writeBackup(t.Context(), &backup, s.Header, func(w io.Writer) error {
		z, err := zstd.NewWriter(w)
		if err == nil {
			_, err = s.tx.WriteTo(z)
		}
		return errors.Join(err, z.Close())
	}); err != nil {
		t.Fatal(err)
	}
	return &backup
}

func TestDamageTravelsInNoSnapshot(t *testing.T) {
	type spot struct {
		pattern []byte
		offset  int
	}
	event := func(seq uint64, fromEnd int) func(*State, *ReadTx) spot {
		return func(_ *State, r *ReadTx) spot {
			b := bytes.Clone(r.value(bucketEvents, keySeq(seq)))
			return spot{b, len(b) - fromEnd}
		}
	}
	text := func(s string, offset int) func(*State, *ReadTx) spot {
		return func(*State, *ReadTx) spot { return spot{[]byte(s), offset} }
	}
	page := func(offset int) func(*State, *ReadTx) spot {
		return func(s *State, r *ReadTx) spot { return spot{rootPage(t, r, s, bucketDays), offset} }
	}
	day, _ := attendance.DefaultParams().Zone.Day(testClock)
	first := timeRow{day: attendance.UTCDay(testClock), kind: attendance.In, user: 1, at: testClock}
	healthy, err := os.ReadFile(damageable(t).Path())
	if err != nil {
		t.Fatal(err)
	}
	for name, find := range map[string]func(*State, *ReadTx) spot{
		"old event":        event(7, 9),
		"recent event":     event(13_400, 9),
		"personal part":    text("Budi Santoso", 3),
		"user":             text("Siti Aminah", -2),
		"address":          text("Aminah\x11siti@", 8),
		"fact":             text("\x05demam", 0),
		"index of days":    text(string(keyDay(day, testClock, 1)), 21),
		"index of times":   text(string(first.key()), timeKeyLen),
		"name of a bucket": text("fact_ids", 7),
		"page type":        page(8),
		"page count":       page(10),
		"child of a page":  page(pageHeader + pageElement + 8),
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(scratch.Dir(t), "state.db")
			if err := os.WriteFile(path, healthy, 0o600); err != nil {
				t.Fatal(err)
			}
			s := openState(t, path)
			if err := s.Check(); err != nil {
				t.Fatal(err)
			}
			var at spot
			view(t, s, func(r *ReadTx) { at = find(s, r) })
			flip(t, s, at.pattern, at.offset)
			snapshot, err := s.Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			defer snapshot.Release()

			var out bytes.Buffer
			err = snapshot.Write(t.Context(), &out)
			if !errors.Is(err, ErrCorrupt) || out.Len() > 0 || s.Damage() == nil {
				t.Errorf("Write: %v after %d bytes, and the mark is %v", err, out.Len(), s.Damage())
			}
			if err := s.Scrub(func() error { return nil }); !errors.Is(err, ErrCorrupt) {
				t.Errorf("Scrub: %v", err)
			}
			dir := scratch.Dir(t)
			_, _, err = Receive(t.Context(), writeUnchecked(t, snapshot), dir, testOptions)
			if left, _ := filepath.Glob(filepath.Join(dir, "*")); !errors.Is(err, ErrBackup) || len(left) > 0 {
				t.Errorf("Receive: %v, and left %v", err, left)
			}
		})
	}
}

func TestScrubRunsBesideWrites(t *testing.T) {
	s := damageable(t)
	steps := 0
	err := s.Scrub(func() error {
		if open := s.Stats().OpenTxN; open != 0 {
			t.Errorf("%d transactions are open during a pause", open)
		}
		steps++
		update(t, s, func(tx *Tx) error { // pages split, merge and move
			tx.SetMeta(func(m *Meta) { m.PruneThrough, m.Floor, m.KeyFloor = m.Seq, 2*testClock, 2*testClock })
			_, err := accept(tx, 70, attendance.In, testClock+attendance.Millis(steps)*1_000, "n3")
			return errors.Join(err, tx.DropEvents(170))
		})
		return s.Wipe(t.Context())
	})
	if err != nil || s.Damage() != nil || steps < 10 {
		t.Errorf("after %d steps: %v, %v", steps, err, s.Damage())
	}
}

func TestDamagedPageIsAnErrorOfAView(t *testing.T) {
	s := damageable(t)
	view(t, s, func(r *ReadTx) { flip(t, s, rootPage(t, r, s, bucketEvents), 0) })
	read := func(r *ReadTx) error { _, err := r.Event(7); return err }
	if err := s.View(read); !errors.Is(err, ErrCorrupt) || !s.Suspected() || s.Suspected() {
		t.Errorf("a wrong page: %v", err)
	}
	if err := s.View(func(*ReadTx) error { panic("short row") }); !errors.Is(err, ErrCorrupt) {
		t.Errorf("a panic of this package: %v", err)
	}
	if err := os.Truncate(s.Path(), emptyFileSize); err != nil {
		t.Fatal(err)
	}
	if err := s.View(read); !errors.Is(err, ErrCorrupt) {
		t.Errorf("a fault: %v", err)
	}

	defer func() {
		if recover() == nil {
			t.Error("the panic of another package has become an error")
		}
	}()
	t.Error(s.View(func(*ReadTx) error { return errors.New(strings.Repeat("x", -len(s.Path()))) }))
}
