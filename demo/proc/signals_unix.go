//go:build unix

package proc

import "syscall"

// Supported reports whether this system can stop, freeze and thaw children.
const Supported = true

const (
	sigStop     = syscall.SIGSTOP
	sigContinue = syscall.SIGCONT
)

// ownGroup puts a child into its own process group, so that Ctrl-C in the terminal reaches only the parent.
func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
