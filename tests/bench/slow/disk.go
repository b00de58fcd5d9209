package slow

import (
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

// wrapperArg is the first argument of a process that Disk.Wrapper has started.
const wrapperArg = "run-on-slow-disk"

// Disk counts and delays the fsync and fdatasync calls of commands and of their descendants. The real sync follows the
// delay. Concurrent syncs wait independently, and reads and writes keep their speed.
type Disk struct {
	self     string
	wrappers *net.UnixListener
	delay    atomic.Int64
	syncs    atomic.Int64

	mu  sync.Mutex
	err error
}

// NewDisk returns a disk without a delay. The process must call RunWrapper at its start.
func NewDisk() (*Disk, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot create a slow disk: %w", err)
	}
	socket := filepath.Join(os.TempDir(), "hadir-disk-"+rand.Text()[:8])
	wrappers, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		return nil, fmt.Errorf("cannot create a slow disk: %w", err)
	}

	d := &Disk{self: self, wrappers: wrappers}
	go func() { d.record(d.accept()) }()
	return d, nil
}

// Wrapper returns the prefix of a command line that runs on this disk. The command keeps the wrapper's process ID.
func (d *Disk) Wrapper() []string { return []string{d.self, wrapperArg, d.wrappers.Addr().String()} }

// RunWrapper replaces this process with the wrapped command if Disk.Wrapper has started it. Otherwise it returns.
func RunWrapper() {
	if len(os.Args) > 3 && os.Args[1] == wrapperArg {
		log.Fatal("cannot run on a slow disk: ", execIntercepted(os.Args[2], os.Args[3:]))
	}
}

// SetDelay sets the delay of all later syncs.
func (d *Disk) SetDelay(delay time.Duration) { d.delay.Store(int64(delay)) }

// Syncs returns the number of syncs that have begun.
func (d *Disk) Syncs() int64 { return d.syncs.Load() }

// Close stops accepting commands, and returns the errors that occurred while syncs were delayed.
func (d *Disk) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return errors.Join(d.err, d.wrappers.Close())
}

func (d *Disk) accept() error {
	for {
		wrapper, err := d.wrappers.AcceptUnix()
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil {
			return err
		}
		go func() {
			defer wrapper.Close()
			d.record(interceptSyncs(wrapper, d.delaySync))
		}()
	}
}

func (d *Disk) delaySync(resume func() error) {
	d.syncs.Add(1)
	time.Sleep(time.Duration(d.delay.Load()))
	d.record(resume())
}

// record keeps the first error for Close.
func (d *Disk) record(err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err == nil && err != nil {
		d.err = fmt.Errorf("cannot delay syncs: %w", err)
	}
}
