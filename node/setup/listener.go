package setup

import (
	"net"
	"sync"
	"time"
)

// keptOpen is a listener whose Close only ends Accept. New connections wait for the next server.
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

// Close waits for a running Accept, which may have checked the deadline already.
func (l *keptOpen) Close() error {
	if err := l.SetDeadline(time.Unix(1, 0)); err != nil {
		return err
	}
	l.accepting.Lock()
	defer l.accepting.Unlock()
	return nil
}
