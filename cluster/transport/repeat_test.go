package transport

import (
	"bytes"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/iotest"

	"pgregory.net/rapid"
)

// loopConn is a connection that reads what was written to it.
type loopConn struct {
	net.Conn
	wire bytes.Buffer
}

func (c *loopConn) Read(p []byte) (int, error)  { return c.wire.Read(p) }
func (c *loopConn) Write(p []byte) (int, error) { return c.wire.Write(p) }

func TestRepeatConnDeliversWhatWasWritten(t *testing.T) {
	sizes := rapid.SampledFrom([]int{0, 1, 2, 126, maxRepeated, maxRepeated + 1, 5000})
	rapid.Check(t, func(t *rapid.T) {
		conn := newRepeatConn(new(loopConn))
		var want []byte
		for _, size := range rapid.SliceOf(sizes).Draw(t, "sizes") {
			message := bytes.Repeat([]byte{rapid.ByteMax(1).Draw(t, "content")}, size)
			if n, err := conn.Write(message); n != size || err != nil {
				t.Fatalf("wrote %d of %d bytes: %v", n, size, err)
			}
			want = append(want, message...)
			clear(message) // The caller may reuse its buffer.
		}
		if err := iotest.TestReader(conn, want); err != nil {
			t.Fatal(err)
		}
	})
}

func TestRepeatedMessageTakesOneByte(t *testing.T) {
	loop := new(loopConn)
	conn := newRepeatConn(loop)
	heartbeat, commit := strings.Repeat("h", 100), strings.Repeat("c", 100)
	for _, message := range []string{heartbeat, commit, heartbeat, heartbeat, commit} {
		if _, err := io.WriteString(conn, message); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := loop.wire.Len(), 2*101+3; got != want {
		t.Errorf("sent %d bytes, want %d", got, want)
	}
}

func TestBrokenFrameIsAnError(t *testing.T) {
	for wire, want := range map[string]error{
		"\x00": errBadRepetition, "\x03a\x01": errBadRepetition, "\x05a": io.ErrUnexpectedEOF,
	} {
		loop := new(loopConn)
		loop.wire.WriteString(wire)
		if _, err := io.ReadAll(newRepeatConn(loop)); !errors.Is(err, want) {
			t.Errorf("%q: got %v, want %v", wire, err, want)
		}
	}
}
