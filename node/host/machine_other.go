//go:build !linux

package host

import (
	"errors"
	"os"
)

// Hosting many schools needs Linux with systemd. These stubs only let the package compile on other systems.

func diskSpace(string) (used, free uint64, err error) { return 0, 0, errors.ErrUnsupported }

func tryLock(*os.File) (bool, error) { return false, errors.ErrUnsupported }
