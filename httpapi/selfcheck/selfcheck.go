// Package selfcheck tests a school's public URL by sending a request to it. It implements both the client and the
// handler of that request. Package home evaluates the response.
//
// A school is reached from the internet through a tunnel or a reverse proxy. That must forward to the node's outside
// listener, which serves fewer routes than the ordinary listener for the school's own network.
package selfcheck

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/export/outbound"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/home"
)

// Path is the route that a check requests. The response is a proof, which only a node of this cluster can compute from
// the check's nonce. Both listeners serve it, so that the check notices a tunnel that points at the ordinary port by
// mistake.
const Path = "/whose-school"

const (
	nonceParam = "nonce"
	maxProof   = 128 // bytes
	timeout    = 8 * time.Second
)

// decoy is a false client address (RFC 5737) that a check sends in X-Forwarded-For. A correct tunnel appends the real
// address. If the node sees the decoy instead, any visitor could forge their address.
var decoy = netip.MustParseAddr("192.0.2.1")

// Routes returns the route that responds with the proof for a nonce.
func Routes(c *home.Checker) []auth.Route {
	prove := func(r *auth.Request) error {
		q := r.Query(nonceParam)
		nonce := q.Text(nonceParam)
		if err := q.Done(); err != nil {
			return err
		}

		proof, err := c.Prove(r.Context(), nonce, arrival(r))
		if err != nil {
			return err
		}
		return r.SendText(http.StatusOK, proof+"\n")
	}
	route := auth.Route{Method: http.MethodGet, Path: Path, Access: access.Anyone, Do: prove}
	return []auth.Route{route.FromAnywhere()}
}

// arrival returns at which listener a check has arrived, and whether the tunnel has reported the client's address.
func arrival(r *auth.Request) home.Arrival {
	switch visitor := r.Address(); {
	case !r.IsOutside:
		return home.AtOrdinaryPort
	case visitor == decoy, !visitor.IsValid():
		return home.FromUnknown
	}
	return home.FromOutside
}

// NewClient returns the client of the checks. It connects only to public addresses, and follows no redirect.
func NewClient() *http.Client { return outbound.NewClient(outbound.Public, timeout) }

// Probe returns the probe that uses a client.
func Probe(client *http.Client) home.Probe {
	return func(ctx context.Context, origin, nonce string) (string, home.Fault) {
		var isConnected atomic.Bool
		trace := &httptrace.ClientTrace{TLSHandshakeStart: func() { isConnected.Store(true) }}
		ctx = httptrace.WithClientTrace(ctx, trace)

		status, body, err := fetch(ctx, client, origin+Path+"?"+url.Values{nonceParam: {nonce}}.Encode())
		if err != nil {
			return "", faultOfError(err, isConnected.Load())
		}
		return body, faultOfStatus(status)
	}
}

func fetch(ctx context.Context, client *http.Client, address string) (status int, body string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, "", err
	}
	req.Close = true // A kept connection would hide a changed name or certificate.
	req.Header.Set("X-Forwarded-For", decoy.String())

	resp, err := client.Do(req)
	if err != nil {
		return 0, "", err
	}
	content, err := io.ReadAll(io.LimitReader(resp.Body, maxProof))
	return resp.StatusCode, string(content), errors.Join(err, resp.Body.Close())
}

// faultOfError classifies a failed request. isConnected means that the TCP connection was established. Without any sign
// of the other side, the result is Unchecked, because the school's own internet link may be down.
func faultOfError(err error, isConnected bool) home.Fault {
	lookup, _ := errors.AsType[*net.DNSError](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case errors.Is(err, outbound.ErrAddress):
		return home.Private
	case lookup != nil && lookup.IsNotFound:
		return home.UnknownName
	case errors.Is(err, http.ErrSchemeMismatch):
		return home.PlainHTTP
	case isUntrusted:
		return home.Certificate
	case isConnected, errors.Is(err, errno.ConnRefused):
		return home.NoAnswer
	}
	return home.Unchecked
}

// faultOfStatus classifies a response. A 5xx comes from a proxy that cannot reach hadir. A 4xx other than 429, or a 2xx
// other than 200, comes from another site.
func faultOfStatus(status int) home.Fault {
	switch {
	case status == http.StatusOK:
		return ""
	case status == http.StatusTooManyRequests:
		return home.NoAnswer
	case status >= http.StatusInternalServerError:
		return home.NoTunnel
	case status >= http.StatusBadRequest, status < http.StatusMultipleChoices:
		return home.Elsewhere
	}
	return home.Redirected
}
