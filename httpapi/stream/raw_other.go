//go:build !unix

package stream

import "net"

// rawWriter is a stub, because non-blocking writes need Unix. On other systems, every write may block, and runs in its
// own goroutine.
type rawWriter struct{}

func newRawWriter(net.Conn) *rawWriter { return nil }

func (*rawWriter) write([]byte) int { return 0 }
