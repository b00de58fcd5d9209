package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/demo/front"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/demo/sample"
	"github.com/hadir-school/hadir/internal/errno"
	"github.com/hadir-school/hadir/node/serve"
)

// Config is what Run needs. Fields without "optional" are required.
type Config struct {
	Nodes   int
	Port    int       // of the load balancer; node i listens on Port + i
	Dir     string    // optional: a temporary directory that is removed at the end
	Info    string    // optional: file for scripts
	History int       // optional: days of check-ins in a new school
	Morning bool      // start a morning at once
	Serve   []string  // more flags for each node
	Program string    // the hadir binary
	Env     []string  // environment of the nodes
	Out     io.Writer // for several goroutines at once, like a file
	Log     *slog.Logger
	// Ready is called when all nodes are ready. Optional.
	Ready func()
	// Abort, when closed, kills the nodes that are still shutting down. Optional.
	Abort <-chan struct{}
}

const (
	readyTimeout = 60 * time.Second
	readyEvery   = 50 * time.Millisecond
	stopTimeout  = 5 * time.Second
	headerLimit  = 10 * time.Second
)

// supervisor starts and stops the parts of a demo.
type supervisor struct {
	cfg     Config
	layout  *layout
	school  *sample.School
	temp    bool
	set     *proc.Set
	front   *front.Front
	control *control
	access  *InfoControl // of control
	morning *Morning
	servers []*http.Server
	wg      sync.WaitGroup
	client  *http.Client

	startFailed chan error // receives an error when a node ends before started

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
	if err := s.serve(l); err != nil {
		return errors.Join(err, l.Close())
	}
	started := time.Now()
	if err := s.startNodes(); err != nil {
		return err
	}
	if err := s.awaitNodes(ctx); err != nil {
		if ctx.Err() != nil {
			return nil // stopped during the start
		}
		return err
	}
	s.mu.Lock()
	s.started = true
	s.mu.Unlock()
	if err := s.writeInfo(); err != nil {
		return fmt.Errorf("--info: %w", err)
	}
	s.describe(time.Since(started))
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
		// A script that waits for the file must not find that of an earlier demo.
		if err := os.Remove(s.cfg.Info); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("--info: %w", err)
		}
	}
	l, err := loadLayout(dir, s.cfg.Nodes, s.cfg.Port)
	if err != nil {
		return err
	}
	s.layout = l
	if s.school, err = sample.New(s.cfg.History); err != nil {
		return err
	}
	s.school.GatewayURL = s.url() + gatewayPath
	return errors.Join(writeFile(filepath.Join(dir, layoutFile), l), writeFile(s.peopleFile(), s.school))
}

func (s *supervisor) peopleFile() string { return filepath.Join(s.layout.dir, "people.json") }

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
	morning := adminsOnly(s.morning, s.url(), s.client)
	s.run(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := strings.TrimPrefix(r.URL.Path, "/api/v1")
		if path == "/demo/morning" || strings.HasPrefix(path, "/demo/morning/") {
			morning.ServeHTTP(w, r)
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

func (s *supervisor) startNodes() error {
	l, err := net.Listen("tcp", loopback(0))
	if err != nil {
		return fmt.Errorf("cannot listen for the control of the demo: %w", err)
	}
	s.set = proc.NewSet(s.handleEvent)
	s.access = &InfoControl{URL: "http://" + l.Addr().String(), Token: rand.Text()}
	s.control = newControl(s.set, s.morning, s.crashes, s.access.Token, s.cfg.Log)
	s.run(l, s.control)
	env := append(slices.Clone(s.cfg.Env), ControlURLEnv+"="+s.access.URL, ControlTokenEnv+"="+s.access.Token)
	for i, n := range s.layout.Nodes {
		out, err := os.OpenFile(s.layout.log(n.ID), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		s.logs = append(s.logs, out)
		if err := faults.Save(s.layout.faults(n.ID), faults.State{}); err != nil { // of an earlier demo
			return err
		}
		spec := proc.Spec{Name: n.ID, Path: s.cfg.Program, Args: s.args(i), Env: append(slices.Clone(env), FaultsEnv+"="+s.layout.faults(n.ID)), Out: out}
		if err := s.set.Add(spec); err != nil {
			return fmt.Errorf("cannot start a node: %w", err)
		}
	}
	return nil
}

// args returns the command line of a node.
func (s *supervisor) args(i int) []string {
	n := s.layout.Nodes[i]
	var seeds []string
	for _, other := range s.layout.Nodes {
		seeds = append(seeds, loopback(other.Gossip))
	}
	return append([]string{
		"serve", "--node-id=" + n.ID, "--data-dir=" + s.layout.data(n.ID),
		"--http-addr=" + s.layout.http(i), "--http-advertise=" + s.layout.url(i),
		"--peer-addr=" + loopback(n.Peer), "--gossip-addr=" + loopback(n.Gossip),
		"--join=" + strings.Join(seeds, ","), "--bootstrap-expect=" + strconv.Itoa(len(s.layout.Nodes)),
		"--outside-addr=" + s.layout.outside(i),
		"--trusted-proxies=127.0.0.1", "--demo", "--demo-people-file=" + s.peopleFile(),
	}, s.cfg.Serve...)
}

// handleEvent is called for each start and end of a node.
func (s *supervisor) handleEvent(e proc.Event) {
	s.mu.Lock()
	started, stopping := s.started, s.stopping
	s.mu.Unlock()
	if stopping {
		return
	}
	if e.State == proc.Dead {
		s.morning.NodeEnded(e.Name, e.Ended)
		s.front.MarkDown(e.Name, errors.New("process has ended"))
	}
	switch {
	case !started && e.State == proc.Dead:
		select {
		case s.startFailed <- fmt.Errorf("node %s did not start: %s", e.Name, lastLine(s.layout.log(e.Name))):
		default: // only the first one is reported
		}
	case !started:
		fmt.Fprintf(s.cfg.Out, "%s started, pid %d\n", e.Name, e.PID)
	case e.State == proc.Running:
		fmt.Fprintf(s.cfg.Out, "%s started again, pid %d\n", e.Name, e.PID)
		if err := s.writeInfo(); err != nil {
			s.cfg.Log.Warn("cannot write info file", "error", err)
		}
	case e.Expected && e.Err == nil:
		fmt.Fprintf(s.cfg.Out, "%s stopped, pid %d\n", e.Name, e.PID)
	case e.Expected:
		fmt.Fprintf(s.cfg.Out, "%s killed, pid %d\n", e.Name, e.PID)
	default:
		crash := fmt.Sprintf("%s has ended by itself (%v): %s", e.Name, e.Err, lastLine(s.layout.log(e.Name)))
		fmt.Fprintln(s.cfg.Out, crash)
		s.mu.Lock()
		s.crashed = append(s.crashed, crash)
		s.mu.Unlock()
		var exit *exec.ExitError
		if errors.As(e.Err, &exit) && exit.Exited() && exit.ExitCode() != serve.ExitRetired {
			s.restart(e.Name)
		}
	}
}

// restartDelay is how long a node that has ended by itself stays down.
const restartDelay = time.Second

// restart starts a node after restartDelay, unless it runs again by then.
func (s *supervisor) restart(node string) {
	time.AfterFunc(restartDelay, func() {
		err := s.set.Start(node)
		if err != nil && !errors.Is(err, proc.ErrRunning) && !errors.Is(err, proc.ErrClosed) {
			s.cfg.Log.Warn("cannot restart node", "node", node, "error", err)
		}
	})
}

// crashes returns the nodes that have ended by themselves since the start, with the reason.
func (s *supervisor) crashes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.crashed)
}

func (s *supervisor) info() Info {
	info := Info{URL: s.url(), Control: s.access}
	pids := map[string]int{}
	if s.set != nil {
		for _, p := range s.set.List() {
			pids[p.Name] = p.PID
		}
	}
	for i, n := range s.layout.Nodes {
		info.Nodes = append(info.Nodes, InfoNode{ID: n.ID, URL: s.layout.url(i), PID: pids[n.ID], DataDir: s.layout.data(n.ID), Faults: s.layout.faults(n.ID)})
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

// close stops everything that was started.
func (s *supervisor) close() error {
	s.mu.Lock()
	s.stopping = true
	s.mu.Unlock()
	if s.morning != nil {
		s.morning.Close()
	}
	if s.control != nil {
		s.control.close()
	}
	if s.set != nil {
		fmt.Fprintln(s.cfg.Out, "stopping the nodes")
		ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
		go func() {
			select {
			case <-s.cfg.Abort:
				cancel()
			case <-ctx.Done():
			}
		}()
		s.set.Close(ctx)
		cancel()
	}
	var errs []error
	for _, server := range s.servers {
		errs = append(errs, server.Close())
	}
	s.wg.Wait()
	if s.front != nil {
		s.front.Close()
	}
	s.client.CloseIdleConnections()
	for _, f := range s.logs {
		errs = append(errs, f.Close())
	}
	if s.temp && s.layout != nil {
		errs = append(errs, os.RemoveAll(s.layout.dir))
	}
	return errors.Join(errs...)
}
