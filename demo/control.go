package demo

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/school/site/admin"
)

// A node finds its parent process through these environment variables. Every user of the machine can
// read command lines, so the token must not be in one.
const (
	ControlURLEnv   = "HADIR_DEMO_CONTROL_URL"
	ControlTokenEnv = "HADIR_DEMO_CONTROL_TOKEN"
)

// FaultsEnv names the file with the faults that a node injects into itself.
const FaultsEnv = "HADIR_DEMO_FAULTS"

// These are the actions that a node can request. "The morning" is the demo's simulation of a school morning, which
// sends a steady stream of check-ins.
const (
	Kill   = "kill"
	Freeze = "freeze" // suspends a node, which keeps its sockets open
	Thaw   = "thaw"   // resumes a frozen node
	Start  = "start"
	Stop   = "stop" // shuts a node down, or ends the morning
)

// School is used instead of a node's name in a request that starts or stops the morning: POST /school/start.
const School = "school"

// ErrBadRequest means that a control does not know a request.
var ErrBadRequest = errors.New("the demo's parent process does not know this request")

// actDelay is the time between the response and the action. The request may have come through the
// node that it kills.
const actDelay = 150 * time.Millisecond

// processes are what a control acts on; *proc.Set and *containers implement it.
type processes interface {
	Kill(names ...string) error
	Stop(names ...string) error
	Freeze(names ...string) error
	Thaw(names ...string) error
	Start(names ...string) error
	List() []proc.Info
}

// sender sends check-ins; *Morning implements it.
type sender interface {
	Start() error
	Stop()
}

// control is the HTTP handler through which a node asks the demo's parent process to kill, stop, freeze, thaw or start
// a node, for example when an administrator presses a button on a page.
type control struct {
	set     processes
	morning sender
	token   string
	log     *slog.Logger
	delay   time.Duration
	crashes func() []string // returns the nodes that ended by themselves, with the reason; nil if that is unknown
	// canAct returns an error while no action on a node is possible.
	canAct func() error

	life context.Context // ends with close
	end  context.CancelFunc
	mu   sync.Mutex // ensures that no action begins after life has ended
	wg   sync.WaitGroup
}

func newControl(set processes, morning sender, crashes func() []string, token string, log *slog.Logger) *control {
	c := &control{set: set, morning: morning, crashes: crashes, token: token, log: log, delay: actDelay}
	c.canAct = func() error { return nil }
	c.life, c.end = context.WithCancel(context.Background())
	return c
}

// close drops the waiting actions and returns when no action is running.
func (c *control) close() {
	c.mu.Lock()
	c.end()
	c.mu.Unlock()
	c.wg.Wait()
}

// ServeHTTP handles POST /{node}/{action}, GET / for the states of the nodes, and GET /fell for
// those that ended by themselves.
func (c *control) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !hasToken(r, c.token) {
		http.Error(w, "forbidden", http.StatusForbidden)
		return
	}
	node, action, _ := strings.Cut(strings.Trim(r.URL.Path, "/"), "/")
	switch {
	case r.Method == http.MethodPost:
		writeOutcome(w, c.do(node, action))
	case r.Method != http.MethodGet:
		http.Error(w, "method", http.StatusMethodNotAllowed)
	case node == "":
		writeJSON(w, c.states())
	case node == "fell" && c.crashes != nil:
		writeJSON(w, c.crashes())
	default:
		http.NotFound(w, r)
	}
}

// hasToken reports whether a request carries a bearer token.
func hasToken(r *http.Request, token string) bool {
	got, _ := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	return subtle.ConstantTimeCompare([]byte(got), []byte(token)) == 1
}

// writeOutcome responds to a request of Parent.Act.
func writeOutcome(w http.ResponseWriter, err error) {
	switch {
	case errors.Is(err, admin.ErrUnknownNode):
		http.Error(w, err.Error(), http.StatusNotFound)
	case errors.Is(err, admin.ErrNotNow):
		http.Error(w, err.Error(), http.StatusConflict)
	case errors.Is(err, ErrBadRequest):
		http.Error(w, err.Error(), http.StatusBadRequest)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	default:
		w.WriteHeader(http.StatusAccepted)
	}
}

// do checks whether an action is possible now, and schedules it.
func (c *control) do(node, action string) error {
	if node == School {
		return c.controlMorning(action)
	}
	act, err := c.check(action, node)
	if err != nil {
		return err
	}
	return c.schedule(node, action, act)
}

// doNow acts on nodes in the given order, if the action is possible for all of them.
func (c *control) doNow(action string, nodes ...string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.life.Err() != nil {
		return admin.ErrNotNow
	}
	act, err := c.check(action, nodes...)
	if err != nil {
		return err
	}
	return act(nodes...)
}

// check returns the function of an action, if it is possible for all the nodes now.
func (c *control) check(action string, nodes ...string) (func(names ...string) error, error) {
	states := c.states()
	if slices.ContainsFunc(nodes, func(node string) bool { return states[node] == "" }) {
		return nil, admin.ErrUnknownNode
	}
	a, known := map[string]struct {
		act  func(names ...string) error
		from []proc.State // the states in which the action is possible
	}{
		Kill:   {c.set.Kill, []proc.State{proc.Running, proc.Frozen}},
		Stop:   {c.set.Stop, []proc.State{proc.Running}},
		Freeze: {c.set.Freeze, []proc.State{proc.Running}},
		Thaw:   {c.set.Thaw, []proc.State{proc.Frozen}},
		Start:  {c.set.Start, []proc.State{proc.Dead}},
	}[action]
	if !known {
		return nil, ErrBadRequest
	}
	for i, node := range nodes {
		// A node that is named twice is refused too, because the first action changes its state.
		if !slices.Contains(a.from, states[node]) || slices.Contains(nodes[:i], node) {
			return nil, admin.ErrNotNow
		}
	}
	return a.act, c.canAct()
}

// states returns the state of each node.
func (c *control) states() map[string]proc.State {
	states := map[string]proc.State{}
	for _, p := range c.set.List() {
		states[p.Name] = p.State
	}
	return states
}

// controlMorning starts or stops the morning.
func (c *control) controlMorning(action string) error {
	switch action {
	case Start:
		if err := c.morning.Start(); err != nil {
			return fmt.Errorf("%w: %w", admin.ErrNotNow, err)
		}
		return nil
	case Stop:
		c.morning.Stop()
		return nil
	}
	return ErrBadRequest
}

// schedule runs act in the background after c.delay, unless the control is closed first.
func (c *control) schedule(node, action string, act func(names ...string) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.life.Err() != nil {
		return admin.ErrNotNow
	}
	c.wg.Go(func() {
		select {
		case <-time.After(c.delay):
		case <-c.life.Done():
			return
		}
		if err := act(node); err != nil {
			c.log.Warn("demo action failed", "node", node, "action", action, "error", err)
			return
		}
		c.log.Debug("demo action done", "node", node, "action", action)
	})
	return nil
}
