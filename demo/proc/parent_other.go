//go:build !linux

package proc

import "syscall"

// dieWithParent does nothing: this system does not support it.
func dieWithParent(*syscall.SysProcAttr) {}
