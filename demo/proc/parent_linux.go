package proc

import "syscall"

// dieWithParent makes the kernel kill the child when the parent ends.
func dieWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGKILL }
