// Package load generates load for a cluster under test: check-ins, reads and event stream subscriptions. It retries
// each check-in under the same idempotency key until the cluster decides it, and records every response for package
// judge.
//
// # Invariants
//
//   - Every response is recorded with its operation before it is interpreted.
//   - The load is open-loop: a slow response does not delay the next check-in.
//   - Each idempotency key belongs to exactly one operation.
package load
