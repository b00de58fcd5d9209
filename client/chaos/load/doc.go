// Package load puts load on a cluster under test: check-ins, each retried under its own key until
// it is decided, reads, and clients of the event stream. It records every response for package
// judge.
//
// # Invariants
//
//   - Every response is recorded with its operation before it is interpreted.
//   - The load is an open loop: slow responses do not delay the next check-in.
//   - Each key belongs to one operation.
package load
