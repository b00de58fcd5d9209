package host

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"reflect"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/node/choices"
)

// Backups alone are not enough to rebuild a lost machine that ran many schools. The operator also needs each school's
// flags (NAME.env) and systemd overrides, and must learn of a school whose backups are missing. This file keeps that
// information on the remote, the off-site folder that also has the backups ("copies").

const inventoryFile = "schools" + sealedSuffix

// dropInParents are the directories in which systemctl edit and systemctl set-property store the changes to a unit.
var dropInParents = []string{"/etc/systemd/system", "/etc/systemd/system.control"}

// inventory lists a host's schools by name, and is stored on the remote. With it, a restore can recreate each school's
// settings, and can report a school whose copies are missing.
type inventory map[string]profile

// profile is what a host knows about a school, apart from its data.
type profile struct {
	IsFounded bool              `json:"is_founded,omitempty"` // its setup is complete, so it must have a copy
	Env       string            `json:"env,omitempty"`        // the content of NAME.env
	DropIns   map[string]string `json:"drop_ins,omitempty"`   // the content of its unit's drop-in files, by path
}

// updateInventory stores this host's schools, and the schools that are being added, in the remote's inventory. A
// founded school (its setup is complete) stays in the inventory until dropFromInventory, even if this machine loses all
// of its files.
func (h *Host) updateInventory(ctx context.Context, r *remote, added ...string) error {
	own, err := h.inventory(added...)
	if err != nil {
		return err
	}
	return r.changeInventory(ctx, func(all inventory) {
		maps.DeleteFunc(all, func(_ string, p profile) bool { return !p.IsFounded })
		all.merge(own)
	})
}

func (r *remote) dropFromInventory(ctx context.Context, school string) error {
	return r.changeInventory(ctx, func(all inventory) { delete(all, school) })
}

// changeInventory applies a change, and writes the result if it differs. It replaces a damaged inventory.
func (r *remote) changeInventory(ctx context.Context, change func(inventory)) error {
	var stored inventory
	if err := r.readSealed(ctx, inventoryFile, &stored); err != nil && !isUnusable(err) {
		return err
	}
	next := make(inventory)
	maps.Copy(next, stored)
	change(next)
	if reflect.DeepEqual(next, stored) {
		return nil
	}
	return r.writeSealed(ctx, inventoryFile, next)
}

// merge adds newer profiles. A founded school stays founded.
func (all inventory) merge(newer inventory) {
	for school, p := range newer {
		p.IsFounded = p.IsFounded || all[school].IsFounded
		all[school] = p
	}
}

// inventory returns the profiles of this machine's schools, and of the schools that are being added.
func (h *Host) inventory(added ...string) (inventory, error) {
	schools, err := h.schools()
	if err != nil {
		return nil, err
	}
	all := make(inventory)
	for _, school := range append(schools, added...) {
		all[school], err = h.readProfile(school)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (h *Host) readProfile(school string) (profile, error) {
	env, err := os.ReadFile(h.envPath(school))
	if ignoreMissing(err) != nil {
		return profile{}, err
	}
	p := profile{IsFounded: h.isFounded(school), Env: string(env)}

	for _, parent := range dropInParents {
		dir := filepath.Join(parent, unit(school)+".d")
		files, err := filepath.Glob(h.path(dir, "*.conf"))
		if err != nil {
			return profile{}, err
		}
		for _, file := range files {
			content, err := os.ReadFile(file)
			if err != nil {
				return profile{}, err
			}
			if p.DropIns == nil {
				p.DropIns = make(map[string]string)
			}
			p.DropIns[filepath.Join(dir, filepath.Base(file))] = string(content)
		}
	}
	return p, nil
}

// hasData reports whether a school has data on this machine. An unreadable directory counts as data.
func (h *Host) hasData(school string) bool {
	isEmpty, err := choices.NeedsSetup(h.dataDir(school))
	return err != nil || !isEmpty
}

// applyProfile writes the files of a profile that this machine lacks.
func (h *Host) applyProfile(school string, p profile) error {
	for path, content := range p.DropIns {
		if _, err := os.Stat(h.path(path)); err == nil {
			continue
		}
		if err := writePublic(h.path(path), []byte(content)); err != nil {
			return err
		}
	}
	if _, err := os.Stat(h.envPath(school)); err == nil || p.Env == "" {
		return nil
	}
	return fsync.WriteFile(h.envPath(school), []byte(p.Env))
}
