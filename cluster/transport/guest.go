package transport

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

// ProtocolJoin is the protocol of guests: new servers that have a token and no key yet (package join). A guest has no
// certificate and sends no preamble.
const ProtocolJoin Protocol = "hadir-join/1"

// GuestTimeout limits how long a guest's connection stays open after the TLS handshake.
const GuestTimeout = 30 * time.Second

// Pin is the fingerprint by which a guest authenticates a cluster: the first half of the SHA-256 hash of the CA's
// public key. It is not secret.
type Pin [16]byte

func pinOf(ca *x509.Certificate) Pin {
	sum := sha256.Sum256(ca.RawSubjectPublicKeyInfo)
	return Pin(sum[:len(Pin{})])
}

// Pin returns the fingerprint of the CA that issued this node's certificate.
func (l *Listener) Pin() Pin { return pinOf(l.creds.issuer) }

// Reveal returns the keys in the format of a key file. The result is secret, and must not be logged.
func (ks Keys) Reveal() string {
	var text strings.Builder
	for _, k := range ks.keys {
		key := k()
		text.WriteString(base64.StdEncoding.EncodeToString(key[:]) + "\n")
	}
	return text.String()
}

// withGuests extends the configuration of a server: a client that offers only ProtocolJoin needs no certificate, and
// also receives the CA certificate.
func (c *credentials) withGuests(members *tls.Config) *tls.Config {
	guests := c.base(x509.ExtKeyUsageClientAuth)
	guests.NextProtos = []string{string(ProtocolJoin)}
	guests.VerifyConnection = nil
	guests.Certificates[0].Certificate = [][]byte{c.leaf.Certificate[0], c.issuer.Raw}
	members.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if slices.Equal(hello.SupportedProtos, guests.NextProtos) {
			return guests, nil
		}
		return nil, nil
	}
	return members
}

// serveGuest passes a guest to Config.Guest and closes its connection. Until then, the connection counts as an
// unfinished handshake. The listener closes such connections first at its connection limit, so guests cannot lock out
// members.
func (l *Listener) serveGuest(conn *Conn) {
	ctx, end := l.withTimeout(l.life, GuestTimeout)
	defer end()
	_, err := interruptible(ctx, conn.raw, func() (*Conn, error) {
		defer conn.Close() //nolint:errcheck // the guest repeats a request whose response is lost
		return nil, l.cfg.Guest(ctx, conn)
	})
	if err != nil {
		l.reject(conn.raw, err)
	}
}

// GuestHandshake performs the TLS handshake for a new server that has no cluster key. It returns [ErrWrongKey] unless
// the peer authenticates with a certificate from the pinned CA, and [ErrVersion] if the peer accepts no guests. The
// caller must close raw, even after an error.
func GuestHandshake(ctx context.Context, raw net.Conn, pin Pin) (net.Conn, error) {
	conn := tls.Client(raw, &tls.Config{
		MinVersion: tls.VersionTLS13,
		NextProtos: []string{string(ProtocolJoin)},
		// VerifyConnection replaces the standard verification, as between nodes.
		InsecureSkipVerify: true,
		VerifyConnection: func(cs tls.ConnectionState) error {
			// A member sends a guest two certificates: its own, and then the CA's.
			if len(cs.PeerCertificates) != 2 || pinOf(cs.PeerCertificates[1]) != pin {
				return fmt.Errorf("%w: its CA is not the pinned one", ErrWrongKey)
			}
			pinned := credentials{roots: x509.NewCertPool()}
			pinned.roots.AddCert(cs.PeerCertificates[1])
			_, err := pinned.verify(cs, x509.ExtKeyUsageServerAuth)
			return err
		},
	})
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, explainTLS(err)
	}
	return conn, nil
}
