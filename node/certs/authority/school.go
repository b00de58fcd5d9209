package authority

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/internal/fsync"
)

// localZones are the DNS zones for which a School, the school's private certificate authority, may sign. None of them
// exists on the internet. A bare host name is omitted on purpose: the CA of a PC called "id" could sign every name
// below .id.
var localZones = []string{"localhost", "local", "lan", "internal", "home.arpa"}

// The validity period of a School is fixed, because the clock is often wrong on a PC that was just set up.
var (
	schoolFrom  = time.Date(2025, time.January, 1, 0, 0, 0, 0, time.UTC)
	schoolUntil = time.Date(2075, time.January, 1, 0, 0, 0, 0, time.UTC)
)

// nodeValid is the lifetime of a node's certificate. Apple's systems reject lifetimes above 825 days.
const nodeValid = 365 * 24 * time.Hour

// School is the certificate authority (CA) that a school's nodes share. It signs certificates only for local names and
// private addresses.
type School struct{ signer }

// NewSchool creates a CA, and returns its key and its chain in PEM. The result is a secret.
func NewSchool() ([]byte, error) {
	pair, err := newChain(x509.Certificate{
		// Phones list CAs by name, and may have installed the CAs of two schools.
		Subject:   pkix.Name{CommonName: "hadir " + rand.Text()[:6], Organization: []string{"hadir"}},
		NotBefore: schoolFrom, NotAfter: schoolUntil,
		PermittedDNSDomains: localZones, PermittedIPRanges: Hosts{}.networks(),
	})
	if err != nil {
		return nil, err
	}
	return encodeKey(pair, pair.Certificate...)
}

// ParseSchool parses the result of NewSchool. It also accepts a CA that hadir 0.3.0 created.
func ParseSchool(bundle []byte) (*School, error) {
	s, err := parseSigner(bundle)
	return &School{s}, err
}

// PEM returns the root, which phones install.
func (s *School) PEM() []byte { return encode(s.root.Raw) }

// Name returns the name under which phones list the root.
func (s *School) Name() string { return s.root.Subject.CommonName }

// LocalHosts returns the candidates for which a School may sign, plus the loopback names and addresses.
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

// IsLocal reports whether a School may sign a name or an address.
func IsLocal(host string) bool {
	h, err := ParseHosts([]string{host})
	isPublic := func(name string) bool { return name != "localhost" && isPublicName(name) }
	return err == nil && !slices.ContainsFunc(h.Names, isPublic) && !slices.ContainsFunc(h.Addrs, isPublicAddr)
}

func isPublicName(name string) bool {
	return !slices.ContainsFunc(localZones, func(zone string) bool { return strings.HasSuffix(name, "."+zone) })
}

func isPublicAddr(a netip.Addr) bool {
	return !a.IsPrivate() && !a.IsLoopback() && !a.IsLinkLocalUnicast()
}

// Issue creates the certificate of a node, with its chain.
func (s *School) Issue(hosts Hosts, now time.Time) (*tls.Certificate, error) {
	return s.issue("hadir server", hosts, now, now.Add(nodeValid))
}

// Covers reports whether this CA has signed cert, and cert is valid for all hosts.
func (s *School) Covers(cert *x509.Certificate, hosts Hosts) bool {
	lacks := func(host string) bool { return cert.VerifyHostname(host) != nil }
	return !slices.ContainsFunc(hosts.Strings(), lacks) && cert.CheckSignatureFrom(s.pair.Leaf) == nil
}

// Save writes a node's chain with its key, and the root.
func (s *School) Save(dir string, node *tls.Certificate) error {
	if err := fsync.WriteFile(filepath.Join(dir, AuthorityCert), s.PEM()); err != nil {
		return err
	}
	return writeServer(dir, node)
}
