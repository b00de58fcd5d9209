package host

import (
	"errors"
	"os"
	"syscall"
)

// diskSpace returns the bytes that are used on the disk of a directory, and those that a school may still write.
func diskSpace(dir string) (used, free uint64, err error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return 0, 0, err
	}
	return (s.Blocks - s.Bfree) * uint64(s.Bsize), s.Bavail * uint64(s.Bsize), nil
}

// tryLock takes the exclusive lock on a file without waiting, and reports whether it succeeded.
func tryLock(f *os.File) (bool, error) {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	return err == nil, err
}
