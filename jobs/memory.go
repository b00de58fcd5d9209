package jobs

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// FirstNumber is the lowest number of an in-memory job. A job's number is its creation time in microseconds since 1970,
// so a restarted node does not reuse numbers. The check-ins in a node's queue are numbered from 1 and never reach
// FirstNumber, so one list of failures can contain both check-ins and jobs.
const FirstNumber = 1 << 48

const (
	maxJobs  = 64
	maxBytes = 64 << 20
)

// memory stores and runs the jobs that this node could not pass to Redis. They are lost when the node stops.
type memory struct {
	cfg      Config
	failures *failureLog
	wake     chan struct{} // holds one signal

	mu    sync.Mutex
	jobs  map[uint64]*held // by number
	last  uint64           // number of the newest job
	bytes int              // total size of the stored tasks and results
}

// held is a job in memory.
type held struct {
	Job
	packed []byte    // the task, compressed
	body   []byte    // the result, compressed
	next   time.Time // earliest time of the next attempt
}

func newMemory(c Config, failures *failureLog) *memory {
	return &memory{cfg: c, failures: failures, wake: make(chan struct{}, 1), jobs: make(map[uint64]*held)}
}

func (m *memory) start(job Job, packed []byte) (Job, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.makeRoom(len(packed), 1) {
		return Job{}, ErrFull
	}
	m.last = max(m.last+1, uint64(max(FirstNumber, job.CreatedAt.UnixMicro())))
	job.ID = Name(m.cfg.Peers.Name(), m.last)
	m.jobs[m.last] = &held{Job: job, packed: packed}
	m.bytes += len(packed)
	m.signal()
	return job, nil
}

// makeRoom deletes ended jobs until the given number of bytes and jobs fits, and reports whether it does.
func (m *memory) makeRoom(bytes, jobs int) bool {
	m.expire()
	var ended []uint64
	for n, h := range m.jobs {
		if h.State == Done || h.State == Failed {
			ended = append(ended, n)
		}
	}
	// Oldest results first, failed jobs last: they need a person.
	slices.SortFunc(ended, func(a, b uint64) int {
		x, y := m.jobs[a], m.jobs[b]
		return cmp.Or(cmp.Compare(x.State, y.State), x.EndedAt.Compare(y.EndedAt)) // "done" < "failed"
	})
	for len(ended) > 0 && (len(m.jobs)+jobs > maxJobs || m.bytes+bytes > maxBytes) {
		m.forget(ended[0])
		ended = ended[1:]
	}
	return len(m.jobs)+jobs <= maxJobs && m.bytes+bytes <= maxBytes
}

// expire deletes ended jobs after Keep.
func (m *memory) expire() {
	now := m.cfg.Clock.Now()
	for n, h := range m.jobs {
		if (h.State == Done || h.State == Failed) && now.Sub(h.EndedAt) >= Keep {
			m.forget(n)
		}
	}
}

func (m *memory) forget(n uint64) {
	h := m.jobs[n]
	m.bytes -= len(h.packed) + len(h.body)
	delete(m.jobs, n)
}

func (m *memory) signal() {
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

func (m *memory) find(_ context.Context, id string) (Job, error) {
	_, n := Split(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expire()
	h := m.jobs[n]
	if h == nil {
		return Job{}, ErrUnknown
	}
	return h.Job, nil
}

func (m *memory) result(_ context.Context, id string) ([]byte, error) {
	_, n := Split(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expire()
	switch h := m.jobs[n]; {
	case h == nil:
		return nil, ErrUnknown
	case h.State != Done:
		return nil, ErrNotDone
	default:
		return h.body, nil
	}
}

func (m *memory) list() []Job {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expire()
	var out []Job
	for _, n := range slices.Sorted(maps.Keys(m.jobs)) {
		out = append(out, m.jobs[n].Job)
	}
	return out
}

func (m *memory) act(_ context.Context, id string, dismiss bool) (found bool, err error) {
	_, n := Split(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	h := m.jobs[n]
	if h == nil || h.State != Failed {
		return false, nil
	}
	if dismiss {
		m.forget(n)
		return true, nil
	}
	h.State, h.Tries, h.EndedAt, h.next = Waiting, 0, time.Time{}, time.Time{}
	m.signal()
	return true, nil
}

// run runs one job at a time until ctx ends.
func (m *memory) run(ctx context.Context, r Runner) {
	for ctx.Err() == nil {
		h, wait := m.take()
		if h == nil {
			_ = clock.Sleep(ctx, m.cfg.Clock, wait, m.wake) // the loop checks ctx
			continue
		}
		try, cancel := context.WithTimeout(ctx, tryTimeout)
		result, body, err := runTask(try, r, h.ID, h.packed)
		cancel()
		m.ended(ctx, h, result, body, err)
	}
}

// take marks the oldest job that is due as running. Without one it returns the time until the next is due.
func (m *memory) take() (h *held, wait time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.cfg.Clock.Now()
	wait = math.MaxInt64
	for _, n := range slices.Sorted(maps.Keys(m.jobs)) {
		h := m.jobs[n]
		if h.State != Waiting && h.State != Retrying {
			continue
		}
		if left := h.next.Sub(now); left > 0 {
			wait = min(wait, left)
			continue
		}
		h.State = Running
		return h, 0
	}
	return nil, wait
}

// ended records the end of an attempt. After a success, the result replaces the task. After an error, the job is
// retried later, unless its attempts are used up or a retry cannot help.
func (m *memory) ended(ctx context.Context, h *held, r Result, body []byte, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.cfg.Clock.Now()
	if err == nil {
		m.failures.succeeded()
		m.bytes += len(body) - len(h.packed)
		h.body, h.packed = body, nil
		h.State, h.Reason, h.EndedAt, h.Seq, h.Size = Done, "", now, r.Seq, len(r.Body)
		if !m.makeRoom(0, 0) {
			m.cfg.Log.Debug("jobs need more memory than allowed", "bytes", m.bytes)
		}
		return
	}
	h.Reason = reasonOf(err)
	if ctx.Err() != nil {
		return // the node stops and forgets the job
	}
	h.Tries++
	if h.Tries >= MaxTries || errors.Is(err, ErrPermanent) || errors.Is(err, ErrTooLarge) {
		h.State, h.EndedAt = Failed, now
		m.failures.failed(h.ID, err, "kind", h.Kind)
		return
	}
	h.State, h.next = Retrying, now.Add(pause(h.Tries)/time.Duration(m.cfg.Pace))
}
