package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// cheap is the cost of a first request below which an address is not measured again.
const cheap = 5 * time.Millisecond

// visit is an address that a viewer may open.
type visit struct {
	role, route, address string
	first, again         time.Duration // processor time of the first request, and of one after a check-in
}

// survey requests every route as each role, and follows the links of the pages. It returns one visit for each kind of
// address that a role can open.
func (s *site) survey(ctx context.Context, routes routeTable) (all []visit, err error) {
	for _, v := range s.viewers {
		opened, tried := make(map[string]bool), make(map[string]bool)
		for todo := routes.addresses(s.today, s.teacherID(1)); len(todo) > 0; todo = todo[1:] {
			address := todo[0]
			route, query := routes.kind(address)
			if route == "" || tried[address] || opened[route+query] {
				continue
			}
			tried[address] = true

			var r *api.Response
			used, err := s.cpu(func() (err error) {
				r, err = v.Do(ctx, http.MethodGet, address, "", nil)
				return err
			})
			switch {
			case err != nil:
				return nil, fmt.Errorf("GET %s as %s: %w", address, v.role, err)
			case r.Status == http.StatusOK:
				opened[route+query] = true
				all = append(all, visit{role: v.role, route: route, address: address, first: used})
				todo = append(todo, linksOf(r.Body)...)
			}
		}
	}
	return all, nil
}

// findDearest returns the n addresses that cost most after a check-in, each with its dearest role. It prints the routes
// that no role could open.
func (s *site) findDearest(ctx context.Context, n int) ([]visit, error) {
	routes := readRoutes()
	all, err := s.survey(ctx, routes)
	if err != nil {
		return nil, err
	}
	closed := slices.DeleteFunc(routes.paths, func(route string) bool {
		return slices.ContainsFunc(all, func(v visit) bool { return v.route == route })
	})
	fmt.Printf("%d requests succeeded. No role opened: %s\n", len(all), strings.Join(closed, " "))

	all = slices.DeleteFunc(all, func(v visit) bool { return v.first < cheap })
	for i, v := range all {
		if all[i].again, err = s.costAfterCard(ctx, s.viewer(v.role), v.address); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(all, func(a, b visit) int { return cmp.Compare(b.again, a.again) })

	var dearest []visit
	for _, v := range all {
		if len(dearest) < n && !slices.ContainsFunc(dearest, func(d visit) bool { return d.address == v.address }) {
			dearest = append(dearest, v)
		}
	}
	return dearest, nil
}

// revisit measures some addresses, each after a check-in.
func (s *site) revisit(ctx context.Context, all []visit) error {
	for _, v := range all {
		used, err := s.costAfterCard(ctx, s.viewer(v.role), v.address)
		if err != nil {
			return err
		}
		s.report(fmt.Sprintf("CPU ms: %s, %s", v.address, v.role), harness.Millis(used))
	}
	return nil
}

func (s *site) viewer(role string) api.Client {
	return s.viewers[slices.IndexFunc(s.viewers, func(v viewer) bool { return v.role == role })].Client
}
