package raftlog

import (
	"context"
	"slices"

	"github.com/hashicorp/raft"
)

// A leader of hashicorp/raft syncs an entry before it sends it, so a command would wait for two syncs in sequence. With
// LogStoreOptions.Overlap, the leader's write runs in the background while the followers do theirs (Raft thesis,
// §10.2.1). Raft then counts the leader's copy too early. Three rules keep that safe:
//
//   - The transport calls AwaitStored before it reports a follower's acknowledgement. Every majority of two or more
//     voters includes a follower, so an entry is committed only after the leader has stored it.
//   - A configuration is never written in the background, because it may make the leader the only voter.
//   - Later writes wait for the background write. A node stores a new term before it votes or accepts another
//     leader's entries, so by then its whole log is durable.
//
// A leader that crashes may lose an entry that a follower has stored. The next leader commits or discards it, like any
// uncommitted entry. The crashed node never leads the same term again, so no other entry can get that index and term.

// backgroundWrite is a write of consecutive entries for which StoreLogs has already returned.
type backgroundWrite struct {
	entries []*raft.Log
	done    chan struct{} // closed when the entries are durable, or the store has failed
}

// mayOverlap reports whether the entries may be written in the background.
func (s *LogStore) mayOverlap(entries []*raft.Log) bool {
	if len(entries) == 0 || s.opts.Overlap == nil {
		return false
	}
	isConfiguration := func(l *raft.Log) bool { return l.Type == raft.LogConfiguration }
	return !slices.ContainsFunc(entries, isConfiguration) && s.opts.Overlap()
}

// storeInBackground starts a write. No other may be in progress.
func (s *LogStore) storeInBackground(entries []*raft.Log) {
	w := &backgroundWrite{entries: entries, done: make(chan struct{})}
	s.background.Store(w)
	go func() {
		defer close(w.done)
		defer s.background.Store(nil)
		if err := s.store(entries); err != nil {
			_ = s.halt(err) // Every later call returns the error.
		}
	}()
}

// unstored returns the entry at index if it is being written in the background, and otherwise nil.
func (s *LogStore) unstored(index uint64) *raft.Log {
	w := s.background.Load()
	if w == nil || index < w.entries[0].Index || index > w.entries[len(w.entries)-1].Index {
		return nil
	}
	return w.entries[index-w.entries[0].Index]
}

// AwaitStored waits until the entries up to index, which were passed to StoreLogs, are durable. It returns an error if
// the store has failed or ctx ends.
func (s *LogStore) AwaitStored(ctx context.Context, index uint64) error {
	if w := s.background.Load(); w != nil && index >= w.entries[0].Index {
		select {
		case <-w.done:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return s.err()
}

// flush waits for the background write, unless the store has failed. It returns the store's error.
func (s *LogStore) flush() error {
	if w := s.background.Load(); w != nil && s.cause.Load() == nil {
		<-w.done
	}
	return s.err()
}
