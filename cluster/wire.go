package cluster

import (
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file encodes the messages that nodes exchange over the node RPC. For example, a follower forwards a check-in to
// the leader, and the leader responds with its decision: the command's result, or an error code.
//
// Each message that is encoded here begins with its format version, 1.

// code is the wire encoding of an error on the node RPC. The receiver needs to know whether a command may have been
// decided, and must not depend on an error text for that. The values must never change.
type code uint8

const (
	codeOK         code = 0
	codeNoLeader   code = 1
	codeOverloaded code = 2
	codeUnknown    code = 3
	codeInvalid    code = 4
	codeClosing    code = 5

	codeUnknownServer code = 6
	codeQuorumAtRisk  code = 7
	codeDiskLow       code = 8
)

// codes pairs each code with its errors. The first match wins, in both directions.
var codes = []struct {
	code code
	err  error
}{
	{codeUnknown, ErrUnknown}, {codeOverloaded, ErrOverloaded}, {codeInvalid, ErrInvalid}, {codeClosing, ErrClosing},
	{codeUnknownServer, ErrUnknownServer}, {codeQuorumAtRisk, ErrQuorumAtRisk}, {codeDiskLow, ErrDiskLow},
	{codeNoLeader, ErrNoLeader}, {codeNoLeader, ErrNotLeader},
}

// codeOf returns the code of an error, or codeUnknown if the error is not in codes.
func codeOf(err error) code {
	if err == nil {
		return codeOK
	}
	for _, c := range codes {
		if errors.Is(err, c.err) {
			return c.code
		}
	}
	return codeUnknown
}

// err returns the error for a code from another node. If that node is stopping or low on disk space, the error is
// ErrNoLeader, because the caller should retry at the next leader.
func (c code) err() error {
	switch c {
	case codeOK:
		return nil
	case codeDiskLow: // the leader transfers leadership
		return fmt.Errorf("%w: the leader's disk is nearly full", ErrNoLeader)
	case codeClosing, codeNoLeader:
		return fmt.Errorf("%w: the other node does not lead", ErrNoLeader)
	}
	for _, known := range codes {
		if known.code == c {
			return fmt.Errorf("%w: reported by the leader", known.err)
		}
	}
	return ErrUnknown
}

var errWire = errors.New("malformed message on the node RPC")

// decodePending decodes a command that a follower has forwarded, and that arrived at the time now. For a check-in, it
// subtracts the age (how long the check-in has waited on the follower) from now, to get the time at which the follower
// received the check-in.
func decodePending(b []byte, now time.Time) (*pending, error) {
	c, err := attendance.DecodeCommand(b)
	if err != nil {
		return nil, err
	}
	if body, ok := c.Body.(attendance.CheckIn); ok {
		now = now.Add(-body.Age.Duration())
	}
	return newPending(c, now)
}

// encode returns the leader's response to a forwarded command. The result follows only if the code is codeOK.
func (d decision) encode() []byte {
	w := attendance.NewWriter(make([]byte, 0, 160)) // An accepted check-in fits.
	w.Uint(1)
	w.Uint(uint64(codeOf(d.err)))
	if d.err != nil {
		return w.Data()
	}
	w.Bytes(d.result.Outcome.Encode())
	w.String(d.result.Leader)
	w.Uint(d.result.Term)
	w.Uint(d.result.Index)
	w.Int(d.result.Commit.Microseconds())
	return w.Data()
}

func decodeDecision(b []byte) (d decision, err error) {
	r := attendance.NewReader(b)
	r.Version(1)
	if c := code(r.Uint8()); c != codeOK {
		d.err = c.err()
	} else {
		if d.result.Outcome, err = attendance.DecodeOutcome(r.Bytes()); err != nil {
			return decision{}, fmt.Errorf("%w: %w", errWire, err)
		}
		d.result.Leader, d.result.Term, d.result.Index = r.String(), r.Uint(), r.Uint()
		d.result.Commit = time.Duration(r.Int()) * time.Microsecond
	}
	if err := r.Err(); err != nil {
		return decision{}, fmt.Errorf("%w: %w", errWire, err)
	}
	return d, nil
}

// encodeSections joins the parts of a message. Later versions may add parts, which older ones
// ignore.
func encodeSections(sections ...[]byte) []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(uint64(len(sections)))
	for _, s := range sections {
		w.Bytes(s)
	}
	return w.Data()
}

// maxSections bounds the number of sections that a received message may declare.
const maxSections = 64

// decodeSections returns at least want sections. A section that was not sent is empty.
func decodeSections(b []byte, want int) ([][]byte, error) {
	r := attendance.NewReader(b)
	r.Version(1)
	n := r.Uint()
	if n > maxSections {
		return nil, fmt.Errorf("%w: %d sections", errWire, n)
	}
	sections := make([][]byte, max(uint64(want), n))
	for i := range n {
		sections[i] = r.Bytes()
	}
	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", errWire, err)
	}
	return sections, nil
}

// The sections of the response to a probe, the periodic request by which a node asks another node for its status. The
// order is part of the wire format.
const (
	sectionProbe       = iota // the node's role, term, indexes and version
	sectionStates             // changes to the states that the node publishes; see peerStates
	sectionStall              // why the node makes no progress
	sectionDamage             // not empty if its state.db is corrupt
	sectionPaired             // not empty if it may become a voter only with an odd number of voters
	sectionTime               // its view of the cluster time
	sectionTimeDetails        // further fields of that view
	sectionReach              // whether its connections are blocked; see reachReport
	sectionClockTerm          // the last term in which it compared the clocks as leader
	sectionLogWrite           // how long its log writes take
	sectionPurge              // not empty if its purge of deleted data is postponed or fails
	sectionCatchingUp         // not empty if its state is far behind the cluster
	sectionHistory            // the end of its history, and the servers that contradict it; see historyReport
	sectionSnapshot           // not empty if a snapshot lacks disk space
	probeSections             // the number of sections
)

// maxServers bounds what a message may claim about the size of a cluster.
const maxServers = 1024

// indexResponse is the leader's response to a request for a read index. Requests that return only an error use it too,
// with an index of 0.
type indexResponse struct {
	code  code
	index uint64
}

func (i indexResponse) encode() []byte {
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(uint64(i.code))
	w.Uint(i.index)
	return w.Data()
}

func decodeIndex(b []byte) (indexResponse, error) {
	r := attendance.NewReader(b)
	r.Version(1)
	i := indexResponse{code: code(r.Uint8()), index: r.Uint()}
	if err := r.Err(); err != nil {
		return indexResponse{}, fmt.Errorf("%w: %w", errWire, err)
	}
	return i, nil
}
