package clock

import (
	"bytes"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// This file detects whether a time source such as NTP keeps the clock right. It checks a file of systemd-timesyncd
// first, and then asks the kernel if that is safe.

// lastSync is a file that systemd-timesyncd touches at each contact with its time server, at least every 34 minutes.
const lastSync = "/run/systemd/timesync/synchronized"

// mayAskKernel reports whether this process may call adjtimex, which is certain only without a seccomp filter. The
// filter that systemd installs kills the process for that call.
var mayAskKernel = sync.OnceValue(func() bool {
	status, err := os.ReadFile("/proc/self/status")
	return err == nil && bytes.Contains(status, []byte("\nSeccomp:\t0\n"))
})

// lastContact stores the latest modification time of lastSync (touched), and when this process first saw it (seen).
type lastContact struct {
	mu            sync.Mutex
	touched, seen time.Time
}

var contact lastContact

// vouches reports whether lastSync shows that the clock is synchronized: the file was touched within the last hour, and
// the clock was not set since this process saw that. The file alone is not enough, because it remains when a person
// sets the clock while the time server is unreachable.
func (c *lastContact) vouches(touched, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !touched.Equal(c.touched) {
		c.touched, c.seen = touched, now
	}
	// Round(0) strips the monotonic reading, so this is how far the wall clock was set.
	set := now.Round(0).Sub(c.seen.Round(0)) - now.Sub(c.seen)
	return now.Sub(touched).Abs() < time.Hour && set.Abs() < time.Second
}

// Synchronized reports whether a time source, such as NTP, keeps the clock right.
func (System) Synchronized() bool {
	if info, err := os.Stat(lastSync); err == nil && contact.vouches(info.ModTime(), time.Now()) {
		return true
	}
	if !mayAskKernel() {
		return false
	}
	state, err := unix.Adjtimex(&unix.Timex{})
	return err == nil && state != unix.TIME_ERROR
}
