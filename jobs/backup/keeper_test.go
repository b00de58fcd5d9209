package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/scratch"
)

var testKey = bytes.Repeat([]byte{1}, 32)

// node is a Cluster with an empty state. Its virtual time begins on 1 January 2056, at 07:00 in the school.
type node struct {
	*Keeper
	t          *testing.T
	name, dir  string
	state      *store.State
	peer       *node
	off, alone atomic.Bool
	free       atomic.Uint64
	change     func(*Config) // optional
	published  atomic.Pointer[[]byte]
	stop       func()
}

func startNode(t *testing.T, name string) *node {
	time.Sleep(time.Until(time.Date(2056, 1, 1, 0, 0, 0, 0, time.UTC))) // make test DATE=… also moves the virtual time
	n := &node{t: t, name: name, dir: scratch.Dir(t)}
	n.free.Store(1 << 40)
	var err error
	n.state, err = store.OpenState(filepath.Join(n.dir, "state.db"), store.Options{})
	must(t, err)
	n.start()
	t.Cleanup(func() {
		n.stop()
		must(t, n.state.Close())
	})
	synctest.Wait()
	return n
}

func (n *node) start() {
	c := Config{
		Cluster: n, Clock: clock.System{}, Rand: rand.Reader, Log: slog.New(slog.DiscardHandler), DataDir: n.dir,
		Key: testKey, MinFree: 256 << 20, Free: func(string) (uint64, error) { return n.free.Load(), nil },
		IsLive: func(*store.ReadTx) (bool, error) { return !n.off.Load(), nil },
	}
	if n.change != nil {
		n.change(&c)
	}
	var err error
	n.Keeper, err = New(c)
	must(n.t, err)
	ctx, cancel := context.WithCancel(n.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { n.Run(ctx) })
	n.stop = func() {
		cancel()
		wg.Wait()
	}
}

func (n *node) Name() string                    { return n.name }
func (n *node) Answer(string, cluster.Answerer) {}

func (n *node) Status() cluster.Status {
	s := cluster.Status{Epoch: 1, Nodes: []cluster.NodeStatus{{Name: n.name}}}
	if n.peer != nil {
		s.Nodes = []cluster.NodeStatus{{Name: n.name}, {Name: n.peer.name, Reachable: true}, {Name: "n3"}}
	}
	if !n.alone.Load() {
		s.Leader = n.name
	}
	return s
}

func (n *node) Read(_ context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	if how.Consistency == cluster.Strong && n.alone.Load() {
		return cluster.Freshness{}, cluster.ErrNoLeader
	}
	return cluster.Freshness{}, n.state.View(f)
}

func (n *node) Backup(context.Context, uint64) (*store.Snapshot, error) { return n.state.Snapshot() }

func (n *node) Ask(ctx context.Context, _, _ string, body []byte) ([]byte, error) {
	return n.peer.answer(ctx, body)
}

func (n *node) Publish(_ string, body []byte) error {
	n.published.Store(&body)
	return nil
}

func (n *node) PeerStates(string) []cluster.PeerState {
	return []cluster.PeerState{{Node: n.peer.name, Body: *n.peer.published.Load()}}
}

// after waits, and then checks the last error code and the times of the files, the oldest first.
func (n *node) after(d time.Duration, fault Fault, times ...string) {
	n.t.Helper()
	time.Sleep(d)
	synctest.Wait()
	r := n.report(n.t.Context())
	var got []string
	for _, f := range slices.Backward(r.Files) {
		got = append(got, f.At.Format("2 15:04"))
	}
	if r.Fault != fault || !slices.Equal(got, times) {
		n.t.Fatalf("fault %q (%s) and files %q, want %q and %q", r.Fault, r.Detail, got, fault, times)
	}
}

func TestBackupIsMadeEachNightAndAfterAMissedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(startDelay, "", "1 07:00")
		n.after(24*time.Hour, "", "1 07:00", "2 02:00")

		n.stop()
		n.start()
		n.after(time.Hour, "", "1 07:00", "2 02:00")
		n.stop()
		time.Sleep(70 * time.Hour)
		if age := n.Result().Age(time.Now()); age < MaxAge {
			t.Errorf("age after three days: %v", age)
		}
		n.start()
		n.after(startDelay, "", "1 07:00", "2 02:00", "5 06:00")
		if r := n.Result(); r.Age(time.Now()) != 0 || !r.SameDisk || r.Alone {
			t.Errorf("result: %+v", r)
		}
	})
}

func TestBackupIsPendingUntilItHasHadItsChance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		want := func(when string, pending bool) {
			t.Helper()
			synctest.Wait()
			var published Result
			must(t, json.Unmarshal(*n.published.Load(), &published))
			for _, r := range []Result{n.Result(), published, n.report(t.Context()).Result} {
				if r.Age(time.Now()) < MaxAge || r.IsPending(time.Now()) != pending {
					t.Errorf("%s: %+v", when, r)
				}
			}
		}
		weekend := func() {
			n.stop()
			time.Sleep(64 * time.Hour)
		}
		n.after(startDelay, "", "1 07:00")

		weekend()
		want("when it wakes", true)
		n.change = func(c *Config) { c.Cluster = hangingNode{n} }
		n.start()
		want("at the start", true)
		time.Sleep(startDelay + time.Minute)
		want("during the backup", true)
		time.Sleep(retryAfter)
		want("while it hangs", false)
		n.stop()
		n.change = nil
		n.start()
		want("at a start after one was cut off", false)
		n.after(startDelay, "", "1 07:00", "3 23:16")

		weekend()
		n.free.Store(0)
		n.start()
		time.Sleep(startDelay)
		want("after a failure", false)
	})
}

// hangingNode is a node whose backups never begin.
type hangingNode struct{ *node }

func (hangingNode) Backup(ctx context.Context, _ uint64) (*store.Snapshot, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestBackupFromTheFutureHidesNoFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.updateResult(func(r *Result) { r.Good = time.Now().AddDate(1, 0, 0) })
		n.free.Store(0)
		time.Sleep(MaxAge + time.Hour)
		if age := n.Result().Age(time.Now()); age < MaxAge {
			t.Errorf("age after two days with a full disk: %v", age)
		}
	})
}

func TestNothingIsWrittenUntilTheStateIsLive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.off.Store(true)
		time.Sleep(3 * 24 * time.Hour)
		if got := namesIn(t, n.dir); len(got) != 1 || n.Result().Age(time.Now()) != 0 {
			t.Errorf("data directory %q, result %+v", got, n.Result())
		}
		n.off.Store(false)
		n.after(pollEvery, "", "4 07:00")
	})
}

func TestBackupWithoutLeaderIsRepeatedWithOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.alone.Store(true)
		n.after(time.Hour, "", "1 07:00")
		n.alone.Store(false)
		n.after(time.Hour, "", "1 07:00", "1 08:00")
	})
}

func TestBackupLeavesTheNodeItsDiskSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(startDelay, "", "1 07:00")
		n.free.Store(500 << 20)
		n.after(20*time.Hour, ErrDataFull, "1 07:00")
		if got := namesIn(t, filepath.Join(n.dir, DefaultFolder)); len(got) != 1 {
			t.Errorf("folder: %q", got)
		}
		n.free.Store(600 << 20)
		n.after(retryAfter, "", "1 07:00", "2 03:15")
	})
}

func TestUnpluggedDiskIsNotReplacedByItsMountPoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		disk, away := scratch.Dir(t), filepath.Join(scratch.Dir(t), "away")
		must(t, n.Choose(t.Context(), "n1", disk))
		n.after(0, "", "1 07:00")

		must(t, os.Rename(disk, away))
		must(t, os.MkdirAll(filepath.Join(disk, chosenName), 0o700))
		n.stop()
		n.start()
		n.after(20*time.Hour+time.Minute, ErrMissing)
		if got := namesIn(t, filepath.Join(disk, chosenName)); got != nil {
			t.Errorf("the mount point has %q", got)
		}
		must(t, errors.Join(os.RemoveAll(disk), os.Rename(away, disk)))
		n.after(retryAfter, "", "1 07:00", "2 03:15")
	})
}

func TestUnfitFolderIsRefusedAndChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, other := startNode(t, "n1"), scratch.Dir(t)
		at := func(path string) string { return filepath.Join(other, path) }
		must(t, errors.Join(
			os.WriteFile(at("file"), nil, 0o600), os.Symlink(n.dir, at("link")), os.Symlink(n.dir, at(chosenName)),
			os.MkdirAll(at("media/usb"), 0o700),
		))
		defer func(roots []string) { mountRoots = roots }(mountRoots)
		mountRoots = []string{at("media")}

		for dir, want := range map[string]Fault{
			"relative": ErrFolder, n.dir: ErrFolder, at("link"): ErrFolder, at("file"): ErrFolder, other: ErrFolder,
			at("file/below"): ErrFolder, at("absent"): ErrMissing, at("media/usb"): ErrMissing,
		} {
			if got := FaultOf(n.Choose(t.Context(), "n1", dir)); got != want {
				t.Errorf("%s: %q, want %q", dir, got, want)
			}
		}
		n.free.Store(4096)
		if err := n.Choose(t.Context(), "n1", scratch.Dir(t)); !errors.Is(err, ErrFull) {
			t.Errorf("a full disk: %v", err)
		}
		if got := namesIn(t, n.dir); len(got) != 1 || n.current() != (record{}) {
			t.Errorf("data directory %q, record %+v", got, n.current())
		}
	})
}

func TestOldFilesAreDeletedOnlyAfterAGoodOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		for range 6 {
			n.BackUp(t.Context())
			time.Sleep(time.Minute)
		}
		n.after(0, "", "1 07:00", "1 07:03", "1 07:04", "1 07:05")

		must(t, n.Choose(t.Context(), "n1", scratch.Dir(t)))
		n.stop()
		time.Sleep(400 * 24 * time.Hour)
		n.free.Store(0)
		n.start()
		n.after(startDelay, ErrDataFull, "1 07:06")
		if got := namesIn(t, filepath.Join(n.dir, DefaultFolder)); len(got) != 4 {
			t.Errorf("the default folder after a failure: %q", got)
		}
		n.free.Store(1 << 40)
		n.BackUp(t.Context())
		if got := namesIn(t, filepath.Join(n.dir, DefaultFolder)); got != nil {
			t.Errorf("the default folder after a year: %q", got)
		}
	})
}

func TestAnyNodeReachesTheBackupsOfTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := startNode(t, "n1"), startNode(t, "n2")
		a.peer = b
		a.BackUp(t.Context())
		reports := a.Reports(t.Context())
		if len(reports[0].Files) != 1 || len(reports[1].Files) != 1 || reports[2].Unlisted != ErrNoAnswer ||
			a.Results()["n2"].Good.IsZero() {
			t.Fatalf("reports %+v, results %+v", reports, a.Results())
		}

		file := reports[1].Files[0]
		in, _, err := a.Open(t.Context(), "n2", file.Name)
		must(t, err)
		_, err = Check(t.Context(), in, [][]byte{testKey}, a.dir)
		must(t, err)
		long := bytes.Repeat([]byte("seven b"), partSize/3)
		must(t, os.WriteFile(filepath.Join(reports[1].Dir, file.Name), long, 0o600))
		in, _, err = a.Open(t.Context(), "n2", file.Name)
		must(t, err)
		if got, err := io.ReadAll(in); err != nil || !bytes.Equal(got, long) {
			t.Errorf("%d of %d bytes, %v", len(got), len(long), err)
		}
		if _, _, err := a.Open(t.Context(), "n2", "../state.db"); !errors.Is(err, ErrNoFile) {
			t.Errorf("another file: %v", err)
		}
	})
}

func TestReportMarksFilesThatCannotBeTrusted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.after(startDelay+24*time.Hour, "", "1 07:00", "2 02:00")
		r := n.report(t.Context())
		newest, oldest := filepath.Join(r.Dir, r.Files[0].Name), filepath.Join(r.Dir, r.Files[1].Name)
		must(t, os.Link(oldest, strings.Replace(oldest, "hadir-2056", "hadir-2067", 1)))

		for _, size := range []int64{r.Size / 2, 0} {
			must(t, os.Truncate(newest, size))
			var got []string
			for _, f := range n.report(t.Context()).Files {
				got = append(got, fmt.Sprint(f.At.Format("2006-01-02 "), f.Damaged, f.Future))
			}
			want := []string{"2056-01-02 true false", "2056-01-01 false false", "2067-01-01 false true"}
			if !slices.Equal(got, want) {
				t.Errorf("with %d bytes: %q, want the day, damaged and future as in %q", size, got, want)
			}
		}
	})
}

func TestAnotherVersionBacksUpOnceBeforeItStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		usb := scratch.Dir(t)
		must(t, n.Choose(t.Context(), "n1", usb))
		n.stop()
		must(t, n.state.Close())
		c := n.cfg
		start := func(version string, onDisk, besideData int) {
			t.Helper()
			time.Sleep(time.Minute)
			c.Version = version
			must(t, BeforeUpgrade(t.Context(), c, "n1"))
			for dir, want := range map[string]int{usb: onDisk, n.dir: besideData} {
				files, err := filepath.Glob(filepath.Join(dir, "*", "*.backup"))
				if err != nil || len(files) != want {
					t.Errorf("version %q: %q, %v, want %d in %s", version, files, err, want, dir)
				}
			}
		}

		start(c.Version, 1, 0)
		start("next", 1, 1)
		start("next", 1, 1)

		var err error
		n.state, err = store.OpenState(filepath.Join(n.dir, "state.db"), store.Options{})
		must(t, err)
	})
}

type stoppedClock struct {
	clock.System
	now time.Time
}

func (c stoppedClock) Now() time.Time { return c.now }

func TestBackupBeforeAnUpgradeIsTheNewestUnderAnyClock(t *testing.T) {
	const night = "2056-01-02 02:00:10"
	for name, c := range map[string]struct{ machine, stored, want string }{
		"right":                   {"2056-01-03 06:30:00", "2056-01-02 15:00:00", "2056-01-03 06:30:00"},
		"2010":                    {"2010-01-01 07:00:00", "2056-01-02 15:00:00", "2056-01-02 15:00:01"},
		"2010, after an idle day": {"2010-01-01 07:00:00", "2056-01-01 15:00:00", "2056-01-02 02:00:11"},
		"that of the last backup": {night, "2056-01-01 15:00:00", "2056-01-02 02:00:11"},
		"years ahead":             {"2067-01-01 07:00:00", "2056-01-02 15:00:00", "2056-01-02 15:00:01"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				at := func(s string) time.Time {
					parsed, err := time.ParseInLocation(time.DateTime, s, time.FixedZone("", 7*3600))
					must(t, err)
					return parsed
				}
				n := startNode(t, "n1")
				n.after(startDelay+24*time.Hour, "", "1 07:00", "2 02:00")
				n.stop()
				must(t, n.state.Update(func(tx *store.Tx) error {
					tx.SetMeta(func(m *store.Meta) { m.Clock = attendance.MillisOf(at(c.stored)) })
					return nil
				}))
				must(t, n.state.Close())

				next := n.cfg
				next.Version, next.Clock = "next", stoppedClock{now: at(c.machine)}
				must(t, BeforeUpgrade(t.Context(), next, "n1"))

				var err error
				n.state, err = store.OpenState(filepath.Join(n.dir, "state.db"), store.Options{})
				must(t, err)
				time.Sleep(48 * time.Hour)
				files := n.report(t.Context()).Files
				if len(files) != 3 || !files[0].At.Equal(at(c.want)) || !files[1].At.Equal(at(night)) {
					t.Errorf("files: %+v", files)
				}
			})
		})
	}
}

func TestUpgradeBacksUpANodeThatNeverMadeABackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.stop()
		must(t, n.state.Close())
		next := n.cfg
		next.Version = "next"
		for i, isLive := range []bool{false, true} {
			n.off.Store(!isLive)
			must(t, BeforeUpgrade(t.Context(), next, "n1"))
			files, err := filepath.Glob(filepath.Join(n.dir, DefaultFolder, "*.backup"))
			if err != nil || len(files) != i {
				t.Errorf("live %v: backups %q, %v", isLive, files, err)
			}
		}

		var err error
		n.state, err = store.OpenState(filepath.Join(n.dir, "state.db"), store.Options{})
		must(t, err)
	})
}

func TestOffsetMovesTheNightlyBackup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		n.stop()
		n.change = func(c *Config) { c.Offset = -95 * time.Minute }
		n.start()
		n.after(24*time.Hour, "", "1 07:00", "2 00:25")
	})
}

func TestCurrentBackupHasEveryEventAndIsMadeOnlyAfterOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startNode(t, "n1")
		current := func() Found {
			t.Helper()
			file, err := n.Current(t.Context())
			must(t, err)
			return file
		}

		first := current()
		if again := current(); again != first {
			t.Errorf("without a change: %s after %s", again.Name, first.Name)
		}

		n.updateResult(func(r *Result) { r.Seq++ }) // as if the state had another event than the backup
		second := current()
		if second.Name <= first.Name {
			t.Errorf("after a change in the same second: %s after %s", second.Name, first.Name)
		}

		must(t, os.Truncate(second.Path(), second.Size-10))
		if third := current(); third.Name <= second.Name {
			t.Errorf("after damage: %s after %s", third.Name, second.Name)
		}

		n.updateResult(func(r *Result) { r.Seq++ })
		n.free.Store(0)
		if file, err := n.Current(t.Context()); err == nil {
			t.Errorf("on a full disk: %s", file.Name)
		}
	})
}
