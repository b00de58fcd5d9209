package demo

import (
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
)

// httpServers are the HTTP servers of a demo. The zero value has none.
type httpServers struct {
	all []*http.Server
	wg  sync.WaitGroup
}

// start serves a listener in the background.
func (s *httpServers) start(l net.Listener, h http.Handler, log *slog.Logger) {
	server := &http.Server{
		Handler: h, ReadHeaderTimeout: headerLimit, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	s.all = append(s.all, server)
	s.wg.Go(func() {
		if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			log.Error("HTTP server of the demo failed", "error", err)
		}
	})
}

// close closes all listeners and connections.
func (s *httpServers) close() error {
	var errs []error
	for _, server := range s.all {
		errs = append(errs, server.Close())
	}
	s.wg.Wait()
	return errors.Join(errs...)
}
