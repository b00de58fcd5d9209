package store

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
)

func TestMigrationIsAnnouncedBeforeTheFileChanges(t *testing.T) {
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

	calls := 0
	opts := Options{Migrating: func(schema uint64, level uint32) {
		calls++
		now, err := os.ReadFile(path)
		if schema != 1 || level != 1 || !bytes.Equal(now, old) {
			t.Errorf("schema %d, level %d, file unchanged: %v, %v", schema, level, bytes.Equal(now, old), err)
		}
	}}
	for _, want := range []uint64{1, Schema} {
		if err := InspectState(path, func(tx *ReadTx) error {
			if tx.Schema() != want {
				t.Errorf("the file has schema %d, want %d", tx.Schema(), want)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		s, err := OpenState(path, opts)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if calls != 1 {
		t.Errorf("two openings announced %d migrations, want 1", calls)
	}
}
