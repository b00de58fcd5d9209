package cluster

import (
	"context"
	"slices"
	"time"

	"hadir/attendance"
	"hadir/store"
)

// What a leader concludes about the clocks.
const (
	clockRight = iota
	clockWrong // this leader's clock is wrong: it proposes nothing
	clockAhead // the replicated clock is ahead: nothing is proposed but its repair
)

// askClocks probes the voters until a majority, this node included, has reported its time. A
// leader that cannot reach a majority has nothing to propose to.
func (l *leaderLoop) askClocks(ctx context.Context) bool {
	for ctx.Err() == nil {
		servers := l.servers()
		answers, voters := make(chan bool, len(servers)), 0
		for _, s := range servers {
			switch {
			case !s.voter:
				continue
			case s.self:
				answers <- true
			default:
				l.wg.Go(func() { answers <- l.probe(ctx, s) })
			}
			voters++
		}
		known := 0
		for asked := voters; asked > 0 && known < voters/2+1; asked-- {
			if <-answers { // within the timeout of a probe
				known++
			}
		}
		if known >= voters/2+1 {
			return true
		}
		if l.pause(ctx, pollEvery, nil) != nil {
			return false
		}
	}
	return false
}

// checkClock compares this leader's wall clock with those of the voters that answer.
//
// The leader's clock stamps every check-in, so a leader whose clock is off by more than the
// skew bound transfers leadership. One that is behind the replicated clock would freeze that,
// and turn honest check-ins into duplicates. If the other clocks agree with this one, the
// replicated clock is wrong: no other leader would do better, so this one stays and sets the
// replicated clock back after a while.
func (l *leaderLoop) checkClock(ctx context.Context) {
	var skew, replicated attendance.Millis
	if err := l.state.View(func(tx *store.ReadTx) error {
		skew, replicated = tx.Params().Skew, tx.Meta().Clock
		return nil
	}); err != nil {
		return
	}
	now := l.clock.Now()
	var ahead, doubt []attendance.Millis
	servers := l.servers()
	for _, s := range servers {
		if p := l.peers.get(s.target.ID); s.voter && !s.self && p.reachable(now) {
			ahead, doubt = append(ahead, p.ahead(now)), append(doubt, p.doubt)
		}
	}
	behind := replicated - attendance.MillisOf(now)
	off := offMedian(ahead, behind-skew)
	allowed := skew
	if len(doubt) > 0 {
		allowed += slices.Max(doubt)
	}
	verdict := uint32(clockRight)
	switch {
	case abs(off) > allowed:
		verdict = clockWrong
	case behind > skew:
		verdict = clockAhead
	}
	if verdict != clockWrong {
		l.checked.Store(&now)
	}
	if verdict != l.verdict.Swap(verdict) {
		switch verdict {
		case clockWrong:
			l.log.Error("clock of this leader is wrong, so it decides nothing: set the clock",
				"off_median_ms", int64(off), "behind_cluster_ms", int64(behind))
		case clockAhead:
			l.log.Error("replicated clock is ahead of all others: nothing is decided until that time has come or the leader sets it back",
				"behind_cluster_ms", int64(behind), "set_back_after", l.cfg.setBack)
		}
	}
	voters, answering := countVoters(servers, func(s server) bool { return l.answers(s.target.ID) })
	switch {
	case verdict != clockAhead || answering <= voters/2:
		l.aheadSince = time.Time{}
	case l.aheadSince.IsZero():
		l.aheadSince = now
	case now.Sub(l.aheadSince) >= l.cfg.setBack:
		if err := l.proposeSystem(ctx, attendance.SetClock{Clock: attendance.MillisOf(now)}); err != nil {
			l.log.Warn("cannot set back the replicated clock", "error", err)
			break
		}
		l.log.Warn("set back the replicated clock, which was ahead of all others", "by_ms", int64(behind))
	}
	if verdict != clockWrong {
		return
	}
	if s, ok := l.successorOfWrongClock(now, off, allowed); ok {
		if err := l.transferTo(ctx, s.target); err != nil {
			l.log.Warn("cannot transfer leadership", "to", s.name(), "error", err)
		}
	}
}

// successorOfWrongClock returns a voter that can lead instead of this node, whose clock is off by that much. The voter
// must have no reason to give way itself, or the two would transfer leadership to each other for ever.
func (m *membership) successorOfWrongClock(now time.Time, off, allowed attendance.Millis) (server, bool) {
	return m.nextLeader(func(p peerProbe) bool { return p.canLead() && abs(p.ahead(now)+off) <= allowed })
}

func abs(d attendance.Millis) attendance.Millis { return max(d, -d) }

// offMedian returns how far this clock is from the median of all, this one included. Of two in
// the middle the earlier counts, because the replicated clock must not run ahead, unless it is
// earlier than earliest: then the replicated clock is evidence against it.
func offMedian(ahead []attendance.Millis, earliest attendance.Millis) attendance.Millis {
	all := append([]attendance.Millis{0}, ahead...)
	slices.Sort(all)
	if middle := all[(len(all)-1)/2]; middle >= earliest {
		return -middle
	}
	return -all[len(all)/2]
}

// rightTime returns the time at a reading of this clock, counted from when the clock was last
// found right. Setting the clock after that changes nothing.
func (l *leaderLoop) rightTime(now time.Time) time.Time {
	if checked := l.checked.Load(); checked != nil {
		return checked.Add(now.Sub(*checked))
	}
	return now
}
