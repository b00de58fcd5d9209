package compat_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/scratch"
)

// A false alarm would refuse the backups of a school.
func TestGoldenStatesPassTheCheck(t *testing.T) {
	for _, level := range goldenLevels() {
		for name, file := range readGolden(t, level).states {
			dir := scratch.Dir(t)
			state, err := openCopy(t, dir, file)
			if err != nil {
				t.Fatal(err)
			}
			snapshot, err := state.Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			var backup bytes.Buffer
			err = errors.Join(state.Scrub(func() error { return nil }), snapshot.Write(t.Context(), &backup))
			snapshot.Release()
			if err == nil {
				_, _, err = store.Receive(t.Context(), &backup, dir, stateOptions)
			}
			if err := errors.Join(err, state.Close()); err != nil {
				t.Errorf("level %d, %s: %v", level, name, err)
			}
		}
	}
}

func openCopy(t *testing.T, dir string, file []byte) (*store.State, error) {
	t.Helper()
	path := filepath.Join(dir, "state.db")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	return store.OpenState(path, stateOptions)
}

// examine returns the error of opening and checking a file, or else its state hash.
func examine(t *testing.T, dir string, file []byte) (hash attendance.Hash, err error) {
	t.Helper()
	state, err := openCopy(t, dir, file)
	if err != nil {
		return hash, err
	}
	if err = state.Check(); err == nil {
		if err := state.View(func(tx *store.ReadTx) (err error) { hash, err = tx.StateHash(); return err }); err != nil {
			t.Errorf("a state that has passed the check cannot be read: %v", err)
		}
	}
	return hash, errors.Join(err, state.Close())
}

// One bit flips at a seeded place of a state of 0.2.0. The check finds it, or every row is as before, or only the state
// hash differs, which the nodes compare. With -v it prints the numbers of docs/develop/limits.md.
func TestFlippedBitsAreFound(t *testing.T) {
	flips := 150
	if longtest.Enabled(t) {
		flips = 20_000
	}
	g, dir := readGolden(t, 13), scratch.Dir(t)
	file := g.states["state.db.zst"]
	file = file[:(len(bytes.TrimRight(file, "\x00"))+4095)/4096*4096] // without the pages that were never used
	want, err := examine(t, dir, g.states["state.db.zst"])
	if err != nil {
		t.Fatal(err)
	}
	inEvent := make([]bool, len(file))
	for _, event := range g.events(t) {
		for at := 0; bytes.Contains(file[at:], event); at += len(event) {
			at += bytes.Index(file[at:], event)
			copy(inEvent[at:], slices.Repeat([]bool{true}, len(event)))
		}
	}

	var detected, harmless, undetected int
	r := rand.New(rand.NewPCG(13, 1))
	for range flips {
		at, bit := r.IntN(len(file)), byte(1)<<r.IntN(8)
		flipped := bytes.Clone(g.states["state.db.zst"])
		flipped[at] ^= bit
		switch got, err := examine(t, dir, flipped); {
		case errors.Is(err, store.ErrCorrupt), errors.Is(err, store.ErrFutureSchema):
			detected++
		case err != nil:
			t.Errorf("byte %d, bit %#x: %v", at, bit, err)
		case got == want:
			harmless++
		case inEvent[at]:
			t.Errorf("byte %d, bit %#x: an event has changed unnoticed", at, bit)
		default:
			undetected++
		}
	}
	t.Logf("%d flips in %d bytes: %d detected, %d harmless, %d only in the state hash", flips, len(file), detected,
		harmless, undetected)
	if undetected*4 > detected {
		t.Errorf("the check finds only %d of %d harmful flips", detected, detected+undetected)
	}
}
