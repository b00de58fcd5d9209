package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/rpc"
)

// servePropose decides a command of a follower. It is never forwarded again.
func (n *Node) servePropose(ctx context.Context, body []byte) ([]byte, error) {
	p, err := decodePending(body, n.clock.Now())
	if err != nil {
		return nil, err
	}
	var d decision
	if n.isLeader() {
		d.result, d.err = n.entries.decide(ctx, p)
	} else {
		d.err = ErrNoLeader
	}
	return d.encode(), nil
}

// callLeader calls a method of the leader that this node knows. It gives up when the leader changes: one that was cut
// off or stopped never answers.
func (n *Node) callLeader(ctx context.Context, method string, body []byte) ([]byte, error) {
	l := n.following.Load()
	if l == nil {
		return nil, fmt.Errorf("%w: no leader is known", rpc.ErrUnreachable)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.life, cancel)()
	return n.call(ctx, l.to, method, body)
}

// askLeader asks the leader to decide something. Errors: ErrNoLeader when nothing has happened, ErrUnknown when
// something may have.
func (n *Node) askLeader(ctx context.Context, method string, body []byte) ([]byte, error) {
	response, err := n.callLeader(ctx, method, body)
	switch {
	case errors.Is(err, rpc.ErrUnreachable):
		return nil, fmt.Errorf("%w: %w", ErrNoLeader, err)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return response, nil
}

// forLeader returns a command in a form that the leader can read. The queue marks a doubt without knowing the command
// level, and an older leader would refuse the mark as invalid, which would set the check-in aside.
func forLeader(c attendance.Command, level func() uint32) attendance.Command {
	if checkIn, _ := c.Body.(attendance.CheckIn); checkIn.InDoubt {
		return c.AtLevel(level())
	}
	return c
}

// forward sends a command to the leader and returns its decision. Errors: ErrOverloaded, ErrInvalid, those of
// askLeader and of the leader.
func (n *Node) forward(ctx context.Context, p *pending) (Result, error) {
	defer n.forwarding.Add(-1)
	if n.forwarding.Add(1) > queueLength {
		return Result{}, ErrOverloaded
	}
	start := n.clock.Now()
	body, err := attendance.EncodeCommand(forLeader(p.aged(start), n.level))
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	raw, err := n.askLeader(ctx, methodPropose, body)
	if err != nil {
		return Result{}, err
	}
	d, err := decodeDecision(raw)
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	took := n.clock.Now().Sub(start)
	n.cfg.Observe.Forwarded(took)
	d.result.Forwarded = true
	d.result.Forward = max(0, took-d.result.Commit)
	return d.result, d.err
}
