package cluster

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
)

// membership is this node's view of the Raft group. It holds the Raft instance, tracks the servers and their leader,
// and serializes the leader's changes to the configuration.
type membership struct {
	self   string // raft server id
	clock  clock.Clock
	gossip Gossip
	peers  peers // each member's last response to a probe, the regular status request
	// book contains each server's peer address. Raft's configuration contains only the address at which a server was
	// admitted, and the router may have assigned another address since.
	book *addressBook
	// urls contains each server's URL, so that browsers also learn of a server that was down when this node started.
	urls *addressBook

	raft      *raft.Raft // set once, before joined is closed
	transport *transport.RaftTransport
	joined    chan struct{} // closed when raft runs
	ended     chan struct{} // closed when raft has ended
	stopping  atomic.Bool

	leaders      *signal                          // wakes at each change of leader
	readyTerm    atomic.Uint64                    // last term in which this leader applied all earlier entries
	refusedSince atomic.Int64                     // Unix nanoseconds, or 0; see noteApply
	transfers    atomic.Int32                     // leadership transfers in progress
	following    atomic.Pointer[leader]           // another node that leads; nil when none is known
	successor    atomic.Pointer[transport.Target] // the leader that told this server of its removal
	changing     chan struct{}                    // lock for configuration changes; contains a value while free
}

func newMembership(c clock.Clock) *membership {
	m := &membership{
		clock: c, joined: make(chan struct{}), ended: make(chan struct{}), leaders: newSignal(), changing: make(chan struct{}, 1),
		book: newAddressBook(), urls: newAddressBook(),
	}
	m.changing <- struct{}{}
	return m
}

// changeTimeout bounds the wait for Raft to begin a configuration change. Raft begins a change only after the previous
// change is committed.
const changeTimeout = 2 * time.Second

// member reports whether Raft has started on this node. Until then, m.raft must not be used.
func (m *membership) member() bool {
	select {
	case <-m.joined:
		return true
	default:
		return false
	}
}

func (m *membership) isLeader() bool { return m.member() && m.raft.State() == raft.Leader }

// leadsOthers reports whether this node is the leader, and needs another voter to commit an entry.
func (m *membership) leadsOthers() bool {
	if !m.isLeader() {
		return false
	}
	c, err := m.configuration()
	return err == nil && c.voters() > 1
}

// hasBacklog reports whether this node is a follower whose state machine has been handed entries after index.
func (m *membership) hasBacklog(index uint64) bool {
	return m.member() && m.raft.State() == raft.Follower && m.raft.AppliedIndex() > index
}

// IsLeader reports whether this node is the leader and has applied all entries from earlier terms. The result may
// already be outdated when it is returned, so external side effects must use term as a fencing token. term is
// meaningful only if ok is true. [Node.Changed] signals when to check again.
func (m *membership) IsLeader() (term uint64, ok bool) {
	if !m.isLeader() || m.stopping.Load() {
		return 0, false
	}
	term = m.raft.CurrentTerm()
	return term, term != 0 && m.readyTerm.Load() == term
}

// role returns this node's role, its term, and the server id of the leader.
func (m *membership) role() (role Role, term uint64, leader string) {
	role = Joining
	if m.member() {
		_, id := m.raft.LeaderWithID()
		role, term, leader = roleOf(m.raft.State()), m.raft.CurrentTerm(), string(id)
	}
	if m.stopping.Load() {
		role = Stopping
	}
	return role, term, leader
}

func roleOf(s raft.RaftState) Role {
	switch s {
	case raft.Leader:
		return Leader
	case raft.Candidate:
		return Candidate
	case raft.Shutdown:
		return Stopping
	default:
		return Follower
	}
}

// lastLog returns index and term of the last entry of the log.
func (m *membership) lastLog() (index, term uint64) {
	stats := m.raft.Stats()
	index, _ = strconv.ParseUint(stats["last_log_index"], 10, 64) // raft writes them as numbers
	term, _ = strconv.ParseUint(stats["last_log_term"], 10, 64)
	return index, term
}

// server is one server of the Raft group.
type server struct {
	target transport.Target
	voter  bool
	self   bool
}

// name returns the node's name.
func (s server) name() string { return transport.NodeName(s.target.ID) }

// servers returns raft's latest configuration; nil before this node is a member.
func (m *membership) servers() []server {
	if !m.member() {
		return nil
	}
	c, err := m.configuration()
	if err != nil {
		return nil // shutting down
	}
	var out []server
	for _, s := range c.servers {
		out = append(out, server{target: m.target(s), voter: s.Suffrage == raft.Voter, self: string(s.ID) == m.self})
	}
	return out
}

// configuration returns raft's latest configuration. This node must be a member.
func (m *membership) configuration() (configuration, error) {
	future := m.raft.GetConfiguration()
	if err := future.Error(); err != nil {
		return configuration{}, err
	}
	return configuration{servers: future.Configuration().Servers}, nil
}

// countVoters returns the number of voters among the servers, and how many of them match.
func countVoters(servers []server, match func(s server) bool) (voters, matching int) {
	for _, s := range servers {
		if s.voter {
			voters++
			if match(s) {
				matching++
			}
		}
	}
	return voters, matching
}

// target returns where a server can be reached: its address in gossip, or else where it was
// last seen, or else where it was admitted.
func (m *membership) target(s raft.Server) transport.Target {
	addr, err := m.ServerAddr(s.ID)
	if err != nil {
		addr = s.Address
	}
	return transport.Target{ID: string(s.ID), Addr: string(addr)}
}

var _ raft.ServerAddressProvider = (*membership)(nil)

var errNoAddress = errors.New("the server has not been seen")

// ServerAddr implements raft.ServerAddressProvider.
func (m *membership) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	for _, member := range m.gossip.Members() {
		if member.ID == string(id) && member.PeerAddr != "" {
			return raft.ServerAddress(member.PeerAddr), nil
		}
	}
	if addr, known := m.book.get(string(id)); known {
		return raft.ServerAddress(addr), nil
	}
	return "", errNoAddress
}

// leader describes the leader that this node follows. It is never this node itself.
type leader struct {
	to    transport.Target
	life  context.Context // ends when this node stops following that leader
	end   context.CancelFunc
	since time.Time // when this node learned that it leads
}

// follow updates m.following from Raft's current leader. If the leader has changed, it cancels the calls to the
// previous leader.
func (m *membership) follow(ctx context.Context) {
	var now transport.Target
	// A removed server learns of no leader through Raft. It follows the leader that reported the removal.
	if to := m.successor.Load(); to != nil {
		now = *to
	} else if addr, id := m.raft.LeaderWithID(); id != "" && string(id) != m.self {
		now = m.target(raft.Server{ID: id, Address: addr})
	}
	old := m.following.Load()
	switch {
	case old != nil && old.to.ID == now.ID:
		m.following.Store(&leader{now, old.life, old.end, old.since}) // its address may be new
		return
	case now.ID == "":
		m.following.Store(nil)
	default:
		life, end := context.WithCancel(ctx)
		m.following.Store(&leader{now, life, end, m.clock.Now()})
	}
	if old != nil {
		old.end()
	}
}

// leaderTarget returns the id and address of the leader. It returns false if no leader is known, or if this node leads.
func (m *membership) leaderTarget() (transport.Target, bool) {
	l := m.following.Load()
	if l == nil {
		return transport.Target{}, false
	}
	return l.to, true
}

// answers reports whether a server has responded to a probe within reachableFor. It is always true for this node.
func (m *membership) answers(id string) bool {
	return id == m.self || m.peers.get(id).reachable(m.clock.Now())
}

// replaceable reports whether this node is the leader, and the other reachable voters are a majority. They could then
// elect a new leader at once if this process ended.
func (m *membership) replaceable() bool {
	if !m.isLeader() {
		return false
	}
	voters, others := countVoters(m.servers(), func(s server) bool { return !s.self && m.answers(s.target.ID) })
	return others > voters/2
}

// lock acquires the lock for configuration changes, which autopilot also uses. It returns ErrNoLeader if ctx ends
// first.
func (m *membership) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case <-m.changing:
		return func() { m.changing <- struct{}{} }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another change of the members is in progress", ErrNoLeader)
	}
}

// change calls f with the current configuration, while it holds the lock for configuration changes. It returns
// ErrNoLeader if this node cannot act as the leader, and otherwise the error from f.
func (m *membership) change(ctx context.Context, f func(configuration) error) error {
	unlock, err := m.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	if _, ok := m.IsLeader(); !ok {
		return fmt.Errorf("%w: this node may not change the members", ErrNoLeader)
	}
	c, err := m.configuration()
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	return f(c)
}

// awaitChange waits for a configuration change. It returns ErrNoLeader if the change was not made, and ErrUnknown if it
// may have been made.
func (m *membership) awaitChange(f raft.IndexFuture) error { return applyError(m.wait(f)) }

// wait waits until a future completes or Raft has shut down. Use it instead of f.Error, which can block forever: at
// shutdown, Raft abandons some futures, even those of committed entries.
func (m *membership) wait(f raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- f.Error() }() // This goroutine leaks if Raft abandons the future.
	select {
	case err := <-done:
		return err
	case <-m.ended:
		return fmt.Errorf("%w: %w", ErrUnknown, raft.ErrRaftShutdown)
	}
}

// applyError returns ErrNoLeader for the errors that raft returns before it touches the log,
// and ErrUnknown for all others.
func applyError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress),
		errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	return fmt.Errorf("%w: %w", ErrUnknown, err)
}

// noteApply detects a bug in Raft, after which a leader refuses every entry; see checkTransfer. err is the result of an
// Apply or a Barrier. noteApply sets refusedSince if Raft reports a leadership transfer although no transfer is
// running, and clears it otherwise.
func (m *membership) noteApply(err error) {
	// After a transfer has timed out, Raft still waits for its request to the target.
	isRunning := m.transfers.Load() > 0 || m.transport.Transferring()
	if !errors.Is(err, raft.ErrLeadershipTransferInProgress) || isRunning {
		m.refusedSince.Store(0)
		return
	}
	m.refusedSince.CompareAndSwap(0, m.clock.Now().UnixNano())
}

// transfer transfers leadership to another voter.
func (m *membership) transfer(ctx context.Context) error {
	// Raft chooses the target by its log alone, and may keep choosing an unreachable, stalled or damaged voter. If
	// there is such a voter, choose the target here.
	voters, answering := countVoters(m.servers(), func(s server) bool { return m.answers(s.target.ID) })
	_, unfit := m.findVoter(func(p peerProbe) bool { return !p.fit() || p.reach.has(reportCutOff) })
	if unfit || answering < voters {
		if s, ok := m.nextLeader(peerProbe.fit); ok {
			return m.transferTo(ctx, s.target)
		}
	}
	return m.awaitTransfer(ctx, m.raft.LeadershipTransfer)
}

// transferTo transfers leadership to the given server.
func (m *membership) transferTo(ctx context.Context, to transport.Target) error {
	return m.awaitTransfer(ctx, func() raft.Future {
		return m.raft.LeadershipTransferToServer(raft.ServerID(to.ID), raft.ServerAddress(to.Addr))
	})
}

func (m *membership) awaitTransfer(ctx context.Context, begin func() raft.Future) error {
	done := make(chan error, 1)
	m.transport.PrepareTransfer(m.raft.CurrentTerm())
	m.transfers.Add(1)
	go func() { // This ends at the latest when Raft does.
		defer m.transfers.Add(-1)
		done <- m.wait(begin())
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
