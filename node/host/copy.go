package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
)

// This file uploads the schools' backups to the remote, an off-site folder, so that they survive the loss of this
// machine. A timer does that every hour. An uploaded backup is called a copy. It consists of the backup and a sealed
// (encrypted) file with the school's key. The sealed file is written last, so a backup without it is an incomplete
// upload.

const (
	// copiedFile, in a school's folder, contains the time up to which the remote has all of the school's events. The
	// zero time means that the operator has changed the remote, and only the former remote has copies.
	copiedFile = "copied"
	// failureFile contains the error of the last copy, and is absent after a success. The file in a school's folder
	// concerns that school, and the file in stateDir concerns the whole run.
	failureFile = "copy-failure"
	// maxKeyFile bounds the key file of a school, in bytes.
	maxKeyFile = 64 << 10

	// seeList ends an error whose details hadir host list shows. storeFailure removes it, because List prints that
	// text.
	seeList = ": see hadir host list"
)

// secrets is the content of the sealed file beside a backup.
type secrets struct {
	Key    string    `json:"key"`             // the school's key file
	Env    string    `json:"env,omitempty"`   // the school's NAME.env, with its extra flags
	Copied time.Time `json:"copied,omitzero"` // the time for the host's copiedFile; zero from hadir 0.5.0
}

// Copy backs up each school that has changed, and copies that backup to the remote. The schools take turns, so only
// one backup needs room at a time. The failure of one school does not stop the others.
//
// Copy stores its errors for List, and pings the operator's monitor after a success.
func (h *Host) Copy(ctx context.Context) error {
	s, err := h.settings()
	if err != nil {
		return err
	}
	var hasReachedRemote bool
	err = h.withRemote(ctx, func(r *remote, copies map[string][]string) error {
		hasReachedRemote = true
		// The inventory is the remote's list of schools. Stop if another host has taken the remote over.
		errInventory := h.updateInventory(ctx, r)
		if isOutranked(errInventory) {
			return errInventory
		}
		// An outdated inventory must not keep the backups from being copied.
		return errors.Join(errInventory, h.copyAll(ctx, r, copies))
	})
	if !hasReachedRemote {
		err = errors.Join(err, h.failAll())
	}
	if err := errors.Join(err, storeFailure(h.path(stateDir), err)); err != nil {
		return err
	}
	return h.sendHeartbeat(ctx, s)
}

// failAll records a failed copy for each school that has data.
func (h *Host) failAll() error {
	schools, err := h.schools()
	if err != nil {
		return err
	}
	for _, school := range schools {
		if !h.hasData(school) {
			continue
		}
		if err := storeFailure(h.path(schoolsDir, school), errors.New("this host cannot use the remote")); err != nil {
			return err
		}
	}
	return nil
}

// storeFailure writes the outcome of a copy to the failureFile of a directory.
func storeFailure(dir string, outcome error) error {
	path := filepath.Join(dir, failureFile)
	if outcome == nil {
		return ignoreMissing(os.Remove(path))
	}
	return fsync.WriteFile(path, []byte(strings.TrimSuffix(logs.OneLine(outcome.Error()), seeList)))
}

// readFailure returns what storeFailure has written, or "" after a success. An unreadable file counts as a failure.
func readFailure(dir string) string {
	text, err := os.ReadFile(filepath.Join(dir, failureFile))
	if ignoreMissing(err) != nil {
		return err.Error()
	}
	return string(text)
}

// copyAll copies every school that has completed its setup. copies contains the names of each school's files on the
// remote.
func (h *Host) copyAll(ctx context.Context, r *remote, copies map[string][]string) error {
	schools, err := h.schools()
	if err != nil {
		return err
	}

	var failed []string
	var copied int
	for i, school := range schools {
		if !h.isFounded(school) && len(copies[school]) == 0 {
			continue
		}
		_, err := h.copySchool(ctx, r, school, copies[school])
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if isOutranked(err) {
			return err
		}
		if err := errors.Join(err, storeFailure(h.path(schoolsDir, school), err)); err != nil {
			h.note("%d of %d: cannot copy %s: %s", i+1, len(schools), school, err)
			failed = append(failed, school)
			continue
		}
		h.note("%d of %d: %s is copied", i+1, len(schools), school)
		copied++
	}

	if len(failed) > 0 {
		return fmt.Errorf("cannot copy %s%s", strings.Join(failed, ", "), seeList)
	}
	// After an interrupted restore, the remote may have schools that this machine lacks.
	for _, school := range slices.Sorted(maps.Keys(copies)) {
		if !slices.Contains(schools, school) && len(complete(copies[school])) > 0 {
			return fmt.Errorf("%s has copies, but is missing here: run hadir host restore, or hadir host remove %[1]s",
				school)
		}
	}
	h.print("%s has the present state of %d schools.", r.place, copied)
	return nil
}

// copySchool uploads a backup of a school's current state, deletes old copies, and returns the backup's name. names
// lists the school's files on the remote.
func (h *Host) copySchool(ctx context.Context, r *remote, school string, names []string) (string, error) {
	began := h.Clock.Now()
	b, err := local.BackUp(ctx, h.dataDir(school))
	if err != nil {
		return "", err
	}
	// The backup of an unconfirmed restore would count as the school's newest copy, and displace the real ones.
	if b.IsCopy {
		return "", fmt.Errorf("its restore is not confirmed: run %s %s", confirmCommand, school)
	}

	name := filepath.Base(b.Path)
	if len(backup.Named([]string{name}, began)) == 0 {
		return "", fmt.Errorf("%q is not the name of a backup", name)
	}
	// Delete incomplete uploads first, because the remote may be full of them.
	if err := r.remove(ctx, school, incomplete(names, began)); err != nil {
		h.note("%s: cannot delete incomplete copies before the upload: %s", school, err)
	}
	if err := h.upload(ctx, r, school, b, names, began); err != nil {
		return "", err
	}
	names = append(slices.Clone(names), name, name+sealedSuffix)
	if err := h.setCopied(school, began); err != nil {
		return "", err
	}
	return name, r.remove(ctx, school, surplus(names, name, began))
}

// upload writes a school's backup to the remote, marks it as the newest, and completes the copy with the sealed file.
// If the remote already has a complete copy of this backup, upload writes it again only if a restore could not use it.
func (h *Host) upload(ctx context.Context, r *remote, school string, b local.Backup, names []string,
	began time.Time,
) error {
	env, err := os.ReadFile(h.envPath(school))
	if ignoreMissing(err) != nil {
		return err
	}
	key, err := readKey(h.dataDir(school))
	if err != nil {
		return err
	}

	name := filepath.Base(b.Path)
	file, err := os.OpenInRoot(h.dataDir(school), backupIn("", name))
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	// A school that has not changed returns the same backup again, which the remote may already have.
	if slices.Contains(complete(names), name) {
		if isIntact, err := r.isIntact(ctx, school, name, file); err != nil || isIntact {
			return err
		}
		// The local file may be the damaged one, and must then not overwrite the copy.
		own := Source{School: school, Backup: backupIn(h.dataDir(school), name)}
		if err := h.checkFile(ctx, own); isDamaged(err) {
			return fmt.Errorf("%w: delete that file, and the school makes a new backup", err)
		} else if err != nil {
			return err
		}
	}

	if err := r.write(ctx, schoolFile(school, name), file, info.Size()); err != nil {
		return err
	}
	if err := r.writeSealed(ctx, schoolFile(school, newestFile), name); err != nil {
		return err
	}
	sealed := secrets{Key: key, Env: string(env), Copied: began.Truncate(time.Second)}
	return r.writeSealed(ctx, schoolFile(school, name+sealedSuffix), sealed)
}

// isIntact reports whether a copy has the right content and readable secrets, and is named as the newest.
func (r *remote) isIntact(ctx context.Context, school, name string, content io.Reader) (bool, error) {
	var newest string
	for file, value := range map[string]any{newestFile: &newest, name + sealedSuffix: new(secrets)} {
		if err := r.readSealed(ctx, schoolFile(school, file), value); isUnusable(err) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	if newest != name {
		return false, nil
	}
	return r.hasContent(ctx, schoolFile(school, name), content)
}

// readKey returns the content of the key file in a data directory, or an error unless it contains valid keys.
func readKey(dataDir string) (string, error) {
	file, err := os.OpenInRoot(dataDir, choices.KeyPath(""))
	if err != nil {
		return "", err
	}
	defer file.Close()
	key, err := io.ReadAll(io.LimitReader(file, maxKeyFile))
	if err != nil {
		return "", err
	}
	if _, err := transport.ParseKeys(string(key)); err != nil {
		return "", fmt.Errorf("cannot read %s: %w", file.Name(), err)
	}
	return string(key), nil
}

// complete returns the backups among names whose sealed file is also among names.
func complete(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(names, name+sealedSuffix)
	})
}

// surplus returns the files of a school to delete from the remote: old copies, and the backups of interrupted uploads.
// It never returns the current copy, or a file that is not named like a backup.
func surplus(names []string, current string, now time.Time) (old []string) {
	completed := slices.Compact(slices.Sorted(slices.Values(complete(names))))
	for _, f := range backup.SurplusOf(backup.Named(completed, now), now) {
		if f.Name != current {
			old = append(old, f.Name+sealedSuffix, f.Name)
		}
	}
	return append(old, incomplete(names, now)...)
}

// incomplete returns the backups of interrupted uploads.
func incomplete(names []string, now time.Time) (parts []string) {
	for _, f := range backup.Named(names, now) {
		if !slices.Contains(names, f.Name+sealedSuffix) {
			parts = append(parts, f.Name)
		}
	}
	return parts
}

func (h *Host) setCopied(school string, at time.Time) error {
	return fsync.WriteFile(h.path(schoolsDir, school, copiedFile), []byte(at.UTC().Format(time.RFC3339)))
}

// copied returns the time up to which the remote has all events of a school, or zero if the remote has no copy yet.
func (h *Host) copied(school string) (time.Time, error) {
	text, err := os.ReadFile(h.path(schoolsDir, school, copiedFile))
	if errors.Is(err, os.ErrNotExist) {
		return time.Time{}, nil
	} else if err != nil {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339, string(text))
}

// isFounded reports whether a school has completed its setup: it has data, or was once copied to some remote.
func (h *Host) isFounded(school string) bool {
	_, err := os.Stat(h.path(schoolsDir, school, copiedFile))
	return !errors.Is(err, os.ErrNotExist) || h.hasData(school)
}

// isLost reports whether a school had data, and has none on this machine now.
func (h *Host) isLost(school string) (bool, error) {
	if !h.isFounded(school) {
		return false, nil
	}
	return choices.NeedsSetup(h.dataDir(school))
}
