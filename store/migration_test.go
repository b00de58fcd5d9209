package store

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
)

func TestOpeningRaisesAnOldSchema(t *testing.T) {
	packed, err := os.ReadFile("../tests/compat/level1/state-schema1.db.zst")
	if err != nil {
		t.Fatal(err)
	}
	old, err := zstd.DecodeTo(nil, packed)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "state.db")
	if err := os.WriteFile(path, old, 0o600); err != nil {
		t.Fatal(err)
	}

	for _, want := range []uint64{1, Schema} {
		if err := InspectState(path, func(tx *ReadTx) error {
			if tx.Schema() != want {
				t.Errorf("the file has schema %d, want %d", tx.Schema(), want)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		s, err := OpenState(path, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
