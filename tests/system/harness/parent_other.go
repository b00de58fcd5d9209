//go:build !linux

package harness

import "syscall"

// dieWithParent does nothing: only Linux can end a process with its parent.
func dieWithParent(*syscall.SysProcAttr, syscall.Signal) {}
