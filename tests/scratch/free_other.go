//go:build !linux

package scratch

// free returns 0: only Linux has a file system in memory at a known path.
func free(string) uint64 { return 0 }
