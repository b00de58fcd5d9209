// Package errno defines portable names for the operating system errors that hadir handles. Use it instead of package
// syscall, whose constants compile on Windows but never match an error there.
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
