package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"runtime"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/copies"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/metrics"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/rest"
	"github.com/hadir-school/hadir/httpapi/selfcheck"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/httpapi/zkteco"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/gates"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/register/untaken"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/site/servers"
	"github.com/hadir-school/hadir/store"
)

// This file assembles a node's HTTP interface. New creates the services of the school packages, and connects them to
// the JSON API, the web pages and the WebSocket stream.

// Node is a node of the cluster; *cluster.Node implements it.
type Node interface {
	access.Node
	admin.Members
	machines.Peers
	servers.Node
	servers.Finder
	admin.Timekeeper
	Places() []attendance.Place
}

// Config contains the dependencies and settings of an [API]. A field is required unless it is marked as optional.
type Config struct {
	Node  Node
	Clock clock.Clock
	// Rand is a cryptographic source that may be read concurrently.
	Rand io.Reader
	Log  *slog.Logger
	// Metrics must be the value that the node got as cluster.Config.Observe. Optional.
	Metrics *metrics.Metrics
	// MetricsAllow lists the networks that may read the metrics and the health status without a token. Optional.
	MetricsAllow []netip.Prefix
	// TrustedProxies are the networks whose X-Forwarded headers count. Optional.
	TrustedProxies []netip.Prefix
	// Journal records refused requests. Optional.
	Journal  *journal.Journal
	Queue    checkin.Queue // decides check-ins, or queues them until the cluster can
	Backlog  admin.Backlog // reports the queues and failed work of all nodes
	Jobs     admin.Jobs
	Webhooks admin.Webhooks
	Exports  copies.Exporter
	Archive  admin.Archive // creates and restores backups
	Backups  *backups.Backups
	Watcher  live.Watcher // reports commits, and shares state between nodes
	// Incomplete returns why check-ins may be missing from this node's data; see incomplete.Monitor.Reasons.
	Incomplete func() incomplete.Reasons
	// Shifted returns the days that may change once the times from a wrong clock are corrected; see
	// incomplete.TimeCorrectionMonitor. Optional.
	Shifted func() incomplete.Shifted
	// BackupKey encrypts backups.
	BackupKey []byte
	// ItemKeys encrypt secret settings in the replicated state, such as the token of the message gateway. The
	// keys of failover tokens derive from them.
	ItemKeys items.Keys
	// Address provides the school's domain and its TLS certificates. Optional: without it, the node serves plain HTTP.
	Address domain.Service
	// Hosting is set if an operator runs the school's server on a machine that several schools share. Optional.
	Hosting hosting.Hosting
	// SourceDate is the date of the binary's source code. Optional: without it, the binary's age is unknown.
	SourceDate time.Time
	// Outside reports the state of the listener for requests from the internet; see ServeOutside. Optional.
	Outside home.ListenerFunc
	// SelfCheck requests the school's own public address. Optional: selfcheck.NewClient.
	SelfCheck *http.Client
	// StreamLimits are optional.
	StreamLimits stream.Limits
	// Exported returns the kinds of the export targets that have received the event seq. It must not block. Optional:
	// there are no targets.
	Exported func(seq uint64) []string
	// Cache shares files of records between nodes. Optional.
	Cache rest.Cache
	// Spool holds the temporary files of large workbooks. Optional: without it, workbooks are built in memory.
	Spool *sheet.Spool
	// Demo and Accounts enable the routes of a demo. Optional.
	Demo     admin.Demo
	Accounts []admin.Account
	// Budget bounds the wait for a decision or a fresh read. Optional: 2.5 s.
	Budget time.Duration
	// BodyTimeout bounds the time in which a body must arrive. Optional: 10 s.
	BodyTimeout time.Duration
	// DevicesFile stores the time of each device's last request. Optional: without it, the times are only in memory.
	DevicesFile string
	// CertificatesFile stores which devices lack the certificate. Optional: without it, that is only in memory.
	CertificatesFile string
	// Hashers is the number of passwords that are hashed at a time. Optional: one per core.
	Hashers int
	// BeginWork is called at the start of each job, and of each request except a check-in. The function that it returns
	// is called at the end. The node uses them to keep long work from delaying check-ins. Optional.
	BeginWork func() (end func())
	// PasswordCost is the hashing cost for new passwords. Optional: password.DefaultCost.
	PasswordCost password.Cost
	// ExtraRoutes are appended to the route table. The same access checks apply to them. Optional.
	ExtraRoutes []auth.Route
	// Trace is called with each request after its handler has returned, unless the response was aborted. It runs on
	// the goroutine of the request, and must neither keep the request nor write to its response. Optional.
	Trace func(*auth.Request)
}

const (
	defaultBudget      = 2500 * time.Millisecond
	defaultBodyTimeout = 10 * time.Second
)

// complete checks required fields and sets defaults.
func (c *Config) complete() error {
	for name, value := range map[string]any{
		"Node": c.Node, "Clock": c.Clock, "Rand": c.Rand, "Queue": c.Queue, "Backlog": c.Backlog, "Jobs": c.Jobs,
		"Webhooks": c.Webhooks,
		"Exports":  c.Exports, "Archive": c.Archive, "Watcher": c.Watcher,
	} {
		if value == nil {
			return fmt.Errorf("httpapi: Config.%s is required", name)
		}
	}
	if c.Log == nil || len(c.BackupKey) == 0 || c.Incomplete == nil {
		return errors.New("httpapi: Config.Log, Config.BackupKey and Config.Incomplete are required")
	}
	if c.Backups == nil || len(c.ItemKeys) == 0 {
		return errors.New("httpapi: Config.Backups and Config.ItemKeys are required")
	}
	c.Budget = cmp.Or(c.Budget, defaultBudget)
	c.BodyTimeout = cmp.Or(c.BodyTimeout, defaultBodyTimeout)
	c.Hashers = cmp.Or(c.Hashers, runtime.GOMAXPROCS(0))
	c.PasswordCost = cmp.Or(c.PasswordCost, password.DefaultCost)
	c.SelfCheck = cmp.Or(c.SelfCheck, selfcheck.NewClient())
	c.Spool = cmp.Or(c.Spool, new(sheet.Spool))
	if c.BeginWork == nil {
		c.BeginWork = func() func() { return func() {} }
	}
	if c.Metrics == nil {
		c.Metrics = metrics.New("")
	}
	return nil
}

// API serves the HTTP interface of a node.
type API struct {
	Config
	web      web.Config
	auth     *auth.Authenticator
	activity *activity.Log
	devices  *activity.Devices
	gates    *gates.Watcher
	live     *live.Live
	importer *roster.Importer
	machines *machines.Machines
	notices  *notices.Sender
	home     *home.Checker // checks that the school's public address works
	rest     *rest.API
	pages    *pages.Site
	origin   *http.CrossOriginProtection
	share    *auth.Share // limits the rate of requests from the internet
	turns    *auth.Turns // limits the CPU cores that those requests use
	router   router
	// machineRouter serves the listener for attendance machines, such as fingerprint readers.
	machineRouter router
}

// New starts the API of a node. End it with Close.
func New(c Config) (*API, error) {
	if err := c.complete(); err != nil {
		return nil, err
	}
	c.Metrics.Watch(c.Node)
	c.Metrics.WatchExports(c.Exports)
	// Create the services that the handlers share.
	node := access.Cluster{Node: c.Node, Clock: c.Clock, Rand: c.Rand, Budget: c.Budget, Incomplete: c.Incomplete}
	node.Shifted, node.Hosting = c.Shifted, c.Hosting
	a := &API{
		Config: c, origin: http.NewCrossOriginProtection(), activity: activity.New(c.Node, c.Log),
		web: web.Config{
			Node: c.Node.Name(), Clock: c.Clock, Rand: c.Rand, Log: c.Log, Proxies: c.TrustedProxies,
			BodyTimeout: c.BodyTimeout,
		},
	}
	a.web.Hosting = c.Hosting
	a.share, a.turns = auth.NewShare(), auth.NewTurns(max(1, runtime.GOMAXPROCS(0)/2), c.Clock)
	a.devices = activity.OpenDevices(c.Node, c.Log, c.DevicesFile, attendance.MillisOf(c.Clock.Now()))
	var err error
	a.auth, err = auth.New(auth.Config{
		Cluster: node, Peers: c.Node, Log: c.Log, SignedIn: c.Metrics.SignedIn, Hashers: c.Hashers,
		Cost: c.PasswordCost, Keys: c.ItemKeys,
	})
	if err != nil {
		return nil, err
	}
	users := &people.People{Cluster: node, Hash: a.auth.Hash}
	importer := &roster.Importer{Cluster: node, Jobs: c.Jobs, Hash: a.auth.Hash, Log: c.Log}
	checkIns := &checkin.Service{
		Queue: c.Queue, Log: c.Log, Places: c.Node.Places, Activity: a.activity, Count: c.Metrics.CheckedIn,
		Devices: a.devices,
	}
	uploads := machines.New(machines.Config{
		Cluster: node, CheckIns: checkIns, Devices: a.devices, Jobs: c.Jobs, Peers: c.Node, Log: c.Log,
	})
	a.importer, a.machines = importer, uploads
	contacts := gates.NewContacts(c.Node, c.Clock, a.devices)
	a.gates = &gates.Watcher{Cluster: node, Contacts: contacts, Log: c.Log}
	a.notices = notices.New(notices.Config{
		Cluster: node, Peers: c.Node, Contacts: contacts, Keys: c.ItemKeys, Log: c.Log,
		ChildPath: auth.ChildPath, KeyPath: auth.KeyPath,
	})
	a.home = &home.Checker{Cluster: node, Keys: c.ItemKeys, Probe: selfcheck.Probe(c.SelfCheck), Log: c.Log}
	day, databases := &register.Day{Cluster: node}, copies.New(c.Exports, c.Node)
	// Create the stream, then the JSON API and the pages, and finally their routers.
	a.live, err = live.New(live.Config{
		Cluster: node, Auth: a.auth, Log: c.Log, Metrics: c.Metrics, Watcher: c.Watcher, Queue: c.Queue,
		Backlog: c.Backlog, Exports: c.Exports, Copies: databases,
		Webhooks: c.Webhooks, Day: day, Limits: c.StreamLimits, Exported: c.Exported,
	})
	if err != nil {
		a.auth.Close()
		return nil, err
	}
	operator := &admin.Operator{
		Cluster: node, Log: c.Log, Members: c.Node, Backlog: c.Backlog, Copies: databases, Archive: c.Archive,
		Webhooks: c.Webhooks, Demo: c.Demo, QueueChanged: a.live.WakeQueue,
	}
	rolls, pastCodes := new(register.Rolls), new(past.Index)
	photoUploads := photos.NewUploads(c.Clock)
	a.rest = rest.New(rest.Config{
		Cluster: node, Log: c.Log, Auth: a.auth, People: users, CheckIns: checkIns, Day: day, Operator: operator,
		Live: a.live, Journal: c.Journal,
		Metrics: c.Metrics, Jobs: c.Jobs, Runner: a, Cache: c.Cache, Accounts: c.Accounts, Importer: importer,
		BackupKey: c.BackupKey, MetricsAllow: c.MetricsAllow, Language: pages.Language, Machines: uploads,
		ItemKeys: c.ItemKeys, Notices: a.notices, Rolls: rolls, Past: pastCodes, Photos: photoUploads, Spool: c.Spool,
		LinkAddress: func(r *auth.Request, way home.Settings, link attendance.Link) string {
			return family.LinkAddress(r, c.Address.Served(), way, link)
		},
	})
	a.pages, err = pages.New(pages.Config{
		Address: c.Address, Outside: c.Outside, Home: a.home, ItemKeys: c.ItemKeys, Notices: a.notices,
		Cluster: node, Log: c.Log, Auth: a.auth, People: users, CheckIns: checkIns, Operator: operator,
		Live: a.live, Journal: journal.NewReader(c.Journal, c.Node),
		Accounts: c.Accounts, Importer: importer, Machines: uploads,
		Servers: servers.NewTokens(node, c.Node), Finder: c.Node,
		Backups: c.Backups, Jobs: c.Jobs, Photos: photoUploads, Spool: c.Spool,
		Devices: a.devices, Certificates: activity.OpenCertificates(c.Node, c.Log, c.CertificatesFile),
		Health: &health.Checker{
			Cluster: node, Queue: c.Queue, Backups: c.Backups, Address: c.Address, Devices: a.devices,
			Jobs: c.Jobs, Copies: databases, Outside: c.Outside, SourceDate: c.SourceDate, Machines: uploads,
			Webhooks: c.Webhooks,
		},
		HealthAllow: c.MetricsAllow, Timekeeper: c.Node,
		Rolls: rolls, Suspects: new(register.Suspects), Requests: new(facts.Requests),
		Untaken: new(untaken.Index), Past: pastCodes, Feed: new(register.Feed),
		IsPage: func(path string) bool { return a.router.isPage(path) },
	})
	if err != nil {
		a.Close(context.Background())
		return nil, err
	}
	a.router = newRouter(a.Routes())
	if !c.Hosting.IsOn() || c.Hosting.HasMachines {
		a.machineRouter = newRouter(zkteco.Handlers{Machines: uploads, Devices: a.devices}.Routes())
	}
	return a, nil
}

// Routes returns the route table: the JSON API, the pages, the check of the public address and Config.ExtraRoutes. For
// a hosted school, it omits the routes about the servers, which are the operator's concern.
func (a *API) Routes() []auth.Route {
	table := slices.Concat(a.rest.Routes(), a.pages.Routes(), auth.AboutMachine(selfcheck.Routes(a.home)))
	table = append(table, a.ExtraRoutes...)
	return slices.DeleteFunc(table, func(r auth.Route) bool { return r.OfMachine && a.Hosting.IsOn() })
}

// CacheView counts this node's lookups in the cache of downloads.
func (a *API) CacheView() queue.CacheView { return a.rest.CacheView() }

// Close ends the stream: clients are told to connect to another node (WebSocket close code 4001). It waits until they
// are gone or ctx ends. Queued sign-ins and sign-outs are dropped. Other requests are still served. It may be called
// again.
func (a *API) Close(ctx context.Context) {
	a.live.Close(ctx)
	a.auth.Close()
	a.devices.Close()
}

// Notices returns the sender of messages to guardians. The owner of the API runs it.
func (a *API) Notices() *notices.Sender { return a.notices }

// Gates returns the watcher of the gates' outages, which the caller runs.
func (a *API) Gates() *gates.Watcher { return a.gates }

// Home returns the checker of the public address. The owner of the API runs it.
func (a *API) Home() *home.Checker { return a.home }

// Hub returns the hub of the stream, which tracks this node's connections and their subscriptions. Close closes it.
func (a *API) Hub() *stream.Hub { return a.live.Hub() }

// QueueChanged reports a changed entry of this node's queue to the stream. It does not block.
func (a *API) QueueChanged(e store.OutboxEntry) { a.live.QueueChanged(e) }
