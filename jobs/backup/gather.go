package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// A node with a Config.Dir may also have backups in its data directory: those from before Dir was set, and the one from
// before an upgrade. This file moves them to Dir, so that they are listed, and outlive the data directory.

// gather moves the backups in the data directory to Config.Dir, if that is the present folder. It only logs a failure,
// because the files stay, and the next backup tries again.
func (k *Keeper) gather(ctx context.Context) {
	if k.cfg.Dir == "" {
		return
	}
	f, err := k.folder(ctx)
	if err == nil && f.dir == k.cfg.Dir {
		err = f.besideData(k.cfg.DataDir).moveAll(f.dir)
	}
	if err != nil && ctx.Err() == nil {
		k.cfg.Log.Warn("cannot move the backups out of the data directory", "error", err)
	}
}

// moveAll moves the backups of all owners to another directory. Files from before a restore have another owner.
func (f folder) moveAll(to string) error {
	here, err := os.Stat(f.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if there, err := os.Stat(to); err != nil || os.SameFile(here, there) {
		return err
	}

	entries, err := os.ReadDir(f.dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		f.owner = ownerOf(e.Name())
		if err := f.move(e.Name(), to); err != nil && !errors.Is(err, ErrNoFile) {
			return err
		}
	}
	return nil
}

// move copies a backup to another directory, and deletes the original once the copy has been read back.
func (f folder) move(name, to string) error {
	in, _, err := f.open(name)
	if err != nil {
		return err
	}

	original := sha256.New()
	fill := func(w io.Writer) error {
		_, err := io.Copy(w, io.TeeReader(in, original))
		return err
	}
	check := func(r io.Reader) error {
		copied := sha256.New()
		if _, err := io.Copy(copied, r); err != nil {
			return err
		}
		if !bytes.Equal(copied.Sum(nil), original.Sum(nil)) {
			return ErrReadBack
		}
		return nil
	}
	at, _ := f.timeOf(name) // open has checked the name
	target := folder{dir: to, owner: f.owner, zone: f.zone}
	if err := errors.Join(target.write(at, fill, check), in.Close()); err != nil {
		return err
	}
	return os.Remove(filepath.Join(f.dir, name))
}
