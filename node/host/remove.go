package host

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/site/health"
)

// This file implements hadir host remove, for a school that leaves a machine with many schools. Its data is kept. The
// data directory and the copies (the backups in the off-site folder, the remote) are "set aside": moved to folders that
// restores do not list as schools.

// dataLinks is the directory in which systemd creates a symbolic link to each school's data directory.
const dataLinks = "/var/lib/hadir-schools"

// Remove closes a school, uploads a final backup, and sets its data and its copies aside. With force, it skips the
// backup.
func (h *Host) Remove(ctx context.Context, given string, force bool) error {
	names, err := checkNames([]string{given})
	if err != nil {
		return err
	}
	return h.withRemote(ctx, func(r *remote, copies map[string][]string) error {
		return h.remove(ctx, r, names[0], copies[names[0]], force)
	})
}

func (h *Host) remove(ctx context.Context, r *remote, school string, copies []string, force bool) error {
	known, err := h.schools()
	if err != nil {
		return err
	}
	if !slices.Contains(known, school) && len(copies) == 0 {
		return unknownSchool(school)
	}
	// With force, or for a school without data, there is no last backup.
	if force {
		return h.retire(ctx, r, school, "", len(copies) > 0)
	}
	if isEmpty, err := choices.NeedsSetup(h.dataDir(school)); err != nil {
		return err
	} else if isEmpty {
		return h.retire(ctx, r, school, "", len(copies) > 0)
	}

	h.note("%s: copying a last backup", school)
	last, err := h.copyLast(ctx, r, school, copies)
	// After a failure, reopen the school, unless another machine has taken the schools over.
	if errors.Is(err, errReplaced) {
		return err
	} else if err != nil {
		reopened := systemctl(context.WithoutCancel(ctx), "restart", unit(school))
		return errors.Join(fmt.Errorf("cannot copy a last backup: %w: fix that, or add --force", err), reopened)
	}
	return h.retire(ctx, r, school, last, true)
}

// copyLast disconnects a school from nginx by removing its sockets, and uploads a backup with everything that the
// school has acknowledged. It returns the backup's name.
func (h *Host) copyLast(ctx context.Context, r *remote, school string, copies []string) (string, error) {
	if _, err := h.start(ctx, "start", school); err != nil {
		return "", err
	}
	// The socket "http" serves browsers, and "machines" serves the attendance machines.
	for _, socket := range []string{"http", "machines"} {
		if err := ignoreMissing(os.Remove(h.path(socketParent, school, socket))); err != nil {
			return "", err
		}
	}
	// Requests in flight finish during this first backup. The second backup, in copySchool, includes them.
	if _, err := local.BackUp(ctx, h.dataDir(school)); err != nil {
		return "", err
	}

	status, err := local.ReadStatus(ctx, h.dataDir(school))
	if err != nil {
		return "", err
	}
	// A backup contains only committed check-ins. Refuse while the school cannot commit any (Stopping), or while its
	// queue contains waiting or failed check-ins.
	for _, f := range status.Findings {
		if f.Level == health.Stopping || f.Key == "queued" || f.Key == "set_aside" {
			return "", fmt.Errorf("it would lack queued check-ins (%s)", f.Text)
		}
	}
	return h.copySchool(ctx, r, school, copies)
}

// retire stops a school, and sets its files aside. It unregisters the school last, so that the command can be repeated
// after an interruption.
func (h *Host) retire(ctx context.Context, r *remote, school, lastBackup string, hasCopies bool) error {
	if err := h.disable(ctx, school); err != nil {
		return err
	}
	aside, err := h.setAside(school)
	if err != nil {
		return err
	}
	if aside != "" {
		h.print("The data of %s is in %s, with its key.", school, aside)
	}
	if lastBackup != "" {
		h.print("Send the school its last backup: %s", backupIn(aside, lastBackup))
	}
	if hasCopies {
		moved, err := r.setAside(ctx, school, h.stamp())
		if err != nil {
			return err
		}
		h.print("Its copies are in %s.", moved)
	}
	if err := r.dropFromInventory(ctx, school); err != nil {
		return err
	}

	if err := ignoreMissing(os.Remove(h.envPath(school))); err != nil {
		return err
	}
	if err := os.RemoveAll(h.path(schoolsDir, school)); err != nil {
		return err
	}
	h.print("%s is removed.", school)
	return reloadUnits(ctx)
}

// backupIn returns the path of a backup in a data directory.
func backupIn(dataDir, name string) string { return filepath.Join(dataDir, backup.DefaultFolder, name) }

func (h *Host) stamp() string { return h.Clock.Now().UTC().Format(stampLayout) }

func (h *Host) envPath(school string) string { return h.path(envDir, school+".env") }

// setAside moves the data directory of a stopped school to where only root can read it, and returns that path. The
// path is "" if there is no such directory.
func (h *Host) setAside(school string) (string, error) {
	if err := ignoreMissing(os.Remove(h.path(dataLinks, school))); err != nil {
		return "", err
	}
	if err := makeDir(h.path(asideDir), 0o700); err != nil {
		return "", err
	}

	aside := h.path(asideDir, school+"-"+h.stamp())
	err := os.Rename(h.dataDir(school), aside)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return aside, errors.Join(fsync.Dir(filepath.Dir(aside)), fsync.Dir(h.path(dataParent)))
}
