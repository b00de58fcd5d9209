package rpc

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"time"
)

// MaxBody is the largest body of a request or response, in bytes.
const MaxBody = 1 << 20

const (
	headerSize = 1 + 4                                    // kind and id
	maxMethod  = math.MaxUint8                            // bytes
	maxFrame   = headerSize + 4 + 1 + maxMethod + MaxBody // 4 + 1: a request's budget and method length
)

// errMalformed means that received bytes are not a frame.
var errMalformed = errors.New("malformed frame")

// kind is the type of a frame. The numbers are part of the wire format, and must never change.
type kind uint8

const (
	request  kind = 1
	response kind = 2
	failure  kind = 3 // a response whose body is the text of an error
	cancel   kind = 4 // the caller has stopped waiting
	alive    kind = 5 // a keepalive
)

// frame is one message on a connection between two nodes. Only requests have a method and a budget. The encoding is
// big-endian:
//
//	size of the rest u32 | kind u8 | id u32 | body
//
// In a request, these fields precede the body:
//
//	budget in ms u32 | method length u8 | method
type frame struct {
	kind   kind
	id     uint32
	budget time.Duration // what is left of the caller's time, in whole milliseconds; 0 means no limit
	method string
	body   []byte
}

// append appends the encoded frame to b. Method and body must be within their limits.
func (f frame) append(b []byte) []byte {
	start := len(b)
	b = append(b, 0, 0, 0, 0, byte(f.kind)) // The size is filled in last.
	b = binary.BigEndian.AppendUint32(b, f.id)
	if f.kind == request {
		b = binary.BigEndian.AppendUint32(b, uint32(f.budget/time.Millisecond))
		b = append(b, byte(len(f.method)))
		b = append(b, f.method...)
	}
	b = append(b, f.body...)
	binary.BigEndian.PutUint32(b[start:], uint32(len(b)-start-4))
	return b
}

// readFrame reads one frame. It returns errMalformed for an invalid frame, or the reader's error.
func readFrame(r *bufio.Reader) (frame, error) {
	head, err := r.Peek(4)
	if err != nil {
		return frame{}, err
	}
	size := binary.BigEndian.Uint32(head)
	if size < headerSize || size > maxFrame {
		return frame{}, fmt.Errorf("%w: %d bytes", errMalformed, size)
	}
	b := make([]byte, 4+size)
	if _, err := io.ReadFull(r, b); err != nil {
		return frame{}, err
	}
	f := frame{kind: kind(b[4]), id: binary.BigEndian.Uint32(b[5:]), body: b[4+headerSize:]}
	switch f.kind {
	case response, failure:
	case request:
		// Bytes 0 to 3 are the budget, and byte 4 is the length of the method.
		if len(f.body) < 5 || len(f.body) < 5+int(f.body[4]) {
			return frame{}, fmt.Errorf("%w: request of %d bytes", errMalformed, len(f.body))
		}
		f.budget = time.Duration(binary.BigEndian.Uint32(f.body)) * time.Millisecond
		end := 5 + int(f.body[4])
		f.method, f.body = string(f.body[5:end]), f.body[end:]
	case cancel, alive:
		if len(f.body) > 0 {
			return frame{}, fmt.Errorf("%w: kind %d with a body", errMalformed, f.kind)
		}
	default:
		return frame{}, fmt.Errorf("%w: kind %d", errMalformed, f.kind)
	}
	if len(f.body) > MaxBody {
		return frame{}, fmt.Errorf("%w: body of %d bytes", errMalformed, len(f.body))
	}
	return f, nil
}
