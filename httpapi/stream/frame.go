package stream

import (
	"encoding/binary"
	"fmt"
)

// Kinds of WebSocket frames, each with the FIN bit: frames are never fragmented.
const (
	textFrame  = 0x80 | 1
	closeFrame = 0x80 | 8
	pingFrame  = 0x80 | 9
	pongFrame  = 0x80 | 10
)

const maxHeader = 10 // bytes; frames of a server have no mask

// appendFrame appends a frame without a mask, so that all clients can share its bytes.
func appendFrame(dst []byte, kind byte, payload []byte) []byte {
	return append(appendHeader(dst, kind, len(payload)), payload...)
}

// appendHeader appends the header for a payload of n bytes (RFC 6455, section 5.2). The second byte is the length, or
// 126 if a 16-bit length follows, or 127 if a 64-bit length follows.
func appendHeader(dst []byte, kind byte, n int) []byte {
	switch {
	case n < 126:
		return append(dst, kind, byte(n))
	case n < 1<<16:
		return binary.BigEndian.AppendUint16(append(dst, kind, 126), uint16(n))
	default:
		return binary.BigEndian.AppendUint64(append(dst, kind, 127), uint64(n))
	}
}

// appendClose appends a close frame.
func appendClose(dst []byte, code Code, reason string) []byte {
	payload := binary.BigEndian.AppendUint16(make([]byte, 0, 2+len(reason)), uint16(code))
	return appendFrame(dst, closeFrame, append(payload, reason...))
}

// frameLen returns the length of the frame at the beginning of b.
func frameLen(b []byte) int {
	switch n := int(b[1]); n {
	case 126:
		return 4 + int(binary.BigEndian.Uint16(b[2:]))
	case 127:
		return maxHeader + int(binary.BigEndian.Uint64(b[2:]))
	default:
		return 2 + n
	}
}

// boundary returns the first end of a frame at or after n bytes of b. b consists of whole frames.
func boundary(b []byte, n int) int {
	end := 0
	for end < n {
		end += frameLen(b[end:])
	}
	return end
}

// topicFrame returns a frame {"t":name,"data":data}; data is JSON.
func topicFrame(name string, data []byte) []byte {
	return appendFrame(nil, textFrame, fmt.Appendf(nil, `{"t":"%s","data":%s}`, name, data))
}
