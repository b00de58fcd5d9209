package proc

import "syscall"

// Supported reports whether this system can stop, freeze and thaw children.
const Supported = false

// Windows has no such signals: sending them fails.
const (
	sigStop     = syscall.Signal(-1)
	sigContinue = syscall.Signal(-2)
)

// ownGroup puts a child into its own process group, so that Ctrl-C in the terminal reaches only the parent.
func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}
