package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/pages/page"
)

// The audience is the people at a presentation of the demo, who check in with their own phones. Each phone gets a
// cookie and a seat, which is a sample pupil with that pupil's sign-in. This file is the proxy between the phones and
// the load balancer: it replaces the cookie with the sign-in, and passes on only what the check-in page needs.

// atNode matches the optional path prefix that selects a node, such as /n/n2.
const atNode = `(/n/[a-z0-9-]+)?`

// phoneRoutes matches the method and the path of the only requests that the audience's listener passes on. No pattern
// matches a dot, an escaped character or an empty segment, so every later server reads a path in the same way.
var phoneRoutes = regexp.MustCompile(`^(` + strings.Join([]string{
	`GET ` + atNode + `/check-in`,
	`POST ` + atNode + `/check-in`, // without JavaScript
	`GET ` + atNode + `/check-in/nodes`,
	`GET ` + atNode + `/today`,
	`POST ` + atNode + `/api/v1/checkins`,
	`GET ` + atNode + `/api/v1/checkins/[0-9A-Za-z-]+`,
	`GET ` + atNode + `/api/v1/stream`,
	`GET ` + atNode + `/pulse`,
	`GET ` + atNode + `/readyz`,
	`GET ` + unansweredPath + atNode + `/check-in`, // shown after a form got no response
}, "|") + `)$`)

// The listener passes on only these query parameters and headers. It drops all others, because some carry credentials:
// for example, the parameter ticket and the header Authorization.
var (
	phoneParams  = []string{"lang", "viewer", "min_index", "topics", "epoch", "after", "decide"}
	phoneHeaders = []string{
		"Accept", "Accept-Encoding", "Accept-Language", "Content-Type", "Idempotency-Key", "Origin", "Referer",
		"Sec-Fetch-Site", "User-Agent", "Connection", "Upgrade", "Sec-Websocket-Key", "Sec-Websocket-Version",
	}
)

const (
	phoneCookie     = "hadir_audience"
	phoneCookieLife = 24 * time.Hour
	langCookie      = "hadir_lang"

	// cookieParam is added to the redirect that sets phoneCookie. A request with this parameter, but without the
	// cookie, shows that the browser refuses cookies.
	cookieParam = "cookie"

	checkInPath  = "/check-in"
	manifestPath = "/manifest.webmanifest"
)

// audienceRoutes is the handler of the audience's listener. Every phone in the local network can reach it, and the
// demo's passwords are public. It therefore shares no handler with the demo's own address, and accepts no credentials
// except its cookie.
type audienceRoutes struct {
	*audience
	site *site // renders the demo's own pages and serves their assets
}

// ServeHTTP implements http.Handler.
func (a audienceRoutes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := r.URL.EscapedPath()
	if phoneRoutes.MatchString(r.Method + " " + path) {
		a.forward(w, r)
		return
	}
	if r.Method != http.MethodGet {
		a.refuse(w, r, http.StatusNotFound, "not_found")
		return
	}

	asset, isAsset := strings.CutPrefix(path, assetsPath)
	if isAsset && a.site.sendAsset(w, r, asset) {
		return
	}
	switch strings.ToLower(path) {
	case "/":
		a.home(w, r)
	case "/" + a.code:
		a.admit(w, r)
	case manifestPath:
		a.site.sendManifest(w, r)
	default:
		a.refuse(w, r, http.StatusNotFound, "not_found")
	}
}

// phoneOf returns the cookie that identifies a phone, or "".
func phoneOf(r *http.Request) string {
	cookie, err := r.Cookie(phoneCookie)
	if err != nil {
		return ""
	}
	return cookie.Value
}

// admit handles the link in the QR code. It first sets a cookie and redirects, and assigns a pupil only when the cookie
// comes back. A QR scanner or a chat app that only previews the link therefore uses up no pupil.
func (a audienceRoutes) admit(w http.ResponseWriter, r *http.Request) {
	phone, query := phoneOf(r), r.URL.Query()
	if phone == "" && query.Has(cookieParam) {
		a.notify(w, r, http.StatusForbidden, "cookies")
		return
	}
	if phone == "" {
		cookie := http.Cookie{Name: phoneCookie, Value: rand.Text(), Path: "/", MaxAge: int(phoneCookieLife.Seconds())}
		a.site.request(w, r).SetCookie(cookie)
		query.Set(cookieParam, "set")
		http.Redirect(w, r, "/"+a.code+"?"+query.Encode(), http.StatusSeeOther)
		return
	}

	err := a.join(r.Context(), phone)
	if errors.Is(err, errFull) {
		a.notify(w, r, http.StatusConflict, "full")
		return
	}
	if err != nil {
		if r.Context().Err() == nil {
			a.log.Warn("cannot give a phone its pupil", "error", err)
		}
		a.askToWait(w, r)
		return
	}
	redirectToCheckIn(w, r)
}

// home handles the path /, which the check-in page opens when its sign-in has ended. This listener has no sign-in page,
// so home asks such a phone to scan the QR code again. It redirects any other phone that has joined to the check-in
// page.
func (a audienceRoutes) home(w http.ResponseWriter, r *http.Request) {
	s, ok := a.admitted(w, r)
	if !ok {
		return
	}

	ctx, cancel := context.WithTimeout(r.Context(), tryTimeout)
	defer cancel()
	pupil := a.balancer
	pupil.Token = s.token
	if _, err := pupil.Me(ctx); isUnauthorized(err) {
		a.leave(phoneOf(r))
		a.refuse(w, r, http.StatusUnauthorized, "unauthenticated")
		return
	}
	redirectToCheckIn(w, r) // That page reports any other error.
}

func redirectToCheckIn(w http.ResponseWriter, r *http.Request) {
	page := url.URL{Path: checkInPath, RawQuery: keepParams(r.URL, "lang")}
	w.Header().Set("Cache-Control", "no-store")
	http.Redirect(w, r, page.String(), http.StatusSeeOther)
}

// keepParams returns the query of a URL with only the given parameters.
func keepParams(u *url.URL, names ...string) string {
	query := u.Query()
	maps.DeleteFunc(query, func(name string, _ []string) bool { return !slices.Contains(names, name) })
	return query.Encode()
}

// admitted returns the seat of the phone that sent a request. It refuses the request, and reports false, if the phone
// has not joined or exceeds its rate. The rate is per phone, because a class may share one address.
func (a audienceRoutes) admitted(w http.ResponseWriter, r *http.Request) (seat, bool) {
	s, ok := a.joined(phoneOf(r))
	if !ok {
		a.refuse(w, r, http.StatusUnauthorized, "unauthenticated")
		return s, false
	}
	if !s.limiter.Allow() {
		w.Header().Set("Retry-After", "1")
		a.refuse(w, r, http.StatusTooManyRequests, "rate_limited")
		return s, false
	}
	return s, true
}

// forward passes a request to the load balancer, with the sign-in of the phone's pupil.
func (a audienceRoutes) forward(w http.ResponseWriter, r *http.Request) {
	s, ok := a.admitted(w, r)
	if !ok {
		return
	}
	proxy := httputil.ReverseProxy{
		Rewrite: func(p *httputil.ProxyRequest) { a.rewrite(p, s.token) },
		ModifyResponse: func(resp *http.Response) error {
			dropSignIns(resp)
			return nil
		},
		Transport: a.balancer.HTTP.Transport,
		ErrorLog:  slog.NewLogLogger(a.log.Handler(), slog.LevelDebug),
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			a.log.Debug("request of a phone failed", "method", r.Method, "path", r.URL.Path, "error", err)
			a.askToWait(w, r)
		},
	}
	proxy.ServeHTTP(w, r)
}

// rewrite builds the request to the load balancer. It keeps the Host, because the nodes compare it with Origin.
func (a audienceRoutes) rewrite(p *httputil.ProxyRequest, token string) {
	host := strings.TrimPrefix(a.balancer.Base, "http://")
	query := keepParams(p.In.URL, phoneParams...)
	p.Out.URL = &url.URL{Scheme: "http", Host: host, Path: p.In.URL.Path, RawQuery: query}

	maps.DeleteFunc(p.Out.Header, func(name string, _ []string) bool { return !slices.Contains(phoneHeaders, name) })
	p.Out.Header.Set(page.AudienceHeader, "true")
	p.Out.AddCookie(&http.Cookie{Name: signInCookie, Value: token})
	if lang, err := p.In.Cookie(langCookie); err == nil {
		p.Out.AddCookie(lang)
	}
}

// dropSignIns removes all cookies from a response, except the choice of the language.
func dropSignIns(resp *http.Response) {
	resp.Header["Set-Cookie"] = slices.DeleteFunc(resp.Header["Set-Cookie"], func(cookie string) bool {
		return !strings.HasPrefix(cookie, langCookie+"=")
	})
}

// refuse responds with an HTML page if the request accepts one, and otherwise with a JSON error. code is the error
// code, and also selects the text of the page.
func (a audienceRoutes) refuse(w http.ResponseWriter, r *http.Request, status int, code string) {
	if wantsPage(r) {
		a.notify(w, r, status, code)
		return
	}
	// The check-in page ignores a response without this header, and would keep waiting after a restart of the demo.
	w.Header().Set(nodeHeader, a.site.web.Node)
	writeProblem(w, status, code, "Only the check-in page is open here, to phones that have scanned the QR code.")
}

// askToWait responds to a request that the load balancer or the nodes have not served. A GET request for HTML receives
// a page that reloads itself. Any other request, including a submitted form, receives a JSON error.
func (a audienceRoutes) askToWait(w http.ResponseWriter, r *http.Request) {
	if !wantsPage(r) || r.Method != http.MethodGet {
		writeProblem(w, http.StatusBadGateway, "no_node", "No node responded. A check-in may have been recorded.")
		return
	}
	w.Header().Set("Refresh", retrySeconds)
	a.site.show(w, r, http.StatusBadGateway, pages.DemoOutage{})
}

// notify responds with a page that explains why the phone cannot continue. reason selects the text.
func (a audienceRoutes) notify(w http.ResponseWriter, r *http.Request, status int, reason string) {
	_, hasJoined := a.joined(phoneOf(r))
	a.site.show(w, r, status, pages.AudienceNotice{Reason: reason, MaxPhones: maxPhones, HasJoined: hasJoined})
}

func wantsPage(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }
