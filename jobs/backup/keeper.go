package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// Each node backs up its own copy of the school's data every night, into a folder that may be on a USB disk. This file
// decides when a backup is due, runs it, and remembers the result. For example, a PC that is switched off at 02:00
// makes that night's backup shortly after it starts in the morning.

const (
	// Hour is the hour, in the school's time zone, at which a backup becomes due.
	Hour = 2
	// MaxAge is how long a node may be without a backup before administrators are warned.
	MaxAge = 48 * time.Hour

	// startDelay is the pause between the start of the node and the first check for a due backup.
	startDelay = 10 * time.Second
	// pollEvery is short, because timers stand still while a PC sleeps.
	pollEvery    = time.Minute
	retryAfter   = 15 * time.Minute // the pause after an attempt before the next nightly attempt
	catchUpLimit = 3 * time.Second  // how long an attempt waits for this node to catch up with the leader

	// recordName is the file in the data directory with the folder and the last results.
	recordName = "backups.json"
)

// Cluster is a node of the cluster; *cluster.Node implements it and documents the methods.
type Cluster interface {
	Name() string
	Status() cluster.Status
	Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error)
	Backup(ctx context.Context, minIndex uint64) (*store.Snapshot, error)
	Answer(question string, f cluster.Answerer)
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Publish(topic string, body []byte) error
	PeerStates(topic string) []cluster.PeerState
}

// Config is what a Keeper needs.
type Config struct {
	Cluster Cluster
	Clock   clock.Clock
	Rand    io.Reader
	Log     *slog.Logger
	DataDir string
	// Dir is the default folder, which applies until an administrator chooses another. If Dir is "", the default is
	// DefaultFolder in DataDir. Several nodes may share Dir.
	Dir string
	// Version is the version of this binary.
	Version string
	// Key encrypts the backups.
	Key []byte
	// MinFree is the free space in bytes below which the node refuses changes.
	MinFree uint64
	// Free returns the free space of a directory's disk in bytes, like datadir.Free.
	Free func(dir string) (uint64, error)
	// IsLive reports whether the state is that of a school in use. Any other state gets backups only on request, and
	// never in Dir.
	IsLive func(*store.ReadTx) (bool, error)
	// Offset moves the nightly backup away from Hour, so that the schools on one machine take turns.
	Offset time.Duration

	sameVolume func(a, b string) bool // replaces the function sameVolume in tests
}

// Result describes a node's last good backup and its last attempt.
type Result struct {
	Since time.Time `json:"since,omitzero"` // when nightly backups began; zero unless Config.IsLive

	Good     time.Time `json:"good,omitzero"`      // when the last good backup began
	History  string    `json:"history,omitempty"`  // that backup's cluster id and epoch; a restore changes it
	Seq      uint64    `json:"seq,omitzero"`       // number of the backup's last event; 0 in a record of 0.4.0
	Size     int64     `json:"size,omitzero"`      // size of the backup's file in bytes
	SameDisk bool      `json:"same_disk,omitzero"` // the backup is on the disk of the data directory
	Shared   bool      `json:"shared,omitzero"`    // its folder also has backups of another node of the cluster
	Alone    bool      `json:"alone,omitzero"`     // it was made without a leader, and may lack recent changes

	Tried  time.Time `json:"tried,omitzero"`   // when the last attempt began
	Fault  Fault     `json:"fault,omitempty"`  // why that attempt failed; "" if it succeeded
	Detail string    `json:"detail,omitempty"` // the text of its error

	Begun time.Time `json:"begun,omitzero"` // when the first attempt since the last good one began
	// Untried reports that no attempt has begun since the last good backup. It is computed from Begun, and is not
	// stored.
	Untried bool `json:"untried,omitzero"`
}

// IsPending reports whether the node has had no chance yet to make its next nightly backup. For example, a PC that is
// switched on after a weekend has an old backup, but that is no reason for a warning. An attempt that hangs or was
// interrupted counts as pending for retryAfter.
func (r Result) IsPending(now time.Time) bool {
	return !r.Since.IsZero() && r.Fault == "" && (r.Untried || now.Sub(r.Begun).Abs() < retryAfter)
}

// Age returns how long a node has been without a backup since nightly backups began.
func (r Result) Age(now time.Time) time.Duration {
	if r.Since.IsZero() {
		return 0
	}
	if r.Good.After(r.Since) {
		return now.Sub(r.Good)
	}
	return now.Sub(r.Since)
}

// record is the content of the file recordName.
type record struct {
	Place   place  `json:"place"` // the backup folder that an administrator has chosen
	Result  Result `json:"result"`
	Version string `json:"version,omitempty"` // the version of hadir that ran last
}

// readRecord reads the record in a data directory. If the file is missing, it returns the zero record and no error.
func readRecord(dataDir string) (r record, err error) {
	raw, err := os.ReadFile(filepath.Join(dataDir, recordName))
	if errors.Is(err, fs.ErrNotExist) {
		return record{}, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &r)
	}
	if err != nil {
		return record{}, err
	}
	return r, nil
}

// Keeper makes this node's backups, and gives access to the backups of the other nodes. Its methods may be called
// concurrently.
type Keeper struct {
	cfg  Config
	wake chan struct{}

	saving sync.Mutex // serializes changes to record; held while its file is written

	mu      sync.Mutex
	record  record
	running bool          // an attempt is in progress
	wanted  chan struct{} // closed after the next attempt; nil unless a person waits for one
}

// New reads the folder and the last results of a node. Run makes its backups.
func New(c Config) (*Keeper, error) {
	var err error
	if c.DataDir, err = filepath.Abs(c.DataDir); err != nil {
		return nil, err
	}
	if c.Dir != "" {
		if c.Dir, err = filepath.Abs(c.Dir); err != nil {
			return nil, err
		}
	}
	k := &Keeper{cfg: c, wake: make(chan struct{}, 1)}
	k.record, err = readRecord(c.DataDir)
	if err != nil {
		// Check-ins matter more than this setting, so the node starts.
		c.Log.Error("cannot read the backup folder's setting: choose the folder again on the page", "error", err)
	}
	// Store the version at once, so that the next start does not look like an upgrade. An unreadable record stays.
	isNewVersion := k.record.Version != c.Version
	k.record.Version = c.Version
	if isNewVersion && err == nil {
		k.store(k.record)
	}
	k.publish()
	c.Cluster.Answer(question, k.answer)
	return k, nil
}

// Run makes backups when they are due or wanted, until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	// tried is not stored, so a restart retries a failed backup at once. The disk may have been fixed meanwhile.
	var tried time.Time
	for pause := startDelay; clock.Sleep(ctx, k.cfg.Clock, pause, k.wake) == nil; pause = pollEvery {
		due, err := k.isDue(ctx)
		if err != nil && ctx.Err() == nil {
			k.cfg.Log.Warn("cannot read whether a backup is due", "error", err)
		}
		if pause == startDelay { // The Backups page lists the backup from before an upgrade only once it is moved.
			k.gather(ctx)
		}
		now := k.cfg.Clock.Now()
		due = due && (tried.IsZero() || now.Sub(tried).Abs() >= retryAfter)

		k.mu.Lock()
		wanted := k.wanted
		k.wanted, k.running = nil, due || wanted != nil
		k.mu.Unlock()
		if !due && wanted == nil {
			continue
		}

		tried = now
		k.attempt(ctx)
		k.mu.Lock()
		k.running = false
		k.mu.Unlock()
		if wanted != nil {
			close(wanted)
		}
	}
}

// want asks Run for a backup, and returns a channel that is closed after the attempt.
func (k *Keeper) want() <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.wanted == nil {
		k.wanted = make(chan struct{})
	}
	select {
	case k.wake <- struct{}{}:
	default:
	}
	return k.wanted
}

// isDue reports whether the state is live, and this night's backup is missing. A backup that was made without a
// leader is repeated once there is a leader. isDue also updates Result.Since, and resets times that lie in the future.
func (k *Keeper) isDue(ctx context.Context) (bool, error) {
	var isLive bool
	var zone attendance.Zone
	_, err := k.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		zone = tx.Params().Zone
		isLive, err = k.cfg.IsLive(tx)
		return err
	})
	if err != nil {
		return false, err
	}

	now, last := k.cfg.Clock.Now(), k.current().Result
	// Since must be set exactly while the state is live. Correct it if that has just changed, or if the clock was
	// ahead when it was set.
	if isLive == last.Since.IsZero() || last.Since.After(now) {
		k.updateResult(func(r *Result) {
			r.Since = time.Time{}
			if isLive {
				r.Since = now
			}
		})
	}
	if last.Good.After(now) { // the clock was ahead, so the age of that backup is unknown
		k.updateResult(func(r *Result) { r.Good = time.Time{} })
		last.Good = time.Time{}
	}
	// night returns the day whose backup covers t. With no Offset, Tuesday 01:30 still belongs to Monday's backup.
	night := func(t time.Time) attendance.Day {
		day, _ := zone.Day(attendance.MillisOf(t.Add(-Hour*time.Hour - k.cfg.Offset)))
		return day
	}
	// A backup from before a restore has another History, and does not count.
	status := k.cfg.Cluster.Status()
	done := last.History == status.History() && night(last.Good) == night(now) && last.Fault == ""
	return isLive && (!done || last.Alone && status.Leader != ""), nil
}

// attempt makes a backup and records the result.
func (k *Keeper) attempt(ctx context.Context) {
	if k.Result().Untried {
		k.updateResult(func(r *Result) { r.Begun = k.cfg.Clock.Now() })
	}
	// Catch up with the leader. If that fails, back up the local state anyway, and record that in Result.Alone.
	catchUp, cancel := context.WithTimeout(ctx, catchUpLimit)
	_, behind := k.cfg.Cluster.Read(catchUp, cluster.Read{Consistency: cluster.Strong}, func(*store.ReadTx) error {
		return nil
	})
	cancel()

	// Write the file.
	began := k.cfg.Clock.Now()
	f, err := k.folder(ctx)
	var h store.Header
	if err == nil {
		h, err = k.write(ctx, f, began)
	}
	var file File
	if err == nil {
		file, err = f.describe(f.nameAt(began))
	}
	if err != nil {
		if ctx.Err() == nil {
			k.cfg.Log.Error("cannot make a backup", "cause", FaultOf(err), "error", err)
			k.updateResult(func(r *Result) {
				r.Tried = began
				r.Fault, r.Detail = FaultOf(err), err.Error()
			})
		}
		return
	}

	k.cfg.Log.Info("backup created", "file", filepath.Join(f.dir, file.Name), "seq", h.Seq)
	k.gather(ctx)
	if err := k.thin(f, began); err != nil {
		k.cfg.Log.Warn("cannot delete old backups", "error", err)
	}
	good := Result{
		Good: began, Tried: began, History: h.Cluster.History(h.Epoch), Alone: behind != nil,
		Seq: h.Seq, Size: file.Size, SameDisk: sameDisk(f.dir, k.cfg.DataDir), Shared: f.isShared(),
	}
	k.updateResult(func(r *Result) {
		good.Since = r.Since
		*r = good
	})
}

// folder returns the present folder of this node. If only the folder is unusable, its dir is set despite the error.
func (k *Keeper) folder(ctx context.Context) (f folder, err error) {
	var isLive bool
	_, err = k.cfg.Cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		f = folderOf(tx, k.cfg.Cluster.Name(), k.cfg.Clock.Now()).besideData(k.cfg.DataDir)
		isLive, err = k.cfg.IsLive(tx)
		return err
	})
	if err != nil {
		return f, err
	}
	if isLive && k.cfg.Dir != "" {
		f.dir = k.cfg.Dir
	}
	f.dir, err = k.current().Place.find(f.dir)
	return f, err
}

// write adds a backup of the present state to a folder.
func (k *Keeper) write(ctx context.Context, f folder, at time.Time) (store.Header, error) {
	snapshot, err := k.cfg.Cluster.Backup(ctx, 0)
	if err != nil {
		return store.Header{}, err
	}
	defer snapshot.Release()

	return snapshot.Header, k.cfg.write(ctx, f, at, snapshot, snapshot.Release)
}

// thin deletes the old backups that f need not keep; see surplus. It also deletes the backups that have remained in
// the data directory for Months months. It deletes nothing while the cluster's time may be wrong.
func (k *Keeper) thin(f folder, now time.Time) error {
	if !k.cfg.Cluster.Status().Time.IsSettled() {
		return nil
	}
	err := f.remove(func(files []File) []File { return surplus(files, now) })
	former := f.besideData(k.cfg.DataDir)
	if err != nil || former.dir == f.dir {
		return err
	}
	err = former.remove(func(files []File) []File {
		return slices.DeleteFunc(files, func(f File) bool { return f.At.AddDate(0, Months, 0).After(now) })
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// choose makes this node store its backups in a folder within parent, or in the default folder if parent is "". After
// an error, the setting is unchanged.
func (k *Keeper) choose(parent string) (err error) {
	var chosen place
	if parent != "" {
		chosen, err = newPlace(parent, k.cfg.DataDir, k.cfg.Rand)
		if err == nil {
			err = k.checkRoom(chosen.Dir)
		}
	}
	// One of the two folders ends up unused, and loses its marker file: the new folder after an error, and otherwise
	// the previous folder.
	unused := chosen
	defer func() { unused.abandon() }()
	if err != nil {
		return err
	}

	k.saving.Lock()
	defer k.saving.Unlock()
	r := k.current()
	before := r.Place
	r.Place = chosen
	if err := datadir.WriteMarker(k.cfg.DataDir, recordName, r); FaultOf(err) == ErrFull {
		return fmt.Errorf("%w: %w", ErrDataFull, err)
	} else if err != nil {
		return err
	}
	k.set(r)
	unused = before
	return nil
}

// checkRoom returns ErrFull unless a directory has room for a file like the last one, so that a full disk does not
// replace a folder that works.
func (k *Keeper) checkRoom(dir string) error {
	const growth = 1 << 20 // bytes by which the next backup may exceed the last
	free, err := k.cfg.Free(dir)
	if err == nil && free < uint64(k.Result().Size)+growth {
		return ErrFull
	}
	return err
}

// updateResult changes the result, publishes it to the other nodes, and stores it. If storing fails, the change remains
// in memory.
func (k *Keeper) updateResult(change func(*Result)) {
	k.saving.Lock()
	defer k.saving.Unlock()
	r := k.current()
	change(&r.Result)
	k.set(r)
	k.publish()
	k.store(r)
}

// store writes the record to its file. It only logs a failure, because the next result is stored again.
func (k *Keeper) store(r record) {
	if err := datadir.WriteMarker(k.cfg.DataDir, recordName, r); err != nil {
		k.cfg.Log.Warn("cannot store the result of a backup", "error", err)
	}
}

func (k *Keeper) current() record {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.record
}

func (k *Keeper) set(r record) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.record = r
}
