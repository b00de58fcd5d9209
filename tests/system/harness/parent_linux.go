package harness

import "syscall"

// dieWithParent makes the kernel send a signal to the child when this process ends.
func dieWithParent(a *syscall.SysProcAttr, sig syscall.Signal) { a.Pdeathsig = sig }
