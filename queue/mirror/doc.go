// Package mirror copies queued check-ins to Redis, so that they survive the loss of a node's disk. A check-in that the
// cluster cannot decide yet waits in a node's outbox, a queue on its disk. That node is called the check-in's origin.
// Each copy is an asynq task, and workers on all nodes check whether the origin still has the check-in.
//
// No decision waits for Redis, and data from Redis is untrusted. A copy is authenticated first, and is then decided
// under its idempotency key like any other check-in.
//
// # Life cycle of a copy
//
//  1. The origin schedules a task to run 15 s later. The task id is derived from the principal, the idempotency key,
//     the request and the origin. The origin waits at most 100 ms for Redis, and then responds "queued" whether or not
//     the copy was stored. If the outbox is unusable, so that Redis would hold the only copy, it waits up to one
//     second.
//  2. When the check-in is decided, the origin deletes the task.
//  3. Otherwise, a worker runs the task. If the origin was reachable within the last 15 s and still has the check-in,
//     the task is retried later. If not, the worker adds the check-in to its own node's outbox, and the task completes
//     when the check-in is decided there.
//
// After a restore, the workers also process the copies of the cluster that made the backup, because its nodes will not
// return. They leave those copies alone while the original cluster may still be running; see [Config.IsCopy].
//
// # Redis failures
//
//   - If Redis is unreachable, unresponsive, read-only or out of memory, requests stop waiting for it (see package
//     redis). All queued check-ins are copied again when it recovers.
//   - Each origin keeps a marker key in Redis. If Redis is flushed, restarts empty or loads an old dump, the marker
//     differs from what the origin last wrote, and the origin copies all queued check-ins again.
//   - A value of the wrong type or a forbidden command fails only the calls that depend on it.
//   - A copy that cannot be decoded, was not made by this cluster, or contains an invalid command is unusable. It is
//     archived with the reason, and recorded in the audit trail.
//
// # Differences from asynq's defaults
//
//   - asynq archives a task after repeated failures, and eventually deletes archived tasks. In this package, waiting
//     does not count as a failure, retries are unlimited, and only unusable copies are archived.
//   - asynq retries with increasing delays. This package uses a fixed delay of 15 s, or 1 s while there is no leader.
//   - asynq's client registers a queue only once, so its inspector would not find the queue after a flush. This package
//     registers the queue again whenever it recopies the outbox.
//
// # Trade-offs
//
//   - When another node takes over a check-in, its age depends on the origin's wall clock, and one person's check-ins
//     may be reordered.
//   - The deletion of an individual Redis key goes undetected, because only the marker is checked.
package mirror
