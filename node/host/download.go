package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/store"
)

// A restore needs a backup that really works. This file downloads a school's copy, which is a backup in the off-site
// storage, and verifies it by unpacking it. If the newest copy is damaged, it tries the next older copy. Beside each
// copy is a sealed (encrypted) file with the school's key, without which the copy is incomplete.

// download describes a backup that has been fetched and verified.
type download struct {
	secrets
	header  store.Header
	skipped int // number of newer copies that are damaged
}

// fetchFunc stores a verified backup at choices.BackupPath(dir).
type fetchFunc func(dir string) (download, error)

func (d download) describe() string {
	text := "with the changes until " + d.header.Clock.Time().UTC().Format(time.DateTime) + " UTC"
	if d.skipped > 0 {
		text += fmt.Sprintf("; newer copies that are damaged: %d", d.skipped)
	}
	return text
}

// download stores the newest good copy of a school at choices.BackupPath(dir). It skips damaged copies. Any other
// error, such as a network failure, is returned, so that a restore never loses data to a temporary problem.
func (h *Host) download(ctx context.Context, a *archive, school, dir string) (download, error) {
	names := a.copies[school]
	if len(complete(names)) == 0 {
		return download{}, errors.New("it has no copy")
	}

	// newestFile names the newest copy. It is more reliable than the times in the names, which come from a clock.
	var newest string
	err := a.readSealed(ctx, schoolFile(school, newestFile), &newest)
	if isUnusable(err) {
		h.note("%s: using the times in the file names, because %s", school, err)
	} else if err != nil {
		return download{}, err
	}

	for skipped, f := range newestFirst(names, newest, h.Clock.Now()) {
		d, err := a.download(ctx, school, f.Name, dir)
		if isDamaged(err) {
			h.note("%s: cannot use %s: %s", school, f.Name, err)
			continue
		} else if err != nil {
			return download{}, err
		}
		d.skipped = skipped
		return d, nil
	}
	return download{}, errors.New("it has no good copy")
}

// isDamaged reports whether an error means that a backup is unusable, so that a retry cannot help. A full disk also
// causes store.ErrBackup, but is not the backup's fault.
func isDamaged(err error) bool {
	return isUnusable(err) || errors.Is(err, store.ErrBackupKey) ||
		errors.Is(err, store.ErrBackup) && backup.FaultOf(err) != backup.ErrFull
}

// newestFirst returns the complete copies among names. The copy named newest comes first, and the others follow by the
// times in their names, the latest first.
func newestFirst(names []string, newest string, now time.Time) []backup.File {
	files := backup.Named(complete(names), now)
	if i := slices.IndexFunc(files, func(f backup.File) bool { return f.Name == newest }); i > 0 {
		return slices.Concat(files[i:i+1], files[:i], files[i+1:])
	}
	return files
}

// download stores the named copy at choices.BackupPath(dir), and verifies it. The result has the school's extra flags
// (NAME.env) from the inventory, the off-site list of schools, if possible, because the version in the copy's sealed
// file may be older.
func (a *archive) download(ctx context.Context, school, name, dir string) (download, error) {
	path := schoolFile(school, name)
	var s secrets
	if err := a.readSealed(ctx, path+sealedSuffix, &s); err != nil {
		return download{}, err
	}
	if p, ok := a.inventory[school]; ok {
		s.Env = p.Env
	}
	return receive(ctx, dir, s, func(to io.Writer) error { return a.read(ctx, path, to) })
}

// receive stores the backup that fill writes at choices.BackupPath of a directory, and checks it.
func receive(ctx context.Context, dir string, s secrets, fill func(io.Writer) error) (download, error) {
	keys, err := transport.ParseKeys(s.Key)
	if err != nil {
		return download{}, err
	}
	backupKeys, err := keys.BackupKeys()
	if err != nil {
		return download{}, err
	}

	file, err := os.OpenFile(choices.BackupPath(dir), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return download{}, err
	}
	defer file.Close()
	if err := fill(file); err != nil {
		return download{}, err
	}
	if err := file.Sync(); err != nil {
		return download{}, err
	}

	d := download{secrets: s}
	if err := d.inspect(ctx, file, backupKeys, dir); err != nil {
		return download{}, err
	}
	return d, nil
}

// inspect verifies a backup by unpacking it in dir, as a restore does, and sets d.header. It returns store.ErrBackupKey
// for an unencrypted backup, because such a backup could belong to any school.
func (d *download) inspect(ctx context.Context, file io.ReaderAt, keys [][]byte, dir string) (err error) {
	d.header, err = store.ReadHeader(io.NewSectionReader(file, 0, math.MaxInt64))
	if err != nil {
		return err
	}
	if !d.header.Encrypted() {
		return store.ErrBackupKey
	}
	_, err = backup.Check(ctx, io.NewSectionReader(file, 0, math.MaxInt64), keys, dir)
	return err
}
