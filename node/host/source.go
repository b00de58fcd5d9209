package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/node/textfile"
)

// A restore, and a check of the backups, begin by listing the remote: the off-site folder to which a host (a machine
// that runs many schools) uploads its schools' backups. An uploaded backup is called a copy. This file opens the
// remote, and determines which schools should be restorable from it.

// Source specifies the off-site backups that a restore reads.
type Source struct {
	From    string // an rclone remote; on a host, it defaults to the configured remote
	KeyFile string // contains the operator's key; on a host, it defaults to the host's own key file
	// Cert and CertKey override the old host's certificate paths on a new machine. They are optional.
	Cert, CertKey string
	// School limits the command to one school. Backup then selects a copy by its name, or a local file by its path.
	School, Backup string
	// MembersGone confirms that a school that ran on three hosts no longer runs on the other hosts. The restore still
	// fails if one of those members answers.
	MembersGone bool
}

// archive is a remote together with a listing of its content, taken at the start of a command.
type archive struct {
	*remote
	key             string              // the operator's key
	copies          map[string][]string // the names of each school's files
	inventory       inventory           // the stored list of schools; empty if hadir 0.5.0 wrote the remote
	damage          error               // why the inventory is unusable, or nil
	schools         []string            // schools that have copies or should have some; sorted
	supersedesLocal bool                // this machine's data and settings are outdated; see reclaim
}

// openSource lists the remote of a source. It changes nothing.
func (h *Host) openSource(ctx context.Context, source Source) (*archive, error) {
	s, err := h.settings()
	if errors.Is(err, ErrNoHost) && (source.From == "" || source.KeyFile == "") {
		return nil, errors.New("this machine is not a host yet: give the remote and --key-file")
	} else if err != nil && !errors.Is(err, ErrNoHost) {
		return nil, err
	}
	place := cmp.Or(source.From, s.CopyTo)
	if err := checkRemote(place); err != nil {
		return nil, err
	}
	key, err := textfile.ReadValue(cmp.Or(source.KeyFile, h.path(keyFile)))
	if err != nil {
		return nil, fmt.Errorf("--key-file: %w", err)
	}
	r, err := h.newRemote(place, key)
	if err != nil {
		return nil, err
	}

	a := &archive{remote: r, key: key, inventory: make(inventory)}
	if err := a.readContent(ctx); err != nil {
		return nil, err
	}
	if place != s.CopyTo {
		return a, nil
	}

	// The host itself also knows the schools that were set up after its last copy.
	own, err := h.schools()
	if err != nil {
		return nil, err
	}
	for _, school := range own {
		if h.hasData(school) {
			a.addSchool(school)
		}
	}
	return a, nil
}

// readContent lists the copies and reads the inventory. The schools are those that have files, and those that the
// inventory lists as set up.
func (a *archive) readContent(ctx context.Context) (err error) {
	a.copies, err = a.list(ctx)
	if err != nil {
		return err
	}
	err = a.readSealed(ctx, inventoryFile, &a.inventory)
	if errors.Is(err, errSealed) {
		a.damage = fmt.Errorf("schools or their settings may be missing: %w", err)
	} else if err != nil && !errors.Is(err, errMissing) {
		return err
	}

	for school := range a.copies {
		a.addSchool(school)
	}
	for school, p := range a.inventory {
		if p.IsFounded {
			a.addSchool(school)
		}
	}
	return nil
}

func (a *archive) addSchool(school string) {
	if i, found := slices.BinarySearch(a.schools, school); !found {
		a.schools = slices.Insert(a.schools, i, school)
	}
}

// eachSchool calls f for each school of an archive, several at a time, and prints the results.
func (h *Host) eachSchool(ctx context.Context, a *archive, f func(school string) (string, error)) error {
	for _, school := range slices.Sorted(maps.Keys(a.inventory)) {
		if !slices.Contains(a.schools, school) && !h.hasData(school) {
			h.print("%s\thas no copy: it was waiting for its setup, and needs hadir host add on a new host", school)
		}
	}
	if len(a.schools) == 0 {
		return fmt.Errorf("%s has no backup of a school", a.place)
	}

	var mu sync.Mutex
	var failed []string
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, school := range a.schools {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			h.note("%d of %d: %s", i+1, len(a.schools), school)
			result, err := f(school)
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
		return fmt.Errorf("failed for %s: fix that, and repeat the command", strings.Join(failed, ", "))
	}
	return nil
}
