package clock

import (
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// bootID returns the random id that Linux generates at each boot, or "" if it cannot be read.
var bootID = sync.OnceValue(func() string {
	b, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "" // Callers then fall back to the wall clock.
	}
	return strings.TrimSpace(string(b))
})

// Boot returns the id of the machine's current boot, and the time since that boot, including sleep. Two readings with
// the same id can be compared, even across a restart of the process. An empty id means that the boot is unknown.
func (System) Boot() (id string, since time.Duration) {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &t); err != nil {
		return "", 0
	}
	return bootID(), time.Duration(t.Nano())
}
