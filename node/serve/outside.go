package serve

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/net/netutil"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// A school can let people reach it from home, through a tunnel program that runs on the node's machine. The tunnel
// connects to a separate loopback port, the outside listener, so that the node can tell requests from the internet
// apart from local ones. That port is bound only while the school has remote access turned on.

const (
	// defaultOutsideAddr is also used if the flag is empty, because an empty address would bind all interfaces.
	defaultOutsideAddr = "127.0.0.1:8480"
	// outsideEvery is the pause between two reads of the settings, and between two attempts to bind a taken port.
	outsideEvery = time.Second
	// maxOutsideConns bounds the connections of a tunnel, streams included. Further ones wait in the system's backlog.
	maxOutsideConns = 1024
)

// outside manages the listener to which the tunnel connects.
type outside struct {
	addr    string
	handler http.Handler
	log     *slog.Logger
	isOpen  func(context.Context) (bool, error) // reports whether remote access is turned on

	mu      sync.Mutex
	state   home.Listener
	server  *http.Server  // nil while the port is not bound
	served  chan struct{} // closed when server has released the port
	stopped bool          // the node is shutting down, so the port stays closed
}

// checkOutsideAddr returns an error for an address that other machines can reach. The listener uses plain HTTP, and
// trusts the client address that the tunnel reports, which another machine could forge.
func checkOutsideAddr(addr string) error {
	_, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil || port == "" || !isLoopback(addr) {
		return &UsageError{fmt.Sprintf("--outside-addr %q is not a loopback address with a port: "+
			"use one such as 127.0.0.1:8480, and run the tunnel on this machine", addr)}
	}
	return nil
}

// newOutside returns the node's outside listener. It binds nothing before the first call to update.
func (n *running) newOutside() *outside {
	serve := func(w http.ResponseWriter, r *http.Request) { n.api.ServeOutside(w, r) }
	return &outside{addr: n.OutsideAddr, handler: http.HandlerFunc(serve), log: n.log, isOpen: n.isOpenToOutside}
}

func (n *running) isOpenToOutside(ctx context.Context) (isOpen bool, err error) {
	_, err = n.node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		isOpen, err = admitsTunnel(tx)
		return err
	})
	return isOpen, err
}

// admitsTunnel reports whether remote access is turned on. A restored copy stays closed, because a tunnel on its
// machine may still serve the school's public address.
func admitsTunnel(tx *store.ReadTx) (bool, error) {
	settings, errSettings := home.Stored(tx)
	isCopy, errCopy := backups.IsCopy(tx)
	if err := errors.Join(errSettings, errCopy); err != nil {
		return false, err
	}
	return settings.IsOpen && !isCopy, nil
}

// follow calls update once per outsideEvery, until stopping is closed.
func (o *outside) follow(ctx context.Context, stopping <-chan struct{}) {
	for {
		o.update(ctx)
		select {
		case <-time.After(clock.System{}.UntilTick(outsideEvery)):
		case <-stopping:
			return
		}
	}
}

// update implements home.ListenerFunc. It binds or closes the port to match the school's settings. If it cannot read
// them, it leaves the port as it is. That is safe, because each request also checks the settings.
func (o *outside) update(ctx context.Context) home.Listener {
	o.mu.Lock()
	defer o.mu.Unlock()

	switch isOpen, err := o.isOpen(ctx); {
	case o.stopped:
	case err != nil:
		o.log.Debug("cannot read the settings of the outside listener", "error", err)
	case !isOpen:
		o.unbind()
	case !o.isServing():
		o.bind()
	}
	return o.state
}

// isServing reports whether the server was started, and has not ended since.
func (o *outside) isServing() bool {
	select {
	case <-o.served:
		return false
	default:
		return o.server != nil
	}
}

// bind starts the server. A failure does not stop the node, because the school must keep checking in.
func (o *outside) bind() {
	o.closeServer()
	l, err := net.Listen("tcp", o.addr)
	if err != nil {
		if o.state.Err == nil {
			o.log.Warn("cannot bind the outside listener: free the port, or set --outside-addr", "error", err)
		}
		o.state = home.Listener{Addr: o.addr, Err: err}
		return
	}

	server, served := httpapi.NewServer(o.handler, o.log), make(chan struct{})
	go func() {
		defer close(served)
		if err := server.Serve(netutil.LimitListener(l, maxOutsideConns)); !errors.Is(err, http.ErrServerClosed) {
			o.log.Warn("outside listener failed: it starts again", "error", err)
		}
	}()
	o.server, o.served = server, served
	o.state = home.Listener{Addr: l.Addr().String(), IsUp: true}
	o.log.Info("outside listener is up", "addr", o.state.Addr)
}

func (o *outside) unbind() {
	if o.state.IsUp {
		o.log.Info("outside listener is closed", "addr", o.state.Addr)
	}
	o.closeServer()
	o.state = home.Listener{Addr: o.addr}
}

// closeServer ends the server's connections, and waits until its port is free.
func (o *outside) closeServer() {
	if o.server == nil {
		return
	}
	if err := o.server.Close(); err != nil {
		o.log.Debug("cannot close the outside listener", "error", err)
	}
	<-o.served
	o.server = nil
}

// stop lets the current requests finish until ctx ends, and closes the listener for good.
func (o *outside) stop(ctx context.Context) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.stopped = true
	if o.server != nil && o.server.Shutdown(ctx) != nil {
		o.log.Warn("unfinished requests from outside were aborted")
	}
	o.unbind()
}
