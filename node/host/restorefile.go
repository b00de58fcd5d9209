package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/store"
)

// This file finds the backup for the restore of one school on a machine that runs many schools. The operator may name a
// local file, or a copy, which is a backup in the off-site folder (the remote). A local file comes without its key, so
// the key is looked up separately.

var errForeign = errors.New("is not encrypted with this school's key")

// fetchChosen stores a backup of source.School in dir. source.Backup may name a local file or a copy on the remote, and
// fetchChosen then never falls back to another backup. If source.Backup is empty, it fetches the newest good copy.
func (h *Host) fetchChosen(ctx context.Context, source Source, dir string) (download, error) {
	if path, ok := h.findFile(source.School, source.Backup); ok {
		source.Backup = path
		return h.fetchFile(ctx, source, dir)
	}
	a, err := h.openSource(ctx, source)
	if err != nil {
		return download{}, err
	}
	if source.Backup == "" {
		return h.download(ctx, a, source.School, dir)
	}

	// The operator may name the copy by its file name, or by its full rclone path.
	name := strings.TrimPrefix(source.Backup, a.at(schoolFile(source.School, "")))
	copies := slices.Sorted(slices.Values(complete(a.copies[source.School])))
	if !slices.Contains(copies, name) {
		return download{}, fmt.Errorf("%s is neither a file nor a copy of this school; its copies are: %s",
			source.Backup, cmp.Or(strings.Join(copies, ", "), "none"))
	}
	return a.download(ctx, source.School, name, dir)
}

// fetchFile stores the local file source.Backup in dir, and verifies it. The file must be encrypted with the school's
// key, which is the only proof that it belongs to the school.
func (h *Host) fetchFile(ctx context.Context, source Source, dir string) (download, error) {
	key, err := h.findKey(ctx, source, dir)
	if err != nil {
		return download{}, fmt.Errorf("cannot find the school's key: %w", err)
	}
	file, err := os.Open(source.Backup)
	if err != nil {
		return download{}, err
	}
	defer file.Close()

	d, err := receive(ctx, dir, secrets{Key: key}, func(to io.Writer) error {
		_, err := io.Copy(to, file)
		return err
	})
	if errors.Is(err, store.ErrBackupKey) {
		return download{}, fmt.Errorf("%s %w: choose one of its own backups", source.Backup, errForeign)
	} else if err != nil {
		return download{}, fmt.Errorf("%s: %w", source.Backup, err)
	}
	return d, nil
}

// findKey returns the key in a school's data directory. If that is unusable, it takes the key of the newest copy, and
// as a last resort the key in the former data directory, which an interrupted restore has moved away.
func (h *Host) findKey(ctx context.Context, source Source, dir string) (string, error) {
	key, err := readKey(h.dataDir(source.School))
	if err == nil {
		return key, nil
	}
	h.note("%s: taking the key from the copies: %s", source.School, err)

	source.Backup = ""
	d, err := h.fetchChosen(ctx, source, dir)
	if err == nil {
		return d.Key, nil
	}
	former := h.formerDirs(source.School)
	if len(former) == 0 {
		return "", err
	}
	h.note("%s: taking the key from %s: %s", source.School, former[0], err)
	return readKey(former[0])
}
