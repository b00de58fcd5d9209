package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/site/health"
)

// This file implements hadir host upgrade, for a machine that runs many schools. Installing a new package changes no
// school, because each school starts through its own link to a copy of the binary. Upgrade switches those links
// gradually, so that a bad version reaches as few schools as possible.

// settleTime is how long a restarted school has to clear a new error before its upgrade counts as failed.
const settleTime = 30 * time.Second

// Upgrade restarts the given schools, or all schools, with the running binary: one school first, and then four at a
// time. Each school is backed up first. After a failure, Upgrade starts no further upgrades, and rolls the failed
// school back to its previous binary. It skips schools that the operator has stopped.
func (h *Host) Upgrade(ctx context.Context, given []string) error {
	schools, err := h.selectSchools(given)
	if err != nil {
		return err
	}
	s, err := h.settings()
	if err != nil {
		return err
	}
	unlock, err := h.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	program, err := h.keepProgram()
	if err != nil {
		return err
	}
	if err := h.configureNginx(ctx, s); err != nil {
		return err
	}
	due, err := h.pendingUpgrades(ctx, schools, program)
	if err != nil {
		return err
	}

	var done atomic.Int32
	step := func(u upgrade) error {
		if err := h.upgradeSchool(ctx, u); err != nil {
			return err
		}
		h.note("%d of %d: %s is upgraded", done.Add(1), len(due), u.school)
		return nil
	}
	// The first school is upgraded alone, as a trial.
	trial := min(1, len(due))
	for _, batch := range [][]upgrade{due[:trial], due[trial:]} {
		if err := untilFailure(batch, step); err != nil {
			return fmt.Errorf("%w; %d of %d schools are upgraded, and the others keep their binary",
				err, done.Load(), len(due))
		}
	}

	h.print("%d schools were upgraded to %s.", len(due), h.Version)
	return h.prunePrograms(program)
}

// untilFailure calls f for several items at a time. After an error, it starts no further calls, and waits for the
// running ones.
func untilFailure[T any](items []T, f func(T) error) error {
	group, cancelled := errgroup.WithContext(context.Background())
	group.SetLimit(parallel)
	for _, item := range items {
		group.Go(func() error {
			if cancelled.Err() != nil {
				return nil //nolint:nilerr // the group has the first error
			}
			return f(item)
		})
	}
	return group.Wait()
}

// upgrade describes the replacement of one school's binary.
type upgrade struct {
	school   string
	from, to string // paths of the previous and the new binary
}

// pendingUpgrades returns an upgrade for each school that is not yet responding with the given binary. It checks the
// processes, because an interrupted upgrade may have changed only the link.
func (h *Host) pendingUpgrades(ctx context.Context, schools []string, program string) ([]upgrade, error) {
	var due []upgrade
	for _, school := range schools {
		active, err := property(ctx, unit(school), "ActiveState")
		if err != nil {
			return nil, err
		}
		if active == "inactive" {
			h.note("%s is stopped, and keeps its binary", school)
			continue
		}

		from, err := h.runningProgram(ctx, school)
		if err != nil {
			return nil, err
		}
		if _, err := h.probe(ctx, school); from != program || err != nil {
			due = append(due, upgrade{school: school, from: from, to: program})
		}
	}
	return due, nil
}

// runningProgram returns the binary of a school's process, or the linked binary if the school is not running.
func (h *Host) runningProgram(ctx context.Context, school string) (string, error) {
	pid, err := property(ctx, unit(school), "MainPID")
	if err != nil {
		return "", err
	}
	if program, err := os.Readlink("/proc/" + pid + "/exe"); err == nil && h.isKept(program) {
		return program, nil
	}
	return h.linked(school)
}

// upgradeSchool backs up a school, and restarts it with the new binary. If the school then fails to answer, or reports
// a new serious health problem (a finding), it is restarted with the previous binary.
func (h *Host) upgradeSchool(ctx context.Context, u upgrade) error {
	// An unresponsive school may need the new binary, which backs up the state when it starts.
	name := "FILE" // stands for the backup's name in the advice below, if no backup is made
	before, err := h.probe(ctx, u.school)
	if err == nil && before.link == "" { // The school answers, and its setup is complete.
		b, err := local.BackUp(ctx, h.dataDir(u.school))
		if err != nil {
			return fmt.Errorf("cannot back up %s: %w", u.school, err)
		}
		name = filepath.Base(b.Path)
	}

	failure := h.restartWith(ctx, u.school, u.to)
	if failure == nil {
		failure = h.await(ctx, settleTime, func(ctx context.Context) error {
			after, err := h.probe(ctx, u.school)
			if err != nil {
				return fmt.Errorf("%s does not answer: %w", u.school, err)
			}
			if err := newSeriousFinding(before.Findings, after.Findings); err != nil {
				return fmt.Errorf("%s reports a new error: %w", u.school, err)
			}
			return nil
		})
	}
	if failure == nil || ctx.Err() != nil {
		return failure
	}
	if err := h.restartWith(ctx, u.school, u.from); err != nil {
		return fmt.Errorf("%w; it is down with its previous binary, too: run %s --backup %s",
			failure, restoreCommand(u.school), backupIn(h.dataDir(u.school), name))
	}
	return fmt.Errorf("%w; it runs its previous binary again", failure)
}

// newSeriousFinding returns, as an error, the first finding in after that is worse than a warning and is not in before.
func newSeriousFinding(before, after []local.Finding) error {
	for _, f := range after {
		isOld := slices.ContainsFunc(before, func(old local.Finding) bool { return old.Key == f.Key })
		if f.Level > health.Warning && !isOld {
			return errors.New(f.Text)
		}
	}
	return nil
}

func (h *Host) restartWith(ctx context.Context, school, program string) error {
	if err := h.link(school, program); err != nil {
		return err
	}
	_, err := h.start(ctx, "restart", school)
	return err
}
