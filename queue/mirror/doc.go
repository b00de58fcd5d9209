// Package mirror keeps second copies of undecided check-ins in Redis, in case the disk with the first
// copy is lost. Each copy is a task of asynq, and workers on all nodes check whether the first copy
// still exists.
//
// No decision waits for Redis, and its content is not trusted: a copy is authenticated, and then decided
// under its key like any other check-in.
//
// # A copy
//
//  1. The origin enqueues it, for 15 s later, under a name made of its principal, key and request. This
//     takes 100 ms at most; then the answer "queued" is sent, with or without a copy. A check-in that
//     exists only in Redis waits for a second.
//  2. When the check-in is decided, the origin deletes the task.
//  3. Otherwise a worker gets the task. While the origin can be reached, or could within the last 15 s,
//     and still has the check-in, the task is retried later. Else the worker's node takes the check-in
//     over into its own outbox, and the task ends when it is decided there.
//
// After a restore the workers also process the copies of the cluster that the backup is from: its nodes
// will not come back. A restored copy leaves them alone until it is confirmed.
//
// # Failures of Redis
//
//   - Unreachable, hanging, read-only, out of memory: see package redis. No request waits for it meanwhile,
//     and everything that waits is copied again afterwards.
//   - Flushed, started empty, replaced by an old dump: the marker of the origin is not as the origin left
//     it, and everything that waits is copied again.
//   - A value of the wrong type, a forbidden command: only the calls that need it fail.
//   - A copy that cannot be decoded or was not made by this cluster: archived with the reason, and recorded
//     in the audit trail.
//
// # Settings of asynq
//
//   - asynq archives a task after some failures, and deletes archived ones. Here waiting does not count as a
//     failure, retries are unlimited, and only a copy that cannot be decoded is archived.
//   - asynq retries with growing delays. Here the delay is fixed: 15 s, or 1 s without a leader.
//   - asynq's client announces a queue once; after a flush its inspector would not find it. Each sweep
//     announces it again.
//
// # Trade-offs
//
//   - The age of a check-in that was taken over depends on the wall clock of its origin, and the order among
//     one person's check-ins is not guaranteed.
//   - The deletion of a single key is not detected: only the marker is checked.
package mirror
