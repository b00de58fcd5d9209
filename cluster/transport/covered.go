package transport

import (
	"slices"
	"strconv"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/raftlog"
)

// skipCovered rewrites an AppendEntries request that begins within this node's snapshot, so that Raft accepts it. For
// example, if the snapshot ends at entry 100, a request with the entries 98 to 103 becomes a request with 101 to 103.
//
// Raft (v1.8.0) looks up the request's previous entry in the log, unless it is the very last entry. After a snapshot
// was installed or the log was purged, that entry is missing or is left over from another term, and Raft refuses the
// request. The leader then sends the snapshot and the same request again, forever (hashicorp/raft#697).
//
// The new request names no previous entry, and contains only the entries after the snapshot. That is safe:
//
//   - A snapshot contains only committed entries, from leaders of this node's current term or earlier terms.
//   - Raft still refuses a request of an earlier term. Every other leader has all those entries (Leader Completeness).
//   - Both logs are therefore equal up to the snapshot's index, which is all that the check of the previous entry would
//     prove. The leader may also count the skipped entries as stored, because the snapshot is on disk.
//   - The remaining entries follow the snapshot directly. Raft compares each with the log and replaces a conflicting
//     tail, so Log Matching holds after the snapshot. dropLeftovers ensures it before the snapshot.
//   - The commit index is limited to the request's last entry, because later entries of this log are not compared.
//
// A newer snapshot may be taken before Raft reads the request. If Raft then refuses it, the leader's retry is
// rewritten.
func (s *served) skipCovered(req *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	if isHeartbeat(req) {
		return req
	}
	var prev raft.Log
	if s.logs.GetLog(req.PrevLogEntry, &prev) == nil && prev.Term == req.PrevLogTerm {
		return req // the usual case, which needs no costly statistics
	}
	index, term := LastSnapshot(s.Raft)
	if index == 0 || req.PrevLogEntry > index || s.dropLeftovers(index, term) != nil {
		return req // after an error the store has stopped the process
	}

	next := *req
	next.PrevLogEntry, next.PrevLogTerm = 0, 0
	next.Entries = slices.DeleteFunc(slices.Clone(req.Entries), func(l *raft.Log) bool { return l.Index <= index })
	next.LeaderCommitIndex = min(req.LeaderCommitIndex, req.PrevLogEntry+uint64(len(req.Entries)))
	return &next
}

// dropLeftovers deletes the log up to a snapshot's index if the entry at that index has a different term. Such entries
// come from a deposed leader. Raft keeps them, and would replicate them if this node became the leader.
func (s *served) dropLeftovers(index, term uint64) error {
	var last raft.Log
	switch err := s.logs.GetLog(index, &last); {
	case err == nil && last.Term != term:
		return s.logs.DeleteRange(0, index)
	case err == nil, raftlog.IsNotFound(err):
		return nil
	default:
		return err
	}
}

// LastSnapshot returns index and term of the newest snapshot that raft has taken, installed or started with.
func LastSnapshot(r *raft.Raft) (index, term uint64) {
	stats := r.Stats()
	index, _ = strconv.ParseUint(stats["last_snapshot_index"], 10, 64) // raft writes them as numbers
	term, _ = strconv.ParseUint(stats["last_snapshot_term"], 10, 64)
	return index, term
}
