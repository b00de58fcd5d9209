package host

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

const (
	// replacedFile contains the reason why this host has stopped its schools. No school starts while it exists.
	replacedFile = "/etc/hadir/replaced"
	// guardTime bounds the delay of the schools at boot while the remote is unreachable.
	guardTime = 15 * time.Second
)

// replacedError is an errReplaced with the reason that replacedFile contains.
type replacedError string

func (e replacedError) Error() string { return string(e) }

func (replacedError) Unwrap() error { return errReplaced }

// Guard stops the schools and returns the reason if another host has replaced this one. Any other error leaves the
// schools alone. It takes no lock, because systemd runs it before the first school, also during a restore.
func (h *Host) Guard(ctx context.Context) error {
	s, err := h.settings()
	if err != nil {
		return err
	}
	r, err := h.remote(s)
	if err != nil {
		return err
	}

	asking, cancel := context.WithTimeout(ctx, guardTime)
	defer cancel()
	outcome := retry(asking, h.Clock, func() error { return h.checkInCharge(asking, r) })
	own, err := h.ownClaim()
	if err != nil {
		return err
	}
	if own != r.claim { // A restore on this machine has raised the claim meanwhile.
		return nil
	}
	return h.stopIfReplaced(ctx, outcome)
}

// checkNotReplaced returns an errReplaced if this host has found out earlier that it was replaced.
func (h *Host) checkNotReplaced() error {
	reason, err := os.ReadFile(h.path(replacedFile))
	if err != nil {
		return ignoreMissing(err)
	}
	return replacedError(reason)
}

// checkInCharge returns nil if this host owns a remote. A replaced host stays so even if the remote loses its claims.
func (h *Host) checkInCharge(ctx context.Context, r *remote) error {
	if err := h.checkNotReplaced(); err != nil {
		return err
	}
	return r.checkOwner(ctx)
}

// stopIfReplaced stops the schools if the outcome of a command is errReplaced. It returns that outcome.
func (h *Host) stopIfReplaced(ctx context.Context, outcome error) error {
	if !errors.Is(outcome, errReplaced) {
		return outcome
	}
	if err := h.standDown(context.WithoutCancel(ctx), outcome); err != nil {
		return fmt.Errorf("%w; cannot stop its schools: %w", outcome, err)
	}
	return fmt.Errorf("%w; %s", outcome, replacedAdvice)
}

const replacedAdvice = "the schools here are stopped, and keep their data: switch this machine off, " +
	"or see " + recoveryPage

// standDown stores a reason, and stops and disables all schools. It also stops them if the disk is full.
func (h *Host) standDown(ctx context.Context, reason error) error {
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
