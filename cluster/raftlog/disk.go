package raftlog

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/latency"
)

var (
	// ErrHalted is returned by every call after the first failure of a store, and wraps the cause.
	// The failed write may or may not be on disk.
	ErrHalted = errors.New("raftlog: the raft log has failed, the node must stop")
	// ErrStalled is the cause when a call took longer than StallAfter.
	ErrStalled = errors.New("raftlog: disk operation timed out")
	// ErrClosed is returned by every call after Close.
	ErrClosed = errors.New("raftlog: closed")
)

// disk wraps the backend of a LogStore, and refuses all calls after the first failure. A failed fsync must not be
// retried: the kernel drops the dirty pages, so the next fsync succeeds although the data may be lost. A call that
// hangs also counts as a failure. Heartbeats need no disk, so Raft would never depose a leader whose disk hangs.
//
// LogStore puts its cache in front of disk, so a read from the cache starts no watchdog timer.
type disk struct {
	backend LogBackend
	opts    LogStoreOptions
	step    uint64         // entries per DeleteRange of the backend
	written atomic.Uint64  // bytes of entries stored since the store was opened
	writes  atomic.Uint64  // see LogStore.Writes
	latency latency.Window // see LogStore.Latency

	cause  atomic.Pointer[error] // the first failure; nil while the disk works
	closed atomic.Bool
}

// err returns nil, or the error of all later calls.
func (d *disk) err() error {
	if cause := d.cause.Load(); cause != nil {
		return fmt.Errorf("%w: %w", ErrHalted, *cause)
	}
	if d.closed.Load() {
		return ErrClosed
	}
	return nil
}

// halt stores the first cause, reports it once, and returns the error for callers.
func (d *disk) halt(cause error) error {
	if d.cause.CompareAndSwap(nil, &cause) {
		d.opts.Halt(advise(cause))
	}
	return d.err()
}

// run makes one call to the store. A call that outlives the watchdog fails, even if the store
// reports success later.
func (d *disk) run(op string, call func() error) error {
	if err := d.err(); err != nil {
		return err
	}
	start := d.opts.Clock.Now()
	stop := d.watch(op)
	err := call()
	stop()
	d.opts.Observe(op, d.opts.Clock.Now().Sub(start))
	switch {
	case d.cause.Load() != nil:
		return d.err()
	case err == nil, IsNotFound(err):
		return err
	case d.closed.Load():
		// raft's metrics goroutine may outlive raft and read a closed file.
		return ErrClosed
	default:
		return d.halt(fmt.Errorf("%s: %w", op, err))
	}
}

// write is like run for a call that syncs the given number of times. It records the duration of one sync.
func (d *disk) write(op string, syncs time.Duration, call func() error) error {
	start := d.opts.Clock.Now()
	err := d.run(op, call)
	now := d.opts.Clock.Now()
	d.latency.Add(now, now.Sub(start)/syncs)
	return err
}

// set stores a value in raft.db.
func (d *disk) set(op string, key, val []byte) error {
	return d.write(op, boltSyncs, func() error {
		d.opts.BeforeSet()
		return d.backend.Set(key, val)
	})
}

// Latency returns the duration of one sync, estimated from recent writes. Storing a term or a vote takes two syncs, so
// it counts with half its duration.
func (d *disk) Latency() latency.Estimate { return d.latency.Estimate(d.opts.Clock.Now()) }

const (
	// boltSyncs is the number of syncs in a bbolt transaction.
	boltSyncs = 2
	// maxSyncs bounds the syncs of one ordinary call. A write that begins a new segment needs the most.
	maxSyncs = 10

	// watchSteps is the number of consecutive timers into which the watchdog divides StallAfter.
	watchSteps = 10
	// watchLimits is the multiple of StallAfter after which a call halts the node, even if the cluster cannot continue
	// without the node; see LogStoreOptions.Replaceable.
	watchLimits = 15
)

// watch starts the watchdog for one call, which halts the node if the call stalls. It counts short timers instead of
// measuring the elapsed time. A process that was frozen for a minute therefore counts only one step, and does not
// mistake the pause for a hanging disk.
func (d *disk) watch(op string) (stop func()) {
	var ended atomic.Bool
	var next func(step int) func() bool
	next = func(step int) func() bool {
		return d.opts.Clock.AfterFunc(d.opts.StallAfter/watchSteps, func() {
			if ended.Load() {
				return
			}
			took := time.Duration(step) * d.opts.StallAfter / watchSteps
			if !d.isStalled(took) {
				next(step + 1)
				return
			}
			// The stuck caller gets the error when its call returns.
			_ = d.halt(fmt.Errorf("%s: %w after %s", op, ErrStalled, took))
		})
	}
	first := next(1)
	return func() {
		ended.Store(true)
		first()
	}
}

// isStalled reports whether a call that has taken this long must halt the node. A slow disk has not failed: at 300 ms
// per sync, a call may take 3 s. Up to watchLimits times StallAfter, a node also keeps waiting if the cluster cannot
// continue without it.
func (d *disk) isStalled(took time.Duration) bool {
	if took >= watchLimits*d.opts.StallAfter {
		return true
	}
	return took >= max(d.opts.StallAfter, maxSyncs*d.Latency().Upper()) && d.opts.Replaceable()
}

func (d *disk) FirstIndex() (index uint64, err error) {
	err = d.run("first_index", func() error { index, err = d.backend.FirstIndex(); return err })
	return index, err
}

func (d *disk) LastIndex() (index uint64, err error) {
	err = d.run("last_index", func() error { index, err = d.backend.LastIndex(); return err })
	return index, err
}

func (d *disk) GetLog(index uint64, log *raft.Log) error {
	return d.run("get_log", func() error { return d.backend.GetLog(index, log) })
}

func (d *disk) StoreLog(log *raft.Log) error { return d.StoreLogs([]*raft.Log{log}) }

func (d *disk) StoreLogs(logs []*raft.Log) error {
	d.writes.Add(1)
	defer d.writes.Add(1)
	err := d.write("store_logs", 1, func() error {
		if err := d.opts.BeforeWrite(); err != nil {
			return err
		}
		return d.backend.StoreLogs(logs)
	})
	if err == nil {
		for _, l := range logs {
			d.written.Add(uint64(len(l.Data)))
		}
	}
	return err
}

// DeleteRange deletes in steps. raft deletes either a tail that conflicts with the leader, or a
// head that a snapshot covers. A tail is deleted from its end, and a head from its start, so that
// after a crash the remaining log has no gap. Any other range is deleted in one transaction.
func (d *disk) DeleteRange(lo, hi uint64) error {
	first, err := d.FirstIndex()
	if err != nil {
		return err
	}
	last, err := d.LastIndex()
	if err != nil {
		return err
	}
	tail, head := hi >= last, lo <= first
	lo, hi = max(lo, first), min(hi, last)
	switch {
	case last == 0 || lo > hi:
		return nil
	case tail:
		for hi-lo >= d.step {
			if err := d.deleteOnce(hi-d.step+1, hi); err != nil {
				return err
			}
			hi -= d.step
		}
	case head:
		for lo <= hi {
			if err := d.deleteOnce(lo, min(hi, lo+d.step-1)); err != nil {
				return err
			}
			if lo, err = d.FirstIndex(); err != nil { // skips the gap of a million indexes that a restore leaves
				return err
			}
		}
		return nil
	}
	return d.deleteOnce(lo, hi)
}

func (d *disk) deleteOnce(lo, hi uint64) error {
	return d.run("delete_range", func() error { return d.backend.DeleteRange(lo, hi) })
}

// IsNotFound reports whether err, which must be non-nil, means that an entry or a key does not exist. Such an error
// does not halt the store. A missing key is recognized by the error text, as it is in hashicorp/raft.
func IsNotFound(err error) bool {
	return errors.Is(err, raft.ErrLogNotFound) || err.Error() == "not found"
}
