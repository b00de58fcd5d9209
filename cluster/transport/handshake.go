package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
)

// This file opens a connection between two nodes in two steps. TLS proves that both have the cluster key. Then each
// sends a preamble, a short message with its server id, its cluster id and its epoch, which a manual recovery raises. A
// mismatch is refused with a code, so that a node of another cluster can log the reason instead of "connection reset".

// serverHandshake runs TLS and the preamble on an inbound connection. The caller limits its time
// and closes raw on error.
func (l *Listener) serverHandshake(ctx context.Context, raw net.Conn) (*Conn, error) {
	conn := tls.Server(raw, l.serverTLS)
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, explainTLS(err)
	}
	state := conn.ConnectionState()
	proto := Protocol(state.NegotiatedProtocol)
	if proto == "" {
		// A client that offers no ALPN at all passes TLS.
		return nil, fmt.Errorf("%w: no protocol was negotiated", ErrBadPreamble)
	}
	if proto == ProtocolJoin { // A new server with a join token has no certificate and sends no preamble.
		return &Conn{Conn: conn, raw: raw, peer: Peer{Protocol: proto}, l: l}, nil
	}
	certID, err := certificateID(state.PeerCertificates[0])
	if err != nil {
		return nil, err
	}

	// Read and check the dialler's preamble. A malformed preamble also gets a response.
	local := l.cfg.Identity.Cluster()
	hello, err := readPreamble(conn)
	if err != nil && !errors.Is(err, ErrBadPreamble) && !errors.Is(err, ErrVersion) {
		return nil, explainTLS(err) // the connection is broken
	}
	code := CodeOK
	switch {
	case errors.Is(err, ErrBadPreamble):
		code = CodeBadPreamble
	case errors.Is(err, ErrVersion):
		code = CodeVersion
	}
	peer := hello.from
	peer.Addr, peer.Protocol = raw.RemoteAddr().String(), proto
	if code == CodeOK {
		code = l.check(local, peer, certID, hello.to, l.cfg.Self.ID)
	}

	// Respond with this node's preamble and the result of the check.
	if _, err := conn.Write(l.preamble(local, certID, code)); err != nil {
		return nil, fmt.Errorf("transport: send preamble: %w", err)
	}
	if code != CodeOK {
		// The TLS close message prevents a reset that could overtake the response. The dialler has
		// sent nothing more, so no data needs to be drained.
		conn.Close() //nolint:errcheck // already refusing
		peer.ID = certID
		return nil, &RefusedError{Code: code, Peer: peer}
	}
	return &Conn{Conn: withFraming(conn), raw: raw, peer: peer, l: l}, nil
}

// check returns CodeOK if this node accepts peer, and otherwise the reason for the refusal. certID is the server id in
// the peer's certificate. want is the server id that the dialler asked for, and got is the server id that it has
// reached.
func (l *Listener) check(local Cluster, peer Peer, certID, want, got string) Code {
	isRaft := peer.Protocol == ProtocolRaft
	switch {
	case peer.ID != certID:
		return CodePeerIdentity
	case want != got && (isRaft || want != ""): // Only the node RPC may leave want empty, to reach any server.
		return CodeWrongServer
	case isRaft && !peer.Outbound && (!local.raftOpen() || !l.streamOpen()):
		// This node accepts Raft connections only as an admitted member whose Raft transport is open.
		return CodeNotAdmitted
	case !isRaft && (local.ID == "" || peer.ClusterID == ""):
		// On node RPC, a node without a cluster may connect to any other: fresh nodes find each
		// other and apply for admission that way.
	case local.ID != peer.ClusterID:
		return CodeWrongCluster
	case local.Epoch != peer.Epoch:
		return CodeWrongEpoch
	}
	err := l.cfg.Admit(peer)
	switch {
	case err == nil:
		return CodeOK
	case errors.Is(err, ErrStaleGeneration):
		// A later start of the same server has been seen, so the peer runs on an outdated copy of its data.
		return CodeStaleGeneration
	case errors.Is(err, ErrVersion):
		return CodeVersion
	}
	// The peer receives only a code.
	if l.limit.Allow("admit " + peer.ID) {
		l.cfg.Logger.Warn("peer not admitted", "peer", peer.ID, "addr", peer.Addr, "error", err)
	}
	return CodeNotAdmitted
}

// preamble encodes the preamble of this node.
func (l *Listener) preamble(local Cluster, to string, code Code) []byte {
	self := l.cfg.Self
	return preamble{
		code: code,
		from: Peer{
			ID: self.ID, Incarnation: self.Incarnation, Generation: self.Generation, Run: l.run,
			ClusterID: local.ID, Epoch: local.Epoch,
		},
		to: to,
	}.encode()
}

// clientHandshake runs TLS and the preamble on an outbound connection. The caller limits its time
// and closes raw on error.
func (l *Listener) clientHandshake(ctx context.Context, raw net.Conn, proto Protocol, target Target, local Cluster) (*Conn, error) {
	conn := tls.Client(raw, l.creds.client(proto))
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, explainTLS(err)
	}
	certID, err := certificateID(conn.ConnectionState().PeerCertificates[0])
	if err != nil {
		return nil, err
	}
	if _, err := conn.Write(l.preamble(local, target.ID, CodeOK)); err != nil {
		return nil, explainTLS(err)
	}
	response, err := readPreamble(conn)
	// With ErrVersion the code is valid: a refusal counts even when its version is unknown.
	if err != nil && response.code == CodeOK {
		if errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("transport: peer closed the connection before its preamble: %w", err)
		}
		return nil, explainTLS(err) // In TLS 1.3 the peer's alert about our certificate arrives here.
	}

	peer := response.from
	peer.Addr = target.Addr
	peer.Protocol, peer.Outbound = proto, true
	if response.code != CodeOK {
		peer.ID = certID
		return nil, &RefusedError{Code: response.code, Remote: true, Peer: peer}
	}
	if code := l.check(local, peer, certID, target.ID, peer.ID); code != CodeOK {
		return nil, &RefusedError{Code: code, Peer: peer}
	}
	return &Conn{Conn: withFraming(conn), raw: raw, peer: peer, l: l}, nil
}

// withFraming adds the framing of the negotiated protocol to a connection whose preambles have been exchanged.
func withFraming(conn *tls.Conn) net.Conn {
	if conn.ConnectionState().NegotiatedProtocol == string(ProtocolRaft) {
		return newRepeatConn(conn)
	}
	return conn
}
