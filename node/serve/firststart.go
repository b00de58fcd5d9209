package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/offline"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/store"
)

// A node gets its configuration from flags, or from the choices that the setup pages or hadir join have stored in its
// data directory. If it has neither, it serves the setup pages first, and then starts with their result. To found a
// school or a cluster means to create it, as opposed to joining one.

const (
	// foundingTime bounds the creation of a new school's cluster. --raft-multiplier extends it.
	foundingTime = 30 * time.Second
	foundingPoll = 20 * time.Millisecond
)

// errStopped means that a signal has stopped the setup.
var errStopped = errors.New("stopped")

// isGiven reports whether a flag was set on the command line or by its variable.
func (o *Options) isGiven(flag string) bool { return slices.Contains(o.Given, flag) }

// ifGiven returns value if the flag was set, and otherwise "".
func (o *Options) ifGiven(flag, value string) string {
	if o.isGiven(flag) {
		return value
	}
	return ""
}

// hasClusterFlags reports whether any flag for founding or joining a cluster is set. Such a node skips the setup, whose
// answers could contradict the flags.
func (o *Options) hasClusterFlags() bool {
	return o.foundsCluster() || len(o.Join) > 0 || o.NonVoter || o.ClusterKey != "" || o.ClusterKeyFile != ""
}

// foundsCluster reports whether a flag is about founding a cluster.
func (o *Options) foundsCluster() bool {
	return o.BootstrapExpect != 0 || o.isGiven("bootstrap-expect") ||
		o.AdminEmail != "" || o.AdminPasswordFile != "" || o.Demo
}

// prepare runs the setup if the node needs one, and returns its settings. The error is errStopped after a signal.
func (o Options) prepare(ctx context.Context, proc Process, hostname string) (*settings, error) {
	if err := o.applyHosting(); err != nil {
		return nil, err
	}
	if err := o.checkName(); err != nil {
		return nil, err
	}
	if err := o.storeHostedJoin(); err != nil {
		return nil, err
	}
	result, err := o.awaitSetup(ctx, proc, hostname)
	if err != nil {
		return nil, err
	}
	var p *settings
	if err = o.applyChoices(); err == nil {
		p, err = o.resolve(hostname)
	}
	// The node takes over the setup's listener, unless the options are invalid or the node's stored address differs.
	// The addresses need no comparison with an explicit --http-addr, because the setup has used that flag too.
	if result.Listener != nil && (err != nil || result.Addr != o.HTTPAddr && !o.isGiven("http-addr")) {
		err = errors.Join(err, result.Listener.Close())
		result.Listener = nil
	}
	if err != nil {
		return nil, err
	}
	p.setup = result
	return p, nil
}

// checkName returns an error if the data directory belongs to a node with another name. It must run before anything is
// written, because even a failed start raises the directory's generation. A cloned directory with a higher generation
// would make the cluster retire the original node.
func (o *Options) checkName() error {
	c, err := choices.Load(o.DataDir)
	if errors.Is(err, choices.ErrNone) {
		return offline.CheckName(o.DataDir, o.NodeID)
	} else if err != nil {
		return err
	}
	return offline.CheckName(o.DataDir, o.chosenName(c))
}

// chosenName returns the name of a node that has stored choices. An explicit --node-id overrides the stored name, but
// the flag's default, the host name, does not.
func (o *Options) chosenName(c choices.Choices) string {
	return cmp.Or(o.ifGiven("node-id", o.NodeID), c.Node)
}

// awaitSetup serves the setup until it ends. The result is zero if the node needs none.
func (o Options) awaitSetup(ctx context.Context, proc Process, hostname string) (none setup.Result, err error) {
	if o.hasClusterFlags() {
		return none, nil
	}
	if needed, err := choices.NeedsSetup(o.DataDir); err != nil || !needed {
		return none, err
	}
	// A wrong flag is reported now, and not after the form is filled in.
	if o.isGiven("node-id") && !cluster.ValidName(o.NodeID) {
		return none, &UsageError{fmt.Sprintf("--node-id %q needs 1 … 32 of a-z A-Z 0-9 . _ -", o.NodeID)}
	}
	// The cluster key does not exist before the setup has ended, so resolve must not require it.
	o.awaitsKey = true
	p, err := o.resolve(hostname)
	if err != nil {
		return none, err
	}
	log, err := logs.New(proc.Stderr, o.LogFormat, o.LogLevel)
	if err != nil {
		return none, &UsageError{err.Error()}
	}
	server, err := setup.Listen(setup.Config{
		Dir: o.DataDir, BackupDir: o.BackupDir, MinFree: uint64(o.MinFreeMiB) << 20, Log: log,
		Proxies: p.setupProxies(),
		Given: choices.Choices{
			Node: o.ifGiven("node-id", o.NodeID), HTTPAddr: o.ifGiven("http-addr", o.HTTPAddr),
			PeerAddr: o.ifGiven("peer-addr", o.PeerAddr), GossipAddr: o.ifGiven("gossip-addr", o.GossipAddr),
		},
	})
	if err != nil {
		return none, err
	}
	warnOfMissingScripts(log)
	announce(server.Pass(), o.DataDir, proc.Terminal, log)

	// Serve the setup until it is complete, or a signal stops it. If both happen, the signal wins.
	ctx, cancel := context.WithCancel(ctx)
	signalled := make(chan bool)
	go func() {
		stop := awaitStop(ctx, proc.Signals)
		cancel()
		signalled <- stop
	}()
	result, err := server.Serve(ctx)
	cancel()
	if !<-signalled {
		return result, err
	}
	if err == nil {
		return none, cmp.Or(result.Listener.Close(), errStopped)
	}
	return none, errStopped
}

// awaitStop reports whether a signal to stop arrives before ctx ends.
func awaitStop(ctx context.Context, signals <-chan os.Signal) bool {
	for {
		select {
		case <-ctx.Done():
			return false
		case s := <-signals:
			if s != syscall.SIGHUP {
				return true
			}
		}
	}
}

// announce prints the link to the setup. The log never gets the secret.
func announce(pass choices.Pass, dir string, terminal io.Writer, log *slog.Logger) {
	where := []any{"addr", pass.Addr, "data", dir}
	if pass.Proxy != "" {
		where = append(where, "url", pass.Proxy)
	}
	log.Info("waiting for the setup: hadir setup-link prints its link", where...)
	if terminal == nil {
		return
	}
	if err := setup.PrintLink(terminal, pass); err != nil {
		log.Warn("cannot print the link to the setup", "error", err)
	}
}

// applyChoices fills in the options from the data directory's stored choices, if there are any. Explicit flags take
// precedence.
func (o *Options) applyChoices() error {
	c, err := choices.Load(o.DataDir)
	if errors.Is(err, choices.ErrNone) {
		return nil
	} else if err != nil {
		return err
	}
	// A crash at the end of the setup may have left the setup link valid.
	if err := choices.RemovePass(o.DataDir); err != nil {
		return err
	}
	o.Chosen = &c
	o.NodeID = o.chosenName(c)
	o.HTTPAddr = cmp.Or(o.ifGiven("http-addr", o.HTTPAddr), c.HTTPAddr)
	o.PeerAddr = cmp.Or(o.ifGiven("peer-addr", o.PeerAddr), c.PeerAddr)
	o.GossipAddr = cmp.Or(o.ifGiven("gossip-addr", o.GossipAddr), c.GossipAddr)
	if o.ClusterKey == "" {
		o.ClusterKeyFile = cmp.Or(o.ClusterKeyFile, choices.KeyPath(o.DataDir))
	}
	if len(o.Join) == 0 {
		o.Join = c.Join
	}
	// A node that founds a school uses the time zone from the setup, and creates the cluster alone by default.
	if c.Founding != nil {
		o.TimeZone, o.TimeZoneGiven = c.Founding.TimeZone, false
		if !o.isGiven("bootstrap-expect") {
			o.BootstrapExpect = 1
		}
	}
	return nil
}

// isPC reports whether the node runs on a school's own PC: it has stored choices, and is not one of the many schools
// that hadir host runs on a shared machine. Such a node finds its own address, and makes its own certificate.
func (o *Options) isPC() bool { return o.Chosen != nil && o.Hosted == "" }

// ownHost returns the host under which this machine announces itself. A node that was set up in a browser uses its
// current IP address, because other computers in a school usually cannot resolve its host name.
func (o *Options) ownHost(hostname string) (string, error) {
	if !o.isPC() {
		return hostname, nil
	}
	addr, err := o.Chosen.Advertise(":0")
	if err != nil {
		return "", err
	}
	host, _, err := net.SplitHostPort(addr)
	return host, err
}

// founding returns the school that the setup has asked for, or nil.
func (o *Options) founding() *choices.Founding {
	if o.Chosen == nil {
		return nil
	}
	return o.Chosen.Founding
}

// joinedByToken reports whether the setup or hadir join has added this node to a school.
func (o *Options) joinedByToken() bool { return o.Chosen != nil && len(o.Chosen.Join) > 0 }

// listen opens the node's HTTP port, or takes it over from the setup.
func (n *running) listen() (net.Listener, error) {
	if n.setup.Listener != nil {
		return n.setup.Listener, nil
	}
	return n.open(n.HTTPAddr)
}

// completeFounding waits until the school that the setup has requested exists, and then removes the request from the
// stored choices. It runs before the node handles any request. A node that later loses real data therefore never
// creates an empty school in its place.
func (n *running) completeFounding(ctx context.Context) error {
	if n.founding() == nil {
		return nil
	}
	waiting, cancel := context.WithTimeout(ctx, foundingTime*time.Duration(max(1, n.RaftMultiplier)))
	defer cancel()
	for {
		_, err := n.node.Read(waiting, cluster.Read{}, func(tx *store.ReadTx) error {
			if !founded(tx) {
				return errNotFounded
			}
			return nil
		})
		if err == nil {
			break
		}
		select {
		case <-time.After(foundingPoll):
		case <-waiting.Done():
			return fmt.Errorf("cannot create the school: %w: fix the error in the log, and start again", err)
		}
	}
	if err := n.restoreFounding(ctx); err != nil {
		return err
	}
	n.Chosen.Founding = nil
	return choices.Save(n.DataDir, *n.Chosen)
}

// welcome adds the last page of the setup to the handler of a node that was set up.
func (n *running) welcome(node http.Handler) (http.Handler, error) {
	if n.Chosen == nil {
		return node, nil
	}
	return setup.Welcome{
		Node: node, Secure: n.tls != nil, Joined: n.joinedByToken(), First: n.setup.First, Log: n.log,
		Restored: n.restored, Proxies: n.setupProxies(),
	}.Handler()
}
