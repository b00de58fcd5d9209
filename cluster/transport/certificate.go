package transport

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/url"
	"strings"
	"sync"
	"time"
)

// This file creates and verifies the certificates for mutual TLS between nodes, so that an operator manages only one
// secret, the cluster key. Every node derives the same certificate authority (CA) from that key, and issues its own
// certificate, which names its server id as hadir://node/ID.

const (
	certScheme = "hadir"
	certHost   = "node"

	maxServerID = 128
)

var (
	certNotBefore = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)
	certNotAfter  = time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC)
	// certInstant is the time at which chains are verified. It is fixed, so that a machine with a
	// wrong clock can join its cluster.
	certInstant = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)
)

// ErrBadServerID means that a server id does not fit into a certificate, which takes 1 to 128 of
// the characters A-Z a-z 0-9 and -._~:@+=
var ErrBadServerID = errors.New("transport: bad server id")

// CheckServerID validates a server id. The error matches ErrBadServerID. An id may contain the characters that a URL
// path allows unescaped, except the slash, so an id has exactly one spelling in a certificate.
func CheckServerID(id string) error {
	if id == "" || len(id) > maxServerID {
		return fmt.Errorf("%w: %d characters, want 1 to %d", ErrBadServerID, len(id), maxServerID)
	}
	for _, c := range []byte(id) {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		case strings.IndexByte("-._~:@+=", c) >= 0:
		default:
			return fmt.Errorf("%w: character %q", ErrBadServerID, c)
		}
	}
	return nil
}

// authority is the CA that is derived from one key.
type authority struct {
	cert *x509.Certificate
	key  ed25519.PrivateKey
}

// authority derives the CA. Its certificate is byte-identical on every node: serial number and key
// id come from the key, and Ed25519 signatures are deterministic, so no source of randomness is
// passed to sign.
func (s secret) authority() (authority, error) {
	seed, err := s.derive(infoCASeed, ed25519.SeedSize)
	if err != nil {
		return authority{}, err
	}
	serial, err := s.derive(infoCASerial, 16)
	if err != nil {
		return authority{}, err
	}
	key := ed25519.NewKeyFromSeed(seed)
	pub := key.Public().(ed25519.PublicKey)
	// Set here because the default of crypto/x509 has changed between Go releases.
	keyID := sha256.Sum256(pub)
	tmpl := &x509.Certificate{
		SerialNumber:          serialNumber(serial),
		Subject:               pkix.Name{CommonName: "hadir cluster CA " + hex.EncodeToString(keyID[:4])},
		NotBefore:             certNotBefore,
		NotAfter:              certNotAfter,
		IsCA:                  true,
		BasicConstraintsValid: true,
		MaxPathLenZero:        true,
		KeyUsage:              x509.KeyUsageCertSign,
		SubjectKeyId:          keyID[:20],
	}
	der, err := x509.CreateCertificate(nil, tmpl, tmpl, pub, key)
	if err != nil {
		return authority{}, fmt.Errorf("transport: make CA: %w", err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return authority{}, fmt.Errorf("transport: read CA: %w", err)
	}
	return authority{cert: cert, key: key}, nil
}

// issue returns a certificate for a server id, with a new private key.
func (a authority) issue(id string, rand io.Reader) (tls.Certificate, error) {
	buf := make([]byte, ed25519.SeedSize+16) // the seed of the key, and the serial number
	if _, err := io.ReadFull(rand, buf); err != nil {
		return tls.Certificate{}, fmt.Errorf("transport: make certificate: %w", err)
	}
	key := ed25519.NewKeyFromSeed(buf[:ed25519.SeedSize])
	pub := key.Public().(ed25519.PublicKey)
	keyID := sha256.Sum256(pub)
	tmpl := &x509.Certificate{
		SerialNumber:          serialNumber(buf[ed25519.SeedSize:]),
		Subject:               pkix.Name{CommonName: "hadir node"},
		NotBefore:             certNotBefore,
		NotAfter:              certNotAfter,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		SubjectKeyId:          keyID[:20],
		URIs:                  []*url.URL{{Scheme: certScheme, Host: certHost, Path: "/" + id}},
	}
	der, err := x509.CreateCertificate(nil, tmpl, a.cert, pub, a.key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("transport: make certificate: %w", err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}

// serialNumber returns a positive serial number of at most 20 octets, as RFC 5280 requires.
func serialNumber(b []byte) *big.Int {
	b[0] = b[0]&0x7f | 0x40 // Clear the sign bit, and set the next bit so that the number is never zero.
	return new(big.Int).SetBytes(b)
}

// credentials are this node's certificate and the CAs that it accepts.
type credentials struct {
	leaf   tls.Certificate
	issuer *x509.Certificate // the CA that has signed leaf
	roots  *x509.CertPool
}

// newCredentials accepts the CAs of all keys, and issues this node's certificate with the CA of the first key.
func newCredentials(keys Keys, id string, rand io.Reader) (*credentials, error) {
	if len(keys.keys) == 0 {
		return nil, ErrNoKey
	}
	if err := CheckServerID(id); err != nil {
		return nil, err
	}
	c := &credentials{roots: x509.NewCertPool()}
	for i, k := range keys.keys {
		ca, err := k.authority()
		if err != nil {
			return nil, err
		}
		c.roots.AddCert(ca.cert)
		if i > 0 {
			continue
		}
		c.issuer = ca.cert
		if c.leaf, err = ca.issue(id, rand); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// base returns the TLS configuration that client and server share. It verifies the peer's chain for the key usage peer,
// and at certInstant, because the clock of this machine may be wrong.
func (c *credentials) base(peer x509.ExtKeyUsage) *tls.Config {
	return &tls.Config{
		Time:                   func() time.Time { return certInstant },
		Certificates:           []tls.Certificate{c.leaf},
		MinVersion:             tls.VersionTLS13,
		MaxVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true,
		VerifyConnection: func(cs tls.ConnectionState) error {
			_, err := c.verify(cs, peer)
			return err
		},
	}
}

func (c *credentials) server() *tls.Config {
	cfg := c.base(x509.ExtKeyUsageClientAuth)
	cfg.NextProtos = []string{string(ProtocolRaft), string(ProtocolRPC)}
	cfg.ClientAuth = tls.RequireAnyClientCert
	return cfg
}

// client returns the configuration to dial with. The server id is checked later, in the preamble (the identities that
// both sides exchange after TLS). A TLS alert would report a bad certificate to the other side, which suggests a wrong
// key.
func (c *credentials) client(p Protocol) *tls.Config {
	cfg := c.base(x509.ExtKeyUsageServerAuth)
	cfg.NextProtos = []string{string(p)}
	// VerifyConnection replaces the standard verification: nodes are identified by server id, not
	// by host name.
	cfg.InsecureSkipVerify = true
	return cfg
}

// verify verifies the chain and returns the server id in the certificate.
func (c *credentials) verify(cs tls.ConnectionState, usage x509.ExtKeyUsage) (string, error) {
	if len(cs.PeerCertificates) == 0 {
		return "", fmt.Errorf("%w: no certificate", ErrWrongKey)
	}
	leaf := cs.PeerCertificates[0]
	opts := x509.VerifyOptions{Roots: c.roots, CurrentTime: certInstant, KeyUsages: []x509.ExtKeyUsage{usage}}
	if _, err := leaf.Verify(opts); err != nil {
		return "", fmt.Errorf("%w: %w", ErrWrongKey, err)
	}
	return certificateID(leaf)
}

func certificateID(cert *x509.Certificate) (string, error) {
	if len(cert.URIs) != 1 {
		return "", fmt.Errorf("%w: certificate names %d nodes", ErrPeerIdentity, len(cert.URIs))
	}
	u := cert.URIs[0]
	id, ok := strings.CutPrefix(u.Path, "/")
	if u.Scheme != certScheme || u.Host != certHost || !ok || CheckServerID(id) != nil {
		return "", fmt.Errorf("%w: certificate names no node", ErrPeerIdentity)
	}
	return id, nil
}

// Alerts of a peer.
const (
	alertBadCertificate = tls.AlertError(42)  // it could not verify our certificate
	alertNoProtocol     = tls.AlertError(120) // it has none of our protocols
)

// explainTLS replaces the alert of a peer with ErrWrongKey or ErrVersion. crypto/tls exports the type of neither a
// remote alert nor its own error about protocols, so the texts are compared.
func explainTLS(err error) error {
	if strings.Contains(err.Error(), "unsupported application protocols") {
		return fmt.Errorf("%w: %w", ErrVersion, err)
	}
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "remote error" {
		switch op.Err.Error() {
		case alertBadCertificate.Error():
			return fmt.Errorf("%w (reported by the peer)", ErrWrongKey)
		case alertNoProtocol.Error():
			return fmt.Errorf("%w (reported by the peer)", ErrVersion)
		}
	}
	return err
}

// lockedReader makes a reader safe for concurrent TLS handshakes.
type lockedReader struct {
	mu sync.Mutex
	r  io.Reader
}

func (l *lockedReader) Read(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.r.Read(p)
}
