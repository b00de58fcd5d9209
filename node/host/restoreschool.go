package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
)

// This file implements hadir host restore --school, for example after one school's data is damaged, while the other
// schools on the machine keep running. The backup comes from a local file, or from the remote, the off-site folder. The
// former data directory is "set aside": it is moved and kept, so that the restore can be undone.

func restoreCommand(school string) string { return "hadir host restore --school " + school }

// restoreSchool replaces the data of one school. It writes nothing to the remote, so it also works if the remote is
// full.
func (h *Host) restoreSchool(ctx context.Context, source Source) error {
	s, err := h.settings()
	if errors.Is(err, ErrNoHost) {
		return errors.New("--school needs the school's host: on a new machine, first restore without --school")
	} else if err != nil {
		return err
	}
	if source.From != "" && source.From != s.CopyTo {
		return errOtherCopies
	}
	unlock, err := h.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	names, err := h.selectSchools([]string{source.School})
	if err != nil {
		return err
	}
	source.School = names[0]
	// Refuse if another machine has taken the schools over.
	if err := h.Guard(ctx); isOutranked(err) {
		return err
	} else if err != nil { // A local file needs no remote.
		h.note("cannot check which host owns the copies: %s", err)
	}
	program, err := h.keepProgram()
	if err != nil {
		return err
	}

	result, err := h.replaceData(ctx, source.School, program, func(dir string) (download, error) {
		return h.fetchForSchool(ctx, source, dir)
	})
	if err != nil {
		return fmt.Errorf("cannot restore %s: %w", source.School, err)
	}
	h.print("%s\t%s", source.School, result)
	h.print("%s %s", confirmAdvice, source.School)
	return reloadUnits(ctx)
}

// fetchForSchool fetches the named backup of a school, or else its newest backup. It returns an error if the school may
// still run on other hosts.
func (h *Host) fetchForSchool(ctx context.Context, source Source, dir string) (download, error) {
	d, err := h.fetchChosen(ctx, source, dir)
	if err != nil && source.Backup == "" {
		return download{}, fmt.Errorf("%w; --backup also takes a file from %s",
			err, backupIn(h.dataDir(source.School), ""))
	} else if err != nil {
		return download{}, err
	}
	if err := h.checkNoOwnMembers(ctx, source, d.Env); err != nil {
		return download{}, err
	}
	if source.Backup != "" {
		return d, nil
	}
	return h.preferLocal(ctx, source, d, dir)
}

// replaceData restores a school as the setup does, starts it, and describes the result. The school keeps running until
// the backup is fetched and checked. If it does not start with the backup, it gets its former data back.
func (h *Host) replaceData(ctx context.Context, school, program string, fetch fetchFunc) (string, error) {
	// Build the new data directory beside the current one.
	next := h.path(dataParent, "."+school+".new")
	defer os.RemoveAll(next) //nolint:errcheck // it is gone after a success, and the next run removes it
	d, err := prepareData(next, fetch)
	if err != nil {
		return "", err
	}
	// Back up a school that has data. A school without data gets its flags (NAME.env) back instead.
	hadData := h.hasData(school)
	var last string
	if hadData {
		last = h.backUpForUndo(ctx, school)
	} else if err := h.applyProfile(school, profile{Env: d.Env}); err != nil {
		return "", err
	}
	if ctx.Err() != nil {
		return "", ctx.Err()
	}

	// Swap the directories, and start the school. An interrupt must not stop the swap halfway.
	aside, err := h.swapData(context.WithoutCancel(ctx), school, next)
	if err == nil {
		_, err = h.enable(ctx, school, program)
	}
	if err != nil && hadData && aside != "" {
		return "", errors.Join(err, h.putBack(context.WithoutCancel(ctx), school, aside))
	} else if err != nil {
		return "", err
	}

	if last != "" {
		h.print("To undo this, run: %s --backup %s", restoreCommand(school), backupIn(aside, last))
	}
	return "is restored, " + d.describe(), nil
}

// prepareData creates a data directory whose node restores a backup at its first start.
func prepareData(dir string, fetch fetchFunc) (download, error) {
	if err := os.RemoveAll(dir); err != nil {
		return download{}, err
	}
	if err := makeDir(dir, 0o700); err != nil {
		return download{}, err
	}
	d, err := fetch(dir)
	if err != nil {
		return download{}, err
	}
	founding := &choices.Founding{Restore: true, TimeZone: "UTC"} // The backup supplies the real time zone.
	return d, choices.Create(dir, choices.Choices{Founding: founding}, d.Key)
}

// backUpForUndo backs up a school's current state, and returns the backup's name, or "" if the school cannot make one.
func (h *Host) backUpForUndo(ctx context.Context, school string) string {
	b, err := local.BackUp(ctx, h.dataDir(school))
	if err != nil {
		h.note("%s: continuing without a backup of the present data: %s", school, err)
		return ""
	}
	return filepath.Base(b.Path)
}

// swapData stops a school, and replaces its data directory with next. It returns the path to which it has moved the
// former directory, or "" if it has moved nothing. That path is valid even with an error.
func (h *Host) swapData(ctx context.Context, school, next string) (aside string, err error) {
	if err := systemctl(ctx, "stop", unit(school)); err != nil {
		return "", err
	}
	aside, err = h.setFormerAside(school)
	if err != nil {
		return aside, err
	}
	if err := os.Rename(next, h.dataDir(school)); err != nil {
		return aside, err
	}
	return aside, fsync.Dir(h.path(dataParent))
}

// setFormerAside calls setAside, and prints the new location of the data.
func (h *Host) setFormerAside(school string) (string, error) {
	// Valid with an error: the data may have been moved before a later step failed.
	aside, err := h.setAside(school)
	if aside != "" {
		h.print("The former data of %s is in %s.", school, aside)
	}
	return aside, err
}

// putBack undoes swapData, and starts the school. It keeps the directory of the failed restore, too.
func (h *Host) putBack(ctx context.Context, school, aside string) error {
	if err := systemctl(ctx, "stop", unit(school)); err != nil {
		return err
	}
	if err := ignoreMissing(os.Rename(h.dataDir(school), aside+"-failed")); err != nil {
		return err
	}
	if err := os.Rename(aside, h.dataDir(school)); err != nil {
		return err
	}
	if err := fsync.Dir(h.path(dataParent)); err != nil {
		return err
	}
	h.print("%s has its former data again.", school)
	return systemctl(ctx, "start", unit(school))
}
