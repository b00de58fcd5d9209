package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/hadir-school/hadir/node/choices"
)

// This file implements hadir host add. A host is one machine that runs many schools, each as a systemd service. For
// example, "hadir host add smp1" starts the school smp1.DOMAIN, and prints the link at which its administrator sets it
// up. The remote is the off-site storage to which the host uploads the schools' backups.

// Add starts new schools, and prints each school's name and setup link. For an existing school, it prints the link
// again, or the school's address if the setup is complete. It runs all checks before it starts a school, and
// unregisters a new school that fails to start.
func (h *Host) Add(ctx context.Context, given []string) error {
	names, err := checkNames(given)
	if err != nil {
		return err
	}
	s, err := h.settings()
	if err != nil {
		return err
	}
	// A host whose schools were restored on another machine takes no new schools.
	if err := h.checkNotReplaced(); err != nil {
		return err
	}
	known, err := h.schools()
	if err != nil {
		return err
	}
	// Check the new schools. A school that has lost its data must not start again as an empty school.
	added := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(known, name) })
	for _, name := range names {
		if isLost, err := h.isLost(name); err != nil {
			return err
		} else if isLost {
			return fmt.Errorf("the data of %s is gone: run hadir host restore, or hadir host remove %s", name, name)
		}
	}
	if err := h.admit(ctx, s, added); err != nil {
		return err
	}
	// Start each school with a copy of the running binary.
	program, err := h.keepProgram()
	if err != nil {
		return err
	}

	for i, name := range names {
		if len(names) > 1 {
			h.note("%d of %d: %s", i+1, len(names), name)
		}
		found, err := h.enable(ctx, name, program)
		if err != nil && slices.Contains(added, name) {
			return errors.Join(err, h.undoAdd(context.WithoutCancel(ctx), name))
		} else if err != nil {
			return err
		}

		if found.link == "" {
			h.print("%s\t%s\tis set up already", name, s.url(name))
		} else {
			h.print("%s\t%s", name, found.link)
		}
	}
	return reloadUnits(ctx)
}

// admit adds new schools to the list of schools on the remote, or returns an error if this machine may not take them.
func (h *Host) admit(ctx context.Context, s Settings, names []string) error {
	if len(names) == 0 {
		return nil
	}
	if err := h.checkCertificate(s); err != nil {
		return err
	}
	if err := h.checkDisk(); err != nil {
		return err
	}

	return h.withRemote(ctx, func(r *remote, copies map[string][]string) error {
		for _, name := range names {
			// A new school's backups would displace the backups of a lost school with the same name.
			if len(copies[name]) > 0 {
				return fmt.Errorf("%s has backups of a school %s: run hadir host restore, or hadir host remove %s",
					s.CopyTo, name, name)
			}
		}
		return h.updateInventory(ctx, r, names...)
	})
}

// enable starts a school now and at each boot. If no binary is selected for the school yet, it selects program.
func (h *Host) enable(ctx context.Context, school, program string) (state, error) {
	linked, err := h.linked(school)
	if err != nil {
		return state{}, err
	}
	if linked == "" {
		if err := h.link(school, program); err != nil {
			return state{}, err
		}
	}

	// A reload costs more with each school, so each command reloads once, at its end.
	if err := systemctl(ctx, "enable", "--no-reload", unit(school)); err != nil {
		return state{}, err
	}
	return h.start(ctx, "start", school)
}

// undoAdd stops and unregisters a new school. It moves the data directory to the folder of removed schools, unless a
// node has stored data there.
func (h *Host) undoAdd(ctx context.Context, school string) error {
	if err := h.disable(ctx, school); err != nil {
		return err
	}
	isEmpty, err := choices.NeedsSetup(h.dataDir(school))
	if err != nil {
		return err
	}
	if isEmpty {
		if _, err := h.setAside(school); err != nil {
			return err
		}
	}
	return os.RemoveAll(h.path(schoolsDir, school))
}

func (h *Host) disable(ctx context.Context, school string) error {
	return systemctl(ctx, "disable", "--no-reload", "--now", unit(school))
}
