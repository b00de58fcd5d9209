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

// Request is what a new server sends, as one JSON value.
type Request struct {
	Secret Secret `json:"secret"`
	Claim  string `json:"claim"`
	Name   string `json:"name"` // that it would like
	Level  uint32 `json:"level"`
	// PeerAddr and GossipAddr are where the members will reach it. It listens there while it waits.
	PeerAddr   string `json:"peer_addr"`
	GossipAddr string `json:"gossip_addr"`
}

// Grant is what a new server receives.
type Grant struct {
	Name  string   `json:"name"`
	Keys  string   `json:"keys"`  // content of the key file
	Seeds []string `json:"seeds"` // gossip addresses, first that of the member that responds
}

type response struct {
	Grant Grant  `json:"grant,omitzero"`
	Error *Error `json:"error,omitempty"`
}

const (
	maxMessage  = 16 << 10
	dialTimeout = 4 * time.Second
)

// Ledger has the tokens of a cluster. Its refusals are of the type *Error; any other error becomes ErrNotNow.
type Ledger interface {
	// Check refuses a request whose token it may not use.
	Check(ctx context.Context, r Request) error
	// Use checks the request again, and records the use of its token. It returns the name of the new server.
	Use(ctx context.Context, r Request) (name string, err error)
}

// Host is a member that answers a new server.
type Host struct {
	Ledger Ledger // nil while the node is not ready
	Level  uint32 // of the cluster
	Grant  Grant  // without the name
}

// Serve answers the request on a connection of a guest. It returns the refusal, too.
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
