//go:build unix

package stream

import (
	"errors"
	"net"
	"syscall"
)

// rawWriter writes to a TCP connection without blocking. It must not be used concurrently.
type rawWriter struct {
	conn syscall.RawConn
	step func(fd uintptr) bool // the method once, stored to avoid an allocation for each write
	b    []byte                // the argument of once: the bytes to write
	n    int                   // the result of once: the number of bytes written
}

// newRawWriter returns nil unless the connection is plain TCP: other layers may buffer bytes.
func newRawWriter(wire net.Conn) *rawWriter {
	tcp, ok := wire.(*net.TCPConn)
	if !ok {
		return nil
	}
	conn, err := tcp.SyscallConn()
	if err != nil {
		return nil
	}
	w := &rawWriter{conn: conn}
	w.step = w.once
	return w
}

// write returns the number of bytes that the kernel has accepted. It returns 0 after an error,
// which the next blocking write reports.
func (w *rawWriter) write(b []byte) int {
	w.b, w.n = b, 0
	if err := w.conn.Write(w.step); err != nil {
		return 0
	}
	w.b = nil
	return w.n
}

// once makes one attempt. It returns true so that the runtime does not wait and call it again.
func (w *rawWriter) once(fd uintptr) bool {
	for {
		n, err := syscall.Write(int(fd), w.b)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		w.n = max(0, n)
		return true
	}
}
