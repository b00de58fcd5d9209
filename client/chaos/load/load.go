package load

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/clock"
)

// An operation ([Op]) is one check-in with all its tries. A node responds to a try with a decision, or with "202
// queued" if it has only stored the check-in for a later decision. This package calls a queued operation recorded. An
// operation is acknowledged when it is decided or recorded: from then on, the cluster must not lose it.

// Config configures Start. Rate and URLs are required.
type Config struct {
	Rate int // operations per second, independent of earlier ones
	// URLs are tried in turn; each operation starts with the next one. A single URL, such as a load balancer's, is
	// retried.
	URLs []string
	// TryTimeout bounds one request. 0 means 4 s, which is more than the 2.5 s that a node may
	// take.
	TryTimeout time.Duration
	// StopTimeout is how long Stop waits for operations without a decision. 0 means 20 s.
	StopTimeout time.Duration
	// PollRecorded makes every second recorded operation poll for its decision, instead of sending the check-in again.
	// This tests that the cluster decides a queued check-in without a retry.
	PollRecorded bool
	// MaxOpen limits the undecided operations: while there are this many, no new operation begins. 0 means no limit.
	MaxOpen int
	// Pause returns the time until the next operation, instead of Rate. It is called after Source.Next.
	Pause func() time.Duration
	// RetryUnauthorized retries requests after a response with status 401, which an empty cluster
	// sends until a backup is restored.
	RetryUnauthorized bool
	// Prepare returns the sender and the body of an operation, once before its first try. It may wait until ctx ends.
	// Without it, the client of Start sends the user's id and the type.
	Prepare func(ctx context.Context, op *Op) (api.Client, api.CheckIn)
}

// Source chooses the person and the type of each check-in.
type Source interface {
	Next() (user uint64, kind string)
}

// Load is a running load.
type Load struct {
	cfg    Config
	by     api.Client
	source Source

	mu        sync.Mutex
	ops       []*Op
	decided   []time.Time  // in chronological order
	acked     []time.Time  // when each operation was first acknowledged: decided or recorded
	decisions map[int]int  // by status
	newest    api.Decision // see newestDecision
	hurried   *Op          // see Hurry
	recorded  int
	failed    int // tries without an acknowledgement
	began     time.Time
	ended     time.Time

	stop chan struct{}
	life context.Context
	end  context.CancelFunc
	wg   sync.WaitGroup
}

// Start starts a load that sends the check-ins of source through the client by. The first check-in is sent immediately.
func Start(cfg Config, by api.Client, source Source) *Load {
	cfg.TryTimeout = cmp.Or(cfg.TryTimeout, 4*time.Second)
	cfg.StopTimeout = cmp.Or(cfg.StopTimeout, 20*time.Second)
	l := &Load{cfg: cfg, by: by, source: source, stop: make(chan struct{}), began: time.Now(), decisions: map[int]int{}}
	l.life, l.end = context.WithCancel(context.Background())
	l.wg.Go(l.run)
	return l
}

func (l *Load) run() {
	ticker := time.NewTicker(time.Second / time.Duration(l.cfg.Rate))
	defer ticker.Stop()
	for {
		l.mu.Lock()
		if l.cfg.MaxOpen == 0 || len(l.ops)-len(l.decided) < l.cfg.MaxOpen {
			l.begin()
		}
		if l.cfg.Pause != nil {
			ticker.Reset(max(time.Millisecond, l.cfg.Pause()))
		}
		l.mu.Unlock()
		select {
		case <-l.stop:
			return
		case <-ticker.C:
		}
	}
}

// begin starts the next operation. The caller holds the lock.
func (l *Load) begin() *Op {
	user, kind := l.source.Next()
	op := &Op{N: len(l.ops), Key: api.NewKey(), User: user, Type: kind, Start: time.Now()}
	l.ops = append(l.ops, op)
	l.wg.Go(func() { l.do(op) })
	return op
}

// Hurry starts the next operation at once, even beyond MaxOpen. Until the next call, the pauses between its tries do
// not grow. So it is decided as soon as the cluster can decide. After Halt it does nothing.
func (l *Load) Hurry() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended.IsZero() {
		l.hurried = l.begin()
	}
}

// The pause between two tries doubles from minPause to maxPause.
const (
	minPause = 20 * time.Millisecond
	maxPause = 500 * time.Millisecond
)

// pause returns the time after a try of an operation. The first try is 0.
func (l *Load) pause(op *Op, try int) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if op == l.hurried {
		return minPause
	}
	return min(minPause<<min(try, 5), maxPause)
}

// do retries an operation until it is decided.
func (l *Load) do(op *Op) {
	by, body := l.by, api.CheckIn{Type: op.Type, UserID: op.User}
	if l.cfg.Prepare != nil {
		by, body = l.cfg.Prepare(l.life, op)
	}
	for i := 0; l.life.Err() == nil; i++ {
		if l.try(op, by.At(l.cfg.URLs[(op.N+i)%len(l.cfg.URLs)]), body) {
			return
		}
		_ = clock.Sleep(l.life, clock.System{}, l.pause(op, i), nil) // the loop checks life
	}
}

// maxTries bounds how many tries are kept of an operation that stays undecided for hours.
const maxTries = 1000

// try sends the check-in or polls for its decision. It reports whether it got one.
func (l *Load) try(op *Op, at api.Client, body api.CheckIn) (decided bool) {
	ctx, cancel := context.WithTimeout(l.life, l.cfg.TryTimeout)
	defer cancel()
	start := time.Now()
	var r *api.Response
	var err error
	polled := l.cfg.PollRecorded && op.N%2 == 1 && !op.Recorded.IsZero()
	if polled {
		r, err = at.Do(ctx, http.MethodGet, "/api/v1/checkins/"+op.Key, "", nil)
	} else {
		r, err = at.Do(ctx, http.MethodPost, "/api/v1/checkins", op.Key, body)
	}
	now := time.Now()
	t := Try{URL: at.Base, After: start.Sub(op.Start), Took: now.Sub(start)}
	var d api.Decision
	status, unexpected := 0, ""
	if err != nil {
		t.Answer = err.Error()
	} else {
		t.Status = r.Status
		status, unexpected = interpret(r, polled, &d)
		if status == 0 {
			t.Answer = r.String()
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	// Record the try with its operation. A status of 0 means that there is no decision yet.
	if unexpected != "" && !(l.cfg.RetryUnauthorized && r.Status == http.StatusUnauthorized) {
		op.Unexpected = append(op.Unexpected, unexpected)
	}
	if status == 0 {
		if len(op.Tries) < maxTries {
			op.Tries = append(op.Tries, t)
		}
		// The first "queued" acknowledges the operation.
		if d.Status == "queued" && !polled && op.Recorded.IsZero() {
			op.Recorded = now
			l.recorded++
			l.acked = append(l.acked, now)
		}
		if op.Recorded.IsZero() && l.life.Err() == nil {
			l.failed++
		}
		return false
	}
	op.Tries = append(op.Tries, t)
	op.Status, op.Answer, op.End = status, d, now
	op.Replay = r.Header.Get("Idempotency-Replayed") == "true"
	l.decisions[status]++
	if d.Attendance != nil && d.Sync.Index >= l.newest.Sync.Index {
		l.newest = d
	}
	l.decided = append(l.decided, now)
	if op.Recorded.IsZero() {
		l.acked = append(l.acked, now)
	}
	return true
}

// interpret decodes a response and returns the status of the decision in it, or 0. If no client
// should ever get the response, it is returned as unexpected. polled is set for the response to a
// poll, whose status is always 200.
func interpret(r *api.Response, polled bool, d *api.Decision) (status int, unexpected string) {
	switch r.Status {
	case http.StatusOK, Accepted, Review, Duplicate, Rejected:
		if err := json.Unmarshal(r.Body, d); err != nil {
			return 0, fmt.Sprintf("%s: %v", r, err)
		}
	}
	switch {
	case polled && r.Status == http.StatusOK:
		for status, text := range statusTexts {
			if d.Status == text {
				return status, ""
			}
		}
		if d.Status != "queued" {
			return 0, r.String()
		}
		return 0, ""
	case polled && r.Status == http.StatusNotFound: // this node may not have the key yet
		return 0, ""
	case r.Status == Accepted, r.Status == Duplicate:
		return r.Status, ""
	// Status 202 stands for both a review, which is a decision, and a queued check-in. The body distinguishes them.
	case r.Status == Review && d.Status == StatusText(Review):
		return Review, ""
	case r.Status == Rejected: // unexpected, because each key is used only once
		return Rejected, r.String()
	case r.Status == Review, isTemporary(r):
		return 0, "" // no decision yet
	}
	return 0, r.String()
}

// Counts is the progress of a load.
type Counts struct {
	Sent     int `json:"sent"`     // operations
	Decided  int `json:"decided"`  // operations with a decision
	Recorded int `json:"recorded"` // operations that got 202 queued
	Failed   int `json:"failed"`   // requests without an acknowledgement

	// Decisions by status.
	Accepted, Duplicate, Review, Rejected int
}

// Counts returns the progress of the load.
func (l *Load) Counts() Counts {
	l.mu.Lock()
	defer l.mu.Unlock()
	return Counts{
		Sent: len(l.ops), Decided: len(l.decided), Recorded: l.recorded, Failed: l.failed,
		Accepted: l.decisions[Accepted], Duplicate: l.decisions[Duplicate], Review: l.decisions[Review], Rejected: l.decisions[Rejected],
	}
}

// Decided returns how many operations are decided.
func (l *Load) Decided() int { return l.Counts().Decided }

// Progress waits until n more operations are decided.
func (l *Load) Progress(ctx context.Context, n int) error {
	goal := l.Decided() + n
	return api.Await(ctx, func() error {
		if d := l.Decided(); d < goal {
			return fmt.Errorf("%d of %d operations are decided", d, goal)
		}
		return nil
	})
}

// Sample returns an accepted check-in, chosen by n, and when its client got the response. ok is
// false while there is none.
func (l *Load) Sample(n int) (a api.Attendance, at time.Time, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range min(len(l.ops), 100) {
		op := l.ops[(n+i)%len(l.ops)]
		if op.Status == Accepted && op.Answer.Attendance != nil {
			return *op.Answer.Attendance, op.End, true
		}
	}
	return a, at, false
}

// Halt starts no more operations. Those that have begun continue.
func (l *Load) Halt() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended.IsZero() {
		l.ended = time.Now()
		close(l.stop)
	}
}

// Stop stops the load, waits up to StopTimeout for the operations that have begun, and returns all
// operations. It may be called repeatedly.
func (l *Load) Stop() []*Op {
	l.Halt()
	timeout := time.AfterFunc(l.cfg.StopTimeout, l.end)
	defer timeout.Stop()
	l.wg.Wait()
	l.end()
	return l.ops
}

// Abort stops the load and the operations that have begun, and returns all operations.
func (l *Load) Abort() []*Op {
	l.end()
	return l.Stop()
}

// Decisions returns the operations that are decided.
func (l *Load) Decisions() (decided []*Op) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, op := range l.ops {
		if op.Final() {
			decided = append(decided, op)
		}
	}
	return decided
}

// heldFor is the longest time that an operation takes in a healthy cluster. A slower one counts as held up by a fault.
const heldFor = 50 * time.Millisecond

// Recovery describes how the cluster resumed its work after a fault.
type Recovery struct {
	Next time.Time   // when the first operation that began after the last fault was decided; zero while there is none
	Held []time.Time // start times of the operations that the faults held up
	Open int         // how many of the held operations are still undecided
}

// Recovery returns how the cluster has recovered from a series of faults. first and last are the times of the first and
// the last fault, and are equal for a single fault.
func (l *Load) Recovery(first, last time.Time) (r Recovery) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, op := range l.begunSince(last) {
		if op.Final() && (r.Next.IsZero() || op.End.Before(r.Next)) {
			r.Next = op.End
		}
	}
	for _, op := range l.begunSince(first) {
		end := op.End
		if !op.Final() {
			end = time.Now()
		}
		// Skip the operations that began after the cluster had resumed, and those that took no longer than usual.
		if (!r.Next.IsZero() && op.Start.After(r.Next)) || end.Sub(op.Start) <= heldFor {
			continue
		}
		r.Held = append(r.Held, op.Start)
		if !op.Final() {
			r.Open++
		}
	}
	return r
}

// begunSince returns the operations that began at a time or later. The caller holds the lock.
func (l *Load) begunSince(t time.Time) []*Op {
	i, _ := slices.BinarySearchFunc(l.ops, t, func(op *Op, at time.Time) int { return op.Start.Compare(at) })
	return l.ops[i:]
}

// Gap returns the longest time between two consecutive decisions, from the beginning of the load
// or since, whichever is later, until the end of the load.
func (l *Load) Gap(since time.Time) time.Duration { return l.gap(&l.decided, since) }

// AcknowledgedGap returns the longest time between two check-ins that were acknowledged: decided or recorded.
func (l *Load) AcknowledgedGap(since time.Time) time.Duration { return l.gap(&l.acked, since) }

func (l *Load) gap(times *[]time.Time, since time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, end, longest := l.began, l.ended, time.Duration(0)
	if since.After(last) {
		last = since
	}
	if end.IsZero() {
		end = time.Now()
	}
	for _, at := range *times {
		if at.Before(last) || at.After(end) {
			continue
		}
		longest = max(longest, at.Sub(last))
		last = at
	}
	return max(longest, end.Sub(last))
}
