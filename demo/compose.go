package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/deploy"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/node/sample"
)

// In the Compose demo, Docker Compose runs three nodes, nginx and MySQL. This file implements one more container, the
// demo service. It writes the sample school for the nodes, watches them, and runs the "morning": a simulation that
// sends check-ins while the presenter kills nodes.
//
// The "control" is the HTTP handler at which a node requests such a kill. It passes the request to the optional
// "buttons" service, the only container with access to the container engine. The "audience" are the people in the room,
// who may check in from their own phones.

// These names and ports match docker-compose.yml.
const (
	httpPort     = ":8080" // the HTTP port of every service that runs hadir
	controlPort  = ":8081"
	audiencePort = ":8082"

	nginxURL    = "http://nginx:8088"
	demoURL     = "http://demo" + httpPort
	buttonsAddr = "buttons" + httpPort
	mysqlAddr   = "mysql:3306"

	clusterKeyFile = "cluster.key"
	nginxFolder    = "nginx"
)

// mysqlWait is how long the banner waits for MySQL, so that a query right after the banner finds the database.
const mysqlWait = 30 * time.Second

var composeNodes = []string{"node-1", "node-2", "node-3"}

// ComposeConfig is what RunCompose needs.
type ComposeConfig struct {
	Dir     string    // receives the files that the nodes and nginx read
	URL     string    // the address at which a browser reaches nginx
	History int       // days of check-ins in a new school
	Token   string    // bearer token of the control and of the buttons service
	Out     io.Writer // must be safe for concurrent use
	Log     *slog.Logger
	// Audience is the host and port at which the container engine publishes the audience's listener. If it is empty,
	// the demo has no audience.
	Audience string
}

// composeDemo is the state of RunCompose.
type composeDemo struct {
	cfg     ComposeConfig
	client  *http.Client
	nodes   *containers
	morning *Morning
	control *control
	servers httpServers

	audience *audience // nil if the demo has no audience
}

// RunCompose runs the demo service of the Compose demo until ctx ends. It writes the files for the nodes and
// nginx before it listens, because Compose starts them when this service is healthy.
func RunCompose(ctx context.Context, cfg ComposeConfig) (err error) {
	school, err := writeNodeFiles(cfg.Dir, cfg.History)
	if err != nil {
		return fmt.Errorf("cannot write the files for the nodes: %w", err)
	}
	if err := writeNginxFiles(cfg.Dir); err != nil {
		return fmt.Errorf("cannot write the files for nginx: %w", err)
	}

	d := newComposeDemo(cfg, school)
	defer func() { err = errors.Join(err, d.close()) }()
	if err := d.serve(); err != nil {
		return err
	}

	var wg sync.WaitGroup
	for _, w := range d.watchers(new(net.Dialer).DialContext) {
		wg.Go(func() { w.run(ctx) })
	}
	d.announce(ctx, school)
	wg.Wait()
	return nil
}

// composeInfo describes the nodes, whose files are in dir.
func composeInfo(dir string) (nodes []InfoNode) {
	for _, name := range composeNodes {
		faults := filepath.Join(dir, name+faultsSuffix)
		nodes = append(nodes, InfoNode{ID: name, State: Serving, URL: "http://" + name + httpPort, Faults: faults})
	}
	return nodes
}

// writeNodeFiles writes the sample school, clears injected faults, and writes a cluster key if that is missing.
func writeNodeFiles(dir string, history int) (*sample.School, error) {
	school, err := sample.New(history)
	if err != nil {
		return nil, err
	}
	school.GatewayURL = demoURL + gatewayPath
	school.Nodes = composeNodes
	if err := writeFile(filepath.Join(dir, peopleFile), school); err != nil {
		return nil, err
	}
	if err := clearFaults(composeInfo(dir)); err != nil {
		return nil, err
	}

	path := filepath.Join(dir, clusterKeyFile)
	// An existing key is kept. In that case, err is nil.
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return school, err
	}
	key, err := transport.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	return school, fsync.WriteFile(path, fmt.Appendln(nil, key))
}

// writeNginxFiles replaces the configuration of nginx with the copy that is embedded in the binary. Mounting it from
// the Git checkout could fail, because the user nginx may be unable to read it: for example, under umask 077 or
// SELinux.
func writeNginxFiles(dir string) error {
	dir = filepath.Join(dir, nginxFolder)
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return os.CopyFS(dir, deploy.DemoNginx)
}

func newComposeDemo(cfg ComposeConfig, school *sample.School) *composeDemo {
	buttons := &Parent{url: "http://" + buttonsAddr, token: cfg.Token, http: &http.Client{Timeout: buttonTimeout}}
	d := &composeDemo{cfg: cfg, client: &http.Client{Timeout: tryTimeout}, nodes: newContainers(composeNodes, buttons)}

	if cfg.Audience != "" {
		d.audience = newAudience(cfg.Audience, nginxURL, school, cfg.Log)
	}

	d.morning = NewMorning(MorningConfig{
		Balancer: nginxURL, Nodes: d.info, Accounts: school.Accounts, Log: cfg.Log,
		Done:    func(r Report) { fmt.Fprintln(cfg.Out, "School morning:", r) },
		Compose: d.nodes.report, SetAside: d.audience.setAside(),
	})

	d.control = newControl(d.nodes, d.morning, nil, cfg.Token, cfg.Log)
	d.control.canAct = d.nodes.canAct
	return d
}

func (d *composeDemo) info() []InfoNode { return composeInfo(d.cfg.Dir) }

// serve starts the HTTP servers: the control for the nodes, the demo's own routes for nginx, and the audience's routes
// if there is an audience.
func (d *composeDemo) serve() error {
	site, err := newSite(d.cfg.Log)
	if err != nil {
		return err
	}
	outage := &outagePage{
		site: site, control: d.control, admins: newAdmins(nginxURL, d.client), log: d.cfg.Log,
		repairs: d.nodes.repairAll,
	}

	// A cut is a simulated network partition of one node.
	cuts := &cuts{nodes: d.info, client: d.client, control: d.control, morning: d.morning}

	// nginx also passes on the requests of browsers that no node has responded to.
	health := healthRoutes()
	others := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !outage.fallback(w, r) {
			health.ServeHTTP(w, r)
		}
	})

	audience := audienceReporter{audience: d.audience, command: composeAudienceCommand}
	handlers := map[string]http.Handler{
		controlPort: d.control,
		httpPort:    routes(others, d.morning, cuts, fixedSize{}, audience, outage),
	}
	if d.audience != nil {
		handlers[audiencePort] = audienceRoutes{d.audience, site}
	}
	for addr, handler := range handlers {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			return err
		}
		d.servers.start(l, handler, d.cfg.Log)
	}
	return nil
}

// healthRoutes returns a mux that responds to the health check of a container.
func healthRoutes() *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	return mux
}

// watchers returns a watcher for the buttons service, and one for each node.
func (d *composeDemo) watchers(dial dialFunc) []watcher {
	all := []watcher{{addr: buttonsAddr, dial: dial, report: func(state proc.State, _ time.Time) {
		d.nodes.hasButtons.Store(state == proc.Running)
	}}}
	for i, name := range composeNodes {
		all = append(all, watcher{addr: name + httpPort, dial: dial, report: func(state proc.State, since time.Time) {
			if e, changed := d.nodes.observe(i, state, since); changed {
				d.morning.NodeChanged(e)
			}
		}})
	}
	return all
}

// composeBanner is a format string. Its arguments are the URL, the other links, the accounts and a first API call. The
// command that deletes data names the Compose project, so that it also removes the buttons service, and no setting in
// the environment can direct it at an installation.
const composeBanner = `
================================================================================
  The hadir demo is ready. Open %s

%s
%s
%s
  docker compose kill node-1            kills a server
  docker compose start node-1           starts it again
  docker compose up -d buttons          adds buttons for both to the page
  docker compose -p hadir-demo down -v  removes the demo and its data
================================================================================
`

// announce waits for the nodes and nginx, and meanwhile logs what is missing. It then sets today's school hours so that
// a check-in now is on time, and prints the URL and the accounts.
func (d *composeDemo) announce(ctx context.Context, school *sample.School) {
	fmt.Fprintln(d.cfg.Out, "The hadir demo is starting at", d.cfg.URL)
	for {
		err := d.awaitReady(ctx)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			break
		}
		d.cfg.Log.Warn("demo is not ready yet: see docker compose ps", "error", err)
	}
	d.morning.BeginDay(ctx)

	err := awaitMySQL(ctx)
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		d.cfg.Log.Warn("demo continues without MySQL: see docker compose logs mysql", "error", err)
	}

	links := fmt.Sprintln("  Messages to parents appear at", d.cfg.URL+gatewayPath)
	if link := d.audience.link(); link != "" {
		links += fmt.Sprintln("  The audience joins at", link, "(QR code on the Replicas tab)")
	}
	fmt.Fprintf(d.cfg.Out, composeBanner, d.cfg.URL, links, describeAccounts(school),
		describeFirstCall(d.cfg.URL, school))
}

// awaitReady waits until each node is ready behind nginx, for readyTimeout at most.
func (d *composeDemo) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	for _, name := range composeNodes {
		node := api.Client{HTTP: d.client, Base: nginxURL + "/n/" + name}
		if err := api.Await(ctx, func() error { return node.Ready(ctx) }); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// awaitMySQL waits until MySQL accepts connections, for mysqlWait at most.
func awaitMySQL(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, mysqlWait)
	defer cancel()
	return api.Await(ctx, func() error {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", mysqlAddr)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

func (d *composeDemo) close() error {
	d.morning.Close()
	d.control.close()
	d.audience.close()
	d.client.CloseIdleConnections()
	return d.servers.close()
}
