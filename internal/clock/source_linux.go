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

// Synchronized reports whether a time source, such as NTP, keeps the clock right.
func (System) Synchronized() bool {
	if info, err := os.Stat(lastSync); err == nil && time.Since(info.ModTime()).Abs() < time.Hour {
		return true
	}
	if !mayAskKernel() {
		return false
	}
	state, err := unix.Adjtimex(&unix.Timex{})
	return err == nil && state != unix.TIME_ERROR
}
