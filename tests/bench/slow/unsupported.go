//go:build !linux

package slow

import (
	"errors"
	"net"
	"os"
)

var errNeedsLinux = errors.New("slow disks and links require Linux")

func execIntercepted(string, []string) error { return errNeedsLinux }

func interceptSyncs(*net.UnixConn, func(func() error)) error { return errNeedsLinux }

func openTUN(string) (*os.File, error) { return nil, errNeedsLinux }
