package setup

import (
	"net"
	"sync"
	"time"
)

// keptOpen lets the setup's HTTP server shut down without closing its port. Close only interrupts Accept, so new
// connections wait in the system's backlog until the node's server takes the port over.
type keptOpen struct {
	Port
	accepting sync.Mutex
}

// Accept implements net.Listener.
func (l *keptOpen) Accept() (net.Conn, error) {
	l.accepting.Lock()
	defer l.accepting.Unlock()
	return l.Port.Accept()
}

// Close interrupts Accept with a deadline in the past. It then waits for a running Accept to return, because that call
// may have checked the deadline already, and could still take a connection.
func (l *keptOpen) Close() error {
	if err := l.SetDeadline(time.Unix(1, 0)); err != nil {
		return err
	}
	l.accepting.Lock()
	defer l.accepting.Unlock()
	return nil
}
