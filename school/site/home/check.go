package home

import (
	"context"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"log/slog"
	"strings"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file checks that a public URL leads to this school. A node sends a random nonce to the URL. The node that
// receives it responds with a proof: a value derived from the nonce, the cluster's key and id, and the port at which
// the request arrived. The proof also reveals a tunnel that wrongly points at the ordinary port, which would expose all
// routes to the internet.

// Fault is an error code that identifies why an address does not lead to the school. It is "" if the address works.
// Each code has its own remedy.
type Fault string

// These are the error codes of an address check.
const (
	PlainHTTP   Fault = "plain"
	Private     Fault = "private"     // the name has no address on the internet
	UnknownName Fault = "name"        // DNS does not know the name
	Unchecked   Fault = "unchecked"   // no response at all, so the school's own internet link may be down
	NoAnswer    Fault = "silent"      // a machine refuses or drops the connection
	Certificate Fault = "certificate" // a phone would not trust it
	NoTunnel    Fault = "tunnel"      // a proxy responds, but does not reach hadir
	Redirected  Fault = "redirect"
	Elsewhere   Fault = "elsewhere" // another site or another school responds
	Exposed     Fault = "exposed"   // the tunnel points at the ordinary port
	NoVisitor   Fault = "visitor"   // the proxy does not append the address of the visitor
)

// Arrival describes how a check's request reached a node.
type Arrival string

// A request arrives at the ordinary port, or at the outside listener, the restricted port for a tunnel.
const (
	AtOrdinaryPort Arrival = "ordinary"
	FromOutside    Arrival = "outside"
	// FromUnknown is FromOutside without the visitor's address.
	FromUnknown Arrival = "unknown"
)

// Probe requests the proof for a nonce from an origin. It returns the body of the response, or an error code.
type Probe func(ctx context.Context, origin, nonce string) (proof string, fault Fault)

// Checker checks that an address leads to this school. Its methods may be called concurrently.
type Checker struct {
	access.Cluster
	Keys  items.Keys
	Probe Probe
	Log   *slog.Logger
}

// Prove returns this node's response to a check. Only a node of this cluster can compute it; a restored copy has
// another id.
func (c *Checker) Prove(ctx context.Context, nonce string, how Arrival) (string, error) {
	id, err := c.clusterID(ctx)
	if err != nil {
		return "", err
	}
	return proof(c.Keys[0], id, nonce, how)
}

func (c *Checker) clusterID(ctx context.Context) (id string, err error) {
	_, err = c.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		id = tx.Meta().Cluster.String()
		return nil
	})
	return id, err
}

// proof derives the response to a check from one of the items.Keys. Secret items derive their keys from the same key,
// but with names that begin with "secret/", so a proof never reveals one of those.
func proof(key []byte, id, nonce string, how Arrival) (string, error) {
	value, err := hkdf.Expand(sha256.New, key, fmt.Sprintf("home/proof/%s/%s/%s", id, how, nonce), sha256.Size)
	if err != nil {
		return "", fmt.Errorf("cannot derive the proof of the school: %w", err)
	}
	return hex.EncodeToString(value), nil
}

// check requests a proof from an origin, and validates it for the given kind of remote access.
func (c *Checker) check(ctx context.Context, way Way, origin string) (Fault, error) {
	nonce, err := access.NewKey(c.Rand)
	if err != nil {
		return "", err
	}
	got, fault := c.Probe(ctx, origin, nonce)
	if fault != "" {
		return fault, ctx.Err()
	}

	how, err := c.arrival(ctx, nonce, strings.TrimSpace(got))
	switch {
	case err != nil:
		return "", err
	case how == "":
		return Elsewhere, nil
	case how == FromUnknown:
		return NoVisitor, nil
	case how == AtOrdinaryPort && way != Direct:
		return Exposed, nil
	}
	return "", nil
}

// arrival returns the arrival that a proof confirms, or "". It tries all keys, because nodes use different ones while
// the cluster key changes.
func (c *Checker) arrival(ctx context.Context, nonce, got string) (Arrival, error) {
	id, err := c.clusterID(ctx)
	if err != nil {
		return "", err
	}

	for _, key := range c.Keys {
		for _, how := range []Arrival{AtOrdinaryPort, FromOutside, FromUnknown} {
			if want, err := proof(key, id, nonce, how); err != nil || got == want {
				return how, err
			}
		}
	}
	return "", nil
}
