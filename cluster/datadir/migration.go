package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// MigrationMarker is a file that exists while a node preserves the data for a rollback: the last snapshot in the old
// schema, and the log after it. An older binary can rebuild state.db from that data, and ignores the marker.
const MigrationMarker = "migration.json"

// Migration is the content of MigrationMarker. It describes state.db before it was migrated.
type Migration struct {
	Schema uint64 `json:"schema"`
	Level  uint32 `json:"level"` // command level: the version of the commands in the Raft log
}

// ReadMigration returns the content of the marker in dir, or nil if there is none.
func ReadMigration(dir string) (*Migration, error) {
	path := filepath.Join(dir, MigrationMarker)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	var m Migration
	if err := json.Unmarshal(raw, &m); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return &m, nil
}
