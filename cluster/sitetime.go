package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/store"
)

// A school's server may start with a wrong clock, so the nodes agree on a cluster time (also called site time), and use
// it instead of their system clocks. Package siteclock determines that time. This file collects its inputs from
// state.db and from the probes (the status requests between members), adjusts the clock twice a second, and encodes the
// probe sections about the time.
//
// The replicated clock is the newest time in the log. A step is a jump of the time, and a run is the period between two
// steps or starts. A time is agreed if a quorum has accepted it, and checked if a time source or a person has confirmed
// it. A doubt is the reason why the time is unknown. A shift is a correction of the times that a wrong clock has given
// to events.

// timekeeper adjusts the clock of this node.
type timekeeper struct {
	site      *siteclock.Clock
	adjusting sync.Mutex // held during keepTime, so that older inputs never overwrite newer inputs

	corrections atomic.Pointer[[]attendance.TimeCorrection] // see Node.TimeCorrections

	adjusted time.Time     // time of the last adjustment
	uptime   time.Duration // the machine's uptime at the last adjustment
	woke     time.Time     // when noteSleep last detected a sleep or a forward jump
}

// noteSleep detects whether the machine has slept since the last adjustment. The monotonic clock stops during sleep, so
// probes from before the sleep would still seem recent. For a paused virtual machine, the only sign is a forward jump
// of the wall clock.
func (t *timekeeper) noteSleep(now time.Time) {
	_, uptime := t.site.Boot()
	awake := now.Sub(t.adjusted)
	jump := now.Round(0).Sub(t.adjusted.Round(0)) - awake
	// The uptime includes sleep, so it has then advanced more than the monotonic clock. One second is tolerated.
	if uptime-t.uptime-time.Second > awake || jump > siteclock.Tolerance.Duration() {
		t.woke = now
	}
	t.adjusted, t.uptime = now, uptime
}

// Clock returns the clock that provides the cluster time. All components must use it instead of [Config.Clock].
func (n *Node) Clock() *siteclock.Clock { return n.site }

// keepTime adjusts this node's cluster time. A follower copies the leader's time. Any other node computes the time from
// the voters' clocks. A node that has no agreed time yet first copies it from a voter, if a voter has one.
func (n *Node) keepTime() {
	n.adjusting.Lock()
	defer n.adjusting.Unlock()

	before := n.site.Status()
	e, err := n.storedEvidence(before.Agreed)
	// History is 0 if nothing could be read, as while the state is being replaced. The time then keeps running. After a
	// partial read, the adjustment goes on, and the scan of state.db reports the damage.
	if err != nil && e.History == 0 {
		return
	}

	now, servers := n.clock.Now(), n.servers()
	n.noteSleep(now)
	voters, quorum := n.respondingVoters(servers, now)
	_, others := countVoters(servers, func(s server) bool { return !s.self })
	e.Voters, e.Quorum = others+1, quorum
	for _, p := range voters {
		e.Others = append(e.Others, p.voter(now))
	}
	if view, ok := n.leadersTime(servers, n.site.IsPlausible(e), now); ok {
		n.site.Follow(view, e)
	} else {
		if view, ok := votersTime(voters, e.Stored, now); ok && !before.Agreed {
			n.site.Follow(view, e)
		}
		n.site.Evaluate(e) // Compute the time from the voters' clocks.
	}
	n.logTime(before, n.site.Status(), e.Stored)
}

// storedEvidence reads the inputs for a clock adjustment from state.db, and updates n.shifts. It reads Evidence.Gap
// only if agreed is false, because the gap matters only at startup. If the time corrections or the gap are unreadable,
// it returns the other fields together with the error.
func (n *Node) storedEvidence(agreed bool) (e siteclock.Evidence, err error) {
	err = n.state.View(func(tx *store.ReadTx) error {
		e.Stored, e.History = tx.Meta().Clock, tx.Meta().Epoch
		if e.Stored == beforeGenesis || n.cfg.Genesis != nil && !n.cfg.Founded(tx) {
			e.Stored = 0 // The timestamps of an unfinished setup were not read from a clock; see genesis.go.
		}
		e.Skew, e.Seq = tx.Params().Skew, tx.Meta().Seq
		e.Sleeps = n.cfg.MaySleep
		e.Trusted = n.cfg.TrustClock

		corrections, err := tx.TimeCorrections()
		if err != nil {
			n.corrections.Store(nil)
			return err
		}
		n.corrections.Store(&corrections)
		if !agreed {
			e.Gap, err = tx.GapAt(e.Stored - siteclock.SettleFor)
		}
		return err
	})
	return e, err
}

// isRecent reports whether a peer is reachable, and its last response is newer than this machine's last sleep.
func (n *Node) isRecent(p peerProbe, now time.Time) bool {
	return p.reachable(now) && !p.asked.Before(n.woke)
}

// leadersTime returns the time of the leader, and reports whether this node follows it. It follows an agreed time. It
// also follows a doubt, unless it is a voter with a plausible time, which a leader that has just started may need.
//
// The leader must have compared the clocks in its current term. Until then it reports the time that it had as a
// follower. That time may lack a step of the previous leader, and following it would undo the step.
func (n *Node) leadersTime(servers []server, hasPlausibleTime bool, now time.Time) (siteclock.View, bool) {
	_, term, leader := n.role()
	p := n.peers.get(leader)
	if p.clockTerm < term || !n.isRecent(p, now) {
		return siteclock.View{}, false
	}
	view := p.view(now)
	isVoter := slices.ContainsFunc(servers, func(s server) bool { return s.self && s.voter })
	isNeeded := isVoter && hasPlausibleTime
	return view, view.Agreed || view.Doubt != "" && !isNeeded
}

// votersTime returns the agreed time of another voter, if that time is plausible given the replicated clock, stored.
// The check is needed because the voter may have missed a step or a restore.
func votersTime(voters []peerProbe, stored attendance.Millis, now time.Time) (siteclock.View, bool) {
	for _, p := range voters {
		// A plausible time is at most ten minutes before the replicated clock, and at most 100 days after it.
		if v := p.view(now); v.Agreed && stored-siteclock.Tolerance <= v.Time && v.Time <= stored+siteclock.MaxGap {
			return v, true
		}
	}
	return siteclock.View{}, false
}

// respondingVoters returns the recent probes of the other voters, and reports whether a majority of voters responds.
func (n *Node) respondingVoters(servers []server, now time.Time) (others []peerProbe, quorum bool) {
	for _, s := range servers {
		if p := n.peers.get(s.target.ID); s.voter && !s.self && n.isRecent(p, now) {
			others = append(others, p)
		}
	}
	voters, self := countVoters(servers, func(s server) bool { return s.self })
	return others, self+len(others) > voters/2
}

func (n *Node) logTime(before, after siteclock.Status, stored attendance.Millis) {
	by := after.Time - before.Time
	switch {
	case after.Doubt != "" && before.Doubt == "":
		n.log.Error("time is unknown, so check-ins are queued: set the clock, or give the time at /admin/clock",
			"doubt", after.Doubt, "clock", after.Machine.Time(), "last_stored", stored.Time())
	case after.Doubt == "" && before.Doubt != "":
		n.log.Info("time is known again", "time", after.Time.Time())
	case by.Abs() > siteclock.Tolerance:
		n.log.Warn("time has jumped", "time", after.Time.Time(), "by_ms", int64(by))
	}
}

// ClocksDiffer reports whether the servers' system clocks differ by more than [siteclock.MaxSplit], and it is unknown
// which is correct. A confirmed time resolves the conflict only while most clocks agree with it, because a machine that
// was paused keeps an outdated confirmation.
func (s Status) ClocksDiffer() bool {
	isFar := func(n NodeStatus) bool { return n.ClockAhead.Abs() > siteclock.MaxSplit.Duration() }
	return (!s.Time.Checked || s.Time.Disputed) && slices.ContainsFunc(s.Nodes, isFar)
}

// siteProbe is what a probe reports about the time.
type siteProbe struct {
	siteclock.View
	own siteclock.Reading // the node's own estimate of the time
}

// fields returns the fields of sectionTime.
func (p *siteProbe) fields() []any {
	return []any{
		&p.Time, (*string)(&p.Doubt), (*uint8)(&p.Trust), &p.Agreed, &p.Settles,
		&p.Began, &p.Floor, &p.First, &p.MayLag, &p.Checked, &p.own.Time, (*uint8)(&p.own.Trust),
	}
}

// encodeSiteProbe returns the probe's two sections about the time.
func (n *Node) encodeSiteProbe() (section, details []byte) {
	site := n.site.Status()
	p := siteProbe{site.View, n.site.Reading()}
	// A successor must find the step itself, if this node has yet to make it or cannot store it.
	if site.Doubt == "" && (site.Paused || n.site.WasSet()) {
		p.Agreed = false
	}
	return attendance.EncodeRow(p.fields()...), attendance.EncodeRow(&site.Checked, &site.Machine)
}

// decodeSite decodes the sections from encodeSiteProbe.
func (p *probe) decodeSite(section, details []byte) error {
	if err := attendance.DecodeRow(section, p.site.fields()...); err != nil {
		return err
	}
	return attendance.DecodeRow(details, &p.site.Checked, &p.wall)
}

// timeAt returns the current time of a peer's clock that showed t in the probe. That time is known only to within
// p.uncertainty, and timeAt returns the possible value that is closest to now. For example, with a round trip of 100
// ms, a clock that seems 30 ms ahead counts as equal.
func (p peerProbe) timeAt(t attendance.Millis, now time.Time) attendance.Millis {
	t += attendance.Millis(now.Sub(p.asked).Milliseconds())
	return min(max(attendance.MillisOf(now), t-p.uncertainty), t+p.uncertainty)
}

// view returns the peer's cluster time.
func (p peerProbe) view(now time.Time) siteclock.View {
	view := p.site.View
	view.Time = p.timeAt(view.Time, now)
	return view
}

// voter returns the peer's own clock readings. It identifies the peer by its name, which stays the same if the machine
// rejoins with an empty disk.
func (p peerProbe) voter(now time.Time) siteclock.Voter {
	r := p.site.own
	r.Time = p.timeAt(r.Time, now)
	return siteclock.Voter{Reading: r, ID: p.name, Machine: p.timeAt(p.wall, now)}
}

// clockAhead returns how far the peer's system clock is ahead of now, after allowing for the round trip. It is negative
// if that clock is behind.
func (p peerProbe) clockAhead(now time.Time) time.Duration {
	return (p.timeAt(p.wall, now) - attendance.MillisOf(now)).Duration()
}

const questionTime = "time.set"

// SetTime records that an operator has entered t as the current time, and sends the time to all reachable members. It
// needs no leader. A failure to reach a member is only logged, and that member later adopts this node's time.
func (n *Node) SetTime(ctx context.Context, t attendance.Millis) {
	n.site.Set(t)
	n.keepTime()
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	body := fmt.Append(nil, int64(n.site.Reading().Time))
	if _, err := Gather[struct{}](ctx, n.Status(), n.Ask, questionTime, body); err != nil {
		n.log.Warn("cannot pass the time on to all nodes", "error", err)
	}
}

func (n *Node) answerTime(_ context.Context, question []byte) ([]byte, error) {
	var t attendance.Millis
	if err := json.Unmarshal(question, (*int64)(&t)); err != nil || t <= 0 || t > attendance.MaxMillis {
		return nil, errors.Join(errWire, err)
	}
	n.site.Set(t)
	n.keepTime()
	return []byte("{}"), nil
}
