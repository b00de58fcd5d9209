package web

import "strings"

// FailoverParam marks a request that a page sends to another server than its own. It is the last parameter of the
// query, and its value is [Failover.Tag].
const FailoverParam = "failover"

// Failover describes a request from a page of another server of the school.
type Failover struct {
	Origin string // of the page
	Tag    string // proves that a server of the school has served pages at Origin; it is no secret
}

// IsFailover reports whether a page of another server of the school has sent the request.
func (r *Request) IsFailover() bool { return r.Failover.Origin != "" }

// CutFailover removes FailoverParam from the end of a query, and returns its value. It reports whether it was there.
func CutFailover(query string) (rest, tag string, found bool) {
	last := strings.LastIndexByte(query, '&')
	tag, found = strings.CutPrefix(query[last+1:], FailoverParam+"=")
	if !found {
		return query, "", false
	}
	return query[:max(last, 0)], tag, true
}

// tagged returns the target of a redirect, so that the browser follows it with another failover request.
func (f Failover) tagged(to string) string {
	if f.Tag == "" {
		return to
	}
	to, fragment, hasFragment := strings.Cut(to, "#")
	separator := "?"
	if strings.Contains(to, "?") {
		separator = "&"
	}
	to += separator + FailoverParam + "=" + f.Tag
	if hasFragment {
		to += "#" + fragment
	}
	return to
}

// PageOrigin returns the origin of the page that has sent the request, or that the response will become. It reports
// false if a proxy or a tunnel has forwarded the request, because the origin is then not that of a server.
func (r *Request) PageOrigin() (string, bool) {
	if r.IsOutside || r.hasProxyHeader() {
		return "", false
	}
	if r.IsFailover() {
		return r.Failover.Origin, true
	}
	if r.Secure() {
		return OriginOf("https://" + r.HTTP.Host)
	}
	return OriginOf("http://" + r.HTTP.Host)
}
