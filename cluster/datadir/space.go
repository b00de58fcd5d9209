package datadir

import (
	"errors"
	"fmt"
)

// ErrNoSpace means that an operation was refused for lack of disk space. The operation has changed nothing.
var ErrNoSpace = errors.New("not enough disk space")

// spare is the margin in bytes that must remain free after a write.
const spare = 64 << 20

// Reserve returns ErrNoSpace unless free reports at least the given number of bytes plus a margin of 64 MiB. It only
// checks the space, and does not allocate it.
func Reserve(free func() (uint64, error), bytes uint64) error {
	left, err := free()
	if err != nil {
		return err
	}
	// want is less than bytes if the sum has overflowed.
	if want := bytes + spare; want < bytes || left < want {
		return fmt.Errorf("%w: %d MiB are free and %d MiB are needed", ErrNoSpace, left>>20, (bytes>>20)+spare>>20)
	}
	return nil
}

// Free returns the number of bytes available on the file system that contains dir.
func Free(dir string) (uint64, error) {
	bytes, err := available(dir)
	if err != nil {
		return 0, fmt.Errorf("read free space of %s: %w", dir, err)
	}
	return bytes, nil
}
