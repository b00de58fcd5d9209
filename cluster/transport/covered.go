package transport

import (
	"slices"
	"strconv"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/raftlog"
)

// skipCovered rewrites a request that begins within this node's snapshot, so that raft accepts it.
//
// raft (v1.8.0) looks for the previous entry of a request in the log, unless it is the very last one. After a
// snapshot was installed or the log purged, that entry is missing or is a leftover of another term. raft then refuses
// the request, for example one that the leader repeats after a lost response. The leader sends the snapshot and the
// same request again, for ever (hashicorp/raft#697).
//
// The new request has no previous entry and only the entries after the snapshot. That is safe:
//   - A snapshot has only committed entries. This node got them from a leader of its present term or an earlier one.
//   - raft still refuses a request of an earlier term. Every other sender has all those entries (Leader Completeness).
//   - So both logs are equal up to the index of the snapshot. The check of the previous entry would prove no more,
//     and the success that the leader counts for the skipped entries is true: the snapshot is on disk.
//   - The remaining entries follow the snapshot directly. raft compares each with the log and replaces a tail that
//     conflicts, so Log Matching holds after the snapshot, and dropLeftovers keeps it before.
//   - The commit index ends at the last entry of the request, because later entries of this log are not compared.
//
// The snapshot may grow before raft reads the request. raft may then refuse it, and the leader's next one is rewritten.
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

// dropLeftovers deletes the log up to a snapshot if it contradicts that snapshot. raft keeps those entries, which were
// never committed, and would send them to other nodes as their leader.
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
