//go:build unix

package store

import (
	"os"
	"strconv"
)

const (
	defaultMmap         = 1 << (30 + 6*(strconv.IntSize/64)) // 64 GiB, or 1 GiB on 32 bits
	replacesMappedFiles = true
)

// openMovable opens a file that can be renamed while it is open.
func openMovable(name string, flag int, mode os.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, mode)
}
