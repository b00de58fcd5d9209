package scratch

import "syscall"

// free returns the free bytes of a file system, or 0 if it does not exist.
func free(dir string) uint64 {
	var s syscall.Statfs_t
	if syscall.Statfs(dir, &s) != nil {
		return 0
	}
	return s.Bavail * uint64(s.Bsize)
}
