package cluster

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/raftlog"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// This file detects members whose histories contradict each other. Raft rules that out only while a majority keeps its
// disks. For example, two of three virtual machines are returned to yesterday's snapshot, and elect a leader. That
// leader would overwrite today's entries in the third node's log, and later its state.
//
// There are three checks, and each acts only on proof:
//
//   - Each probe compares the positions of the two nodes.
//   - A follower refuses entries that contradict the entries that it has applied.
//   - A leader probes a follower before it sends the first entries, and before each snapshot.
//
// A node that finds a contradiction refuses Raft connections with that peer. On both sides, the probes then count as
// failed, so neither node supplies the other with a snapshot, a repair or a state hash. A majority that agrees keeps
// deciding. Only an operator can choose the history to keep. Nothing is stored, because the checks find the
// contradiction again after a restart.

var (
	errOtherHistory = errors.New("the histories of the two nodes contradict each other")
	errNotCompared  = errors.New("cannot compare the histories of the two nodes")
)

// entryID identifies a log entry. The zero value means no entry.
type entryID struct{ index, term uint64 }

// excludes reports whether two entries cannot be in the same log. Terms never fall along a log, so entry 40 of term 3
// excludes entry 40 of term 2, and also entry 45 of term 2.
func (a entryID) excludes(b entryID) bool {
	if a.term == 0 || b.term == 0 {
		return false
	}
	return a.index <= b.index && a.term > b.term || b.index <= a.index && b.term > a.term
}

// position is the end of a node's applied history. The zero value, from a node that reports none, contradicts nothing.
type position struct {
	applied entryID
	epoch   uint64 // history epoch
	seq     uint64 // sequence number of the last event
	chain   attendance.Hash
}

func positionOf(m store.Meta) position {
	return position{entryID{m.Applied, m.Term}, m.Epoch, m.Seq, m.Chain}
}

// fields returns the fields in the order of the encoding.
func (p *position) fields() []any {
	return []any{&p.applied.index, &p.applied.term, &p.epoch, &p.seq, p.chain[:]}
}

// contradicts reports whether the state proves that p lies outside its history.
func contradicts(tx *store.ReadTx, p position) bool {
	own := positionOf(tx.Meta())
	switch {
	case own.applied.excludes(p.applied):
		return true
	case own.epoch != p.epoch: // A restore has replaced the events, and one of the nodes has yet to receive it.
		return false
	case p.seq > own.seq: // More events need more entries.
		return p.applied.index <= own.applied.index
	}
	return tx.RefutesChain(p.seq, p.chain)
}

// historyReport is a node's part of the comparison, which it sends in each probe response.
type historyReport struct {
	position position
	refuses  []string // ids of the servers whose history it has found to contradict its own
}

func (h historyReport) encode() []byte {
	sections := [][]byte{attendance.EncodeRow(h.position.fields()...)}
	for _, id := range h.refuses[:min(len(h.refuses), maxSections-1)] {
		sections = append(sections, []byte(id))
	}
	return encodeSections(sections...)
}

func decodeHistoryReport(b []byte) (h historyReport, err error) {
	if len(b) == 0 {
		return h, nil // The previous release sends no report.
	}
	sections, err := decodeSections(b, 1)
	if err != nil {
		return h, err
	}
	for _, id := range sections[1:] {
		h.refuses = append(h.refuses, string(id))
	}
	return h, attendance.DecodeRow(sections[0], h.position.fields()...)
}

func (n *Node) reportHistory() historyReport {
	return historyReport{*n.position.Load(), n.diverged.current(&n.seen)}
}

// hasOtherHistory reports whether this node or the peer has found a contradiction between them. A follower also adopts
// the contradiction between the peer and its leader, whose log it shares.
func (n *Node) hasOtherHistory(peer string, h historyReport) bool {
	if n.refutes(h.position) {
		n.refuseHistory(peer)
	}
	_, _, leader := n.role()
	return slices.Contains(n.diverged.current(&n.seen), peer) ||
		slices.Contains(h.refuses, n.self) || slices.Contains(h.refuses, leader)
}

// refutes is like contradicts, for this node's state. An unreadable state proves nothing.
func (n *Node) refutes(p position) (proven bool) {
	if p == *n.position.Load() {
		return false
	}
	if err := n.state.View(func(tx *store.ReadTx) error {
		proven = contradicts(tx, p)
		return nil
	}); err != nil {
		n.log.Debug("cannot compare histories", "error", err)
	}
	return proven
}

// refuseHistory closes the Raft connections of a peer with another history, and refuses new ones.
func (n *Node) refuseHistory(peer string) {
	n.diverged.add(peer, n.seen.of(peer))
	n.listener.Drop(n.refusesRaft)
}

// checkEntries implements transport.Config.CheckEntries. A current leader has every committed entry (Leader
// Completeness), so its log must agree with the entries that this node has applied.
func (n *Node) checkEntries(req *raft.AppendEntriesRequest) error {
	applied := n.position.Load().applied
	isExcluded := func(e entryID) bool { return applied.excludes(e) || e.index < applied.index && n.logRefutes(e) }
	if !isExcluded(entryID{req.PrevLogEntry, req.PrevLogTerm}) &&
		!slices.ContainsFunc(req.Entries, func(l *raft.Log) bool { return isExcluded(entryID{l.Index, l.Term}) }) {
		return nil
	}

	// A deposed leader may have other entries, and Raft refuses its request. The term is read after the applied entry,
	// so it is at least the term in which that entry was committed.
	term, err := n.logs.GetUint64(raftlog.KeyTerm)
	if err != nil || req.Term < term {
		return err
	}
	n.refuseHistory(string(req.ID))
	return errOtherHistory
}

// logRefutes reports whether this node has applied an entry of another term at the index of e. The log proves that only
// beyond the newest snapshot, because a snapshot from a leader may cover entries that were never committed.
func (n *Node) logRefutes(e entryID) bool {
	var own raft.Log
	if n.logs.GetLog(e.index, &own) != nil || own.Term == e.term {
		return false
	}
	newest, err := n.snapshots.newest()
	return err == nil && e.index > newest.index
}

// compareOnce implements transport.Config.BeforeEntries. Reverted nodes can lead a term a second time, and checkEntries
// cannot tell their entries from the original ones. A leader therefore sends no entries before its first comparison.
func (n *Node) compareOnce(to transport.Target) error {
	if n.peers.get(to.ID).answer {
		return nil
	}
	return n.compareNow(to)
}

// compareNow implements transport.Config.BeforeSnapshot. It compares the histories with a probe.
func (n *Node) compareNow(to transport.Target) error {
	if !n.probe(n.life, server{target: to}) {
		return fmt.Errorf("%w: the probe of %s has failed", errNotCompared, to.ID)
	}
	return nil
}
