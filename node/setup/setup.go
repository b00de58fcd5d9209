package setup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/node/choices"
)

const (
	// watchEvery is how often the setup checks whether hadir join has ended it.
	watchEvery = 500 * time.Millisecond
	// drainTime bounds the requests that are in progress when the setup ends.
	drainTime = 2 * time.Second
)

// Config configures a setup [Server].
type Config struct {
	Dir       string // data directory
	BackupDir string // the folder of --backup-dir, or ""
	// Given has the name and the addresses that flags have set. The setup chooses the others.
	Given choices.Choices
	// MinFree is how many bytes the node needs on the disk to accept changes.
	MinFree uint64
	Log     *slog.Logger
	Proxies Proxies // the proxies in front of the node
}

// Server serves the setup pages until the setup is complete.
type Server struct {
	Config
	*site
	pass     choices.Pass // the secret and the address of the setup link
	listener Port
	own      keptOpen // wraps listener for the setup's HTTP server
	lost     bool     // a node has run in this directory, and its data is gone

	joining   sync.Mutex // one token at a time
	uploading sync.Mutex // one backup at a time

	mu    sync.Mutex
	ended chan struct{} // closed by finish
	first *FirstSignIn  // set by finish
}

// Result is what a completed setup hands to the node.
type Result struct {
	// Listener is the open port of the setup, at Addr. The caller closes it.
	Listener net.Listener
	Addr     string
	First    *FirstSignIn // nil if the setup has created no account
}

// Listen opens the port of a setup and stores its link. The link of an earlier start stays valid.
func Listen(c Config) (*Server, error) {
	site, err := newSite(c.Log, c.Proxies)
	if err != nil {
		return nil, err
	}
	s := &Server{Config: c, site: site, ended: make(chan struct{})}
	// Stored choices in a directory that needs the setup mean that a node has lost its data.
	earlier, err := choices.Load(c.Dir)
	if err != nil && !errors.Is(err, choices.ErrNone) {
		return nil, err
	}
	s.lost = err == nil
	if s.pass, err = choices.LoadPass(c.Dir); errors.Is(err, choices.ErrNoPass) {
		s.pass = choices.Pass{Addr: earlier.HTTPAddr, Secret: rand.Text()}
	} else if err != nil {
		return nil, err
	}
	s.pass.Proxy = c.Proxies.Origin
	if err := s.bind(); err != nil {
		return nil, err
	}
	if err := choices.SavePass(c.Dir, s.pass); err != nil {
		return nil, errors.Join(err, s.listener.Close())
	}
	return s, nil
}

// bind opens the configured port, or else the port of the previous setup link, or else a free port.
func (s *Server) bind() (err error) {
	addr := s.Given.HTTPAddr
	if addr == "" {
		addr = s.pass.Addr
	}
	if addr == "" {
		if addr, err = choices.FreeHTTPAddr(); err != nil {
			return fmt.Errorf("--http-addr: %w", err)
		}
	}
	if s.listener, err = OpenPort(addr); err != nil {
		return fmt.Errorf("--http-addr %s: %w", addr, err)
	}
	s.own.Port = s.listener
	s.pass.Addr = addr
	// If the system has chosen the port, the link needs the actual one.
	if strings.HasSuffix(addr, ":0") || strings.HasSuffix(addr, ":") {
		s.pass.Addr = s.listener.Addr().String()
	}
	return nil
}

// Pass returns the secret and the address from which the setup link is built.
func (s *Server) Pass() choices.Pass { return s.pass }

// Serve serves the setup pages until they or hadir join have stored the node's configuration, its choices. If ctx ends
// first, it returns ctx's error. After any error, the port is closed.
func (s *Server) Serve(ctx context.Context) (Result, error) {
	server := httpapi.NewServer(s, s.Log)
	stopped := make(chan error, 1)
	go func() { stopped <- server.Serve(&s.own) }()
	err := s.await(ctx, stopped)

	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTime)
	defer cancel()
	if server.Shutdown(drain) != nil {
		err = errors.Join(err, server.Close())
	}
	if err == nil {
		// Wait for the server to end. Then remove the deadline that has interrupted Accept, so that the node can use
		// the port.
		<-stopped //nolint:errcheck // http.ErrServerClosed
		err = s.listener.SetDeadline(time.Time{})
	}
	if err != nil {
		return Result{}, errors.Join(err, s.listener.Close())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return Result{Listener: s.listener, Addr: s.pass.Addr, First: s.first}, nil
}

// await waits for the end of the setup.
func (s *Server) await(ctx context.Context, stopped <-chan error) error {
	watch := time.NewTicker(watchEvery)
	defer watch.Stop()
	for {
		select {
		case <-s.ended:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case err := <-stopped:
			return fmt.Errorf("HTTP server of the setup failed: %w", err)
		case <-watch.C:
			if needed, err := choices.NeedsSetup(s.Dir); err != nil || !needed {
				return err
			}
		}
	}
}

// propose chooses the name and the addresses of the new node.
func (s *Server) propose(r *http.Request) (choices.Choices, error) {
	given := s.Given
	given.HTTPAddr = s.pass.Addr
	// An address at which a browser has reached this machine is the best guess for the other servers.
	local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if ok && local.IP.IsGlobalUnicast() && local.IP.To4() != nil {
		given.Host = local.IP.String()
	}
	return choices.Propose(s.Dir, given)
}
