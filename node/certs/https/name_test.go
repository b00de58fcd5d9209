package https

import (
	"context"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
)

func TestNameFollowsTheServerUnlessAPersonHasMovedIt(t *testing.T) {
	const first, second = "10.0.0.1", "10.0.0.2"
	const balancer, public = "10.0.0.50", "203.0.113.7"
	type step struct {
		server, byHand string // byHand is "" if the name is left as it is
		want           string // the address of the name afterwards
		deliberate     bool
	}
	for title, tt := range map[string]struct {
		method domain.Method
		before func() (attendance.PutItem, error)
		steps  []step
	}{
		"a new name and a moved server": {method: domain.DuckDNS, steps: []step{
			{first, public, first, false}, {second, "", second, false},
		}},
		"a public address, and back": {method: domain.DuckDNS, steps: []step{
			{first, public, first, false}, {first, public, public, true}, {second, "", public, true},
			{second, second, second, false}, {first, "", first, false},
		}},
		"another machine of the school": {method: domain.DuckDNS, steps: []step{
			{first, first, first, false}, {first, balancer, balancer, true},
		}},
		"a server with a public address": {method: domain.DuckDNS, steps: []step{
			{public, public, public, false}, {"203.0.113.8", "", "203.0.113.8", false},
		}},
		"the name of the way in": {
			method: domain.DuckDNS, steps: []step{{first, public, public, true}},
			before: func() (attendance.PutItem, error) {
				return home.Item.Put(home.Settings{Address: "https://" + name})
			},
		},
		"a backup from before the last move": {
			method: domain.DuckDNS, steps: []step{{first, second, first, false}},
			before: func() (attendance.PutItem, error) {
				return pointingItem.Put(pointing{Domain: name, Cluster: "former", Addresses: []string{balancer}})
			},
		},
		"a record that only a person can change": {method: domain.Cloudflare, steps: []step{
			{first, second, second, false}, {first, first, first, false}, {second, "", first, false},
			{second, public, public, true},
		}},
		"a public record from the start": {method: domain.RFC2136, steps: []step{{first, public, public, true}}},
	} {
		t.Run(title, func(t *testing.T) {
			s := newSchool(t)
			write := func(put attendance.PutItem, err error) {
				s.check(err)
				_, err = s.system.Write(t.Context(), put)
				s.check(err)
			}
			write(domain.SettingsItem(s.system.Keys).Put(domain.Settings{Domain: name, Method: tt.method}))
			if tt.before != nil {
				write(tt.before())
			}
			m := s.node(first, t.TempDir())
			m.Members = func() ([]string, bool) { return nil, true }
			m.point = func(_ context.Context, _ domain.Settings, ip string) error {
				s.found = []string{ip}
				return nil
			}

			for i, step := range tt.steps {
				m.Hosts = func() ([]string, error) { return []string{step.server}, nil }
				if step.byHand != "" {
					s.found = []string{step.byHand}
				}
				s.clock.Advance(nameInterval)
				s.check(m.checkName(t.Context()))

				astray := m.Served().Astray
				if s.found[0] != step.want || (astray != nil && astray.IsDeliberate) != step.deliberate {
					t.Fatalf("step %d: the name leads to %s, and the finding is %+v", i, s.found, astray)
				}
			}
		})
	}
}
