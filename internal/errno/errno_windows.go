package errno

import "golang.org/x/sys/windows"

const (
	addrInUse        = windows.WSAEADDRINUSE
	addrNotAvailable = windows.WSAEADDRNOTAVAIL
	connRefused      = windows.WSAECONNREFUSED
	connReset        = windows.WSAECONNRESET
	brokenPipe       = windows.WSAECONNABORTED
	noSpace          = windows.ERROR_DISK_FULL
	quota            = windows.ERROR_DISK_QUOTA_EXCEEDED
	readOnly         = windows.ERROR_WRITE_PROTECT
)
