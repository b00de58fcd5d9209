package web

import (
	"net/http"
	"strings"
)

// Schools that one operator hosts share a domain, as in smp1.example.org and smp2.example.org. A browser lets such
// sites set cookies for each other, unless the cookie's name begins with hostPrefix. But a cookie with that prefix must
// have the path "/". Its intended path is therefore appended to its name, and WithOwnCookies enforces it. For example,
// hadir_display for /kiosk is stored as __Host-hadir_display.kiosk.
const (
	hostPrefix    = "__Host-"
	pathSeparator = "."
)

// SetCookie stores a cookie in the browser, where neither JavaScript nor other sites can read it. Its path has at most
// one segment. A failover request gets no cookie, because a cookie may contain a wider credential than the request's.
func (r *Request) SetCookie(c http.Cookie) {
	if r.IsFailover() {
		return
	}
	c.HttpOnly, c.Secure = true, r.Secure()
	c.SameSite = http.SameSiteLaxMode
	if r.config.Hosting.IsOn() {
		c.Name = strings.TrimSuffix(hostPrefix+c.Name+pathSeparator+strings.Trim(c.Path, "/"), pathSeparator)
		c.Path, c.Secure = "/", true
	}
	http.SetCookie(r.Writer(), &c)
}

// WithOwnCookies reverses the renaming that SetCookie does at a hosted school. It returns a request whose cookies have
// their original names. It drops the cookies that another school may have set, and those for other paths. NewRequest
// calls it.
func (c *Config) WithOwnCookies(r *http.Request) *http.Request {
	if !c.Hosting.IsOn() || r.Header["Cookie"] == nil {
		return r
	}

	own := r.Clone(r.Context())
	own.Header.Del("Cookie")
	first, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	for _, cookie := range r.Cookies() {
		stored, isOwn := strings.CutPrefix(cookie.Name, hostPrefix)
		name, path, hasPath := strings.Cut(stored, pathSeparator)
		if isOwn && (!hasPath || path == first) {
			own.AddCookie(&http.Cookie{Name: name, Value: cookie.Value})
		}
	}
	return own
}
