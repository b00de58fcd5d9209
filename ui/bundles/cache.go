// Package bundles builds the JavaScript and CSS bundles for a binary that contains only their sources, as one from
// go install does, and stores them in a cache.
//
// The bundles of one set of sources are one ZIP file, named after the hash of the sources. Different versions of hadir
// therefore never share bundles. A build renames the finished file into place, so concurrent builds need no lock, and
// an interrupted build leaves no partial file under that name. The checksums of ZIP detect later damage.
//
// Only [Cache.Build] runs programs or uses the network.
package bundles

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Cache stores the bundles of some sources.
type Cache struct {
	Dir     string // Build creates it
	Sources fs.FS  // an npm project whose build.mjs writes the bundles into dist
}

// Open returns the bundles. The error is [fs.ErrNotExist] if they have not been built.
func (c Cache) Open() (fs.FS, error) {
	path, err := c.path()
	if err != nil {
		return nil, err
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}

	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", path, err)
	}
	// Reading a file verifies its checksum.
	if _, err := hashOf(archive); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", path, err)
	}
	return archive, nil
}

// path returns the path of the ZIP file.
func (c Cache) path() (string, error) {
	hash, err := hashOf(c.Sources)
	if err != nil {
		return "", fmt.Errorf("cannot read the sources: %w", err)
	}
	return filepath.Join(c.Dir, fmt.Sprintf("%x.zip", hash[:16])), nil
}

// hashOf returns the SHA-256 of the names and contents of all files.
func hashOf(files fs.FS) ([]byte, error) {
	hash := sha256.New()
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(hash, "%q %x\n", name, sha256.Sum256(content))
		return err
	})
	if err != nil {
		return nil, err
	}
	return hash.Sum(nil), nil
}
