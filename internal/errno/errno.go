// Package errno names the errors of the operating system that hadir acts on. Use it instead of package syscall, whose
// constants compile for Windows but match no error there.
package errno

// Errors for errors.Is.
var (
	AddrInUse        error = addrInUse
	AddrNotAvailable error = addrNotAvailable
	ConnRefused      error = connRefused
	ConnReset        error = connReset
	BrokenPipe       error = brokenPipe // a write to a connection that has ended
	NoSpace          error = noSpace
	Quota            error = quota
	ReadOnly         error = readOnly
)
