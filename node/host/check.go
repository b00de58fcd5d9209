package host

import (
	"context"
	"errors"
	"fmt"
	"os"
)

// This file implements a restore drill for a host, a machine that runs many schools. It downloads and verifies each
// school's newest copy, which is a backup in the off-site storage, and then deletes the download. The operator thus
// learns of a damaged backup or a wrong key before the machine is lost.

// Check verifies the backups that Restore would use, and changes nothing. It also runs on a machine that is not a host.
// It returns an error if a school has completed its setup and its newest copy is missing or damaged.
func (h *Host) Check(ctx context.Context, source Source) error {
	if source.School != "" {
		return h.checkSchool(ctx, source)
	}
	a, err := h.openSource(ctx, source)
	if err != nil {
		return err
	}
	if _, err := a.readSettings(ctx); err != nil {
		return err
	}

	err = h.eachSchool(ctx, a, func(school string) (string, error) {
		return h.check(func(dir string) (download, error) { return h.download(ctx, a, school, dir) })
	})
	// a.damage is set if the off-site list of schools is unreadable.
	return errors.Join(err, a.damage)
}

// checkSchool verifies one backup of source.School: the backup that source.Backup names, or else the newest copy.
func (h *Host) checkSchool(ctx context.Context, source Source) error {
	names, err := checkNames([]string{source.School})
	if err != nil {
		return err
	}
	source.School = names[0]

	result, err := h.check(func(dir string) (download, error) { return h.fetchChosen(ctx, source, dir) })
	if err != nil {
		return fmt.Errorf("%s: %w", source.School, err)
	}
	h.print("%s\t%s", source.School, result)
	return nil
}

// check verifies the backup that fetch downloads, and describes it. It returns an error if a newer copy is damaged.
func (h *Host) check(fetch fetchFunc) (string, error) {
	d, err := h.tryFetch(fetch)
	if err != nil {
		return "", err
	}
	if d.skipped > 0 {
		return "", errors.New("it can be restored only " + d.describe())
	}
	return "can be restored, " + d.describe(), nil
}

// tryFetch fetches a backup into a temporary directory, and deletes it.
func (h *Host) tryFetch(fetch fetchFunc) (download, error) {
	dir, err := os.MkdirTemp(h.path("/var/tmp"), "hadir-check-")
	if err != nil {
		return download{}, err
	}
	d, err := fetch(dir)
	return d, errors.Join(err, os.RemoveAll(dir))
}
