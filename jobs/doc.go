// Package jobs runs background work that takes too long for a request. A caller starts a job, receives its id, and
// fetches the result later. The caller's [Runner] does the work. This package determines where a job is queued, which
// node runs it, and how long its result is kept.
//
// # Backends
//
// With Redis, a job is an asynq task. Any node can run it, and it survives the loss of a node. If Redis is not
// configured or is unreachable, the node that received the request keeps the job in memory and runs it, and other
// nodes query that node. The job id identifies the backend: redis-<random> or <node>-<number>.
//
// # States
//
//	waiting → running → done
//	             ↓ ↑ (after 1 s, 2 s, 4 s, 8 s)
//	          retrying → failed → (a person) → waiting, or deleted
//
// An error that wraps [ErrPermanent] is not retried automatically. A failed job can be retried manually. An in-memory
// job then gets a full set of attempts, and a Redis job gets one more attempt.
//
// # Invariants
//
//   - A job may run more than once, because another node reruns it if the first node dies. Runners must tolerate
//     this.
//   - Data in Redis is encrypted, because an imported file may contain passwords. Encryption uses AES-256-GCM with a
//     key derived from the cluster key, and binds the data to this cluster and job. A job that cannot be decrypted
//     fails permanently.
//   - Input files and results are limited to 12 MiB after compression. A node keeps at most 64 jobs and 64 MiB in
//     memory.
//   - A caller waits at most two seconds for Redis.
//   - Results and failed jobs are kept for 24 hours. In-memory jobs are discarded earlier if the memory limit is
//     reached or the node stops.
//
// # Trade-offs
//
//   - Flushing Redis loses its jobs. The caller then finds that its job does not exist, and starts it again.
//   - If Redis fails while a job is being enqueued, the job may end up both in Redis and in memory, and run twice.
package jobs
