package join

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// This file is the member's side of a join. A new server presents a single-use token, and receives the cluster key in
// return, so that an operator need not copy key files.

// Request is the JSON message that a new server sends to redeem a token.
type Request struct {
	Secret Secret `json:"secret"` // the random part of the token
	Claim  string `json:"claim"`  // random value of the new server, which lets only that server repeat its request
	Name   string `json:"name"`   // preferred node name
	Level  uint32 `json:"level"`  // highest command level (version of the Raft log's commands) of its binary
	// PeerAddr and GossipAddr are the new server's advertised addresses. It accepts connections on both while it waits
	// for the response.
	PeerAddr   string `json:"peer_addr"`
	GossipAddr string `json:"gossip_addr"`
}

// Grant is the response to a successful [Request].
type Grant struct {
	Name  string   `json:"name"`
	Keys  string   `json:"keys"`  // content of the key file
	Seeds []string `json:"seeds"` // gossip addresses of the members, starting with the responding member
}

type response struct {
	Grant Grant  `json:"grant,omitzero"`
	Error *Error `json:"error,omitempty"`
}

const (
	maxMessage  = 16 << 10
	dialTimeout = 4 * time.Second
)

// Ledger stores a cluster's join tokens. Its methods refuse a request by returning an [*Error]. Any other error is
// reported to the new server as [ErrNotNow].
type Ledger interface {
	// Check returns an error if the request's token is invalid for this request. It does not consume the token.
	Check(ctx context.Context, r Request) error
	// Use checks the request again, and records the use of its token. It returns the name of the new server.
	Use(ctx context.Context, r Request) (name string, err error)
}

// Host is the member's side of the join exchange.
type Host struct {
	Ledger Ledger // nil while the node is not ready
	Level  uint32 // command level of the cluster
	Grant  Grant  // response template; Serve fills in the name
}

// Serve reads one request from a new server and writes the response. If it refuses the request, it also returns the
// reason to the caller.
func (h Host) Serve(ctx context.Context, conn io.ReadWriter) error {
	var r Request
	if err := json.NewDecoder(io.LimitReader(conn, maxMessage)).Decode(&r); err != nil {
		return errors.New("cannot read the request of a new server") // err may quote it
	}

	var out response
	name, err := h.admit(ctx, r)
	if err == nil {
		out.Grant = h.Grant
		out.Grant.Name = name
	} else if !errors.As(err, &out.Error) {
		out.Error = ErrNotNow
	}
	if err := errors.Join(err, json.NewEncoder(conn).Encode(out)); err != nil {
		return fmt.Errorf("new server: %w", err)
	}
	return nil
}

// admit validates a request, consumes its token, and returns the name of the new server. The token is consumed last, so
// that it stays valid if the binary is too old or a firewall blocks the new server's ports.
func (h Host) admit(ctx context.Context, r Request) (name string, err error) {
	if h.Ledger == nil {
		return "", ErrNotNow
	}
	if r.Claim == "" {
		return "", ErrUnknown
	}
	if err := h.Ledger.Check(ctx, r); err != nil {
		return "", err
	}
	if r.Level < h.Level {
		return "", ErrOld
	}
	for _, addr := range []string{r.PeerAddr, r.GossipAddr} {
		if err := reach(ctx, addr); err != nil {
			return "", ErrWayBack.at(addr, err)
		}
	}
	return h.Ledger.Use(ctx, r)
}

func dial(ctx context.Context, addr string) (net.Conn, error) {
	return (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", addr)
}

// reach opens a TCP connection and closes it.
func reach(ctx context.Context, addr string) error {
	conn, err := dial(ctx, addr)
	if err != nil {
		return err
	}
	return conn.Close()
}
