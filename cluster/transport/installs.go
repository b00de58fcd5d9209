package transport

import (
	"log/slog"
	"sync"

	"github.com/hashicorp/raft"
)

// stuckAfter is how many times in a row the same snapshot is sent before it counts as a failure.
// Twice is normal after a broken connection or a change of leader.
const stuckAfter = 3

// installs detects a follower that is stuck in a loop of snapshots. Such a follower installs a snapshot, still refuses
// the following entries, and is sent the same snapshot again (hashicorp/raft#697). Raft does not log that.
type installs struct {
	logger *slog.Logger

	mu   sync.Mutex
	byID map[raft.ServerID]install
}

// install is how many times in a row one snapshot was sent to one server.
type install struct {
	index uint64
	times int
}

// count records that the snapshot with this index was sent to a server. It logs an error once the server is stuck.
func (i *installs) count(id raft.ServerID, index uint64) {
	i.mu.Lock()
	defer i.mu.Unlock()
	last := i.byID[id]
	if last.index != index {
		last = install{index: index}
	}
	last.times++
	i.byID[id] = last
	if last.times == stuckAfter {
		i.logger.Error("follower is stuck after repeated snapshots (hashicorp/raft#697): restart the follower, then this leader",
			"follower", id, "index", index, "times", last.times)
	}
}

// progress resets the count of a server that has accepted entries.
func (i *installs) progress(id raft.ServerID) {
	i.mu.Lock()
	defer i.mu.Unlock()
	delete(i.byID, id)
}

func (i *installs) stuck(id raft.ServerID) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.byID[id].times >= stuckAfter
}
