//go:build unix

package errno

import "syscall"

const (
	addrInUse        = syscall.EADDRINUSE
	addrNotAvailable = syscall.EADDRNOTAVAIL
	connRefused      = syscall.ECONNREFUSED
	connReset        = syscall.ECONNRESET
	brokenPipe       = syscall.EPIPE
	noSpace          = syscall.ENOSPC
	quota            = syscall.EDQUOT
	readOnly         = syscall.EROFS
)
