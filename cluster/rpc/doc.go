// Package rpc multiplexes requests and responses over a single connection between two nodes.
//
// # Frames
//
// Each message is one frame. Integers are big-endian.
//
//	size u32   number of bytes that follow
//	kind u8
//	id   u32   request id; 0 in an alive frame
//	payload    depends on the kind
//
//	kind      payload
//	request   timeout in ms u32 (0: no limit) | method length u8 | method | body
//	response  body
//	failure   error text
//	cancel    empty; the caller has stopped waiting
//	alive     empty; a keepalive, sent while there are no other frames
//
// Each response is sent as soon as it is ready, so responses may arrive in any order. Frames that are queued at the
// same time are combined into one write.
//
// # Invariants
//
//   - [ErrUnreachable] means that the request was not sent. After any other error, the peer may have received it.
//   - A request is sent at most once.
//   - Unless the connection closes, every request gets exactly one response, even if it was cancelled. Until then, it
//     counts toward the limit on requests in flight (maxRequests).
//   - Each end sends a frame at least every 5 s, and every 2.5 s while it is idle. A connection is closed after at most
//     10 s without data from the peer, and on the first malformed or oversized frame.
//   - Sending never blocks the caller. If the peer stops reading, frames accumulate in a bounded buffer, and calls fail
//     once it is full.
//
// # Versions
//
// Frames carry no version number. The version is part of the protocol name that TLS negotiates (ALPN), so a format
// change requires a new name. Nodes without a common protocol name refuse each other with a version error.
package rpc
