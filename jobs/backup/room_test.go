package backup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/tests/scratch"
)

// disk is a volume of which only the backups in some folders take room.
type disk struct {
	n       *node
	folders []string
	size    atomic.Int64
}

func (d *disk) used() (sum int64) {
	for _, dir := range d.folders {
		files, err := filepath.Glob(filepath.Join(dir, "*"+nameSuffix))
		must(d.n.t, err)
		for _, file := range files {
			info, err := os.Stat(file)
			must(d.n.t, err)
			sum += info.Size()
		}
	}
	return sum
}

// leave sets the free space, in backups.
func (d *disk) leave(backups float64) {
	d.size.Store(d.used() + int64(backups*float64(d.n.Result().Size)))
}

// onDisks restarts a node on two large disks: that of its data, and one with a folder. The first has the folders
// onFirst. Its free space is counted beyond what a backup reserves for the node.
func (n *node) onDisks(second string, onFirst ...string) (data, other *disk) {
	s, err := n.state.Snapshot()
	must(n.t, err)
	s.Release()
	reserved := int64(n.cfg.MinFree + headroom + 2*s.Header.Size)

	data, other = &disk{n: n, folders: onFirst}, &disk{n: n, folders: []string{second}}
	data.leave(1000)
	other.leave(1000)
	n.stop()
	n.change = func(c *Config) {
		c.sameVolume = func(a, b string) bool { return (a == second) == (b == second) }
		c.Free = func(dir string) (uint64, error) {
			if dir == second {
				return uint64(max(0, other.size.Load()-other.used())), nil
			}
			return uint64(reserved + data.size.Load() - data.used()), nil
		}
	}
	n.start()
	return data, other
}

func (n *node) defaultDir() string { return filepath.Join(n.dir, DefaultFolder) }

// sixDays are the files of a node after sixDaysLong.
var sixDays = []string{"1 07:00", "2 02:00", "3 02:00", "4 02:00", "5 02:00", "6 02:00"}

const (
	day         = 24 * time.Hour
	sixDaysLong = 5 * day
)

// chooseAnother makes a node choose a new folder, and returns it.
func (n *node) chooseAnother() string {
	must(n.t, n.Choose(n.t.Context(), n.name, scratch.Dir(n.t)))
	return n.current().Place.Dir
}

func (n *node) wantFiles(dir string, want int) {
	n.t.Helper()
	got := slices.DeleteFunc(namesIn(n.t, dir), func(name string) bool { return strings.HasPrefix(name, markPrefix) })
	if len(got) != want {
		n.t.Errorf("%s has %q, want %d files", dir, got, want)
	}
}

func TestFullDiskLosesItsOldestBackupsIfThatIsEnough(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(sixDaysLong, "", sixDays...)
		data, _ := n.onDisks("", n.defaultDir())

		data.leave(-2.5) // the Latest files would have to go
		n.after(day, ErrDataFull, sixDays...)
		data.leave(-0.5)
		n.after(retryAfter, "", "3 02:00", "4 02:00", "5 02:00", "6 02:00", "7 07:00")
		data.leave(1.2)
		n.after(day, "", "3 02:00", "4 02:00", "5 02:00", "6 02:00", "7 07:00", "8 02:00")
	})
}

func TestDamagedStateKeepsItsBackupsOnAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(sixDaysLong, "", sixDays...)
		data, _ := n.onDisks("", n.defaultDir())
		data.leave(0)
		n.state.MarkDamaged(errors.New("a flipped bit"))
		n.after(day, ErrDamaged, sixDays...)
	})
}

func TestBackupsGoOnlyFromTheDiskThatLacksRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(sixDaysLong, "", sixDays...)
		usb := n.chooseAnother()
		n.after(4*day, "", "6 07:00", "7 02:00", "8 02:00", "9 02:00", "10 02:00")
		data, other := n.onDisks(usb, n.defaultDir())

		other.leave(0.5)
		n.after(day, "", "7 02:00", "8 02:00", "9 02:00", "10 02:00", "11 02:00")
		n.wantFiles(n.defaultDir(), len(sixDays))

		other.leave(0.5)
		data.leave(-4) // no deletion lets a backup succeed
		n.after(day, ErrDataFull, "7 02:00", "8 02:00", "9 02:00", "10 02:00", "11 02:00")
		n.wantFiles(n.defaultDir(), len(sixDays))

		other.leave(2)
		data.leave(-0.5)
		n.after(retryAfter, "", "7 02:00", "8 02:00", "9 02:00", "10 02:00", "11 02:00", "12 07:00")
		n.wantFiles(n.defaultDir(), len(sixDays)-1)
	})
}

// An operator has mounted a disk there.
func TestDefaultFolderOnAnotherDiskKeepsItsBackups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(sixDaysLong, "", sixDays...)
		data, other := n.onDisks(n.defaultDir())
		data.leave(-0.5)
		other.leave(2)
		n.after(day, ErrDataFull, sixDays...)
	})
}

func TestTwoFoldersOfOneDiskMakeRoomTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(3*day, "", sixDays[:4]...)
		chosen := n.chooseAnother()
		n.after(4*day, "", "4 07:00", "5 02:00", "6 02:00", "7 02:00", "8 02:00")
		data, _ := n.onDisks("", n.defaultDir(), chosen)

		data.leave(-1.5)
		n.after(day, "", "6 02:00", "7 02:00", "8 02:00", "9 02:00")
		n.wantFiles(n.defaultDir(), Latest)
	})
}

func TestRoomIsMadeOnlyFromOwnGoodFilesOfAKnownAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(sixDaysLong, "", sixDays...)
		f, err := n.folder(t.Context())
		must(t, err)
		files, err := f.list()
		must(t, err)
		path := func(day int) string { return filepath.Join(f.dir, files[len(files)-day].Name) }
		must(t, os.Link(path(1), strings.Replace(path(1), "-n1-", "-n2-", 1)))
		must(t, os.Link(path(1), path(1)+".copy"))
		must(t, os.Symlink(path(1), strings.Replace(path(1), "hadir-2056", "hadir-2055", 1)))
		must(t, os.Truncate(path(4), 0))

		var got []string
		for _, file := range n.cfg.dispensable(f, files[1].At) { // by this clock the last one is from the future
			got = append(got, file.Path())
		}
		if want := []string{path(1)}; !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	})
}

func TestDiskWithoutRoomForABackupIsNotOffered(t *testing.T) {
	k := &Keeper{record: record{Result: Result{Size: 50e6}}}
	k.cfg.Free = func(dir string) (uint64, error) {
		if dir == "locked" {
			return 0, fs.ErrPermission
		}
		return map[string]uint64{"full": 0, "tiny": 5e3, "small": 40e6, "large": 16e9}[dir], nil
	}
	got := k.disksWithRoom([]string{"full", "tiny", "small", "large", "locked"})
	if want := []Disk{{Dir: "large", Free: 16e9}, {Dir: "locked"}}; !slices.Equal(got, want) {
		t.Errorf("offered %v, want %v", got, want)
	}
}
