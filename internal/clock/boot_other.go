//go:build !linux

package clock

import (
	"crypto/rand"
	"sync"
	"time"
)

// Elsewhere a start of the process stands for one of the machine: what waited
// before it is as old as the wall clock says.
var processStart = sync.OnceValues(func() (id string, at time.Time) { return rand.Text(), time.Now() })

// Boot returns the name of the present start of the process and how long ago it was.
func (System) Boot() (id string, since time.Duration) {
	id, at := processStart()
	return id, time.Since(at)
}

// Synchronized reports false: only Linux reveals whether a time source keeps the clock right.
func (System) Synchronized() bool { return false }
