package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/store"
)

// download is a copy that was read and checked.
type download struct {
	secrets
	header  store.Header
	skipped int // newer copies that are damaged
}

func (d download) describe() string {
	text := "with the changes until " + d.header.Clock.Time().UTC().Format(time.DateTime) + " UTC"
	if d.skipped > 0 {
		text += fmt.Sprintf("; newer copies that are damaged: %d", d.skipped)
	}
	return text
}

// download puts the newest good copy of a school at choices.BackupPath of a directory. It passes over damaged copies,
// but not over one that it cannot read now.
func (h *Host) download(ctx context.Context, r remote, school string, names []string, dir string) (download, error) {
	var newest string
	err := r.readSealed(ctx, schoolFile(school, newestFile), &newest)
	if errors.Is(err, errSealed) || errors.Is(err, errMissing) {
		h.note("%s: going by the times in the names, because %s", school, err)
	} else if err != nil {
		return download{}, err
	}

	for skipped, f := range newestFirst(names, newest, h.Clock.Now()) {
		d, err := r.download(ctx, schoolFile(school, f.Name), dir)
		isDamaged := errors.Is(err, errSealed) || errors.Is(err, errMissing) || errors.Is(err, store.ErrBackupKey) ||
			errors.Is(err, store.ErrBackup) && backup.FaultOf(err) != backup.ErrFull
		if isDamaged {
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

// newestFirst returns the complete copies among some names: the one that is known to be the newest, and then the others
// by the times in their names.
func newestFirst(names []string, newest string, now time.Time) []backup.File {
	files := backup.Named(complete(names), now)
	if i := slices.IndexFunc(files, func(f backup.File) bool { return f.Name == newest }); i > 0 {
		return slices.Concat(files[i:i+1], files[:i], files[i+1:])
	}
	return files
}

func (r remote) download(ctx context.Context, path, dir string) (download, error) {
	var d download
	if err := r.readSealed(ctx, path+sealedSuffix, &d.secrets); err != nil {
		return download{}, err
	}
	keys, err := transport.ParseKeys(d.Key)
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
	if err := r.read(ctx, path, file); err != nil {
		return download{}, err
	}
	if err := file.Sync(); err != nil {
		return download{}, err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return download{}, err
	}
	if d.header, err = backup.Check(ctx, file, backupKeys, dir); err != nil {
		return download{}, err
	}
	return d, nil
}
