//go:build unix

package proc

import "syscall"

// Supported reports whether this system can stop, freeze and thaw children.
const Supported = true

const (
	sigStop     = syscall.SIGSTOP
	sigContinue = syscall.SIGCONT
)

func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
