package rest

import (
	"container/list"
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/sheet"
)

// This file caches downloaded files of attendance records, which it calls results. A node looks first in its own LRU
// cache, and then in the optional Cache that all nodes share.

// Cache shares results between nodes. A result never becomes stale: its key contains
// everything that it depends on.
type Cache interface {
	// Get takes 100 ms at most.
	Get(ctx context.Context, key [sha256.Size]byte) ([]byte, bool)
	// Put does not block, and may do nothing. The caller must not change value afterwards.
	Put(key [sha256.Size]byte, value []byte)
}

const (
	maxResult  = 4 << 20  // bytes of one result
	maxResults = 32 << 20 // bytes of all results
	entryCost  = 512      // bytes that an entry takes besides its result
)

// resultKey identifies a query, the caller's permissions, and the newest event that the result reflects.
type resultKey [sha256.Size]byte

// results caches the most recent downloads of records. An entry is rarely reused while people check in. The cache
// serves the file that many people download at the end of a day.
type results struct {
	shared Cache // nil if nodes share no results

	memoryHits, sharedHits, misses atomic.Uint64

	mu    sync.Mutex
	byKey map[resultKey]*list.Element
	order list.List // contains *result values, the most recently used first
	bytes int
}

type result struct {
	key  resultKey
	body []byte // never changes
}

func newResults(shared Cache) *results {
	return &results{shared: shared, byKey: make(map[resultKey]*list.Element)}
}

func (r *results) get(ctx context.Context, key resultKey) ([]byte, bool) {
	r.mu.Lock()
	if e, hit := r.byKey[key]; hit {
		r.order.MoveToFront(e)
		body := e.Value.(*result).body
		r.mu.Unlock()
		r.memoryHits.Add(1)
		return body, true
	}
	r.mu.Unlock()
	if r.shared != nil {
		if body, hit := r.shared.Get(ctx, key); hit {
			r.add(key, body)
			r.sharedHits.Add(1)
			return body, true
		}
	}
	r.misses.Add(1)
	return nil, false
}

// CacheView counts this node's lookups in the cache of downloads.
func (a *API) CacheView() queue.CacheView {
	r := a.results
	return queue.CacheView{MemoryHits: r.memoryHits.Load(), RedisHits: r.sharedHits.Load(), Misses: r.misses.Load()}
}

// put stores a result unless it is too large.
func (r *results) put(key resultKey, body []byte) {
	if len(body) > maxResult {
		return
	}
	r.add(key, body)
	if r.shared != nil {
		r.shared.Put(key, body)
	}
}

// add stores a result in this node's memory, and evicts the least recently used results above maxResults.
func (r *results) add(key resultKey, body []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, known := r.byKey[key]; known {
		return // The same key always has the same result.
	}
	r.byKey[key] = r.order.PushFront(&result{key, body})
	r.bytes += len(body) + entryCost
	for r.bytes > maxResults {
		oldest := r.order.Remove(r.order.Back()).(*result)
		delete(r.byKey, oldest.key)
		r.bytes -= len(oldest.body) + entryCost
	}
}

// keyOf returns the cache key of a file of records. It covers the query, the caller's permissions and the version of
// the state. It also covers missing: the reasons why check-ins may be missing, which the file prints. The file must
// depend on nothing else, such as the node, the clock or earlier requests.
func keyOf(s *access.Scope, l register.List, form sheet.Form, missing incomplete.Reasons) resultKey {
	m := s.Meta()
	viewer := uint64(0) // Callers who may see everyone get the same file, and share a key.
	if !s.Everyone() {
		viewer = s.Viewer.ID
	}
	// The key includes FirstSeq, because pruning deletes records without advancing Seq.
	return sha256.Sum256(fmt.Appendf(nil, "file %d %x %d %d %d %d %d %#v %d",
		form, m.Cluster, m.Epoch, m.FirstSeq, m.Seq, s.Reach(), viewer, l, missing))
}
