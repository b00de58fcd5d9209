// Package raftlog stores a node's Raft log, term and vote.
//
// [LogStore] implements the log store and the stable store of hashicorp/raft. It halts the node when the disk fails or
// hangs. The term and the vote are stored in raft.db (bbolt). The entries are stored in segment files in raft.wal
// (raft-wal), or in raft.db if [LogStoreOptions.Bolt] is set. This package hides the difference from its callers.
//
// # Invariants
//
//   - After its first failure, a [LogStore] fails every read and write.
//   - The term and the candidate of a vote are written atomically.
//   - A leader may send entries while it is still writing them, but they are durable before they are committed, and
//     before it stores a new term (overlap.go).
//   - If raft.db or raft.wal is missing, truncated or outdated, [OpenLogStore] returns [ErrLogIncomplete]. To detect
//     this, raft.db stores the list of segments and an index that the log is known to have reached. That index is
//     updated for each new segment, at startup and at shutdown, but not on every write.
//   - Every start begins a new segment. For example, if an operator copies raft.db, restarts the node, and later puts
//     back only that copy, the copy does not list the new segment and is refused.
//
// # Trade-offs
//
//   - The watchdog of [LogStore] detects a system call that hangs, such as pwrite or fdatasync. It cannot run if a page
//     fault on the memory map hangs while the garbage collector waits for that thread. Only an external supervisor can
//     detect that case.
//   - Both backends behave identically toward Raft, so LogStore does not implement [raft.MonotonicLogStore], although
//     raft-wal expects it. With that interface, Raft deletes the whole log after installing a snapshot, and a follower
//     whose log extended beyond the snapshot refuses all entries until it is restarted. Instead, LogStore discards the
//     old entries when new entries leave a gap.
package raftlog
