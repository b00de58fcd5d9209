package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
)

const (
	// copiedFile, in a school's folder, has the time up to which the remote has all of its events.
	copiedFile = "copied"
	// maxKeyFile bounds the key file of a school, in bytes.
	maxKeyFile = 64 << 10
)

// secrets is the content of the sealed file beside a backup.
type secrets struct {
	Key    string `json:"key"` // the school's key file
	Env    string `json:"env,omitempty"`
	IsCopy bool   `json:"is_copy,omitempty"` // as in local.Backup
}

// Copy backs up each school that has changed, and copies that backup to the remote. The schools take turns, so only
// one backup needs room at a time. The failure of one school does not stop the others.
func (h *Host) Copy(ctx context.Context) error {
	return h.withRemote(ctx, func(r remote, copies map[string][]string) error { return h.copyAll(ctx, r, copies) })
}

func (h *Host) copyAll(ctx context.Context, r remote, copies map[string][]string) error {
	schools, err := h.schools()
	if err != nil {
		return err
	}

	var failed []string
	var copied int
	for i, school := range schools {
		if isNew, err := choices.NeedsSetup(h.dataDir(school)); err == nil && isNew && len(copies[school]) == 0 {
			continue
		}
		if _, err := h.copySchool(ctx, r, school, copies[school]); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			h.note("%d of %d: cannot copy %s: %s", i+1, len(schools), school, err)
			failed = append(failed, school)
			continue
		}
		h.note("%d of %d: %s is copied", i+1, len(schools), school)
		copied++
	}

	if len(failed) > 0 {
		return fmt.Errorf("cannot copy %s: see hadir host list", strings.Join(failed, ", "))
	}
	h.print("%s has the present state of %d schools.", r.place, copied)
	return nil
}

// copySchool copies the present state of a school, whose files on the remote have some names, and deletes old copies.
// It returns the name of the backup.
func (h *Host) copySchool(ctx context.Context, r remote, school string, names []string) (string, error) {
	began := h.Clock.Now()
	b, err := local.BackUp(ctx, h.dataDir(school))
	if err != nil {
		return "", err
	}

	name := filepath.Base(b.Path)
	if len(backup.Named([]string{name}, began)) == 0 {
		return "", fmt.Errorf("%q is not the name of a backup", name)
	}
	if !slices.Contains(complete(names), name) {
		if err := h.upload(ctx, r, school, name, b.IsCopy); err != nil {
			return "", err
		}
		names = append(slices.Clone(names), name, name+sealedSuffix)
	}
	if err := h.setCopied(school, began); err != nil {
		return "", err
	}
	return name, r.remove(ctx, school, surplus(names, name, began))
}

// upload writes a backup of a school to the remote, names it as the newest, and completes it with its secrets.
func (h *Host) upload(ctx context.Context, r remote, school, name string, isCopy bool) error {
	env, err := os.ReadFile(h.envPath(school))
	if ignoreMissing(err) != nil {
		return err
	}
	keyFile, err := os.OpenInRoot(h.dataDir(school), choices.KeyPath(""))
	if err != nil {
		return err
	}
	defer keyFile.Close()
	key, err := io.ReadAll(io.LimitReader(keyFile, maxKeyFile))
	if err != nil {
		return err
	}

	file, err := os.OpenInRoot(h.dataDir(school), filepath.Join(backup.DefaultFolder, name))
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if err := r.write(ctx, schoolFile(school, name), file, info.Size()); err != nil {
		return err
	}
	if err := r.writeSealed(ctx, schoolFile(school, newestFile), name); err != nil {
		return err
	}
	sealed := secrets{Key: string(key), Env: string(env), IsCopy: isCopy}
	return r.writeSealed(ctx, schoolFile(school, name+sealedSuffix), sealed)
}

// complete returns the names that have their sealed file beside them.
func complete(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(names, name+sealedSuffix)
	})
}

// surplus returns the files of a school that the remote need not keep: old copies, and the backups of interrupted
// uploads. The current copy and files with other names stay.
func surplus(names []string, current string, now time.Time) (old []string) {
	whole := slices.Compact(slices.Sorted(slices.Values(complete(names))))
	for _, f := range backup.SurplusOf(backup.Named(whole, now), now) {
		if f.Name != current {
			old = append(old, f.Name+sealedSuffix, f.Name)
		}
	}
	for _, f := range backup.Named(names, now) {
		if !slices.Contains(whole, f.Name) {
			old = append(old, f.Name)
		}
	}
	return old
}

func (h *Host) setCopied(school string, at time.Time) error {
	return fsync.WriteFile(h.path(schoolsDir, school, copiedFile), []byte(at.UTC().Format(time.RFC3339)))
}

// copied returns the time up to which the remote has all events of a school; zero if it has never got a copy.
func (h *Host) copied(school string) (time.Time, error) {
	text, err := os.ReadFile(h.path(schoolsDir, school, copiedFile))
	if errors.Is(err, os.ErrNotExist) {
		return time.Time{}, nil
	} else if err != nil {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339, string(text))
}

// isLost reports whether a school had data, and has none on this machine now.
func (h *Host) isLost(school string) (bool, error) {
	copied, err := h.copied(school)
	if err != nil || copied.IsZero() {
		return false, err
	}
	return choices.NeedsSetup(h.dataDir(school))
}
