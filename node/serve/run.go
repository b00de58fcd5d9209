package serve

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/certs/acme"
	"github.com/hadir-school/hadir/node/certs/https"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/queue/mirror"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/redis/cache"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// Process contains what a node needs from the operating system process that runs it.
type Process struct {
	Version string
	// SourceDate is the date of the binary's source; zero if it is unknown.
	SourceDate time.Time
	Stderr     io.Writer
	// Terminal gets the link to the setup; nil if the output is the log of a service.
	Terminal io.Writer
	// Signals receives the signals to shut down. The second one ends the process at once.
	// SIGHUP only reloads the certificate.
	Signals <-chan os.Signal
	// Exit ends the process.
	Exit func(code int)
	// Guard limits the hosts that the node contacts for its certificate.
	Guard acme.Guard
	// Demo controls the processes of a demo; nil without a demo.
	Demo admin.Demo
	// Faults is the file with the faults.State of a demo node; "" without faults.
	Faults string
	// MayAddProcessors allows the node to raise GOMAXPROCS during long work, and to reset it to the default afterwards.
	MayAddProcessors bool
}

const (
	// shutdownTime bounds a whole shutdown. Within it, drainTime bounds the current requests,
	// journalTime the last write of the journal, and exportTime the current batch of exports.
	shutdownTime = 3 * time.Second
	drainTime    = 1500 * time.Millisecond
	journalTime  = 300 * time.Millisecond
	exportTime   = 500 * time.Millisecond
)

// errSlowShutdown means that the process ends without a complete shutdown.
var errSlowShutdown = errors.New("shutdown was not complete after three seconds: the files are safe, and the next start recovers")

// Run runs a node until a signal stops it.
func Run(ctx context.Context, o Options, proc Process) error {
	hostname, err := os.Hostname()
	if err != nil {
		return fmt.Errorf("cannot read the host name: %w", err)
	}
	p, err := o.prepare(ctx, proc, hostname)
	if errors.Is(err, errStopped) {
		return nil
	} else if err != nil {
		return o.adviseOperator(err)
	}
	log, err := logs.New(proc.Stderr, o.LogFormat, o.LogLevel)
	if err != nil {
		return &UsageError{err.Error()}
	}
	log = log.With("node", p.NodeID)
	logLibrariesTo(log)
	n := &running{settings: p, proc: proc, log: log, failed: make(chan error, 2), stopping: make(chan struct{})}
	// The first signal starts the shutdown, and the second ends the process.
	signalled := make(chan struct{})
	go func() {
		if _, ok := n.awaitStopSignal(); !ok {
			return
		}
		close(signalled)
		if s, ok := n.awaitStopSignal(); ok {
			fmt.Fprintf(proc.Stderr, "hadir: stopped at once by a second signal (%s)\n", s)
			proc.Exit(1)
		}
	}()
	if err := n.start(ctx); err != nil {
		n.abandon()
		return o.adviseOperator(err)
	}
	select {
	case <-signalled:
		return n.shutdown()
	case err := <-n.failed:
		return errors.Join(err, n.shutdown())
	}
}

// running is a running node.
type running struct {
	*settings
	proc Process
	log  *slog.Logger

	machine faults.Clock     // the machine's clock, with any faults that a demo injects
	clock   *siteclock.Clock // the time that the cluster agrees on; nil before the node has started

	restored setup.Restored // zero unless this process has restored a backup that the setup received

	listener    net.Listener
	debug       *http.Server
	node        *cluster.Node
	items       *items.System                     // named values in the replicated state, such as settings
	journal     *journal.Journal                  // this node's record of refused requests
	queue       *queue.Queue                      // check-ins that wait for the cluster's decision
	redis       *redis.Client                     // nil without Redis, as are mirror and cache
	mirror      *mirror.Mirror                    // second copies of the queued check-ins
	backlog     *backlog.Backlog                  // lists the cluster's waiting and failed work
	incomplete  *incomplete.Monitor               // reports whether check-ins may be missing
	corrections *incomplete.TimeCorrectionMonitor // tracks the days with a pending time correction
	jobs        *jobs.Jobs
	keeper      *backup.Keeper // makes the backups
	webhooks    *webhook.Hooks
	cache       *cache.Cache // nil without Redis
	exporter    *export.Exporter
	api         *httpapi.API
	certs       *https.Manager // nil unless the node makes its own certificates
	server      *http.Server
	starting    *setup.Starting // the handler of server
	machines    *http.Server    // for attendance machines; nil without --machine-addr
	refused     refusedMachines // attendance machines that called from a wrong address
	outside     *outside        // the listener for access from home
	draining    atomic.Bool
	failed      chan error    // gets the error of server or machines
	stopping    chan struct{} // closed when the shutdown starts

	stopQueue func() // nil before startQueue
	stopJobs  func() // nil before runJobs
	stopCerts func() // nil unless certs runs
	stopLocal func() // nil unless startLocal has succeeded

	// Same as queue and api, for goroutines that start before them.
	sharedQueue atomic.Pointer[queue.Queue]
	sharedAPI   atomic.Pointer[httpapi.API]
}

// awaitStopSignal handles SIGHUP until another signal arrives. It reports false if the channel is closed.
func (n *running) awaitStopSignal() (os.Signal, bool) {
	for s := range n.proc.Signals {
		if s != syscall.SIGHUP {
			return s, true
		}
		n.reloadCertificate()
	}
	return nil, false
}

// start starts the node's components in the order that the package comment describes.
func (n *running) start(ctx context.Context) error {
	n.followFaults(ctx)
	itemKeys, err := n.keys.ItemKeys()
	if err != nil {
		return err
	}
	// g supplies the first commands, in case this node creates a new cluster.
	g := &genesis{
		node: n.NodeID, now: n.machine.Now, zone: n.zone, itemKeys: itemKeys,
		email: n.AdminEmail, password: n.password, sample: n.sample, school: n.founding(),
	}
	if err := g.check(); err != nil {
		return err
	}
	// Open the ports. Browsers get a "starting" page from here on.
	if n.listener, err = n.listen(); err != nil {
		return fmt.Errorf("--http-addr %s: %w", n.HTTPAddr, err)
	}
	n.servePages()
	if err := n.startDebug(); err != nil {
		return err
	}
	// Open the data directory, and start Raft.
	at := n.addresses(n.host)
	measure := metrics.New(n.proc.Version)
	n.backUpBeforeUpgrade(ctx)
	halt := newHalt(n.proc.Stderr, n.proc.Exit)
	n.node, err = cluster.Start(ctx, cluster.Config{
		Name: n.NodeID, DataDir: n.DataDir, BoltLog: n.LogStore == "boltdb",
		PeerAddr: n.PeerAddr, PeerAdvertise: at.Peer,
		GossipAddr: n.GossipAddr, GossipAdvertise: at.Gossip,
		HTTPAdvertise: at.HTTP, Join: n.Join, BootstrapExpect: n.BootstrapExpect,
		NonVoter: n.NonVoter, Paired: n.joinedByToken(), MinFree: max(1, uint64(n.MinFreeMiB)<<20),
		Stabilization: n.Stabilization, Snapshots: n.snapshotPolicy(),
		Keys: n.keys, RaftMultiplier: n.RaftMultiplier, Version: n.proc.Version,
		Genesis: g.commands, Founded: founded, Renew: g.renew, Prepare: backups.MarkCopy,
		Clock: n.machine, Synchronized: n.machine.Synchronized, TrustClock: n.TrustClock, MaySleep: n.Demo,
		Rand: rand.Reader, Halt: func(reason error) { halt(n.adviseOperator(reason)) }, Log: n.log, Observe: measure,
		Faults: n.machine.Faults, OnRemoval: n.leave,
	})
	if wrong, ok := errors.AsType[*cluster.ConfigError](err); ok {
		return &UsageError{wrong.Text}
	} else if err != nil {
		return err
	}
	n.clock = n.node.Clock()
	n.items = &items.System{Node: n.node, Clock: n.clock, Rand: rand.Reader, Keys: itemKeys}
	// Create or restore the school that the setup has requested, and then start the services.
	if err := n.completeFounding(ctx); err != nil {
		return err
	}
	n.removeUpload()
	if err := n.startQueue(measure); err != nil {
		return err
	}
	// The node also starts if a database is down.
	n.exporter, err = export.Start(export.Config{
		Cluster: n.node, Clock: n.clock, Log: n.log, Targets: n.targets, Hooks: n.hooks, IsCopy: isRestoredCopy,
	})
	if err != nil {
		return err
	}
	if err := n.startHTTP(measure); err != nil {
		return err
	}
	n.log.Info("node is up", "url", at.HTTP, "data", n.DataDir, "version", n.proc.Version)
	warnOfMissingScripts(n.log)
	go n.followHost()
	if n.Hosted == "" {
		go n.outside.follow(ctx, n.stopping)
	}
	go func() {
		select {
		case <-n.node.Ready():
			n.log.Info("node is a member of the cluster", "leader", n.node.Status().Leader)
			n.warnOfIgnoredFlags(ctx)
		case <-n.stopping:
		}
	}()
	return nil
}

// leave is called when this node is removed from its cluster, and returns how many check-ins remain in its outbox, the
// queue on its disk. It implements cluster.Config.OnRemoval.
func (n *running) leave() store.OutboxDepth {
	if q := n.sharedQueue.Load(); q != nil {
		return q.Leave()
	}
	return store.OutboxDepth{Waiting: 1} // the outbox is not open yet: assume that it is not empty
}

// startHTTP creates the HTTP API, starts the background work that needs it, and replaces the "starting" page with it.
func (n *running) startHTTP(measure *metrics.Metrics) error {
	backupKeys, err := n.keys.BackupKeys()
	if err != nil {
		return err
	}
	n.journal = journal.New(n.node.Own(), n.clock, n.log)
	n.outside = n.newOutside()
	config := httpapi.Config{
		Node: n.node, Clock: n.clock, Rand: rand.Reader, Log: n.log, Metrics: measure, TrustedProxies: n.proxies,
		Journal: n.journal, Queue: n.queue, Backlog: n.backlog, Jobs: n.jobs, Webhooks: n.webhooks,
		Archive: n.node, BackupKey: backupKeys[0], Exports: n.exporter, Watcher: n.node, MetricsAllow: n.scrapers,
		StreamLimits:     stream.Limits{PerPerson: int(n.StreamPerPerson), PerNode: int(n.StreamClients)},
		Incomplete:       n.incomplete.Reasons,
		Shifted:          n.corrections.Shifted,
		ItemKeys:         n.items.Keys,
		SourceDate:       n.proc.SourceDate,
		Hosting:          n.hosting(),
		DevicesFile:      filepath.Join(n.DataDir, "devices.json"),
		CertificatesFile: filepath.Join(n.DataDir, "device-trust.json"),
	}
	if n.Hosted == "" {
		// A school that hadir host runs is on the internet already, and needs no access from home.
		config.Outside = n.outside.update
	}
	if n.proc.MayAddProcessors {
		config.BeginWork = newSpareProcessors(n.clock).beginWork
	}
	if config.Backups, err = n.newBackups(backupKeys, measure); err != nil {
		return err
	}
	if config.Address, err = n.newAddress(); err != nil {
		return err
	}
	if config.Spool, err = n.newSpool(); err != nil {
		return err
	}
	if n.cache != nil {
		config.Cache = n.cache
	}
	if len(n.targets) > 0 {
		config.Exported = n.exporter.Exported
	}
	if n.Demo {
		config.Demo = n.proc.Demo
		if n.proc.Demo == nil {
			n.log.Warn("demo controls do not work: this node was not started by hadir demo")
		} else if n.sample != nil {
			config.Demo = sampleDay{n.proc.Demo, n.sample, n.node}
		}
		if n.sample != nil {
			config.Accounts = n.sample.Accounts
		}
	}
	if n.api, err = httpapi.New(config); err != nil {
		return err
	}
	n.sharedAPI.Store(n.api)
	n.backlog.Messages = n.api.Notices()
	if err := measure.Register(noticeCollector(n.api.Notices())); err != nil {
		return err
	}
	if err := n.startMachines(); err != nil {
		return err
	}
	n.runJobs()
	n.startLocal()
	handler, err := n.welcome(n.redirect(n.unlessDraining(n.reportFaults(n.api))))
	if err != nil {
		return err
	}
	n.starting.End(handler)
	n.keepCertificates()
	return nil
}

// serve runs a server until it is closed. Its failure stops the node.
func (n *running) serve(name string, server *http.Server, l net.Listener) {
	var err error
	if server.TLSConfig != nil {
		err = server.ServeTLS(l, "", "")
	} else {
		err = server.Serve(l)
	}
	if !errors.Is(err, http.ErrServerClosed) {
		n.failed <- fmt.Errorf("%s failed: %w", name, err)
	}
}

// unlessDraining makes /readyz fail as soon as the shutdown starts.
func (n *running) unlessDraining(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n.draining.Load() && strings.HasSuffix(r.URL.Path, "/readyz") {
			http.Error(w, "[-]node is shutting down", http.StatusServiceUnavailable)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// startLocal serves hadir user passwd --local and hadir host. The node also runs without it, such as on a full disk.
func (n *running) startLocal() {
	stop, err := local.Serve(n.DataDir, n.node, n.upkeep())
	if err != nil {
		n.log.Warn("cannot serve the commands of this machine", "error", err)
		return
	}
	n.stopLocal = func() {
		if err := stop(); err != nil {
			n.log.Debug("cannot stop serving the commands of this machine", "error", err)
		}
	}
}

// startDebug serves the profiler at --debug-addr.
func (n *running) startDebug() error {
	if n.DebugAddr == "" {
		return nil
	}
	l, err := net.Listen("tcp", n.DebugAddr)
	if err != nil {
		return fmt.Errorf("--debug-addr %s: %w", n.DebugAddr, err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	n.debug = &http.Server{Handler: mux, ReadHeaderTimeout: drainTime}
	go n.debug.Serve(l) //nolint:errcheck // ends with the node
	n.log.Info("profiler is up", "url", "http://"+l.Addr().String()+"/debug/pprof/")
	return nil
}

// shutdown stops the node in the order that the package comment describes.
func (n *running) shutdown() error {
	started := time.Now()
	n.log.Info("shutting down")
	n.draining.Store(true)
	close(n.stopping)
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTime)
	defer cancel()
	done := make(chan error, 1)
	go func() {
		drain, cancel := context.WithTimeout(ctx, drainTime)
		defer cancel()
		if n.machines != nil {
			n.machines.Close() //nolint:errcheck // a machine repeats its request
		}
		var others sync.WaitGroup
		others.Go(func() { n.api.Close(drain) })
		others.Go(func() { n.outside.stop(drain) })
		if err := n.server.Shutdown(drain); err != nil {
			n.log.Warn("unfinished requests were aborted", "error", err)
			n.server.Close() //nolint:errcheck // the listener is already closed
		}
		others.Wait()
		n.stopExport(ctx)
		n.closeJournal()
		n.stopBackground()
		err := n.node.Shutdown(ctx)
		if n.debug != nil {
			n.debug.Close() //nolint:errcheck // only the profiler uses it
		}
		done <- err
	}()
	select {
	case err := <-done:
		if err == nil {
			n.log.Info("stopped", "took", time.Since(started))
		}
		return err
	case <-ctx.Done():
		return errSlowShutdown
	}
}

// stopBackground stops the jobs, the queue, the certificate manager and the local port, and then closes the connection
// to Redis.
func (n *running) stopBackground() {
	var all sync.WaitGroup // each may wait for a Redis that hangs
	for _, stop := range []func(){n.stopJobs, n.stopQueue, n.stopCerts, n.stopLocal} {
		if stop != nil {
			all.Go(stop)
		}
	}
	all.Wait()
	if n.redis == nil {
		return
	}
	if err := n.redis.Close(); err != nil {
		n.log.Debug("cannot close redis client", "error", err)
	}
}

// closeJournal writes the last entries of the journal. It is bounded, so that a hanging disk does
// not prevent the transfer of leadership.
func (n *running) closeJournal() {
	done := make(chan error, 1)
	go func() { done <- n.journal.Close() }()
	select {
	case err := <-done:
		if err != nil {
			n.log.Warn("cannot write the journal of refused requests: its last second is lost", "error", err)
		}
	case <-time.After(journalTime):
		n.log.Warn("timed out writing the journal of refused requests")
	}
}

// abandon closes what a failed start has opened. This matters in tests, where the process
// continues.
func (n *running) abandon() {
	if n.server != nil {
		n.starting.End(nil)
		n.server.Close() //nolint:errcheck // the first error is reported
	}
	n.stopExport(context.Background())
	n.stopBackground()
	if n.api != nil {
		canceled, cancel := context.WithCancel(context.Background())
		cancel()
		n.api.Close(canceled)
	}
	if n.node != nil {
		n.closeJournal()
		ctx, cancel := context.WithTimeout(context.Background(), shutdownTime)
		defer cancel()
		n.node.Shutdown(ctx) //nolint:errcheck // the first error is reported
	}
	if n.debug != nil {
		n.debug.Close() //nolint:errcheck // as above
	}
	if n.listener != nil {
		n.listener.Close() //nolint:errcheck // as above
	}
}
