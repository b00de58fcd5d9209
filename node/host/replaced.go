package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

// A host is a machine that runs many schools. It is replaced when another machine restores its schools, and takes over
// the remote, the off-site folder with their backups, by storing a higher claim there. If the old host still runs, or
// boots again, each school would run twice. The old host therefore stops its schools as soon as it notices, and records
// that in replacedFile.

const (
	// replacedFile contains the reason why this host has stopped its schools. No school starts while it exists.
	replacedFile = "/etc/hadir/replaced"
	// guardTime bounds the delay of the schools at boot while the remote is unreachable.
	guardTime = 15 * time.Second
)

// replacedError wraps errReplaced. Its text is the content of replacedFile.
type replacedError string

func (e replacedError) Error() string { return string(e) }

func (replacedError) Unwrap() error { return errReplaced }

// Guard checks whether another host has replaced this one. If so, it stops the schools and returns the reason. After
// any other error, the schools keep running.
//
// systemd runs Guard before it starts the first school. Guard takes no lock, because that start may be part of a
// restore, which holds the lock.
func (h *Host) Guard(ctx context.Context) error {
	s, err := h.settings()
	if err != nil {
		return err
	}
	r, err := h.remote(s)
	if err != nil {
		return err
	}

	bounded, cancel := context.WithTimeout(ctx, guardTime)
	defer cancel()
	outcome := retry(bounded, h.Clock, func() error { return h.checkInCharge(bounded, r) })
	own, err := h.ownClaim()
	if err != nil {
		return err
	}
	if own != r.claim { // A restore on this machine has raised the claim meanwhile.
		return nil
	}
	return h.stopIfReplaced(ctx, outcome)
}

// checkNotReplaced returns an error that wraps errReplaced if this host is marked as replaced. It does not contact the
// remote.
func (h *Host) checkNotReplaced() error {
	reason, err := os.ReadFile(h.path(replacedFile))
	if err != nil {
		return ignoreMissing(err)
	}
	return replacedError(reason)
}

// checkInCharge returns nil if this host owns the remote. A host that is marked as replaced never does, even if the
// higher claim has disappeared from the remote.
func (h *Host) checkInCharge(ctx context.Context, r *remote) error {
	if err := h.checkNotReplaced(); err != nil {
		return err
	}
	return r.checkOwner(ctx)
}

// stopIfReplaced stops the schools if outcome, the result of a command, wraps errReplaced. It returns outcome, with
// advice for the operator in that case.
func (h *Host) stopIfReplaced(ctx context.Context, outcome error) error {
	if !errors.Is(outcome, errReplaced) {
		return outcome
	}
	if err := h.markReplaced(context.WithoutCancel(ctx), outcome); err != nil {
		return fmt.Errorf("%w; cannot stop its schools: %w", outcome, err)
	}
	return fmt.Errorf("%w; %s", outcome, replacedAdvice)
}

const replacedAdvice = "the schools here are stopped, and keep their data: switch this machine off, " +
	"or see " + recoveryPage

// markReplaced writes the reason to replacedFile, and stops and disables all schools. It stops them even if the write
// fails, for example on a full disk.
func (h *Host) markReplaced(ctx context.Context, reason error) error {
	failure := fsync.WriteFile(h.path(replacedFile), []byte(reason.Error()))
	schools, err := h.schools()
	if err != nil {
		return errors.Join(failure, err)
	}
	for _, school := range schools {
		failure = errors.Join(failure, h.disable(ctx, school))
	}
	return failure
}

// resume starts the schools of a replaced host with the data that they have. It does nothing on any other host.
func (h *Host) resume(ctx context.Context) error {
	if err := h.checkNotReplaced(); !errors.Is(err, errReplaced) {
		return err
	}
	schools, err := h.schools()
	if err != nil {
		return err
	}
	for _, school := range schools {
		if err := systemctl(ctx, "enable", "--no-reload", unit(school)); err != nil {
			return err
		}
	}
	if err := os.Remove(h.path(replacedFile)); err != nil {
		return err
	}

	failure := reloadUnits(ctx)
	for _, school := range schools {
		_, err := h.start(ctx, "start", school)
		failure = errors.Join(failure, err)
	}
	return failure
}
