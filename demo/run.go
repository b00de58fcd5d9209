package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hadir-school/hadir/demo/balancer"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/ui"
)

// Config is what Run needs. Fields without "optional" are required.
type Config struct {
	Nodes   int       // number of nodes to start with
	Port    int       // the load balancer's port; node i of the initial nodes listens on Port + i
	Dir     string    // optional: the default is a temporary directory that is removed at the end
	Info    string    // optional: path of a file that receives an [Info] as JSON
	History int       // optional: days of check-ins in a new school
	Morning bool      // start the simulated check-ins of a school morning at once
	Serve   []string  // more flags for each node
	Program string    // the hadir binary
	Env     []string  // environment of the nodes
	Out     io.Writer // must be safe for concurrent use
	Log     *slog.Logger
	// Full adds an export to SQLite. It also starts Redis if that is installed, unless HasRedis is set. Optional.
	Full     bool
	HasRedis bool // optional: Serve or Env names a Redis
	// Exports are the URLs of databases to export to, which may contain passwords. If Exports or Full is set, the demo
	// passes its own --export-url-file, which overrides that setting in Serve or Env. Optional.
	Exports []string
	// Audience lets phones in the local network check in. The optional AudienceAddr replaces the address of their
	// listener.
	Audience     bool
	AudienceAddr string
	// BuildUI builds the JavaScript before the nodes start, if the binary lacks it. Optional.
	BuildUI bool
	// Ready is called when all nodes are ready. Optional.
	Ready func()
	// Abort, when closed, kills the nodes that are still shutting down. Optional.
	Abort <-chan struct{}
}

const (
	readyTimeout = 2 * time.Minute // a busy machine stores and exports the sample history slowly
	readyEvery   = 50 * time.Millisecond
	stopTimeout  = 5 * time.Second
	headerLimit  = 10 * time.Second // bounds the reading of an HTTP request
)

// peopleFile is the name of the file from which the nodes read the sample school.
const peopleFile = "people.json"

// supervisor starts and stops the parts of a demo.
type supervisor struct {
	cfg      Config
	layout   *layout // ports and directories of the nodes
	school   *sample.School
	temp     bool               // the directory is temporary, and is removed at the end
	set      *proc.Set          // the node processes
	balancer *balancer.Balancer // the load balancer
	control  *control           // kills, freezes and starts nodes on request
	access   *InfoControl       // URL and token of control
	morning  *Morning           // sends simulated check-ins
	roster   *roster            // adds and removes nodes
	servers  httpServers
	client   *http.Client

	audience    *audience  // serves the phones of the people in the room; nil if that is off
	services    services   // SQL exports and Redis
	startFailed chan error // receives an error if a node ends before all nodes are ready

	mu       sync.Mutex
	started  bool // all nodes have been ready
	stopping bool
	crashed  []string // descriptions of nodes that ended by themselves after started
	logs     []*os.File
}

// Run runs a demo until ctx ends. No process is left when it returns.
func Run(ctx context.Context, cfg Config) (err error) {
	if !proc.Supported {
		return errors.New("the demo does not run on Windows: use Linux or macOS, or try a school with hadir open")
	}
	s := &supervisor{cfg: cfg, startFailed: make(chan error, 1), client: &http.Client{Timeout: tryTimeout}}
	defer func() { err = errors.Join(err, s.close()) }()
	// Bind the port before anything is written: it may be taken.
	l, err := net.Listen("tcp", loopback(cfg.Port))
	if errors.Is(err, errno.AddrInUse) {
		return fmt.Errorf("port %d is taken: stop the program that uses it, or give another --port", cfg.Port)
	} else if err != nil {
		return err
	}
	if err := s.prepare(); err != nil {
		return errors.Join(err, l.Close())
	}
	s.buildUI(ctx)
	if ctx.Err() != nil {
		return l.Close() // stopped during the build
	}
	if err := s.serve(l); err != nil {
		return errors.Join(err, l.Close())
	}

	// Start the processes, and wait until every node is ready.
	started := time.Now()
	if err := s.startServices(ctx); err != nil {
		return err
	}
	if err := s.startNodes(); err != nil {
		return err
	}
	if err := s.awaitNodes(ctx); err != nil {
		if ctx.Err() != nil {
			return nil // stopped during the start
		}
		return err
	}

	// Set today's school hours, and announce the demo.
	s.mu.Lock()
	s.started = true
	s.mu.Unlock()
	s.roster.open()
	s.morning.BeginDay(ctx)
	if err := s.writeInfo(); err != nil {
		return fmt.Errorf("--info: %w", err)
	}
	s.describe(ctx, time.Since(started))
	if cfg.Ready != nil {
		cfg.Ready()
	}
	if cfg.Morning {
		if err := s.morning.Start(); err != nil {
			return err
		}
		fmt.Fprintln(cfg.Out, "School morning started.")
	}
	<-ctx.Done()
	return nil
}

// buildUI builds the JavaScript if that is missing. The demo also works without it, so a failure is only printed.
func (s *supervisor) buildUI(ctx context.Context) {
	if !s.cfg.BuildUI || ui.HasScripts() {
		return
	}
	if err := ui.BuildScripts(ctx, s.cfg.Out); err != nil && ctx.Err() == nil {
		fmt.Fprintf(s.cfg.Out, "%v\nThe demo starts without JavaScript.\n", err)
	}
}

// prepare creates the directory and its files, and checks the ports.
func (s *supervisor) prepare() error {
	dir := s.cfg.Dir
	var err error
	if dir == "" {
		s.temp = true
		dir, err = os.MkdirTemp("", "hadir-demo-")
	} else if dir, err = filepath.Abs(dir); err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return fmt.Errorf("cannot create the directory for the demo: %w", err)
	}
	s.layout = &layout{dir: dir} // close needs the directory
	if s.cfg.Info != "" {
		// A script that waits for the file must not find an earlier demo's file.
		if err := os.Remove(s.cfg.Info); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("--info: %w", err)
		}
	}

	// Write the ports of the nodes, and the sample school that the nodes load.
	l, err := loadLayout(dir, s.cfg.Nodes, s.cfg.Port)
	if err != nil {
		return err
	}
	s.layout = l
	if s.school, err = sample.New(s.cfg.History); err != nil {
		return err
	}
	s.school.GatewayURL = s.url() + gatewayPath
	for _, n := range serving(l.info()) {
		s.school.Nodes = append(s.school.Nodes, n.ID)
	}
	if err := writeFile(filepath.Join(dir, layoutFile), l); err != nil {
		return err
	}
	return writeFile(s.peopleFile(), s.school)
}

func (s *supervisor) peopleFile() string { return filepath.Join(s.layout.dir, peopleFile) }

func (s *supervisor) info() Info {
	info := Info{URL: s.url(), Nodes: s.layout.info(), Control: s.access, Audience: s.audience.link()}
	pids := map[string]int{}
	if s.set != nil {
		for _, p := range s.set.List() {
			pids[p.Name] = p.PID
		}
	}
	for i, n := range info.Nodes {
		info.Nodes[i].PID = pids[n.ID]
	}
	for _, u := range s.school.Users {
		info.Accounts = append(info.Accounts, InfoAccount{u.Email, u.Account().Password, u.Role})
	}
	return info
}

func (s *supervisor) writeInfo() error {
	if s.cfg.Info == "" {
		return nil
	}
	s.mu.Lock() // one writer at a time, so that the newest pids are written last
	defer s.mu.Unlock()
	return writeFile(s.cfg.Info, s.info())
}

// updateInfo rewrites the info file after a change of the nodes.
func (s *supervisor) updateInfo() {
	if err := s.writeInfo(); err != nil {
		s.cfg.Log.Warn("cannot write info file", "error", err)
	}
}

// close stops everything that was started.
func (s *supervisor) close() error {
	s.mu.Lock()
	s.stopping = true
	s.mu.Unlock()

	// First stop the parts that use or start nodes. After a failed start, any part may be nil.
	if s.roster != nil {
		s.roster.close()
	}
	if s.morning != nil {
		s.morning.Close()
	}
	if s.control != nil {
		s.control.close()
	}

	// The processes get stopTimeout to shut down, unless Abort cuts that short.
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	go func() {
		select {
		case <-s.cfg.Abort:
			cancel()
		case <-ctx.Done():
		}
	}()
	if s.set != nil {
		fmt.Fprintln(s.cfg.Out, "stopping the nodes")
		s.set.Close(ctx)
	}
	errs := []error{s.services.close(ctx), s.servers.close()}
	if s.balancer != nil {
		s.balancer.Close()
	}
	s.audience.close()
	s.client.CloseIdleConnections()
	for _, f := range s.logs {
		errs = append(errs, f.Close())
	}
	if s.temp && s.layout != nil {
		errs = append(errs, os.RemoveAll(s.layout.dir))
	}
	return errors.Join(errs...)
}
