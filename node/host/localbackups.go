package host

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/store"
)

// A school also keeps backups in its data directory. They may be newer than the copies, which are the backups in the
// off-site storage, for example if uploads have failed for a day. A restore then prefers a local backup, so that it
// loses as little as possible.

// localBackup is a backup on this machine. Only its header has been read.
type localBackup struct {
	path   string
	header store.Header
}

// preferLocal replaces the downloaded copy in dir with the newest good backup on this machine, if that backup is newer.
func (h *Host) preferLocal(ctx context.Context, source Source, copied download, dir string) (download, error) {
	for _, b := range h.newerBackups(source.School, copied.header) {
		source.Backup = b.path
		if err := h.checkFile(ctx, source); isDamaged(err) || errors.Is(err, errForeign) {
			h.note("%s: cannot use a newer backup: %s", source.School, err)
			continue
		} else if err != nil {
			return download{}, err
		}

		h.note("%s: using %s, which is newer than the copies", source.School, b.path)
		d, err := h.fetchFile(ctx, source, dir)
		if err != nil {
			return download{}, err
		}
		d.Env = copied.Env
		return d, nil
	}
	return copied, nil
}

// checkFile returns an error unless source.Backup is a good local backup of source.School.
func (h *Host) checkFile(ctx context.Context, source Source) error {
	_, err := h.tryFetch(func(dir string) (download, error) { return h.fetchFile(ctx, source, dir) })
	return err
}

// newerBackups returns a school's local backups that are newer than the downloaded copy, the newest first. If the
// school has no data, it also searches the data directory that an interrupted restore may have set aside (moved to
// asideDir).
func (h *Host) newerBackups(school string, copied store.Header) []localBackup {
	found := h.backupsIn(h.dataDir(school))
	if former := h.formerDirs(school); len(former) > 0 && !h.hasData(school) {
		// A backup from another history was replaced by an earlier restore, and must not come back.
		isStale := func(b localBackup) bool { return !isSameHistory(b.header, copied) }
		found = append(found, slices.DeleteFunc(h.backupsIn(former[0]), isStale)...)
	}
	found = slices.DeleteFunc(found, func(b localBackup) bool { return compareBackups(b.header, copied) <= 0 })
	slices.SortFunc(found, func(a, b localBackup) int { return compareBackups(b.header, a.header) })
	return found
}

// isSameHistory reports whether no restore separates two backups, so that their sequence numbers are comparable.
func isSameHistory(a, b store.Header) bool { return a.Cluster == b.Cluster && a.Epoch == b.Epoch }

// compareBackups orders the older backup first. It compares sequence numbers if possible, because clocks may be wrong.
func compareBackups(a, b store.Header) int {
	if isSameHistory(a, b) {
		return cmp.Compare(a.Seq, b.Seq)
	}
	return cmp.Compare(a.Clock, b.Clock)
}

// backupsIn returns the backups in a data directory. It reports and skips unreadable files.
func (h *Host) backupsIn(dataDir string) (found []localBackup) {
	for _, e := range h.readDir(backupIn(dataDir, "")) {
		if !e.Type().IsRegular() || filepath.Ext(e.Name()) != ".backup" {
			continue
		}
		path := backupIn(dataDir, e.Name())
		header, err := readHeader(path)
		if err != nil {
			h.note("cannot use %s: %s", path, err)
			continue
		}
		found = append(found, localBackup{path: path, header: header})
	}
	return found
}

func readHeader(path string) (store.Header, error) {
	file, err := os.Open(path)
	if err != nil {
		return store.Header{}, err
	}
	defer file.Close()
	return store.ReadHeader(file)
}

// findFile returns the current path of a file, and reports whether it exists. A file in the school's data directory may
// have moved, because a restore sets that directory aside.
func (h *Host) findFile(school, path string) (string, bool) {
	paths := []string{path}
	for _, dataDir := range []string{h.dataDir(school), h.path(dataLinks, school)} {
		if inside, ok := strings.CutPrefix(filepath.Clean(path), dataDir+string(filepath.Separator)); ok {
			for _, former := range h.formerDirs(school) {
				paths = append(paths, filepath.Join(former, inside))
			}
		}
	}
	if i := slices.IndexFunc(paths, isFile); i >= 0 {
		return paths[i], true
	}
	return "", false
}

// formerDirs returns the data directories of a school that are set aside, the latest first.
func (h *Host) formerDirs(school string) (dirs []string) {
	for _, e := range slices.Backward(h.readDir(h.path(asideDir))) {
		stamp, ok := strings.CutPrefix(e.Name(), school+"-")
		if _, err := time.Parse(stampLayout, stamp); ok && err == nil {
			dirs = append(dirs, h.path(asideDir, e.Name()))
		}
	}
	return dirs
}

// readDir returns the entries of a directory. It only prints an error, because local damage must not block a restore.
func (h *Host) readDir(dir string) []os.DirEntry {
	entries, err := os.ReadDir(dir)
	if ignoreMissing(err) != nil {
		h.note("cannot look for local backups: %s", err)
	}
	return entries
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
