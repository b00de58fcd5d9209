package transport

import (
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock"
)

// After each failure to send entries, raft (v1.8.0) doubles a pause, up to ten seconds, and nothing can interrupt that
// pause. A follower that returns from an outage would stay behind for as long. Heartbeats resume within 250 ms. The
// transport therefore reports a failure only when a heartbeat succeeds again, so that an outage counts as one failure.

// returnCheck is the interval at which awaitReturn checks its conditions.
const returnCheck = 100 * time.Millisecond

// noteHeartbeat records whether the latest heartbeat to a follower has failed.
func (t *RaftTransport) noteHeartbeat(id raft.ServerID, err error) {
	if err != nil {
		t.absent.Store(id, true)
		return
	}
	t.absent.Delete(id)
}

// awaitReturn waits until a follower responds to heartbeats again, or until mayWaitFor returns false.
func (t *RaftTransport) awaitReturn(id raft.ServerID, term uint64) {
	for {
		if _, isAbsent := t.absent.Load(id); !isAbsent || !t.mayWaitFor(id, term) {
			return
		}
		if clock.Sleep(t.closed, t.l.cfg.Clock, returnCheck, nil) != nil {
			return
		}
	}
}

// mayWaitFor reports whether Raft's replication to a follower may stay blocked. That is the case while this node leads
// term, has neither given up its leadership (see Resign) nor begun a leadership transfer, and has the follower in its
// configuration.
func (t *RaftTransport) mayWaitFor(id raft.ServerID, term uint64) bool {
	r := t.raft.Load()
	if r == nil || r.State() != raft.Leader || t.leads(term) != nil || t.transferTerm.Load() == term {
		return false
	}
	servers := r.GetConfiguration().Configuration().Servers
	return slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == id })
}

// PrepareTransfer must be called before a transfer of leadership. For the rest of the term, failures are reported at
// once, because raft refuses all writes until the goroutine that replicates to the target has taken the request.
func (t *RaftTransport) PrepareTransfer(term uint64) { t.transferTerm.Store(term) }
