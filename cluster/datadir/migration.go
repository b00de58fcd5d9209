package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// MigrationMarker exists while a node keeps what an older program needs to rebuild state.db: the last snapshot in the
// older schema, and the log after it. Older programs ignore the file.
const MigrationMarker = "migration.json"

// Migration is the content of MigrationMarker. It describes state.db before it was migrated.
type Migration struct {
	Schema uint64 `json:"schema"`
	Level  uint32 `json:"level"` // command level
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
