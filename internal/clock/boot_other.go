//go:build !linux

package clock

import (
	"crypto/rand"
	"sync"
	"time"
)

// processStart stands in for the machine's boot, which is read only on Linux. Every start of the process therefore
// looks like a reboot, and callers use the wall clock for anything older.
var processStart = sync.OnceValues(func() (id string, at time.Time) { return rand.Text(), time.Now() })

// Boot returns a random id for this process, and the time since the first call.
func (System) Boot() (id string, since time.Duration) {
	id, at := processStart()
	return id, time.Since(at)
}

// Synchronized reports false: only Linux reveals whether a time source keeps the clock right.
func (System) Synchronized() bool { return false }
