package desktop

import (
	"errors"
	"os"
	"sync"
)

// LogFile is the log of the service. When the file would exceed Max bytes, it is renamed with the suffix .old, and a
// new file begins. Its methods may be called concurrently.
type LogFile struct {
	Path string
	Max  int64 // bytes

	mu sync.Mutex
}

// Write appends to the file. It opens the file each time, so that a person can move or delete it on any system.
func (f *LogFile) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if info, err := os.Stat(f.Path); err == nil && info.Size()+int64(len(p)) > f.Max {
		_ = os.Rename(f.Path, f.Path+".old") // fails on Windows while a viewer has it open; the next write tries again
	}
	out, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return 0, err
	}
	n, err := out.Write(p)
	return n, errors.Join(err, out.Close())
}
