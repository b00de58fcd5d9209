package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/hadir-school/hadir/node/textfile"
)

// This file implements hadir host restore, which rebuilds a host, a machine that runs many schools. It reads the
// remote, the off-site folder with the schools' backups ("copies"). An archive is a remote with a listing of its
// content. Only the host with the highest claim, a numbered file on the remote, may write there. For example, host A
// with claim 1 burns down. The restore on machine B stores claim 2, and starts all schools from A's copies.

// Restore restores each school on a remote from its newest copy, unless the school has data on this machine. A new
// machine becomes a host, with the old host's settings. The failure of one school does not stop the others.
//
// The machine takes the remote over, so the former host stops its schools. That happens only after one school has
// proved to be restorable. The restored schools send nothing until [Host.ConfirmRestore].
//
// With source.School, Restore replaces the data of that school, on the host that owns the remote.
func (h *Host) Restore(ctx context.Context, source Source) error {
	if source.School != "" {
		return h.restoreSchool(ctx, source)
	}
	a, err := h.openSource(ctx, source)
	if err != nil {
		return err
	}
	s, err := h.settingsFor(ctx, a, source)
	if err != nil {
		return err
	}
	unlock, err := h.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	// The command that held the lock may have changed the remote.
	a, err = h.openSource(ctx, source)
	if err != nil {
		return err
	}
	if err := h.becomeOwner(ctx, a, s, source); err != nil {
		return err
	}
	return h.restoreMissing(ctx, a, source)
}

// settingsFor returns the settings for hosting the archive's schools on this machine: its own settings if it is a host,
// and otherwise the old host's. It returns an error if this machine already uses another remote or key.
func (h *Host) settingsFor(ctx context.Context, a *archive, source Source) (Settings, error) {
	former, err := a.readSettings(ctx)
	if err != nil {
		return Settings{}, err
	}
	own, err := textfile.ReadValue(h.path(keyFile))
	if ignoreMissing(err) != nil {
		return Settings{}, err
	}
	current, err := h.settings()
	if err != nil && !errors.Is(err, ErrNoHost) {
		return Settings{}, err
	}
	if own != "" && own != a.key || current.CopyTo != "" && current.CopyTo != a.place {
		return Settings{}, errOtherCopies
	}
	if current.CopyTo != "" {
		return current, nil
	}

	former.CopyTo = a.place
	former.Cert, former.CertKey = cmp.Or(source.Cert, former.Cert), cmp.Or(source.CertKey, former.CertKey)
	return former, h.checkMachine(former)
}

var errOtherCopies = errors.New("this machine is a host with other copies: restore on a new machine")

// becomeOwner makes this machine the host that owns the archive's remote. A replaced host takes the remote back only if
// the operator has named it in source.From, so that a routine command on the wrong machine cannot stop the active host.
func (h *Host) becomeOwner(ctx context.Context, a *archive, s Settings, source Source) error {
	if _, err := h.settings(); errors.Is(err, ErrNoHost) {
		return h.replaceHost(ctx, a, s, source)
	}
	// This machine is a host already. Its data is outdated if another host has a higher claim or later copies.
	err := h.checkInCharge(ctx, a.remote)
	if err == nil && source.From != "" {
		err = h.checkUpToDate(ctx, a)
	}
	if isOutranked(err) && source.From != "" {
		return h.reclaim(ctx, a, s, source, err)
	} else if err != nil {
		return h.stopIfReplaced(ctx, err)
	}

	// This machine has the highest claim. But it may have got that claim from a cloned disk or a copied /etc/hadir,
	// while the original host still runs. So it raises the claim, unless this is a routine restore on a host that has
	// data.
	hasData := slices.ContainsFunc(a.schools, h.hasData)
	if len(a.schools) == 0 || hasData && source.From == "" {
		return nil
	}
	if !hasData {
		if err := h.checkAnyRestorable(ctx, a, source); err != nil {
			return err
		}
	}
	return h.takeOver(ctx, a.remote, s)
}

// replaceHost makes a new machine the host of an archive.
func (h *Host) replaceHost(ctx context.Context, a *archive, s Settings, source Source) error {
	if err := h.checkAnyRestorable(ctx, a, source); err != nil {
		return err
	}
	if err := h.configureNginx(ctx, s); err != nil {
		return err
	}
	if err := h.takeOver(ctx, a.remote, s); err != nil {
		return err
	}
	return h.install(ctx, s, a.key)
}

// checkAnyRestorable returns an error unless at least one school in the archive can be restored.
func (h *Host) checkAnyRestorable(ctx context.Context, a *archive, source Source) error {
	if len(a.schools) == 0 {
		return fmt.Errorf("%s has no backup of a school", a.place)
	}
	var failures error
	for _, school := range a.schools {
		_, err := h.tryFetch(h.newestWithoutMembers(ctx, a, source, school))
		if err == nil {
			return nil
		}
		failures = errors.Join(failures, fmt.Errorf("%s: %w", school, err))
	}
	return fmt.Errorf("no school can be restored, so nothing was changed: %w", failures)
}

// newestWithoutMembers returns a function that fetches a school's newest backup. The function returns an error if the
// school may still run on other hosts; see checkNoMembers.
func (h *Host) newestWithoutMembers(ctx context.Context, a *archive, source Source, school string) fetchFunc {
	source.School = school
	return func(dir string) (download, error) {
		d, err := h.download(ctx, a, school, dir)
		if err != nil {
			return download{}, err
		}
		// If this machine's data is outdated, ignore its flags and its local backups.
		if a.supersedesLocal {
			return d, h.checkNoMembers(ctx, source, d.Env)
		}
		if err := h.checkNoOwnMembers(ctx, source, d.Env); err != nil {
			return download{}, err
		}
		return h.preferLocal(ctx, source, d, dir)
	}
}

// takeOver makes this host the owner of the remote, by publishing a claim that is higher than all others.
func (h *Host) takeOver(ctx context.Context, r *remote, s Settings) error {
	highest, err := r.highestClaim(ctx)
	if err != nil {
		return err
	}
	if err := h.raiseClaim(r, max(highest.term, r.claim.term, firstTerm)+1); err != nil {
		return err
	}

	err = h.publishClaim(ctx, r)
	if err == nil {
		err = r.storeSettings(ctx, s)
	}
	if err == nil || isOutranked(err) {
		return err
	}
	return fmt.Errorf("cannot take over %s: %w: if it is full or read-only, fix that, or restore from a copy of "+
		"the folder: see %s", r.place, err, recoveryPage)
}

// restoreMissing restores the schools that have no data, and starts all schools.
func (h *Host) restoreMissing(ctx context.Context, a *archive, source Source) error {
	program, err := h.keepProgram()
	if err != nil {
		return err
	}
	for _, school := range a.schools {
		if err := h.register(school, program, a.inventory[school]); err != nil {
			return err
		}
	}
	if err := reloadUnits(ctx); err != nil {
		return err
	}

	var hasRestored atomic.Bool
	err = h.eachSchool(ctx, a, func(school string) (string, error) {
		if !h.hasData(school) {
			result, err := h.replaceData(ctx, school, program, h.newestWithoutMembers(ctx, a, source, school))
			hasRestored.CompareAndSwap(false, err == nil)
			return result, err
		}
		if _, err := h.enable(ctx, school, program); err != nil {
			return "", fmt.Errorf("%w; if its data is damaged, run %s", err, restoreCommand(school))
		}
		return "has its data already", nil
	})
	if hasRestored.Load() {
		h.print("%s", confirmAdvice)
	}
	// Of two concurrent restores, the one with the lower claim stops here.
	return errors.Join(err, a.damage, h.stopIfReplaced(ctx, a.checkOwner(ctx)), reloadUnits(ctx))
}

// register registers a school before it is restored, so that List shows it even if the restore fails or is interrupted.
func (h *Host) register(school, program string, p profile) error {
	linked, err := h.linked(school)
	if err != nil || linked != "" {
		return err
	}
	if err := h.applyProfile(school, p); err != nil {
		return err
	}
	if err := h.link(school, program); err != nil {
		return err
	}
	// A recorded copy marks the school as set up, so that missing data counts as a loss, and not as a new school.
	return h.setCopied(school, h.Clock.Now())
}
