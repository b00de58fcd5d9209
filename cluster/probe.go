package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/latency"
)

// A probe is an RPC that returns a node's status: its role, log position, disk and clock. Each member probes all others
// every probeEvery. The responses supply Node.Status, the stall watchdog, autopilot and the cluster time. A failed
// probe never removes a server.
const (
	probeEvery = 500 * time.Millisecond
	// probeTimeout is scaled by Config.RaftMultiplier: a new leader proposes only after a majority has answered.
	probeTimeout = time.Second
	// reachableFor is how long a peer counts as reachable after a response. It is not scaled: probes overlap, so even a
	// slow peer's responses arrive once per probeEvery.
	reachableFor = 2 * time.Second
)

// peers stores the last probe response of each other member.
type peers struct {
	mu     sync.Mutex
	byID   map[string]peerProbe
	states peerStates

	contacts contacts
}

// peerProbe is a peer's last response to a probe, with this node's measurements of that call.
type peerProbe struct {
	probe
	at          time.Time         // when the answer came
	asked       time.Time         // middle of the call, which estimates when the peer read its clock
	uncertainty attendance.Millis // maximum error of that estimate: half of the round trip
	answer      bool              // whether the peer has ever responded
	behind      bool              // whether the peer lacked entries that were committed before the request

	trips     *latency.Window  // shared by the successive probes of one peer
	roundTrip latency.Estimate // the estimate from trips when the response arrived
}

func (p *peers) put(id string, got peerProbe) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byID == nil {
		p.byID = make(map[string]peerProbe)
	}
	p.byID[id] = got
}

func (p *peers) get(id string) peerProbe {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.byID[id]
}

// keep forgets servers that are not members any more.
func (p *peers) keep(member func(id string) bool) {
	p.states.keep(member)
	p.mu.Lock()
	defer p.mu.Unlock()
	for id := range p.byID {
		if !member(id) {
			delete(p.byID, id)
		}
	}
}

// reachable reports whether the peer answered lately.
func (p peerProbe) reachable(now time.Time) bool { return p.answer && now.Sub(p.at) <= reachableFor }

// promotable reports whether a server may become a voter: it is reachable, has recorded that it must have a log (see
// identity.settle), and is not a permanent non-voter.
func (m *membership) promotable(id string) bool {
	p := m.peers.get(id)
	return p.reachable(m.clock.Now()) && p.settled && !p.nonVoter
}

// probeLoop probes all other members every probeEvery, until ctx ends. Before each round, it adjusts the cluster time
// from the previous responses.
func (n *Node) probeLoop(ctx context.Context) {
	for {
		n.keepTime()
		n.peers.contacts.endRound()
		servers := n.servers()
		for _, s := range servers {
			if !s.self {
				n.wg.Go(func() { n.probe(ctx, s) })
			}
		}
		n.peers.keep(func(id string) bool {
			return slices.ContainsFunc(servers, func(s server) bool { return s.target.ID == id })
		})
		if n.awaitTick(ctx, probeEvery, nil) != nil {
			return
		}
	}
}

// probe asks a server for its status and reports whether it answered.
func (n *Node) probe(ctx context.Context, s server) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout*time.Duration(n.cfg.RaftMultiplier))
	defer cancel()
	var committed uint64
	if n.member() {
		committed = n.raft.CommitIndex()
	}
	start := n.clock.Now()
	raw, err := n.call(ctx, s.target, methodProbe, n.peers.states.known(s.target.ID))
	if err != nil {
		return false // The previous response stays, and expires after reachableFor.
	}
	p, states, err := decodeProbeResponse(raw)
	if errors.Is(err, errOutdated) {
		n.refuseOutdated(s.target)
		return false
	}
	now := n.clock.Now()
	if err == nil && n.hasOtherHistory(s.target.ID, p.history) {
		n.peers.contacts.note(s.target.ID, outbound) // No firewall is involved.
		n.refuseProbe(s.target, OtherHistory)
		return false
	}
	if err == nil {
		err = n.peers.states.merge(s.target.ID, states, start)
	}
	if err != nil {
		n.log.Debug("cannot decode probe", "peer", s.target.ID, "error", err)
		return false
	}
	// Record the response, with the address that has worked and the round trip.
	trip := now.Sub(start)
	n.book.put(s.target)
	n.urls.put(transport.Target{ID: s.target.ID, Addr: p.http})
	n.outdated.remove(s.target.ID)
	n.refusals.answered(s.target.ID, start)
	n.peers.contacts.note(s.target.ID, outbound)
	trips := cmp.Or(n.peers.get(s.target.ID).trips, new(latency.Window))
	trips.Add(now, trip)
	n.peers.put(s.target.ID, peerProbe{
		probe: p, at: now, answer: true,
		asked: start.Add(trip / 2), uncertainty: attendance.Millis(trip.Milliseconds()/2 + 1),
		behind: max(p.lastIndex, p.commit) < committed, // after a snapshot the log may end before the commit index
		trips:  trips, roundTrip: trips.Estimate(now),
	})
	return true
}

// serveProbe responds to a probe. Only members get the values that this node has published (peerstate.go), and known
// identifies the values that the sender already has. The response is a list of sections, so that a later release can
// append a section.
func (n *Node) serveProbe(sender string, member bool, known []byte) []byte {
	var states []byte
	if member {
		states = n.peers.states.delta(n.nodeDB.Generation(), string(known))
	}
	own := n.ownProbe() // Read before the time, so that the time is at least as recent as the clock term.
	site, details := n.encodeSiteProbe()
	return encodeSections(
		own.encode(), states, []byte(own.stall), flagSection(own.damaged), flagSection(own.paired), site, details,
		[]byte{byte(n.reportReach(sender))}, attendance.EncodeRow(&own.clockTerm), encodeLatency(own.logWrite),
		flagSection(own.purgeWaits), flagSection(own.catchingUp), n.reportHistory().encode(),
		flagSection(own.snapshotWaits),
	)
}

// decodeProbeResponse decodes the result of serveProbe. It returns the published states without decoding them.
// It returns errOutdated for a peer that is too old.
func decodeProbeResponse(raw []byte) (p probe, states []byte, err error) {
	sections, err := decodeSections(raw, probeSections)
	if err != nil {
		return probe{}, nil, err
	}
	if p, err = decodeProbe(sections[sectionProbe]); err != nil {
		return probe{}, nil, err
	}
	if p.level < attendance.MinLevel {
		return probe{}, nil, errOutdated
	}

	p.stall = decodeStall(sections[sectionStall])
	p.reach = decodeReach(sections[sectionReach])
	p.damaged = len(sections[sectionDamage]) > 0
	p.paired = len(sections[sectionPaired]) > 0
	p.purgeWaits = len(sections[sectionPurge]) > 0
	p.snapshotWaits = len(sections[sectionSnapshot]) > 0
	p.catchingUp = len(sections[sectionCatchingUp]) > 0
	if err := p.decodeSite(sections[sectionTime], sections[sectionTimeDetails]); err != nil {
		return probe{}, nil, err
	}
	if err := attendance.DecodeRow(sections[sectionClockTerm], &p.clockTerm); err != nil {
		return probe{}, nil, err
	}
	if p.logWrite, err = decodeLatency(sections[sectionLogWrite]); err != nil {
		return probe{}, nil, err
	}
	if p.history, err = decodeHistoryReport(sections[sectionHistory]); err != nil {
		return probe{}, nil, err
	}
	return p, sections[sectionStates], nil
}

// flagSection encodes a boolean as a section of a probe response. False is an empty section.
func flagSection(set bool) []byte {
	if set {
		return []byte{1}
	}
	return nil
}

// ownProbe returns what this node answers to a probe.
func (n *Node) ownProbe() probe {
	p := probe{
		name: n.cfg.Name, applied: n.appliedIndex.Load(), seq: n.seq.Load(),
		wall: attendance.MillisOf(n.cfg.Clock.Now()), version: n.cfg.Version, level: n.cfg.level,
		startedAt: attendance.MillisOf(n.started), http: *n.httpURL.Load(),
		settled: n.settled.Load(), nonVoter: n.cfg.NonVoter, diskLow: n.disk.low.Load(), free: n.disk.free.Load(),
		stall: n.stall.get(), damaged: n.damaged(), paired: n.cfg.Paired, logWrite: n.logs.Latency(),
		purgeWaits: n.purgeWaits(), snapshotWaits: n.snapshotWaits.Load(), catchingUp: n.isCatchingUp(),
	}
	if n.member() {
		p.lastIndex, p.lastTerm = n.lastLog()
		var unhealthy map[string]bool
		p.health, unhealthy = n.leader.health()
		p.unhealthy = slices.Sorted(maps.Keys(unhealthy))
		p.commit, p.clockTerm = n.raft.CommitIndex(), n.leader.clockTerm.Load()
	}
	p.role, p.term, p.leader = n.role()
	return p
}

// probe is what a node reports about itself.
type probe struct {
	name      string
	role      Role
	term      uint64
	leader    string // server id
	commit    uint64
	applied   uint64
	seq       uint64            // sequence number of its newest event
	wall      attendance.Millis // its system clock
	version   string
	level     uint32 // highest command level that its binary supports
	startedAt attendance.Millis
	http      string
	lastIndex uint64   // index of its last log entry
	lastTerm  uint64   // term of its last log entry
	settled   bool     // it has recorded that it must have a log; see identity.settle
	nonVoter  bool     // see Config.NonVoter
	diskLow   bool     // refuses commands
	free      uint64   // bytes left on its disk
	health    Health   // health of the cluster; only a leader reports it
	unhealthy []string // ids of the servers that the leader's autopilot finds unhealthy

	// Each of the remaining fields is sent in a separate section of the response.
	stall     Stall            // why it makes no progress, or ""
	damaged   bool             // its state.db is corrupt
	paired    bool             // see Config.Paired
	reach     reachReport      // which of its connections are blocked
	clockTerm uint64           // the last term in which it compared the clocks as leader
	site      siteProbe        // its view of the cluster time
	logWrite  latency.Estimate // duration of its log writes

	history       historyReport
	purgeWaits    bool // see NodeStatus.PurgeWaits
	snapshotWaits bool // see NodeStatus.SnapshotWaits
	catchingUp    bool // see NodeStatus.CatchingUp
}

func (p probe) encode() []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.String(p.name)
	w.String(string(p.role))
	w.Uint(p.term)
	w.String(p.leader)
	w.Uint(p.commit)
	w.Uint(p.applied)
	w.Uint(p.seq)
	w.Millis(p.wall)
	w.String(p.version)
	w.Uint(uint64(p.level))
	w.Millis(p.startedAt)
	w.String(p.http)
	w.Uint(p.lastIndex)
	w.Uint(p.lastTerm)
	w.Bool(p.settled)
	w.Bool(p.nonVoter)
	w.Bool(p.diskLow)
	w.Uint(p.free)
	w.Bool(p.health.Known)
	w.Bool(p.health.Healthy)
	w.Uint(uint64(p.health.Tolerance))
	w.Uint(uint64(len(p.unhealthy)))
	for _, id := range p.unhealthy {
		w.String(id)
	}
	return w.Data()
}

func decodeProbe(b []byte) (probe, error) {
	r := attendance.NewReader(b)
	r.Version(1)
	p := probe{
		name: r.String(), role: Role(r.String()), term: r.Uint(), leader: r.String(), commit: r.Uint(), applied: r.Uint(),
		seq: r.Uint(), wall: r.Millis(), version: r.String(), level: r.Uint32(), startedAt: r.Millis(), http: r.String(),
		lastIndex: r.Uint(), lastTerm: r.Uint(), settled: r.Bool(), nonVoter: r.Bool(), diskLow: r.Bool(), free: r.Uint(),
		health: Health{Known: r.Bool(), Healthy: r.Bool(), Tolerance: int(r.Uint32())},
	}
	unhealthy := r.Uint()
	if unhealthy > maxServers {
		return probe{}, fmt.Errorf("%w: %d servers", errWire, unhealthy)
	}
	for range unhealthy {
		p.unhealthy = append(p.unhealthy, r.String())
	}
	if err := r.Err(); err != nil {
		return probe{}, fmt.Errorf("%w: %w", errWire, err)
	}
	return p, nil
}
