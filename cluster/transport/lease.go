package transport

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock"
)

// A leader steps down when a majority has not responded for the duration of its lease. raft (v1.8.0) fixes the lease at
// startup, and limits it to the heartbeat timeout. On a slow link, a new connection or one lost packet takes longer.
//
// The transport therefore extends the lease by the slack, the measured time that an exchange with a working peer may
// take (see SetSlack). For that long after a follower's last response, it reports success for a heartbeat that is still
// in flight. This is safe because a heartbeat commits nothing, and package cluster confirms reads with requests of its
// own. raft.Raft.VerifyLeader must not be used for that.

// heartbeatWait is how long raft waits for a heartbeat before the lease is extended.
const heartbeatWait = 100 * time.Millisecond

// pulse is the state of the heartbeats to one follower in one term.
type pulse struct {
	term     uint64
	answered time.Time       // the last response, or the first heartbeat
	inFlight chan beatResult // nil if no heartbeat is in flight
}

// beatResult is the outcome of one heartbeat.
type beatResult struct {
	response raft.AppendEntriesResponse
	err      error
}

// isHeartbeat reports whether a request is a heartbeat: it names no previous entry and carries no entries.
func isHeartbeat(req *raft.AppendEntriesRequest) bool {
	return req.PrevLogEntry == 0 && len(req.Entries) == 0
}

// sendHeartbeat sends a heartbeat, or continues to wait for the previous one.
func (t *RaftTransport) sendHeartbeat(
	id raft.ServerID, to raft.ServerAddress, req raft.AppendEntriesRequest,
) beatResult {
	stored, _ := t.pulses.LoadAndDelete(id) // This call now owns the pulse.
	p, ok := stored.(*pulse)
	if !ok || p.term != req.Term {
		p = &pulse{term: req.Term, answered: t.l.cfg.Clock.Now()}
	}
	defer t.pulses.Store(id, p)

	return p.beat(t.l.cfg.Clock, t.stream.slack(), func() (r beatResult) {
		r.err = t.send(id, to, &req, &r.response)
		return r
	})
}

// beat returns the result of send. If that is late, but the slack has not run out, it returns success instead, and
// leaves the heartbeat in flight for the next call.
func (p *pulse) beat(c clock.Clock, slack time.Duration, send func() beatResult) beatResult {
	// Collect the result of an earlier heartbeat that has arrived since the last call.
	if len(p.inFlight) > 0 {
		p.finish(c, <-p.inFlight)
	}
	// The lease may be extended if the slack will still last after another heartbeatWait.
	mayExtend := c.Now().Sub(p.answered)+heartbeatWait < slack
	if p.inFlight == nil && !mayExtend {
		return p.finish(c, send()) // This is the usual case on fast hardware.
	}
	if p.inFlight == nil {
		result := make(chan beatResult, 1)
		p.inFlight = result
		go func() { result <- send() }()
	}
	if !mayExtend {
		return p.finish(c, <-p.inFlight)
	}

	late, stop := clock.After(c, heartbeatWait)
	defer stop()
	select {
	case r := <-p.inFlight:
		return p.finish(c, r)
	case <-late:
		return beatResult{response: raft.AppendEntriesResponse{Term: p.term, Success: true}}
	}
}

// finish records the result of the heartbeat in flight, and returns it.
func (p *pulse) finish(c clock.Clock, r beatResult) beatResult {
	p.inFlight = nil
	if r.err == nil {
		p.answered = c.Now()
	}
	return r
}
