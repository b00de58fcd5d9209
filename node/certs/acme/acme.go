// Package acme orders a certificate from an ACME certificate authority (CA), using certmagic. Package https decides
// when to order, and on which node. certmagic is not started until the first order.
//
// The ACME account and the pending HTTP-01 challenge are replicated, so any node can place an order, and any node can
// answer the challenge.
//
// A [Guard] checks every request first, so tests cannot contact a real CA, DNS provider or resolver.
package acme

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/url"
	"strings"

	"github.com/caddyserver/certmagic"
	rfc8555 "github.com/mholt/acmez/v3/acme"
	"go.uber.org/zap"

	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/items"
)

// Client communicates with the configured certificate authority (CA) and DNS provider.
type Client struct {
	Settings domain.Settings
	Items    *items.System // named values in the replicated state, which store the account and the challenges
	Guard    Guard
	// HTTP is an address at which this node serves [Client.Answer].
	HTTP *net.TCPAddr

	api string // replaces the host of the provider's API in tests
}

// Error describes a failed certificate order. Its text contains no secrets.
type Error struct {
	Fault  domain.Fault
	Detail string
}

// Error implements error.
func (e *Error) Error() string { return e.Detail }

// Order returns a new certificate with its chain and its key, in PEM. The caller must ensure that no other order runs
// in the cluster. The error is an *Error.
func (c *Client) Order(ctx context.Context) ([]byte, error) {
	bundle, err := c.order(ctx)
	if err != nil {
		return nil, c.explain(err)
	}
	return bundle, nil
}

func (c *Client) order(ctx context.Context) ([]byte, error) {
	roots, err := c.Settings.Roots()
	if err != nil {
		return nil, err
	}
	template := certmagic.ACMEIssuer{
		CA: cmp.Or(c.Settings.Directory, certmagic.LetsEncryptProductionCA), TrustedRoots: roots, Agreed: true,
		HTTPProxy: c.Guard.proxy, Logger: zap.NewNop(), DisableTLSALPNChallenge: true,
	}
	if c.Settings.Method == domain.HTTP {
		// certmagic tries to listen on this address for the challenge. It finds the address in use, and assumes that
		// the existing listener responds. That listener is this node's; see Client.Answer.
		template.ListenHost, template.AltHTTPPort = c.HTTP.IP.String(), c.HTTP.Port
	} else {
		template.DNS01Solver = &solver{Client: c, provider: c.provider()}
	}

	// An issuer needs a Config, and a Config needs a Cache, although this order caches nothing.
	var config *certmagic.Config
	cache := certmagic.NewCache(certmagic.CacheOptions{
		GetConfigForCert: func(certmagic.Certificate) (*certmagic.Config, error) { return config, nil },
		Logger:           zap.NewNop(),
	})
	defer cache.Stop()
	config = certmagic.New(cache, certmagic.Config{Storage: storage{c.Items}, Logger: zap.NewNop()})

	// Order the certificate, and check that it matches the key and the domain.
	csr, key, err := newRequest(c.Settings.Domain)
	if err != nil {
		return nil, err
	}
	issued, err := certmagic.NewACMEIssuer(config, template).Issue(ctx, csr)
	if err != nil {
		return nil, err
	}
	bundle := append(append(issued.Certificate, '\n'), key...)
	pair, err := tls.X509KeyPair(bundle, bundle)
	if err != nil {
		return nil, err
	}
	return bundle, pair.Leaf.VerifyHostname(c.Settings.Domain)
}

// newRequest returns the request for a certificate, and its new key in PEM.
func newRequest(name string) (*x509.CertificateRequest, []byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{DNSNames: []string{name}}, key)
	if err != nil {
		return nil, nil, err
	}
	csr, err := x509.ParseCertificateRequest(der)
	if err != nil {
		return nil, nil, err
	}
	text, err := certmagic.PEMEncodePrivateKey(key)
	return csr, text, err
}

// maxDetail bounds the text of an error, which may quote a whole response.
const maxDetail = 600

// explain converts err to an *Error. It classifies the cause, removes the DNS provider's secret, and shortens the text.
func (c *Client) explain(err error) *Error {
	detail := err.Error()
	if secret := c.Settings.Secret; secret != "" {
		detail = strings.NewReplacer(secret, "[secret]", url.QueryEscape(secret), "[secret]").Replace(detail)
	}
	return &Error{Fault: c.faultOf(err), Detail: strings.ToValidUTF8(detail[:min(len(detail), maxDetail)], "")}
}

// faultOf returns the cause of a failed order, in the categories that are shown to the administrator.
func (c *Client) faultOf(err error) domain.Fault {
	if errors.Is(err, errRefused) {
		return domain.WrongSecret
	}
	if errors.Is(err, errProvider) {
		return domain.ProviderUnreachable
	}
	if problem, ok := errors.AsType[rfc8555.Problem](err); ok {
		return faultOfProblem(problem.Type, c.Settings.Method)
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return domain.AuthorityUntrusted
	}
	if _, ok := errors.AsType[*url.Error](err); ok {
		return domain.AuthorityUnreachable
	}
	return domain.OtherFault
}

// faultOfProblem translates an error type of RFC 8555, section 6.7.
func faultOfProblem(kind string, method domain.Method) domain.Fault {
	fault, ok := map[string]domain.Fault{
		rfc8555.ProblemTypeDNS:               domain.UnknownName,
		rfc8555.ProblemTypeConnection:        domain.PortClosed,
		rfc8555.ProblemTypeUnauthorized:      domain.PointsElsewhere,
		rfc8555.ProblemTypeIncorrectResponse: domain.PointsElsewhere,
		rfc8555.ProblemTypeTLS:               domain.PointsElsewhere,
	}[kind]
	switch {
	case kind == rfc8555.ProblemTypeRateLimited:
		return domain.RateLimited
	case !ok:
		return domain.OtherFault
	case method != domain.HTTP: // With DNS-01, each of these problems means that the CA did not see the TXT record.
		return domain.RecordUnseen
	}
	return fault
}
