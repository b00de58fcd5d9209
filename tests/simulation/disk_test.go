package simulation

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/store"
)

// The files of a node are real. The disk decides how long a write to one of them takes, and whether it happens.

// condition is what happens to the writes to a file.
type condition string

const (
	works   condition = ""
	hangs   condition = "hangs"              // until the condition changes
	isFull  condition = "is full"            // they fail
	crashes condition = "crashes in a write" // the next one ends the process
)

// errDead is the result of writes by a process that has ended.
var errDead = errors.New("the process has ended")

// fileFault is the condition of a file. strikes is called when a write meets it.
type fileFault struct {
	condition
	strikes func()
}

// disk is the disk of a machine.
type disk struct {
	mu      sync.Mutex
	rand    *rand.Rand
	files   map[string]fileFault
	delay   time.Duration // of each sync
	low     bool          // it reports no free space
	changed chan struct{} // closed at the next change
}

func newDisk(random *rand.Rand) *disk {
	return &disk{rand: random, files: map[string]fileFault{}, changed: make(chan struct{})}
}

// change calls f, which changes the disk.
func (d *disk) change(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
	close(d.changed)
	d.changed = make(chan struct{})
}

func (d *disk) set(file string, f fileFault) { d.change(func() { d.files[file] = f }) }

func (d *disk) heal() {
	d.change(func() {
		clear(d.files)
		d.delay, d.low = 0, false
	})
}

func (d *disk) free() (uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.low {
		return 0, nil
	}
	return 1 << 40, nil
}

// setDelay sets how long each sync takes.
func (d *disk) setDelay(delay time.Duration) { d.change(func() { d.delay = delay }) }

// boltSyncs is the number of syncs in a bbolt transaction.
const boltSyncs = 2

// syncsOf returns the number of syncs in a write to a file.
func syncsOf(file string) time.Duration {
	if file == datadir.Log {
		return 1
	}
	return boltSyncs
}

// vote returns when a process may write a term or a vote.
func (d *disk) vote(p *process) {
	d.mu.Lock()
	delay := d.delay
	d.mu.Unlock()
	if delay > 0 {
		sleep(p.life, boltSyncs*delay)
	}
}

// write returns when a process may write to a file, or the error of that write.
func (d *disk) write(p *process, file string) error {
	for {
		d.mu.Lock()
		fault, changed := d.files[file], d.changed
		takes := syncsOf(file)*d.delay + between(d.rand, 200*time.Microsecond, 3*time.Millisecond)
		if fault.condition == crashes {
			delete(d.files, file)
		}
		d.mu.Unlock()

		if fault.strikes != nil {
			fault.strikes()
		}
		switch fault.condition {
		case hangs:
			select {
			case <-changed:
				continue
			case <-p.life.Done():
			}
		case isFull:
			return syscall.ENOSPC
		case crashes:
			p.kill()
		}
		if sleep(p.life, takes) {
			return nil
		}
		<-p.buried // a failure before that would let the process react to its own end
		if file == datadir.Log {
			// raft outlives the process here, and panics if it gets a new term after a failed write. The process is
			// offline, and the machine has other copies of its files, so the write has no effect.
			return nil
		}
		return errDead
	}
}

// outbox passes the writes of a queue through the disk.
type outbox struct {
	queue.Outbox
	process *process
}

func (o outbox) write() error {
	if o.process.machine.leaving.Load() {
		return nil // Queue.Leave waits for writes at a mutex
	}
	if err := o.process.machine.disk.write(o.process, datadir.Node); err != nil {
		return fmt.Errorf("%w: %w", store.ErrOutboxBroken, err)
	}
	return nil
}

func (o outbox) Put(e store.OutboxEntry) (store.OutboxEntry, error) {
	if err := o.write(); err != nil {
		return e, err
	}
	return o.Outbox.Put(e)
}

func (o outbox) Decide(d store.OutboxDecision) error {
	if err := o.write(); err != nil {
		return err
	}
	return o.Outbox.Decide(d)
}

// copyFiles copies a data directory with its permissions.
func copyFiles(to, from string) error {
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := to + path[len(from):]
		if entry.IsDir() {
			return os.Mkdir(target, 0o700)
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(target, content, 0o600)
	})
}

// flipBits flips a bit in each of the bytes of a file that choose returns.
func flipBits(path string, choose func(content []byte) (offsets []int)) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	offsets := choose(content)
	if len(offsets) == 0 {
		return fmt.Errorf("%s has nothing to damage", path)
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	for _, at := range offsets {
		_, failed := f.WriteAt([]byte{content[at] ^ 1}, int64(at))
		err = errors.Join(err, failed)
	}
	return errors.Join(err, f.Close())
}
