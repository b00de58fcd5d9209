package demo

import (
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/demo/balancer"
)

// All requests to the demo arrive at one address. The demo process itself handles a few paths under /demo/, so that
// they work even when every node is down. It passes all other requests to the load balancer (package balancer).

// serve starts the load balancer, with the demo's own routes before it.
func (s *supervisor) serve(l net.Listener) error {
	site, err := newSite(s.cfg.Log)
	if err != nil {
		return err
	}
	if err := s.serveAudience(site); err != nil {
		return err
	}
	s.morning = NewMorning(MorningConfig{
		Balancer: s.url(), Nodes: s.layout.info, Accounts: s.school.Accounts, Log: s.cfg.Log,
		Done:     func(r Report) { fmt.Fprintln(s.cfg.Out, "School morning:", r) },
		SetAside: s.audience.setAside(),
	})
	if err := s.serveControl(); err != nil {
		return err
	}

	outage := &outagePage{site: site, control: s.control, admins: newAdmins(s.url(), s.client), log: s.cfg.Log}
	s.balancer = balancer.New(balancer.Config{Log: s.cfg.Log, Fallback: outage.fallback})
	cuts := &cuts{
		nodes: s.layout.info, client: s.client, control: s.control, morning: s.morning, changed: s.balancer.SetCutOff,
	}
	s.roster = newRoster(s, cuts)
	audience := audienceReporter{audience: s.audience, command: audienceCommand}
	s.servers.start(l, routes(s.balancer, s.morning, cuts, s.roster, audience, outage), s.cfg.Log)
	return nil
}

// routes returns the handler for the demo's address. nodes receives every request that is not for the demo itself.
// routes avoids ServeMux, which would redirect some paths instead of passing them to the nodes.
func routes(
	nodes http.Handler, m *Morning, c *cuts, sizer resizer, a audienceReporter, outage *outagePage,
) http.Handler {
	// These routes are only for administrators.
	morning := outage.admins.only(m)                              // starts and stops the simulated check-ins
	pupils := outage.admins.only(http.HandlerFunc(m.servePupils)) // reserves pupils for the check-ins of a page

	// These are for administrators too. They kill or start a node, cut it off from the network, add or remove it, and
	// report on the phones in the room.
	actions := outage.admins.only(nodeActions{control: outage.control, report: m.Report})
	cuts := outage.admins.only(c.routes())
	servers := outage.admins.only(serverRoutes{nodes: m.cfg.Nodes, sizer: sizer}.handler())
	audience := outage.admins.only(a)

	// These routes are open to every browser. resume checks the role itself.
	phone := pupilPhone{accounts: m.cfg.Accounts, admins: outage.admins, outage: outage}
	resume := http.NewCrossOriginProtection().Handler(http.HandlerFunc(outage.resume))
	gateway := newGateway(outage.site) // a fake WhatsApp service
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		// The added slash makes a prefix match the path itself and the paths below it, but not /demo/mornings.
		case strings.HasPrefix(strings.TrimPrefix(path, "/api/v1")+"/", "/demo/morning/"):
			morning.ServeHTTP(w, r)
		case path == pupilsPath:
			pupils.ServeHTTP(w, r)
		case strings.HasPrefix(path, nodesPath):
			actions.ServeHTTP(w, r)
		case strings.HasPrefix(path+"/", cutsPath+"/"):
			cuts.ServeHTTP(w, r)
		case strings.HasPrefix(path+"/", serversPath+"/"):
			servers.ServeHTTP(w, r)
		case path == audiencePath:
			audience.ServeHTTP(w, r)
		case path == phonePath && r.Method == http.MethodGet:
			phone.chooseHost(w, r)
		case path == phoneSignInPath && r.Method == http.MethodGet:
			phone.signIn(w, r)
		case strings.HasPrefix(path, gatewayPath):
			gateway.ServeHTTP(w, r)
		case strings.HasPrefix(path, unansweredPath+"/") && r.Method == http.MethodGet:
			outage.unanswered(w, r)
		case path == resumePath && r.Method == http.MethodPost:
			resume.ServeHTTP(w, r)
		default:
			nodes.ServeHTTP(w, r)
		}
	})
}

func (s *supervisor) url() string { return "http://" + loopback(s.cfg.Port) }
