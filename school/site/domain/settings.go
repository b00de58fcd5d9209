package domain

import (
	"crypto/x509"
	"encoding/base64"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Method is how the school proves to the certificate authority that it controls its domain.
type Method string

// The methods. All but HTTP set a DNS record (DNS-01), and so work for a server that the internet cannot reach.
const (
	DuckDNS    Method = "duckdns"
	Cloudflare Method = "cloudflare"
	RFC2136    Method = "rfc2136" // dynamic updates to any DNS server
	HTTP       Method = "http"
)

// DuckDNSZone is the zone below which DuckDNS gives out names.
const DuckDNSZone = "duckdns.org"

// Settings configure the school's domain. The zero value means that the school has no domain.
type Settings struct {
	Domain string `json:"domain"`
	Method Method `json:"method"`
	Secret string `json:"secret,omitempty"` // the provider's token, or for RFC2136 the key (TSIG) in base64

	// These belong to RFC2136.
	Server    string `json:"server,omitempty"` // host:port
	KeyName   string `json:"key_name,omitempty"`
	Algorithm string `json:"algorithm,omitempty"`

	Directory string `json:"directory,omitempty"` // URL of an ACME CA; "" for Let's Encrypt
	Root      string `json:"root,omitempty"`      // PEM CA certificates for the TLS of Directory; "" for the system's

	// KeepsPort means that the domain's URL includes the node's own port, so that the ports 80 and 443 stay free for
	// another program.
	KeepsPort bool `json:"keeps_port,omitempty"`
}

var (
	domainName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?$`)
	keyName    = regexp.MustCompile(`^[a-z0-9_-]{1,63}(\.[a-z0-9_-]{1,63}){0,3}\.?$`)

	algorithms = []string{"hmac-sha256", "hmac-sha512"}
	// reservedZones do not exist on the internet (RFC 2606, 6761, 6762, 8375), or only by custom on local networks.
	reservedZones = []string{
		"test", "example", "invalid", "localhost", "example.com", "example.net", "example.org",
		"local", "lan", "internal", "home.arpa",
	}
)

const maxDomain = 253

// InZone reports whether a name is a zone, or lies below it.
func InZone(name, zone string) bool { return name == zone || strings.HasSuffix(name, "."+zone) }

// IsReserved reports whether the internet cannot know the domain. No public service is ever asked about it.
func (s Settings) IsReserved() bool {
	return slices.ContainsFunc(reservedZones, func(zone string) bool { return InZone(s.Domain, zone) })
}

// normalized returns the settings in their stored form, without the fields of other methods.
func (s Settings) normalized() Settings {
	s.Domain = strings.TrimPrefix(strings.TrimPrefix(strings.ToLower(s.Domain), "https://"), "http://")
	s.Domain = strings.TrimRight(s.Domain, "./")
	if s.Method == DuckDNS && s.Domain != "" && !strings.Contains(s.Domain, ".") {
		s.Domain += "." + DuckDNSZone
	}
	if s.Method == HTTP {
		s.Secret = ""
	}
	if s.Method != RFC2136 {
		s.Server, s.KeyName, s.Algorithm = "", "", ""
	}
	s.KeyName = strings.ToLower(s.KeyName)
	if _, _, err := net.SplitHostPort(s.Server); err != nil && s.Server != "" {
		s.Server = net.JoinHostPort(s.Server, "53")
	}
	return s
}

// check returns an error that names the first invalid field. A reserved domain, such as school.lan, is valid only with
// a private certificate authority in Directory, and never with Cloudflare.
func (s Settings) check() error {
	wrong := func(field string) error { return invalid.New(field, invalid.Malformed) }
	switch {
	case !slices.Contains([]Method{DuckDNS, Cloudflare, RFC2136, HTTP}, s.Method):
		return invalid.New("method", invalid.Unknown)
	case len(s.Domain) > maxDomain || !domainName.MatchString(s.Domain),
		s.Method == DuckDNS && !strings.HasSuffix(s.Domain, "."+DuckDNSZone),
		s.IsReserved() && (s.Directory == "" || s.Method == Cloudflare):
		return wrong("domain")
	case s.Method == RFC2136 && !isServer(s.Server):
		return wrong("dns_server")
	case s.Method == RFC2136 && !keyName.MatchString(s.KeyName):
		return wrong("key_name")
	case s.Method == RFC2136 && !slices.Contains(algorithms, s.Algorithm):
		return invalid.New("algorithm", invalid.Unknown)
	case s.Method != HTTP && !isToken(s.Secret), s.Method == RFC2136 && !isBase64(s.Secret):
		return wrong("secret")
	case s.Directory != "" && !isHTTPS(s.Directory), s.Directory == "" && s.Root != "":
		return wrong("directory")
	}
	if _, err := s.Roots(); err != nil {
		return wrong("root")
	}
	return nil
}

// Roots returns the certificate authorities in Root, or nil to use the system's.
func (s Settings) Roots() (pool *x509.CertPool, err error) {
	if s.Root != "" {
		pool = x509.NewCertPool()
		if !pool.AppendCertsFromPEM([]byte(s.Root)) {
			return nil, errors.New("root contains no certificate")
		}
	}
	return pool, nil
}

// isServer reports whether addr is a valid host:port. The host is an IP address or a DNS name.
func isServer(addr string) bool {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	_, errIP := netip.ParseAddr(host)
	_, errPort := netip.ParseAddrPort("127.0.0.1:" + port)
	return errPort == nil && (errIP == nil || keyName.MatchString(host) || domainName.MatchString(host))
}

// isToken reports whether s is a plausible secret: 8 to 512 printable ASCII characters without spaces.
func isToken(s string) bool {
	return len(s) >= 8 && len(s) <= 512 && !strings.ContainsFunc(s, func(r rune) bool { return r < '!' || r > '~' })
}

func isBase64(s string) bool {
	_, err := base64.StdEncoding.DecodeString(s)
	return err == nil
}

func isHTTPS(s string) bool {
	u, err := url.Parse(s)
	return err == nil && u.Scheme == "https" && u.Hostname() != "" && u.User == nil
}
