package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos"
	"github.com/hadir-school/hadir/client/chaos/plan"
	chaostarget "github.com/hadir-school/hadir/client/chaos/target"
	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/serve"
)

// chaosCmd injects faults into a cluster under load and checks that it loses nothing. For example, it kills the leader
// while it sends check-ins, and then looks for every acknowledged check-in. The cluster is a running demo (--info), a
// Docker Compose project (--compose), or by default a demo that the command starts.
type chaosCmd struct {
	access
	Duration time.Duration `help:"How long to send check-ins and inject faults." default:"60s"`
	Seed     uint64        `help:"Seed of the fault plan: the same seed injects the same faults in the same order." default:"1"`
	Rate     int           `help:"Check-ins per second." default:"20"`
	Kinds    []plan.Kind   `help:"Faults to inject into nodes, such as kill,slow-disk. Default: all." placeholder:"KIND"`
	Window   time.Duration `help:"Time within which the cluster accepts only one check-in of each kind per person." default:"5m"`
	Out      string        `help:"Directory for the report (JSON and HTML)." placeholder:"DIR" default:"."`
	Info     string        `help:"Test the running demo that wrote this info file." placeholder:"FILE"`
	Compose  string        `help:"Test the containers of this Compose project." placeholder:"PROJECT"`
	Engine   string        `help:"Socket of the container engine, for --compose." placeholder:"PATH" default:"/var/run/docker.sock"`
	URL      string        `help:"URL of the load balancer, for --compose." default:"http://127.0.0.1:8080"`
	NodeURL  string        `help:"URL of a node, for --compose; {address} stands for the fixed address of its container, {node} for its name." placeholder:"URL" default:"http://{address}:8080"`
	Port     int           `help:"Port of the demo that is started when no target is given; node i listens on port+i." default:"8090"`
}

const (
	maxChaosDuration = 24 * time.Hour
	maxChaosRate     = 1000
	chaosNodes       = 3
)

// errChaosFailed means that a check failed. The results were printed before.
var errChaosFailed = errors.New("check-ins were lost or counted twice, or a check failed: see above and the report")

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *chaosCmd) Validate() error {
	switch {
	case c.Duration < plan.Shortest || c.Duration > maxChaosDuration:
		return fmt.Errorf("--duration %s is not within %s … %s", c.Duration, plan.Shortest, maxChaosDuration)
	case c.Rate < 1 || c.Rate > maxChaosRate:
		return fmt.Errorf("--rate %d is not within 1 … %d", c.Rate, maxChaosRate)
	case c.Window <= 0:
		return fmt.Errorf("--window %s is not positive", c.Window)
	case c.Info != "" && c.Compose != "":
		return errors.New("give --info or --compose, not both")
	case c.Port < 1 || c.Port+chaosNodes > maxPort:
		return fmt.Errorf("--port %d is not within 1 … %d", c.Port, maxPort-chaosNodes)
	}
	return c.access.Validate()
}

// Run implements the command.
func (c *chaosCmd) Run(proc *process) error {
	ctx, abort := proc.untilSignal()
	// Find out that the report cannot be written before the test, not after it.
	if err := os.MkdirAll(c.Out, 0o755); err != nil {
		return fmt.Errorf("--out: %w", err)
	}
	switch {
	case c.Compose != "":
		return c.compose(ctx, proc)
	case c.Info != "":
		return c.demo(ctx, proc, c.Info)
	}
	return c.ownDemo(ctx, proc, abort)
}

// ownDemo starts a demo, tests it and stops it. Its nodes export to SQLite, so that the test covers
// exports.
func (c *chaosCmd) ownDemo(ctx context.Context, proc *process, abort <-chan struct{}) (err error) {
	dir, err := os.MkdirTemp("", "hadir-chaos-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	log, err := logs.New(proc.stderr, logs.Text, "error")
	if err != nil {
		return err
	}
	info := filepath.Join(dir, "info.json")
	// After a signal the demo must still run until all faults are removed.
	demoCtx, stopDemo := context.WithCancel(context.Background())
	defer stopDemo()
	ready, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		ended <- demo.Run(demoCtx, demo.Config{
			Nodes: chaosNodes, Port: c.Port, Dir: filepath.Join(dir, "nodes"), Info: info, Program: proc.program, Env: nodeEnv(proc.environ),
			Serve: []string{"--export-url=" + demo.SQLiteURL(filepath.Join(dir, "{node}.export.db"))},
			Out:   io.Discard, Log: log, Ready: func() { close(ready) }, Abort: abort,
		})
	}()
	select {
	case <-ready:
		err = c.demo(ctx, proc, info)
	case <-ctx.Done():
		err = chaos.ErrInterrupted
	case err := <-ended: // it did not start
		return err
	}
	stopDemo()
	return errors.Join(err, <-ended)
}

// demo tests a running demo.
func (c *chaosCmd) demo(ctx context.Context, proc *process, file string) error {
	info, err := demo.ReadInfo(file)
	if err != nil {
		return fmt.Errorf("--info: %w", err)
	}
	if info.Control == nil {
		return fmt.Errorf("--info: %s has no control URL: start the demo with this version of hadir", file)
	}
	// Front is the URL of the load balancer. Control is the URL at which the demo accepts actions such as killing a
	// node.
	cfg := chaostarget.DemoConfig{
		Front: info.URL, Control: info.Control.URL, Token: info.Control.Token, Faults: map[string]string{}, Data: map[string]string{},
	}
	for _, n := range info.Nodes {
		cfg.Nodes = append(cfg.Nodes, chaostarget.Node{ID: n.ID, URL: n.URL})
		cfg.Faults[n.ID], cfg.Data[n.ID] = n.Faults, n.DataDir
	}
	t, err := chaostarget.NewDemo(ctx, cfg)
	if err != nil {
		return err
	}
	admin, err := c.client(ctx, t.Front)
	if err != nil {
		return err
	}
	return c.run(ctx, proc, t, admin)
}

// compose tests the containers of a running Compose project.
func (c *chaosCmd) compose(ctx context.Context, proc *process) error {
	admin, err := c.client(ctx, c.URL)
	if err != nil {
		return err
	}
	nodes, err := chaostarget.Members(ctx, admin)
	if err != nil {
		return err
	}
	t, err := chaostarget.NewCompose(ctx, chaostarget.ComposeConfig{
		Project: c.Compose, Socket: c.Engine, Front: admin.Base, NodeURL: c.NodeURL, Nodes: nodes,
	})
	if err != nil {
		return err
	}
	return c.run(ctx, proc, t, admin)
}

// run tests the target and writes the report.
func (c *chaosCmd) run(ctx context.Context, proc *process, t *chaostarget.Target, admin api.Client) error {
	defer admin.HTTP.CloseIdleConnections()
	if err := t.Only(c.Kinds); err != nil {
		return &serve.UsageError{Text: "--kinds: " + err.Error()}
	}
	cfg := chaos.Config{Target: t, Admin: admin, Seed: c.Seed, Duration: c.Duration, Rate: c.Rate, Window: c.Window, Out: proc.stdout}
	// Setting SignIn adds a final test of backup and restore, which deletes the data of all nodes. It therefore runs
	// only on a demo that this command has started, and only if --kinds does not narrow the test.
	if c.Info == "" && c.Compose == "" && len(c.Kinds) == 0 {
		cfg.SignIn = func(ctx context.Context) (api.Client, error) { return c.signIn(ctx, admin) }
	}
	r, err := chaos.Run(ctx, cfg)
	if err != nil {
		return err
	}
	chaos.Verdict(proc.stdout, r) // prints the result of each check
	names, err := r.Save(c.Out)
	if err != nil {
		return fmt.Errorf("cannot write the report: %w", err)
	}
	fmt.Fprintln(proc.stdout, strings.Join(names, "\n"))
	if !r.OK {
		return errChaosFailed
	}
	return nil
}
