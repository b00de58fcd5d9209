// Package ports allocates free ports for servers that tests start, kill and restart. A port stays available while its
// server is down, because all ports lie below the system's ephemeral range, and each test process uses its own range.
package ports

import (
	"errors"
	"net"
	"os"
	"runtime"
	"strconv"
	"sync"
	"syscall"
)

const (
	first = 10_500 // browsers refuse several ports up to 10080
	last  = 32_000
	block = 500 // size of the ranges; a process claims one by listening on its first port
)

var own struct {
	sync.Mutex
	claims    []net.Listener // kept until the process ends
	next, end int            // rest of the last block
}

// Free returns the first of n ports in a row that are free on 127.0.0.1, for TCP and UDP.
// It returns no port twice.
func Free(n int) (int, error) {
	own.Lock()
	defer own.Unlock()
	for run := 0; ; {
		switch {
		case own.next == own.end:
			if err := claim(); err != nil {
				return 0, err
			}
			run = 0
		case !free(own.next):
			run = 0
		default:
			run++
		}
		own.next++
		if run == n {
			return own.next - n, nil
		}
	}
}

// claim claims the next block that no other process holds.
func claim() error {
	for from := first; from+block <= last; from += block {
		if l, err := net.Listen("tcp", Loopback(from)); err == nil {
			own.claims = append(own.claims, l)
			own.next, own.end = from, from+block
			return nil
		}
	}
	return errors.New("no free range of ports: other test programs have claimed all")
}

// free reports whether a port can be bound. No process is started meanwhile: until its exec, a child would keep a copy
// of the probe open, and the port would be taken. On some other systems, package net takes the lock itself.
func free(port int) bool {
	if runtime.GOOS == "linux" {
		checkPidfd()
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}

	tcp, err := net.Listen("tcp", Loopback(port))
	if err != nil {
		return false
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", Loopback(port))
	if err != nil {
		return false
	}
	defer udp.Close()
	return true
}

// checkPidfd makes package os test the kernel's pidfds now. It does that once, with a fork outside ForkLock.
var checkPidfd = sync.OnceFunc(func() {
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Release() // cannot fail for a process that is not yet released
	}
})

// Loopback returns the address of a port on 127.0.0.1.
func Loopback(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
