package proc

import "syscall"

// Supported reports whether this system can stop, freeze and thaw children.
const Supported = false

// Windows has no such signals: sending them fails.
const (
	sigStop     = syscall.Signal(-1)
	sigContinue = syscall.Signal(-2)
)

func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}
