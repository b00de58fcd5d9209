package gateway

import (
	"cmp"
	"net/http"
)

// A gateway is a service that delivers WhatsApp or text messages. Many gateways run behind a proxy or a tunnel, such as
// nginx, Cloudflare or ngrok. If the proxy responds with an error, the question is whether the request has reached the
// gateway. If it has not, a retry is safe (ErrUnavailable). If it may have, a retry could deliver the message twice
// (ErrUnknown).

// The statuses that only proxies use. All but the first are Cloudflare's.
const (
	statusClientClosed    = 499
	statusOriginError     = 520
	statusOriginDown      = 521
	statusConnectTimeout  = 522 // Once connected, Cloudflare sends it only after 90 s, which exceeds Timeout.
	statusNoRoute         = 523
	statusResponseTimeout = 524
	statusNoHandshake     = 525
	statusBadCertificate  = 526
	statusTunnelDown      = 530
)

var (
	// notPassedOn matches responses which prove that the request has not reached the gateway: ngrok's errors for an
	// offline agent and an unreachable upstream, ngrok's warning page, and the sign-in page of Cloudflare Access.
	notPassedOn = words(`ERR_NGROK_(3200|8012|6024)\b|\.cloudflareaccess\.com/`)
	// cutOff matches the errors of ngrok and Envoy for a gateway whose response broke off. Both use status 503, which
	// otherwise means that the message was not sent.
	cutOff            = words(`ERR_NGROK_3004\b|reset reason: (connection termination|remote reset)`)
	connectionRefused = words(`connection refused|ECONNREFUSED`)
)

// proxyFault returns the cause and the error class of a response that came from a proxy instead of the gateway. For any
// other response, the cause is "".
func (a answer) proxyFault() (_ Fault, class error) {
	said := a.header.Get("Ngrok-Error-Code") + "\n" + a.header.Get("Location") + "\n" + a.text
	switch {
	case cutOff.MatchString(said):
		return NoAnswer, ErrUnknown
	case notPassedOn.MatchString(said), a.status == http.StatusBadGateway && connectionRefused.MatchString(said):
		return Unreachable, ErrUnavailable
	}

	switch a.status {
	// The request may have reached the gateway. nginx sends the same 502 for a refused connection and a broken one.
	case http.StatusBadGateway, http.StatusGatewayTimeout, statusClientClosed, statusOriginError, statusResponseTimeout:
		return NoAnswer, ErrUnknown
	case http.StatusFound, http.StatusSeeOther: // A script may redirect after it has sent the message.
		return WrongURL, ErrUnknown
	case http.StatusProxyAuthRequired, http.StatusRequestTimeout, http.StatusMisdirectedRequest, http.StatusTooEarly,
		http.StatusServiceUnavailable, http.StatusNetworkAuthenticationRequired, statusOriginDown,
		statusConnectTimeout, statusNoRoute, statusNoHandshake, statusBadCertificate, statusTunnelDown:
		return Unreachable, ErrUnavailable
	}

	switch {
	case a.isPage() && a.status/100 == 2:
		// Usually this is the page of a hotspot, or the gateway's site instead of its API. But it may also be the
		// response of a script that has sent the message.
		return WrongURL, ErrUnknown
	case a.isPage() && a.status == http.StatusForbidden: // This is a firewall's page, not a wrong token.
		return Unreachable, ErrUnavailable
	case a.isPage() && a.status/100 == 4:
		return cmp.Or(faultOfStatus(a.status), Unreachable), ErrUnavailable
	}
	return "", nil
}
