package transport

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
)

// An idle leader sends each follower the same two requests 16 times per second, a heartbeat and its commit index, and
// receives the same two responses. Each of these messages has 100 to 200 bytes. With ProtocolRaft, a repeated
// message takes one byte, and raft still reads exactly the bytes that its peer wrote.
//
// Each write becomes a frame that begins with an unsigned varint, n:
//
//	n <  historySize: a repetition of entry n of the history
//	n >= historySize: n - historySize literal bytes follow
//
// The history contains the newest literals of at most maxRepeated bytes, newest first. Each direction has its own.
const (
	historySize = 2
	maxRepeated = 512
)

var errBadRepetition = errors.New("transport: the peer repeats a message that it has not sent")

// history contains the messages that can be repeated, newest first.
type history [historySize][]byte

func (h *history) add(message []byte) {
	copy(h[1:], h[:])
	h[0] = message
}

// repeatConn is a connection with the framing of ProtocolRaft. One Read may run beside one Write. After an
// error, the connection must be closed.
type repeatConn struct {
	net.Conn
	sent history

	in       *bufio.Reader
	received history
	short    []byte // the unread part of a message in the history
	long     uint64 // the number of unread bytes of a longer message
}

func newRepeatConn(c net.Conn) *repeatConn { return &repeatConn{Conn: c, in: bufio.NewReader(c)} }

// Write sends p as one frame.
func (c *repeatConn) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	if _, err := c.Conn.Write(c.frame(p)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// frame encodes a message, and updates the history.
func (c *repeatConn) frame(message []byte) []byte {
	if i := slices.IndexFunc(c.sent[:], func(old []byte) bool { return bytes.Equal(old, message) }); i >= 0 {
		return binary.AppendUvarint(nil, uint64(i))
	}
	if len(message) <= maxRepeated {
		c.sent.add(bytes.Clone(message))
	}
	return append(binary.AppendUvarint(nil, uint64(historySize+len(message))), message...)
}

// Read returns the next bytes that the peer has written.
func (c *repeatConn) Read(p []byte) (int, error) {
	for len(c.short) == 0 && c.long == 0 {
		if err := c.beginFrame(); err != nil {
			return 0, err
		}
	}
	if c.long > 0 {
		n, err := c.in.Read(p[:min(uint64(len(p)), c.long)])
		c.long -= uint64(n)
		return n, err
	}

	n := copy(p, c.short)
	c.short = c.short[n:]
	return n, nil
}

// beginFrame reads the header of the next frame. It also reads the message if that belongs in the history.
func (c *repeatConn) beginFrame() error {
	n, err := binary.ReadUvarint(c.in)
	if err != nil {
		return err
	}
	if n < historySize {
		c.short = c.received[n]
		if c.short == nil {
			return errBadRepetition
		}
		return nil
	}

	size := n - historySize
	if size > maxRepeated {
		c.long = size
		return nil
	}
	message := make([]byte, size)
	if _, err := io.ReadFull(c.in, message); err != nil {
		return err
	}
	c.received.add(message)
	c.short = message
	return nil
}
