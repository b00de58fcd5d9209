package authority

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// localZones are the zones that a School may sign. None of them exists on the internet. A bare host name is missing
// on purpose: the authority of a PC called "id" could sign every name below .id.
var localZones = []string{"localhost", "local", "lan", "internal", "home.arpa"}

// The period of a School does not depend on the clock, which is often wrong on a PC that was just set up.
var (
	schoolFrom  = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)
	schoolUntil = time.Date(2075, time.January, 1, 0, 0, 0, 0, time.UTC)
)

// nodeValid is the life of a node's certificate. Apple's systems refuse more than 825 days.
const nodeValid = 365 * 24 * time.Hour

// School is the authority that the nodes of a school share. It signs only servers with local names and private
// addresses.
type School struct{ pair tls.Certificate }

// NewSchool creates an authority, and returns its certificate and its key in PEM. The result is a secret.
func NewSchool() ([]byte, error) {
	return sign(&x509.Certificate{
		// Phones list authorities by name, and may have those of two schools.
		Subject:   pkix.Name{CommonName: "hadir " + rand.Text()[:6], Organization: []string{"hadir"}},
		NotBefore: schoolFrom, NotAfter: schoolUntil,
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true,
		KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign, ExtKeyUsage: serverOnly,
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: localZones, PermittedIPRanges: Hosts{}.networks(),
	}, nil)
}

var serverOnly = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}

// ParseSchool reads the result of NewSchool.
func ParseSchool(both []byte) (*School, error) {
	pair, err := tls.X509KeyPair(both, both)
	return &School{pair}, err
}

// PEM returns the certificate that phones install.
func (s *School) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.pair.Leaf.Raw})
}

// Fingerprint returns the SHA-256 of the certificate, as phones show it.
func (s *School) Fingerprint() string { return fingerprint(s.pair.Leaf.Raw) }

// LocalHosts returns those of the names and addresses that a School may sign, and the loopback ones.
func LocalHosts(candidates []string) Hosts {
	var local Hosts
	for _, candidate := range candidates {
		if h, err := ParseHosts([]string{candidate}); err == nil {
			local.Names = append(local.Names, slices.DeleteFunc(h.Names, isPublicName)...)
			local.Addrs = append(local.Addrs, slices.DeleteFunc(h.Addrs, isPublicAddr)...)
		}
	}
	return local.withThisMachine()
}

func isPublicName(name string) bool {
	return !slices.ContainsFunc(localZones, func(zone string) bool { return strings.HasSuffix(name, "."+zone) })
}

func isPublicAddr(a netip.Addr) bool {
	return !a.IsPrivate() && !a.IsLoopback() && !a.IsLinkLocalUnicast()
}

// Issue creates the certificate of a node.
func (s *School) Issue(hosts Hosts, now time.Time) (*tls.Certificate, error) {
	both, err := sign(&x509.Certificate{
		Subject:   pkix.Name{CommonName: "hadir server"},
		NotBefore: now.Add(-clockSkew), NotAfter: now.Add(nodeValid),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: serverOnly, BasicConstraintsValid: true,
		DNSNames: hosts.Names, IPAddresses: hosts.ips(),
	}, &s.pair)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(both, both)
	return &pair, err
}

// Covers reports whether this authority has signed a certificate, and for all of the hosts.
func (s *School) Covers(cert *x509.Certificate, hosts Hosts) bool {
	lacks := func(host string) bool { return cert.VerifyHostname(host) != nil }
	return !slices.ContainsFunc(hosts.Strings(), lacks) && cert.CheckSignatureFrom(s.pair.Leaf) == nil
}

// Save writes a node's certificate with its key, and the authority's certificate without its key.
func (s *School) Save(dir string, node *tls.Certificate) error {
	key, ok := node.PrivateKey.(*ecdsa.PrivateKey)
	if !ok {
		return errors.New("the key is not of this authority's kind")
	}
	return errors.Join(
		writePEM(filepath.Join(dir, AuthorityCert), "CERTIFICATE", s.pair.Leaf.Raw),
		writePair(filepath.Join(dir, ServerKey), key, filepath.Join(dir, ServerCert), node.Leaf.Raw),
	)
}

// sign creates a key and its certificate, and returns both in PEM. Without a signer the certificate signs itself.
func sign(template *x509.Certificate, signer *tls.Certificate) ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	if signer == nil {
		signer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, signer.Leaf, &key.PublicKey, signer.PrivateKey)
	if err != nil {
		return nil, err
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return append(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})...,
	), nil
}
