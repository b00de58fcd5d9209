package host

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/textfile"
)

// This file implements hadir host init, which prepares a machine to run many schools: a host. It configures nginx,
// creates the operator's key, and starts the hourly upload of backups ("copies") to the remote, an off-site folder. The
// host stores a claim in that folder, so that no second host writes to it.

const copyTimer = "hadir-copy.timer"

// Init makes this machine a host, or changes its settings. Running schools restart if the domain or the operator has
// changed. It checks the settings, the certificate and the remote before it changes anything on this machine.
//
// Init refuses the remote of another host. A host is replaced once another machine has restored its schools. If it then
// gets a new remote, it starts its schools again.
func (h *Host) Init(ctx context.Context, s Settings) error {
	s = s.withDefaults()
	if err := h.checkMachine(s); err != nil {
		return err
	}

	// Check that the remote is free and writable, with the existing operator's key or a new one.
	key, err := textfile.ReadValues(h.path(keyFile))
	if errors.Is(err, fs.ErrNotExist) {
		key, err = transport.GenerateKey(rand.Reader)
	}
	if err != nil {
		return err
	}
	r, err := h.newRemote(s.CopyTo, key)
	if err != nil {
		return err
	}
	if err := h.checkAvailable(ctx, r); err != nil {
		return err
	}
	if err := r.storeSettings(ctx, s); err != nil {
		return err
	}

	// Configure this machine.
	if err := h.configureNginx(ctx, s); err != nil {
		return err
	}
	if err := h.install(ctx, s, key); err != nil {
		return err
	}
	if err := h.resume(ctx); err != nil {
		return err
	}
	// withRemote publishes the claim, so it must run after install has stored the key. Otherwise, an interrupted Init
	// would be repeated with a new key, which could not read the claim.
	err = h.withRemote(ctx, func(r *remote, _ map[string][]string) error { return h.updateInventory(ctx, r) })
	if err != nil {
		return err
	}

	h.print("This machine hosts *.%s. Add a school with: sudo hadir host add NAME", s.Domain)
	h.print("Keep a copy of %s on another computer, and not in %s. A restore needs it.", keyFile, s.CopyTo)
	if s.Heartbeat == "" {
		h.print("Without --heartbeat, you get no alarm when the copies or this machine fail.")
	}
	return nil
}

// checkAvailable returns nil if this host owns a remote, or if no host does.
func (h *Host) checkAvailable(ctx context.Context, r *remote) error {
	if former, err := h.settings(); err == nil && former.CopyTo == r.place {
		return h.stopIfReplaced(ctx, h.checkInCharge(ctx, r))
	}
	highest, err := r.highestClaim(ctx)
	if err != nil {
		return err
	}
	// The remote is new to this host, so any claim on it other than this host's own belongs to another host.
	if highest.isAbove(r.claim) || highest.id != "" && highest.id != r.claim.id {
		return r.refuseAsForeign()
	}
	return nil
}

// checkMachine returns an error unless this machine has all that the settings need.
func (h *Host) checkMachine(s Settings) error {
	if err := s.validate(); err != nil {
		return err
	}
	if err := h.checkCertificate(s); err != nil {
		return err
	}
	if _, err := os.Stat(h.path(templateDir)); err != nil {
		return fmt.Errorf("cannot find the files of the package: %w: install hadir from its .deb file", err)
	}
	return h.checkDisk()
}

// install writes the host's files, and starts the timer for the copies. It writes the settings last, so that a run
// after an interruption still sees which settings have changed.
func (h *Host) install(ctx context.Context, s Settings, key string) error {
	if err := h.disableSingleServer(ctx); err != nil {
		return err
	}

	if err := makeDir(h.path(envDir), 0o700); err != nil {
		return err
	}
	if err := fsync.WriteFile(h.path(envFile), []byte(s.env())); err != nil {
		return err
	}
	if _, err := os.Stat(h.path(keyFile)); err != nil {
		if err := fsync.WriteFile(h.path(keyFile), []byte(key+"\n")); err != nil {
			return err
		}
	}
	if err := systemctl(ctx, "enable", "--now", copyTimer); err != nil {
		return err
	}

	if err := h.applyToSchools(ctx, s); err != nil {
		return err
	}

	raw, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return fsync.WriteFile(h.path(settingsFile), raw)
}

// applyToSchools restarts the running schools if the new settings change their environment. If the remote has changed,
// it also records that the new remote has no copies yet.
func (h *Host) applyToSchools(ctx context.Context, s Settings) error {
	former, _ := h.settings() // Settings that cannot be read count as changed.
	schools, err := h.schools()
	if err != nil {
		return err
	}

	for _, school := range schools {
		if former.CopyTo == s.CopyTo || !h.isFounded(school) {
			continue
		}
		if err := h.setCopied(school, time.Time{}); err != nil {
			return err
		}
	}
	if former.env() == s.env() {
		return nil
	}
	return systemctl(ctx, "try-restart", unit("*"))
}

// disableSingleServer disables hadir.service, the package's service for a single school, unless that is set up. It
// would otherwise serve its setup pages on a public port of the host.
func (h *Host) disableSingleServer(ctx context.Context) error {
	isUnused, err := choices.NeedsSetup(filepath.Join(h.Root, choices.PackageDir))
	if err != nil || !isUnused {
		return err
	}
	return systemctl(ctx, "disable", "--now", "hadir.service")
}
