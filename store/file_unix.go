//go:build unix

package store

import (
	"os"
	"strconv"
)

const (
	// defaultMmap is the size of state.db's memory map: 64 GiB, or 1 GiB on 32 bits.
	defaultMmap = 1 << (30 + 6*(strconv.IntSize/64))
	// replacesMappedFiles is whether a rename can replace a file that is mapped into memory.
	replacesMappedFiles = true
)

// openMovable opens a file that can be renamed while it is open.
func openMovable(name string, flag int, mode os.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, mode)
}
