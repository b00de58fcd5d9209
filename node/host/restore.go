package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/textfile"
)

// Source names the copies that a restore reads.
type Source struct {
	From    string // a remote of rclone; on a host it defaults to that of the settings
	KeyFile string // with the operator's key; on a host it defaults to its own
	// Cert and CertKey replace those of the former settings on a new machine. They are optional.
	Cert, CertKey string
}

// Restore brings back each school of a remote that has no data on this machine, from its newest copy. A machine that is
// no host yet becomes one, with the former settings. The failure of one school does not stop the others.
//
// The schools act at once: they send their messages, and their copies go to the same remote.
func (h *Host) Restore(ctx context.Context, source Source) error {
	r, key, err := h.openSource(source)
	if err != nil {
		return err
	}
	if err := h.restoreSettings(ctx, r, key, source); err != nil {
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
	copies, err := r.list(ctx)
	if err != nil {
		return err
	}
	for school := range copies {
		if err := h.expect(school, program); err != nil {
			return err
		}
	}

	return h.eachCopied(ctx, r, copies, func(school string, names []string) (string, error) {
		result, err := h.restoreData(ctx, r, school, names)
		if err != nil {
			return "", err
		}
		if _, err := h.enable(ctx, school, program); err != nil {
			return "", err
		}
		return result, nil
	})
}

// expect lists a school that has copies, so that List shows it even if its restore fails or is interrupted.
func (h *Host) expect(school, program string) error {
	linked, err := h.linked(school)
	if err != nil || linked != "" {
		return err
	}
	if err := h.link(school, program); err != nil {
		return err
	}
	return h.setCopied(school, h.Clock.Now())
}

// Check reads the newest copy of each school as Restore would, and changes nothing. It needs no host.
func (h *Host) Check(ctx context.Context, source Source) error {
	r, _, err := h.openSource(source)
	if err != nil {
		return err
	}
	if _, err := r.readSettings(ctx); err != nil {
		return err
	}
	copies, err := r.list(ctx)
	if err != nil {
		return err
	}

	return h.eachCopied(ctx, r, copies, func(school string, names []string) (string, error) {
		dir, err := os.MkdirTemp(h.path("/var/tmp"), "hadir-check-")
		if err != nil {
			return "", err
		}
		c, err := h.download(ctx, r, school, names, dir)
		if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
			return "", err
		}
		if c.skipped > 0 {
			return "", errors.New("it can be restored only " + c.describe())
		}
		return "can be restored, " + c.describe(), nil
	})
}

// openSource returns the remote of a source, and the text of its key.
func (h *Host) openSource(source Source) (remote, string, error) {
	s, err := h.settings()
	if errors.Is(err, ErrNoHost) && (source.From == "" || source.KeyFile == "") {
		return remote{}, "", errors.New("this machine is not a host yet: give the remote and --key-file")
	} else if err != nil && !errors.Is(err, ErrNoHost) {
		return remote{}, "", err
	}
	if source.From == "" {
		source.From = s.CopyTo
	}
	if source.KeyFile == "" {
		source.KeyFile = h.path(keyFile)
	}
	if err := checkRemote(source.From); err != nil {
		return remote{}, "", err
	}

	key, err := textfile.ReadValue(source.KeyFile)
	if err != nil {
		return remote{}, "", fmt.Errorf("--key-file: %w", err)
	}
	r, err := newRemote(source.From, key)
	return r, key, err
}

func (r remote) readSettings(ctx context.Context) (Settings, error) {
	var s Settings
	err := r.readSealed(ctx, hostFile, &s)
	if errors.Is(err, errMissing) {
		return Settings{}, fmt.Errorf("%s has no copies of a host: give the folder of hadir host init", r.place)
	}
	return s, err
}

// restoreSettings makes this machine the host of a remote. It refuses a machine that has another key or remote.
func (h *Host) restoreSettings(ctx context.Context, r remote, key string, source Source) error {
	former, err := r.readSettings(ctx)
	if err != nil {
		return err
	}
	own, err := textfile.ReadValue(h.path(keyFile))
	if ignoreMissing(err) != nil {
		return err
	}
	present, err := h.settings()
	if err != nil && !errors.Is(err, ErrNoHost) {
		return err
	}
	if own != "" && own != key || present.CopyTo != "" && present.CopyTo != r.place {
		return errors.New("this machine is a host with other copies: restore on a new machine")
	}
	if present.CopyTo != "" {
		return nil
	}

	former.CopyTo = r.place
	former.Cert, former.CertKey = cmp.Or(source.Cert, former.Cert), cmp.Or(source.CertKey, former.CertKey)
	if err := h.checkMachine(former); err != nil {
		return err
	}
	return h.install(ctx, former, key)
}

// eachCopied calls f for each school with the names of its files, several at a time, and prints the results.
func (h *Host) eachCopied(
	ctx context.Context, r remote, copies map[string][]string, f func(school string, names []string) (string, error),
) error {
	if len(copies) == 0 {
		return fmt.Errorf("%s has no backup of a school", r.place)
	}

	var mu sync.Mutex
	var failed []string
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, school := range slices.Sorted(maps.Keys(copies)) {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			h.note("%d of %d: %s", i+1, len(copies), school)
			result, err := f(school, copies[school])
			if err != nil {
				result = "failed: " + err.Error()
				mu.Lock()
				failed = append(failed, school)
				mu.Unlock()
			}
			h.print("%s\t%s", school, result)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if len(failed) > 0 {
		slices.Sort(failed)
		return fmt.Errorf("failed for %s: mend that, and repeat the command", strings.Join(failed, ", "))
	}
	return nil
}

// restoreData prepares the data directory of a school as the setup's restore does, unless the school has data. It
// returns what it has done. The directory gets its name when it is complete.
func (h *Host) restoreData(ctx context.Context, r remote, school string, names []string) (string, error) {
	isEmpty, err := choices.NeedsSetup(h.dataDir(school))
	if err != nil {
		return "", err
	}
	if !isEmpty {
		return "has its data already", nil
	}

	next := h.path(dataParent, "."+school+".new")
	if err := os.RemoveAll(next); err != nil {
		return "", err
	}
	if err := makeDir(next, 0o700); err != nil {
		return "", err
	}
	defer os.RemoveAll(next) //nolint:errcheck // it is gone after a success, and the next run removes it
	c, err := h.download(ctx, r, school, names, next)
	if err != nil {
		return "", err
	}
	founding := &choices.Founding{Restore: true, Confirm: !c.IsCopy, TimeZone: "UTC"}
	if err := choices.Create(next, choices.Choices{Founding: founding}, c.Key); err != nil {
		return "", err
	}
	if _, err := os.Stat(h.envPath(school)); err != nil && c.Env != "" {
		if err := fsync.WriteFile(h.envPath(school), []byte(c.Env)); err != nil {
			return "", err
		}
	}

	// A school that has lost only its data still runs, and offers its setup.
	if err := systemctl(ctx, "stop", unit(school)); err != nil {
		return "", err
	}
	if _, err := h.setAside(school); err != nil {
		return "", err
	}
	if err := os.Rename(next, h.dataDir(school)); err != nil {
		return "", err
	}
	return "is restored, " + c.describe(), fsync.Dir(h.path(dataParent))
}
