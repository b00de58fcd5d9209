package httpapi

import (
	"net/http"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/problem"
)

// This file answers the CORS requests that the pages of the school's other servers send when their own server fails.
// Package auth describes their credentials. No response allows cookies.

const (
	// failoverHeaders are the request headers that hadir's pages set.
	failoverHeaders = "Authorization, Content-Type, Idempotency-Key, Hadir-Gate-Code, Hadir-Device-Signature, " +
		"X-Hadir-Certificate"
	preflightSeconds = "7200" // the longest that Chromium keeps the answer to a preflight
)

// admitOrigin recognizes a failover request, and lets its page read the response. It refuses a page that no server of
// the school has served. It leaves any other request unchanged.
func (a *API) admitOrigin(r *auth.Request) error {
	query, tag, isFailover := web.CutFailover(r.HTTP.URL.RawQuery)
	if !isFailover {
		return nil
	}
	origin := r.HTTP.Header.Get("Origin")
	if r.IsOutside || !a.auth.IsOwnOrigin(origin, tag) {
		return problem.New(problem.CodeCrossOrigin, "")
	}

	r.Failover = web.Failover{Origin: origin, Tag: tag}
	r.HTTP = r.HTTP.Clone(r.Context())
	r.HTTP.URL.RawQuery = query
	r.Header().Set("Access-Control-Allow-Origin", origin)
	r.Header().Set("Access-Control-Expose-Headers", "*")
	return nil
}

// isPreflight reports whether a browser asks whether it may send a failover request.
func isPreflight(r *auth.Request) bool { return r.IsFailover() && r.HTTP.Method == http.MethodOptions }

// sendPreflight allows the request for every path, so that a closed route can explain its refusal.
func sendPreflight(r *auth.Request) error {
	r.Header().Set("Access-Control-Allow-Headers", failoverHeaders)
	r.Header().Set("Access-Control-Max-Age", preflightSeconds)
	return r.SendNothing()
}
