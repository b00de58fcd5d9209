package target

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/cluster/faults"
)

// DemoConfig configures NewDemo.
type DemoConfig struct {
	Front string // URL of the load balancer
	Nodes []Node
	// Control is the URL of the demo's parent process, and Token its bearer token. The parent
	// knows its processes by name, so no signal can reach a process that reuses a process id.
	Control, Token string
	// Faults are the files from which nodes read their faults, and Data the data directories, by
	// node.
	Faults, Data map[string]string
}

// NewDemo returns the target for injecting faults into a running hadir demo: a cluster whose nodes are child processes
// of one parent on this machine. All of its nodes must run.
func NewDemo(ctx context.Context, cfg DemoConfig) (*Target, error) {
	parent := api.Client{HTTP: &http.Client{Timeout: 5 * time.Second}, Base: cfg.Control, Token: cfg.Token}
	d := &demo{parent: parent, data: cfg.Data}
	states, err := d.states(ctx)
	if err != nil {
		return nil, err
	}
	for _, n := range cfg.Nodes {
		if states[n.ID] != running {
			return nil, fmt.Errorf("node %s of the demo is %s: start it first", n.ID, states[n.ID])
		}
	}
	if d.expected, err = d.unexpectedExits(ctx); err != nil {
		return nil, err
	}
	t := &Target{
		Name: "demo", Front: cfg.Front, Nodes: cfg.Nodes, driver: d, faults: cfg.Faults,
		NodeKinds: append([]plan.Kind{plan.Kill, plan.Pause, plan.Stop, plan.Restart, plan.Slow}, slices.Sorted(maps.Keys(nodeFaults))...),
	}
	t.Replace = func(ctx context.Context, node string) error {
		if err := faults.Save(cfg.Faults[node], faults.State{}); err != nil {
			return err
		}
		return d.replace(ctx, node)
	}
	return t, nil
}

// demo implements driver. It sends commands to the parent process of a demo.
type demo struct {
	parent api.Client
	data   map[string]string

	mu       sync.Mutex
	expected []string // exits to ignore: those before NewDemo, and those of removed nodes
}

// The states of a node process.
const (
	running = "running"
	frozen  = "frozen"
	dead    = "dead"
)

func (d *demo) do(ctx context.Context, method, path string) (*api.Response, error) {
	r, err := d.parent.Do(ctx, method, path, "", nil)
	if err != nil {
		return nil, fmt.Errorf("no response from the demo's parent process: %w", err)
	}
	return r, nil
}

func (d *demo) states(ctx context.Context) (states map[string]string, err error) {
	err = d.get(ctx, "/", &states)
	return states, err
}

func (d *demo) unexpectedExits(ctx context.Context) (exits []string, err error) {
	// The parent lists the processes that have ended without its command, each beginning with the node's name.
	if err := d.get(ctx, "/fell", &exits); err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.DeleteFunc(exits, func(x string) bool { return slices.Contains(d.expected, x) }), nil
}

// replace implements Target.Replace: it waits until the node has ended, deletes its data, and starts it again.
func (d *demo) replace(ctx context.Context, node string) error {
	if err := api.Await(ctx, func() error {
		states, err := d.states(ctx)
		if err == nil && states[node] != dead {
			err = fmt.Errorf("%s has not ended", node)
		}
		return err
	}); err != nil {
		return err
	}
	// A removed node exits by itself, which must not count as a crash.
	exits, err := d.unexpectedExits(ctx)
	if err != nil {
		return err
	}
	d.mu.Lock()
	d.expected = append(d.expected, slices.DeleteFunc(exits, func(x string) bool { return !strings.HasPrefix(x, node+" ") })...)
	d.mu.Unlock()
	if err := os.RemoveAll(d.data[node]); err != nil {
		return err
	}
	return d.restore(ctx, node)
}

func (d *demo) get(ctx context.Context, path string, out any) error {
	r, err := d.do(ctx, http.MethodGet, path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(r.Body, out); err != nil || r.Status != http.StatusOK {
		return fmt.Errorf("unexpected response of the demo's parent process to %s: status %d: %.200s", path, r.Status, r.Body)
	}
	return nil
}

// order sends an action for a node. A conflict with the node's present state is ignored: the
// callers wait for the state that they need.
func (d *demo) order(ctx context.Context, node, action string) error {
	r, err := d.do(ctx, http.MethodPost, "/"+url.PathEscape(node)+"/"+action)
	if err == nil && r.Status != http.StatusAccepted && r.Status != http.StatusConflict {
		err = fmt.Errorf("cannot %s node %s: status %d: %.200s", action, node, r.Status, r.Body)
	}
	return err
}

// await sends an action once and waits for the resulting state.
func (d *demo) await(ctx context.Context, node, action, want string) error {
	states, err := d.states(ctx)
	if err != nil || states[node] == want {
		return err
	}
	if err := d.order(ctx, node, action); err != nil {
		return err
	}
	var ended error // the node ended and will not reach that state
	err = api.Await(ctx, func() error {
		states, err := d.states(ctx)
		switch {
		case err != nil || states[node] == want:
			return err
		case states[node] == dead:
			ended = fmt.Errorf("cannot %s node %s: it ended unexpectedly", action, node)
			return nil
		}
		return fmt.Errorf("cannot %s node %s: it is %s", action, node, states[node])
	})
	return errors.Join(err, ended)
}

func (d *demo) kill(ctx context.Context, node string) error { return d.await(ctx, node, "kill", dead) }
func (d *demo) stop(ctx context.Context, node string) error { return d.await(ctx, node, "stop", dead) }

func (d *demo) pause(ctx context.Context, node string) error {
	return d.await(ctx, node, "freeze", frozen)
}

func (d *demo) disconnect(context.Context, string) error {
	return fmt.Errorf("%w: the processes of a demo share one loopback interface", ErrUnknown)
}

// resendAfter is how long an action may take before it is sent again, because the node may have
// ended in between.
const resendAfter = time.Second

func (d *demo) restore(ctx context.Context, node string) error {
	var sent time.Time
	return api.Await(ctx, func() error {
		states, err := d.states(ctx)
		if err != nil || states[node] == running {
			return err
		}
		if time.Since(sent) > resendAfter {
			sent = time.Now()
			action := map[string]string{dead: "start", frozen: "thaw"}[states[node]]
			if err := d.order(ctx, node, action); err != nil {
				return err
			}
		}
		return fmt.Errorf("node %s is %s and does not run yet", node, states[node])
	})
}
