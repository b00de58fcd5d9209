package clock

import (
	"bytes"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// lastSync is touched by systemd-timesyncd at each contact with its server, which is at most 34 minutes apart.
const lastSync = "/run/systemd/timesync/synchronized"

// mayAskKernel reports whether this process has no filter of system calls. That of systemd kills it for adjtimex.
var mayAskKernel = sync.OnceValue(func() bool {
	status, err := os.ReadFile("/proc/self/status")
	return err == nil && bytes.Contains(status, []byte("\nSeccomp:\t0\n"))
})

// lastContact is the last change of lastSync that this process has seen.
type lastContact struct {
	mu            sync.Mutex
	touched, seen time.Time
}

var contact lastContact

// vouches reports whether lastSync was touched within an hour, and the clock was not set since. The file stays when a
// person sets the clock, also if the server cannot be reached.
func (c *lastContact) vouches(touched, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !touched.Equal(c.touched) {
		c.touched, c.seen = touched, now
	}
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
