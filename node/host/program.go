package host

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/internal/fsync"
)

// On a machine with many schools, each school starts through its own symbolic link to a copy of the hadir binary.
// Installing a new package therefore changes no school, and Upgrade can switch or roll back one school at a time.

// programLink is the name of the symbolic link in a school's folder that the systemd unit executes.
const programLink = "hadir"

// keepProgram copies the running binary to a path that a package upgrade does not overwrite, and returns that path.
func (h *Host) keepProgram() (string, error) {
	content, err := os.ReadFile(h.Program)
	if err != nil {
		return "", fmt.Errorf("cannot read this binary: %w", err)
	}
	sum := sha256.Sum256(content)
	path := h.path(programsDir, fmt.Sprintf("hadir-%x", sum[:8]))

	if _, err := os.Stat(path); err != nil {
		if err := writePublic(path, content); err != nil {
			return "", fmt.Errorf("cannot keep a copy of this binary: %w", err)
		}
	}
	return path, os.Chmod(path, 0o755) // the schools' users run it
}

// link selects the binary for a school's next start. It registers the school if it is new.
func (h *Host) link(school, program string) error {
	dir := h.path(schoolsDir, school)
	if err := makeDir(dir, 0o755); err != nil {
		return err
	}
	next := filepath.Join(dir, programLink+".new")
	if err := ignoreMissing(os.Remove(next)); err != nil {
		return err
	}
	if err := os.Symlink(program, next); err != nil {
		return err
	}
	if err := os.Rename(next, filepath.Join(dir, programLink)); err != nil {
		return err
	}
	return errors.Join(fsync.Dir(dir), fsync.Dir(filepath.Dir(dir)))
}

// linked returns the binary for a school's next start, or "".
func (h *Host) linked(school string) (string, error) {
	program, err := os.Readlink(h.path(schoolsDir, school, programLink))
	return program, ignoreMissing(err)
}

// prunePrograms deletes the binaries that no school uses, apart from except.
func (h *Host) prunePrograms(except string) error {
	schools, err := h.schools()
	if err != nil {
		return err
	}
	isUsed := map[string]bool{except: true}
	for _, school := range schools {
		program, err := h.linked(school)
		if err != nil {
			return err
		}
		isUsed[program] = true
	}

	kept, err := filepath.Glob(h.path(programsDir, "hadir-*"))
	if err != nil {
		return err
	}
	for _, program := range kept {
		if isUsed[program] {
			continue
		}
		if err := os.Remove(program); err != nil {
			return err
		}
	}
	return nil
}

// isKept reports whether path names a binary that keepProgram has copied.
func (h *Host) isKept(path string) bool { return filepath.Dir(path) == h.path(programsDir) }
