package host

import (
	"context"
	"fmt"
	"os"
	"slices"
)

// A host is a machine that runs many schools. It uploads their backups ("copies") to the remote, an off-site folder.
// Only one host owns that folder, which it proves with a file called its claim.
//
// This file handles a restore on a host whose data is outdated. For example, host B replaced host A, ran for a week,
// and failed. The operator goes back to A, which must discard its week-old schools and restore them from B's copies.

// checkUpToDate returns an error that wraps errReplaced if the remote has a later copy of a school than this machine
// has uploaded. That happens if the machine was started from an old snapshot of the owner's disk. It then has the
// owner's claim, but outdated data.
func (h *Host) checkUpToDate(ctx context.Context, a *archive) error {
	now := h.Clock.Now()
	for _, school := range a.schools {
		copies := newestFirst(a.copies[school], "", now)
		// A school is suspect only if it has data here, and its newest copy is not among its local backups.
		if len(copies) == 0 || !h.hasData(school) || isFile(backupIn(h.dataDir(school), copies[0].Name)) {
			continue
		}
		var s secrets
		err := a.readSealed(ctx, schoolFile(school, copies[0].Name+sealedSuffix), &s)
		if err != nil && !isUnusable(err) {
			return err
		}
		copied, err := h.copied(school)
		if err != nil {
			return err
		}
		// Compare the upload time in the copy with this machine's last upload. That proves nothing if the operator has
		// just switched to this remote, or if the copy's time lies in the future.
		hasChangedRemote := copied.IsZero() && isFile(h.path(schoolsDir, school, copiedFile))
		if !hasChangedRemote && s.Copied.After(copied) && s.Copied.Before(now) {
			return fmt.Errorf("%w: %s has a later copy of %s than this machine has made", errReplaced, a.place, school)
		}
	}
	return nil
}

// reclaim makes a replaced host the owner of the remote again, and discards its outdated schools. The host stays marked
// as replaced until the last step, so a command that is repeated after an interruption calls reclaim again.
func (h *Host) reclaim(ctx context.Context, a *archive, s Settings, source Source, reason error) error {
	a.supersedesLocal = true
	if err := h.checkAnyRestorable(ctx, a, source); err != nil {
		return err
	}
	if err := h.markReplaced(ctx, reason); err != nil {
		return err
	}
	if err := h.takeOver(ctx, a.remote, s); err != nil {
		return err
	}

	// Discard the local schools, so that the restore fetches them again. The inventory is the remote's list of schools.
	own, err := h.schools()
	if err != nil {
		return err
	}
	for _, school := range own {
		_, isListed := a.inventory[school]
		if isListed && h.hasData(school) && len(complete(a.copies[school])) == 0 {
			continue // The school's only data is on this machine.
		}
		if err := h.discard(school); err != nil {
			return err
		}
		if !isListed && len(a.copies[school]) == 0 {
			a.schools = slices.DeleteFunc(a.schools, func(name string) bool { return name == school })
			h.print("%s\tis removed, because %s does not list it", school, a.place)
		}
	}
	return os.Remove(h.path(replacedFile))
}

// discard moves the data of a stopped school to asideDir, deletes its settings, and unregisters it.
func (h *Host) discard(school string) error {
	p, err := h.readProfile(school)
	if err != nil {
		return err
	}
	if _, err := h.setFormerAside(school); err != nil {
		return err
	}
	for path := range p.DropIns {
		if err := os.Remove(h.path(path)); err != nil {
			return err
		}
	}
	if err := ignoreMissing(os.Remove(h.envPath(school))); err != nil {
		return err
	}
	return os.RemoveAll(h.path(schoolsDir, school))
}
