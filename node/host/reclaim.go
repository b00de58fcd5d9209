package host

import (
	"context"
	"fmt"
	"os"
	"slices"
)

// checkUpToDate returns an errReplaced if an archive has a copy that is later than this machine's state. That reveals a
// machine which has started from a snapshot of the owner's disk.
func (h *Host) checkUpToDate(ctx context.Context, a *archive) error {
	now := h.Clock.Now()
	for _, school := range a.schools {
		copies := newestFirst(a.copies[school], "", now)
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
		hasChangedRemote := copied.IsZero() && isFile(h.path(schoolsDir, school, copiedFile))
		if !hasChangedRemote && s.Copied.After(copied) && s.Copied.Before(now) {
			return fmt.Errorf("%w: %s has a later copy of %s than this machine has made", errReplaced, a.place, school)
		}
	}
	return nil
}

// reclaim makes a replaced host the owner again, and discards its stale schools. The host counts as replaced until the
// last step, so a repeated command continues here.
func (h *Host) reclaim(ctx context.Context, a *archive, s Settings, source Source, reason error) error {
	a.isAhead = true
	if err := h.checkAnyRestorable(ctx, a, source); err != nil {
		return err
	}
	if err := h.standDown(ctx, reason); err != nil {
		return err
	}
	if err := h.takeOver(ctx, a.remote, s); err != nil {
		return err
	}

	own, err := h.schools()
	if err != nil {
		return err
	}
	for _, school := range own {
		_, isListed := a.inventory[school]
		if isListed && h.hasData(school) && len(complete(a.copies[school])) == 0 {
			continue // This machine has its only data.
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

// discard sets the data of a stopped school aside, deletes its settings, and removes it from the list.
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
