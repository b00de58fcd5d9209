// Package raftlog stores the Raft log and the votes of a node.
//
// [LogStore] is the log and stable store of hashicorp/raft. It stops the node when the disk fails or hangs. raft.db
// (bbolt) has the term and the vote. The entries are in segments in raft.wal (raft-wal), or in raft.db, too
// ([LogStoreOptions].Bolt). Only this package knows both places.
//
// # Invariants
//
//   - [LogStore] reports no success after it has failed. A vote (term and candidate) is written completely or
//     not at all.
//   - raft.db has the list of segments and an entry that the log has reached. So a start sees that one of both is
//     missing, shorter or older, and [OpenLogStore] returns [ErrLogIncomplete]. The entry is written with each new
//     segment, start and stop, and not with each write. Each start begins a new segment, so a copy of only one
//     of both from before it is refused.
//
// # Trade-offs
//
//   - The watchdog of [LogStore] fires while a system call hangs (pwrite, fdatasync). It cannot fire when a page
//     fault on the memory map hangs and a garbage collection waits for that thread: only a supervisor outside of
//     the process can help then.
//   - For raft, both places for the entries behave in the same way. raft-wal asks for [raft.MonotonicLogStore], with
//     which raft deletes the whole log after it has installed a snapshot. A follower whose log was longer than the
//     snapshot then refuses all entries until it is restarted. Instead, entries after a gap replace the log.
package raftlog
