package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// cheap is the cost of a first request below which an address is not measured again.
const cheap = 5 * time.Millisecond

const recordsPath = web.Prefix + "/attendances"

// findDearest follows the links of the pages as each role. It returns the n addresses that cost most after a check-in,
// each with its dearest role, and prints the links that fail.
func (s *site) findDearest(ctx context.Context, n int) ([]largeschool.Action, error) {
	rules := s.Rules()
	rules.OnlyLinks, rules.CPU = true, s.cpuSoFar
	skips := rules.Skips
	rules.Skips = func(method string, to *url.URL) bool { return skips(method, to) || copiesEverything(to) }

	var all []largeschool.Action
	err := s.Walk(ctx, s.Admin, rules, func(a largeschool.Action) {
		if a.Fault != "" {
			fmt.Printf("%s, which ends in %d: %s\n", a, a.Status, a.Fault)
		} else if a.CPU >= cheap {
			all = append(all, a)
		}
	})
	if err != nil {
		return nil, err
	}

	for i, a := range all {
		if all[i].CPU, err = s.costOfAction(ctx, a); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(all, func(a, b largeschool.Action) int { return cmp.Compare(b.CPU, a.CPU) })

	var dearest []largeschool.Action
	for _, a := range all {
		isListed := slices.ContainsFunc(dearest, func(d largeschool.Action) bool { return d.Address == a.Address })
		if len(dearest) < n && !isListed {
			dearest = append(dearest, a)
		}
	}
	return dearest, nil
}

// copiesEverything reports whether an address is the backup, or the file with the records of all years.
func copiesEverything(to *url.URL) bool {
	query := to.Query()
	return to.Path == web.Prefix+"/backup" ||
		(to.Path == recordsPath && query.Has("format") && !query.Has("from") && !query.Has("date"))
}

// revisit measures some addresses, each after a check-in.
func (s *site) revisit(ctx context.Context, all []largeschool.Action) error {
	for _, a := range all {
		used, err := s.costOfAction(ctx, a)
		if err != nil {
			return err
		}
		s.report(fmt.Sprintf("CPU ms: %s, %s", a.Address, a.Role), harness.Millis(used))
	}
	return nil
}

// costOfAction returns the CPU time of an action's page after a check-in.
func (s *site) costOfAction(ctx context.Context, a largeschool.Action) (time.Duration, error) {
	cookie, err := s.cookieOf(ctx, a.Role)
	if err != nil {
		return 0, err
	}
	viewer := api.Client{HTTP: &http.Client{Transport: withCookie(cookie)}, Base: s.Admin.Base}
	return s.costAfterCard(ctx, viewer, a.Address)
}

// cookieOf returns the Cookie header of a role. It signs each role in once.
func (s *site) cookieOf(ctx context.Context, role string) (string, error) {
	if cookie, ok := s.cookies[role]; ok {
		return cookie, nil
	}
	v, err := s.School.SignIn(ctx, s.Admin, role)
	if err != nil {
		return "", err
	}
	s.cookies[role] = cookieHeader(v)
	return s.cookies[role], nil
}

func cookieHeader(v presstest.Visitor) string {
	var pairs []string
	for _, c := range v.Cookies {
		pairs = append(pairs, c.Name+"="+c.Value)
	}
	return strings.Join(pairs, "; ")
}

// withCookie is a transport that adds a Cookie header.
type withCookie string

// RoundTrip implements http.RoundTripper.
func (cookie withCookie) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Cookie", string(cookie))
	return http.DefaultTransport.RoundTrip(r)
}
