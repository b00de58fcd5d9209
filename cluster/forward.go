package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/rpc"
)

// forward sends a command to the leader, and returns the leader's decision or error. ErrUnknown means that the command
// may have been decided, for example because the response was lost. After any other error, it was not decided.
func (n *Node) forward(ctx context.Context, p *pending) (Result, error) {
	inFlight := n.forwarding.Add(1)
	defer n.forwarding.Add(-1)
	if inFlight > queueLength {
		return Result{}, ErrOverloaded
	}

	start := n.clock.Now()
	request, err := attendance.EncodeCommand(p.aged(start))
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	response, err := n.askLeader(ctx, methodPropose, request)
	if err != nil {
		return Result{}, err
	}
	d, err := decodeDecision(response)
	if err != nil {
		return Result{}, fmt.Errorf("%w: %w", ErrUnknown, err)
	}

	roundTrip := n.clock.Now().Sub(start)
	n.cfg.Observe.Forwarded(roundTrip)
	d.result.Forwarded = true
	d.result.Forward = max(0, roundTrip-d.result.Commit)
	return d.result, d.err
}

// servePropose is the leader's side of forward. A node that has lost its leadership responds with ErrNoLeader instead
// of forwarding again, so a command cannot circle between nodes.
//
// A failure to decide is encoded in the response. The returned error only reports a malformed request.
func (n *Node) servePropose(ctx context.Context, request []byte) ([]byte, error) {
	p, err := decodePending(request, n.clock.Now())
	if err != nil {
		return nil, err
	}
	if !n.isLeader() {
		return decision{err: ErrNoLeader}.encode(), nil
	}
	result, err := n.entries.decide(ctx, p)
	return decision{result: result, err: err}.encode(), nil
}

// askLeader is like callLeader for a request with side effects. It fails with ErrNoLeader if the request never reached
// the leader, and with ErrUnknown if it may have.
func (n *Node) askLeader(ctx context.Context, method string, body []byte) ([]byte, error) {
	response, err := n.callLeader(ctx, method, body)
	if errors.Is(err, rpc.ErrUnreachable) {
		return nil, fmt.Errorf("%w: %w", ErrNoLeader, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return response, nil
}

// callLeader sends one request to the current leader, or returns rpc.ErrUnreachable if no leader is known. The call is
// cancelled when the leader changes, because a partitioned or frozen leader would never respond.
func (n *Node) callLeader(ctx context.Context, method string, body []byte) ([]byte, error) {
	leader := n.following.Load()
	if leader == nil {
		return nil, fmt.Errorf("%w: no leader is known", rpc.ErrUnreachable)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(leader.life, cancel)
	defer stop()
	return n.call(ctx, leader.to, method, body)
}
