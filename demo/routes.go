package demo

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/hadir-school/hadir/demo/front"
)

// serve starts the load balancer, with the demo's own routes before it.
func (s *supervisor) serve(l net.Listener) error {
	gateway, err := newGateway(s.cfg.Log)
	if err != nil {
		return err
	}
	var nodes []front.Node
	for i, n := range s.layout.Nodes {
		nodes = append(nodes, front.Node{ID: n.ID, URL: &url.URL{Scheme: "http", Host: s.layout.http(i)}})
	}
	s.front = front.New(front.Config{Nodes: nodes, Log: s.cfg.Log})
	s.morning = NewMorning(MorningConfig{
		Front: s.url(), Nodes: s.info().Nodes, Log: s.cfg.Log,
		Done: func(r Report) { fmt.Fprintln(s.cfg.Out, "School morning:", r) },
	})
	if err := s.serveControl(); err != nil {
		return err
	}

	admins := newAdmins(s.url(), s.client)
	morning := admins.only(s.morning)
	actions := admins.only(nodeActions{control: s.control, report: s.morning.Report})
	s.run(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := strings.TrimPrefix(r.URL.Path, "/api/v1")
		if path == "/demo/morning" || strings.HasPrefix(path, "/demo/morning/") {
			morning.ServeHTTP(w, r)
			return
		}
		if strings.HasPrefix(r.URL.Path, nodesPath) {
			actions.ServeHTTP(w, r)
			return
		}
		if strings.HasPrefix(r.URL.Path, gatewayPath) {
			gateway.ServeHTTP(w, r)
			return
		}
		s.front.ServeHTTP(w, r)
	}))
	return nil
}

func (s *supervisor) url() string { return "http://" + loopback(s.cfg.Port) }

func (s *supervisor) run(l net.Listener, h http.Handler) {
	server := &http.Server{Handler: h, ReadHeaderTimeout: headerLimit, ErrorLog: slog.NewLogLogger(s.cfg.Log.Handler(), slog.LevelDebug)}
	s.servers = append(s.servers, server)
	s.wg.Go(func() {
		if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			s.cfg.Log.Error("HTTP server of the demo failed", "error", err)
		}
	})
}
