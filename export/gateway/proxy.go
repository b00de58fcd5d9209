package gateway

import (
	"cmp"
	"net/http"
)

// The statuses that only proxies use. All but the first are Cloudflare's.
const (
	statusClientClosed    = 499
	statusOriginError     = 520
	statusOriginDown      = 521
	statusConnectTimeout  = 522 // Its other meaning takes 90 seconds, which is more than Timeout.
	statusNoRoute         = 523
	statusResponseTimeout = 524
	statusNoHandshake     = 525
	statusBadCertificate  = 526
	statusTunnelDown      = 530
)

var (
	// notPassedOn matches ngrok without an agent, without an upstream and with its warning for visitors, and the
	// sign-in of Cloudflare Access.
	notPassedOn = words(`ERR_NGROK_(3200|8012|6024)\b|\.cloudflareaccess\.com/`)
	// cutOff matches ngrok and Envoy after a broken response. Both use the status 503 for it.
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
	// The proxy may have passed the request on. nginx has one page for a refused connection and for a broken one.
	case http.StatusBadGateway, http.StatusGatewayTimeout, statusClientClosed, statusOriginError, statusResponseTimeout:
		return NoAnswer, ErrUnknown
	case http.StatusFound, http.StatusSeeOther: // A script may redirect after its work.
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
	case a.isPage() && a.status == http.StatusForbidden: // A firewall has not looked at the token.
		return Unreachable, ErrUnavailable
	case a.isPage() && a.status/100 == 4:
		return cmp.Or(faultOfStatus(a.status), Unreachable), ErrUnavailable
	}
	return "", nil
}
