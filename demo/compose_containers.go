package demo

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/school/site/admin"
)

var errNoButtons = errors.New("the demo cannot act on its containers: run docker compose up -d buttons")

// containers tracks whether each node of the Compose demo is running, frozen or dead, and acts on the nodes. It
// implements the interface processes.
//
// The demo service has no access to the container engine. It learns the states from watchers, which probe the nodes'
// HTTP ports. It sends actions such as Kill to the buttons service, an optional container that has such access. A node
// counts as dead until it first responds.
type containers struct {
	buttons    admin.Demo  // the client of the buttons service
	hasButtons atomic.Bool // whether that service runs

	mu       sync.Mutex
	nodes    []proc.Info
	hasEnded map[string]bool // whether the node's process was seen to end after it last responded
}

func newContainers(nodes []string, buttons admin.Demo) *containers {
	c := &containers{buttons: buttons, hasEnded: map[string]bool{}}
	for _, name := range nodes {
		c.nodes = append(c.nodes, proc.Info{Name: name, State: proc.Dead})
	}
	return c
}

// observe stores the state of the i-th node. If the state is new, it returns the change.
func (c *containers) observe(i int, state proc.State, since time.Time) (e proc.Event, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// An unreachable node is shown as dead, but its process may still run, so hasEnded stays as it is.
	if state == unreachable {
		state = proc.Dead
	} else {
		c.hasEnded[c.nodes[i].Name] = state == proc.Dead
	}

	before := c.nodes[i].State
	if state == before {
		return proc.Event{}, false
	}
	c.nodes[i].State = state

	e = proc.Event{Info: c.nodes[i], At: since}
	switch {
	case state == proc.Dead:
		e.Change = proc.Exited
	case state == proc.Frozen:
		e.Change = proc.Froze
	case before == proc.Frozen:
		e.Change = proc.Thawed
	default:
		e.Change = proc.Started
	}
	return e, true
}

// List implements processes.
func (c *containers) List() []proc.Info {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// repairCommand returns the Compose command that makes a node run again, or "" if it runs. The caller holds mu.
//
// A node that was not seen to end may still run, without its network or at another address. Starting it would do
// nothing, but a new container gets the right address. The data stays in the node's volume.
func (c *containers) repairCommand(node proc.Info) string {
	switch {
	case node.State == proc.Running:
		return ""
	case node.State == proc.Frozen:
		return "docker compose unpause"
	case c.hasEnded[node.Name]:
		return "docker compose start"
	}
	return "docker compose up -d --no-deps --force-recreate"
}

// report returns what the pages need to know about the containers.
func (c *containers) report() *ComposeReport {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := &ComposeReport{Buttons: c.hasButtons.Load(), Repairs: map[string]string{}}
	for _, node := range c.nodes {
		if command := c.repairCommand(node); command != "" {
			r.Repairs[node.Name] = command + " " + node.Name
		}
	}
	return r
}

// repairAll returns the commands that make all nodes run again. Nodes that need the same repair share a command.
func (c *containers) repairAll() (commands []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	nodes := map[string][]string{}
	for _, node := range c.nodes {
		if command := c.repairCommand(node); command != "" {
			nodes[command] = append(nodes[command], node.Name)
		}
	}
	for _, command := range slices.Sorted(maps.Keys(nodes)) {
		commands = append(commands, command+" "+strings.Join(nodes[command], " "))
	}
	return commands
}

// canAct returns errNoButtons unless the buttons service runs.
func (c *containers) canAct() error {
	if !c.hasButtons.Load() {
		return errNoButtons
	}
	return nil
}

// Kill implements processes.
func (c *containers) Kill(names ...string) error { return c.act(Kill, names) }

// Stop implements processes.
func (c *containers) Stop(names ...string) error { return c.act(Stop, names) }

// Freeze implements processes.
func (c *containers) Freeze(names ...string) error { return c.act(Freeze, names) }

// Thaw implements processes.
func (c *containers) Thaw(names ...string) error { return c.act(Thaw, names) }

// Start implements processes.
func (c *containers) Start(names ...string) error { return c.act(Start, names) }

func (c *containers) act(action string, names []string) error {
	for _, name := range names {
		if err := c.buttons.Act(context.Background(), name, action); err != nil {
			return err
		}
	}
	return nil
}
