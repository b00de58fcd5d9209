package cluster

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/hadir-school/hadir/cluster/rpc"
	"github.com/hadir-school/hadir/cluster/transport"
)

// This file dispatches the node RPC: the requests that nodes send each other besides Raft's own messages. For example,
// a follower forwards a check-in to the leader, or probes a peer for its status.

// Methods of the node RPC. Bodies are canonical encodings (attendance.Writer) unless a handler says otherwise.
const (
	methodPropose     = "propose"
	methodReadIndex   = "read-index"
	methodStrongIndex = "strong-index"
	methodProbe       = "probe"
	methodCompare     = "compare"
	methodTransfer    = "transfer"
	methodRestore     = "restore"
	methodBackup      = "backup"
	methodTerm        = "term"
	methodAdmit       = "admit"
	methodRemove      = "remove"
	methodMeet        = "meet"
	methodAsk         = "ask/" // prefix, followed by the name that was passed to Node.Answer
)

var (
	errForeign = errors.New("not a member of this cluster")
	errMethod  = errors.New("unknown method")
	errPanic   = errors.New("internal error: see the log of that node")
)

// serve returns the handler of a connection. The transport has proven that the peer holds the cluster key. Only
// members of this cluster may use more than the probe and the admission.
func (n *Node) serve(peer transport.Peer) rpc.Handler {
	return func(ctx context.Context, method string, body []byte) (response []byte, err error) {
		defer func() {
			// The sender may repeat the request at each new leader: a panic would crash every node in turn.
			if reason := recover(); reason != nil {
				n.log.Error("panic while serving a node RPC",
					"peer", peer.ID, "method", method, "panic", reason, "stack", string(debug.Stack()))
				err = errPanic
			}
		}()
		own := n.clusterID()
		member := !own.IsZero() && peer.ClusterID == own.String()
		if member {
			n.peers.contacts.note(peer.ID, inbound)
		}
		switch {
		case method == methodProbe:
			return n.serveProbe(peer.ID, member, body), nil
		case method == methodAdmit:
			return n.serveAdmit(ctx, peer, body)
		case !member:
			return nil, errForeign
		}
		switch method {
		case methodPropose:
			return n.servePropose(ctx, body)
		// The request contains the sender's term, which counts towards the proof that this node still leads.
		case methodReadIndex, methodStrongIndex:
			index, err := n.leaderIndex(ctx, method == methodStrongIndex, witness{peer.ID, decodeTerm(body)})
			return indexResponse{code: codeOf(err), index: index}.encode(), nil
		case methodCompare:
			return n.serveCompare(ctx, body)
		case methodMeet:
			return n.serveMeet(peer, body)
		case methodTerm:
			return n.serveTerm()
		case methodRemove:
			return n.serveChange(func() error { return n.removeServer(ctx, string(body)) }), nil
		case methodTransfer:
			return n.serveChange(func() error { return n.transfer(ctx) }), nil
		case methodRestore:
			return n.restores.serve(ctx, peer, body)
		case methodBackup:
			return n.restores.serveBackup(body)
		}
		if question, ok := strings.CutPrefix(method, methodAsk); ok {
			return n.serveAsk(ctx, question, body)
		}
		return nil, errMethod
	}
}

// serveChange runs change if this node is the leader, and encodes its error. The request is never forwarded again.
func (n *Node) serveChange(change func() error) []byte {
	err := ErrNotLeader
	if n.isLeader() {
		err = change()
	}
	return indexResponse{code: codeOf(err)}.encode()
}

// call sends one request to another node. rpc.ErrUnreachable means that the request had no effect there.
func (n *Node) call(ctx context.Context, to transport.Target, method string, body []byte) ([]byte, error) {
	response, err := n.listener.Call(ctx, to, method, body)
	n.noteRefusal(err)
	return response, err
}

// noteRefusal reacts to a peer that has refused the connection. If the peer is in a newer epoch, an operator has
// recovered the cluster from another node, and this node is no longer part of it. If the peer has seen a newer start of
// this data directory, this node runs on an outdated copy and may have forgotten its votes, so the process stops.
func (n *Node) noteRefusal(err error) {
	refusal, isRefusal := errors.AsType[*transport.RefusedError](err)
	if !isRefusal {
		return
	}
	peer := transport.NodeName(refusal.Peer.ID)
	if own := n.epoch.Load(); refusal.Code == transport.CodeWrongEpoch && refusal.Peer.Epoch > own {
		n.leftBehind.Store(true)
		n.log.Error("left behind by a recovery of the cluster: "+
			"move the data directory away and start this node as a new one",
			"peer", peer, "peer_epoch", refusal.Peer.Epoch, "epoch", own)
	}
	if refusal.Remote && refusal.Code == transport.CodeStaleGeneration {
		n.stale.Do(func() {
			n.retire(fmt.Errorf("%s has seen a newer start of server %s: %s is an old copy, or another process "+
				"runs on a copy of it; move this data directory away and start the node as a new one",
				peer, n.self, n.cfg.DataDir))
		})
	}
}

// changeAtLeader sends the leader a request with side effects, such as a removal. It returns the error from askLeader,
// or the error that the leader reports.
func (n *Node) changeAtLeader(ctx context.Context, method string, body []byte) error {
	raw, err := n.askLeader(ctx, method, body)
	if err != nil {
		return err
	}
	response, err := decodeIndex(raw)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return response.code.err()
}

// TransferLeadership makes the leader, which may be another node, transfer leadership to another voter. It waits for
// the transfer, and returns [ErrNoLeader] if no leader is known or reachable. After other errors, such as [ErrUnknown],
// the transfer may still take place.
func (n *Node) TransferLeadership(ctx context.Context) error {
	if n.isLeader() {
		return n.transfer(ctx)
	}
	to, ok := n.leaderTarget()
	if !ok {
		return ErrNoLeader
	}
	err := n.changeAtLeader(ctx, methodTransfer, nil)
	if !errors.Is(err, ErrUnknown) {
		return err
	}
	// A change of leader cancels the call, so ErrUnknown may mean success. Check who leads next.
	for {
		changed := n.leaders.changed()
		// Another leader means success, and the same leader means failure. Without a leader, wait.
		if _, now := n.raft.LeaderWithID(); now != "" && string(now) != to.ID {
			return nil
		} else if now != "" || n.pause(ctx, leaderPoll, changed) != nil {
			return err
		}
	}
}
