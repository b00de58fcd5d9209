package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/store"
)

// A backup's file name contains the school's local time and the owner, which is the node name and the start of the
// cluster id. An example is hadir-2026-11-23-020000-n1-5c400100.backup.
const (
	namePrefix = "hadir-"
	timeLayout = "2006-01-02-150405"
	nameSuffix = ".backup"
	partSuffix = ".part"
)

// File is a backup in a folder.
type File struct {
	Name string
	At   time.Time
	Size int64
	Key  store.Fingerprint // identifies the key that encrypts the file; zero if the header cannot be read

	Damaged bool // the file is empty, truncated, or not a backup
	Future  bool // At is in the future, so the clock was wrong then or is wrong now
}

// clockSlack is how far a clock may have been set back before a file counts as one from the future.
const clockSlack = time.Hour

// byTrust orders the newest file first. Files dated in the future come last, because their real age is unknown.
func byTrust(a, b File) int {
	switch {
	case a.Future == b.Future:
		return b.At.Compare(a.At)
	case a.Future:
		return 1
	default:
		return -1
	}
}

// folder gives access to one owner's backups in a directory. It ignores all other files, so several nodes can share the
// directory.
type folder struct {
	dir   string
	owner string         // node name, "-", and the first eight digits of the cluster id
	zone  *time.Location // time zone of the file names
}

// besideData returns the same owner's folder in the data directory.
func (f folder) besideData(dataDir string) folder {
	f.dir = filepath.Join(dataDir, DefaultFolder)
	return f
}

func (f folder) nameAt(t time.Time) string {
	return namePrefix + t.In(f.zone).Format(timeLayout) + "-" + f.owner + nameSuffix
}

// timeOf returns the time in a file name, and reports whether the name belongs to a backup of f.owner.
func (f folder) timeOf(name string) (time.Time, bool) {
	stamp := strings.TrimSuffix(strings.TrimPrefix(name, namePrefix), "-"+f.owner+nameSuffix)
	t, err := time.ParseInLocation(timeLayout, stamp, f.zone)
	return t, err == nil && f.nameAt(t) == name
}

// write adds a backup: fill writes the content, and check validates it after it was synced. The file gets its final
// name only after that. A crash may leave a file that ends in partSuffix, which the next write removes.
func (f folder) write(at time.Time, fill func(io.Writer) error, check func(io.Reader) error) (err error) {
	if err := f.removeParts(); err != nil {
		return err
	}
	path := filepath.Join(f.dir, f.nameAt(at))
	// The group may read the file, so that the owner of a folder that is mounted into a container can copy it. The
	// folders that hadir creates admit no group.
	part, err := os.OpenFile(path+partSuffix, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = os.Remove(part.Name()) // if this fails, the next write removes it
		}
	}()

	if err := errors.Join(fillAndCheck(part, fill, check), part.Close()); err != nil {
		return err
	}
	if err := os.Rename(part.Name(), path); err != nil {
		return err
	}
	return errors.Join(fsync.Renamed(path), syncDir(f.dir))
}

func fillAndCheck(part *os.File, fill func(io.Writer) error, check func(io.Reader) error) error {
	if err := fill(part); err != nil {
		return err
	}
	if err := part.Sync(); err != nil {
		return err
	}
	dropCache(part)
	if _, err := part.Seek(0, io.SeekStart); err != nil {
		return err
	}
	return check(part)
}

// syncDir syncs a directory if its file system can. Some network shares cannot sync a directory.
func syncDir(dir string) error {
	if err := fsync.Dir(dir); !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

// removeParts removes what interrupted writes of the owner have left.
func (f folder) removeParts() error {
	entries, err := os.ReadDir(f.dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name, isPart := strings.CutSuffix(e.Name(), partSuffix)
		if _, own := f.timeOf(name); isPart && own && e.Type().IsRegular() {
			err = errors.Join(err, os.Remove(filepath.Join(f.dir, e.Name())))
		}
	}
	return err
}

// list returns the owner's backups, the newest first.
func (f folder) list() (files []File, err error) {
	entries, err := os.ReadDir(f.dir)
	if err != nil {
		return nil, err
	}
	for _, e := range slices.Backward(entries) {
		file, err := f.describe(e.Name())
		if errors.Is(err, ErrNoFile) {
			continue
		} else if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// isShared reports whether the directory has a backup of another node of the owner's cluster.
func (f folder) isShared() bool {
	cluster := f.owner[strings.LastIndex(f.owner, "-"):]
	entries, _ := os.ReadDir(f.dir) // The node's report shows a folder that cannot be listed.
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		owner := ownerOf(e.Name())
		return owner != f.owner && strings.HasSuffix(owner, cluster)
	})
}

// describe returns the File with this name. It reads only the header and the end, so it misses damage in between.
func (f folder) describe(name string) (File, error) {
	in, size, err := f.open(name)
	if err != nil {
		return File{}, err
	}
	defer in.Close()
	at, _ := f.timeOf(name)
	h, err := store.ReadHeader(in)
	damaged := errors.Is(err, store.ErrBackup) || !store.HasEnd(in, size)
	return File{Name: name, At: at, Size: size, Key: h.Key, Damaged: damaged}, nil
}

// open opens a backup of f.owner, and returns its size. It returns ErrNoFile for any other name, and for anything but a
// regular file.
func (f folder) open(name string) (*os.File, int64, error) {
	if _, own := f.timeOf(name); !own {
		return nil, 0, ErrNoFile
	}
	info, err := os.Lstat(filepath.Join(f.dir, name))
	if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
		return nil, 0, ErrNoFile
	} else if err != nil {
		return nil, 0, err
	}
	in, err := os.OpenInRoot(f.dir, name)
	return in, info.Size(), err
}

// remove deletes the backups that choose selects from the result of list.
func (f folder) remove(choose func([]File) []File) error {
	files, err := f.list()
	if err != nil {
		return err
	}
	for _, file := range choose(files) {
		err = errors.Join(err, os.Remove(filepath.Join(f.dir, file.Name)))
	}
	return err
}

// Check reads a backup as a restore does, and returns its header. It needs room for the unpacked state in dir, and
// leaves nothing there. Errors: store.ErrBackup, store.ErrBackupKey, store.ErrFutureSchema, or the system's.
func Check(ctx context.Context, r io.Reader, keys [][]byte, dir string) (store.Header, error) {
	plain, err := store.Decrypt(ctx, r, keys)
	if err != nil {
		return store.Header{}, err
	}
	path, h, err := store.Receive(ctx, plain, dir, store.Options{})
	if err != nil {
		return store.Header{}, err
	}
	if err := os.Remove(path); err != nil {
		return store.Header{}, fmt.Errorf("cannot remove the unpacked backup: %w", err)
	}
	return h, nil
}
