package setup

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"strings"
	"syscall"
	"time"
)

// A node listens on a TCP port, or on a Unix socket if it is one of many schools behind a shared proxy. This file opens
// either kind as a Port, which the setup can later hand over to the node without closing it.

const socketPrefix = "unix:"

// Port is a listener whose Accept can be interrupted without closing the listener.
type Port interface {
	net.Listener
	SetDeadline(time.Time) error
}

// IsSocket reports whether an address has the form unix:PATH.
func IsSocket(addr string) bool { return strings.HasPrefix(addr, socketPrefix) }

// OpenPort listens on host:port or on unix:PATH. Every user who may enter the directory of a socket may connect to it.
func OpenPort(addr string) (Port, error) {
	if path, ok := strings.CutPrefix(addr, socketPrefix); ok {
		return openSocket(path)
	}

	local, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return nil, err
	}
	l, err := net.ListenTCP("tcp", local)
	if err != nil {
		return nil, err
	}
	return l, nil
}

func openSocket(path string) (Port, error) {
	if isAbandoned(path) {
		if err := os.Remove(path); err != nil {
			return nil, err
		}
	}
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: path})
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(path, 0o666); err != nil { // the directory restricts the access
		return nil, errors.Join(err, l.Close())
	}
	return socket{l}, nil
}

// isAbandoned reports whether a path is a socket whose process has ended.
func isAbandoned(path string) bool {
	if info, err := os.Lstat(path); err != nil || info.Mode().Type() != fs.ModeSocket {
		return false
	}
	conn, err := net.Dial("unix", path)
	if err != nil {
		return errors.Is(err, syscall.ECONNREFUSED)
	}
	conn.Close() //nolint:errcheck // nothing was written
	return false
}

// socket is a Unix socket whose clients count as connections from the loopback address, so that --trusted-proxies and
// --metrics-allow apply to them.
type socket struct{ *net.UnixListener }

// Accept implements net.Listener.
func (l socket) Accept() (net.Conn, error) {
	conn, err := l.AcceptUnix()
	if err != nil {
		return nil, err
	}
	return socketConn{conn}, nil
}

type socketConn struct{ *net.UnixConn }

// RemoteAddr implements net.Conn.
func (socketConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }
