package demo

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/demo/balancer"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/node/serve"
)

// This file runs the demo's nodes as child processes of "hadir demo". It builds their command lines, informs the load
// balancer when a node starts, freezes or ends, and restarts a node that has crashed.

// serveControl creates the set of node processes, still empty. It also starts the control, the HTTP handler at which a
// node can ask the demo to kill, freeze or start a node.
func (s *supervisor) serveControl() error {
	l, err := net.Listen("tcp", loopback(0))
	if err != nil {
		return fmt.Errorf("cannot listen for the control of the demo: %w", err)
	}
	s.set = proc.NewSet(s.handleEvent)
	s.access = &InfoControl{URL: "http://" + l.Addr().String(), Token: rand.Text()}
	s.control = newControl(s.set, s.morning, s.crashes, s.access.Token, s.cfg.Log)
	s.servers.start(l, s.control, s.cfg.Log)
	return nil
}

func (s *supervisor) startNodes() error {
	for _, n := range s.layout.list() {
		if err := s.startNode(n); err != nil {
			return err
		}
	}
	return nil
}

// startNode adds a node to the load balancer and to the set of processes, and starts it without faults.
func (s *supervisor) startNode(n nodeLayout) error {
	s.balancer.Add(balancer.Node{ID: n.ID, URL: &url.URL{Scheme: "http", Host: s.layout.http(n)}})
	s.balancer.SetServing(n.ID, n.state() == Serving)
	if err := clearFaults([]InfoNode{{ID: n.ID, Faults: s.layout.faults(n.ID)}}); err != nil {
		return err
	}
	out, err := openLog(s.layout.log(n.ID))
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.logs = append(s.logs, out)
	s.mu.Unlock()

	env := slices.Concat(s.cfg.Env, []string{
		ControlURLEnv + "=" + s.access.URL,
		ControlTokenEnv + "=" + s.access.Token,
		FaultsEnv + "=" + s.layout.faults(n.ID),
	})
	if err := s.set.Add(proc.Spec{Name: n.ID, Path: s.cfg.Program, Args: s.args(n), Env: env, Out: out}); err != nil {
		return fmt.Errorf("cannot start a node: %w", err)
	}
	return nil
}

// args returns the command line of a node.
func (s *supervisor) args(n nodeLayout) []string {
	var seeds []string
	for _, other := range s.layout.list() {
		seeds = append(seeds, loopback(other.Gossip))
	}
	founders := 0 // An added node must never found a cluster.
	if n.isFounder() {
		founders = s.layout.Founders
	}
	return slices.Concat([]string{
		"serve", "--node-id=" + n.ID, "--data-dir=" + s.layout.data(n.ID),
		"--http-addr=" + s.layout.http(n), "--http-advertise=" + s.layout.url(n),
		"--peer-addr=" + loopback(n.Peer), "--gossip-addr=" + loopback(n.Gossip),
		"--join=" + strings.Join(seeds, ","), "--bootstrap-expect=" + strconv.Itoa(founders),
		"--outside-addr=" + s.layout.outside(n),
		"--trusted-proxies=127.0.0.1", "--demo", "--demo-people-file=" + s.peopleFile(),
	}, s.cfg.Serve, s.services.flags)
}

// handleEvent is called for each change of a node.
func (s *supervisor) handleEvent(e proc.Event) {
	s.mu.Lock()
	started, stopping := s.started, s.stopping
	s.mu.Unlock()
	if stopping {
		return
	}
	// Update the load balancer first, because a fault makes the simulated morning send a check-in through it at once.
	if e.Change == proc.Killed || e.Change == proc.Exited {
		s.balancer.MarkDown(e.Name, errors.New("process has ended"))
	}
	s.balancer.SetFrozen(e.Name, e.State == proc.Frozen)
	if s.layout.node(e.Name).Leaving {
		return // This node is being removed (see roster), so its end is not a fault.
	}
	s.morning.NodeChanged(e)
	if e.Change == proc.Started || e.Change == proc.Exited {
		s.handleStartOrExit(e, started)
	}
}

// handleStartOrExit prints the start or the end of a node. It restarts a node that has exited by itself, unless the
// node was removed from the cluster or was ended by a signal. started is set once all nodes have been ready.
func (s *supervisor) handleStartOrExit(e proc.Event, started bool) {
	switch {
	case !started && e.State == proc.Dead: // A node has failed while the demo starts.
		select {
		case s.startFailed <- fmt.Errorf("node %s did not start: %s", e.Name, lastLine(s.layout.log(e.Name))):
		default: // only the first one is reported
		}
	case !started:
		fmt.Fprintf(s.cfg.Out, "%s started, pid %d\n", e.Name, e.PID)
	case e.State == proc.Running:
		verb := "started again"
		if s.layout.node(e.Name).Joining {
			verb = "is joining"
		}
		fmt.Fprintf(s.cfg.Out, "%s %s, pid %d\n", e.Name, verb, e.PID)
		s.updateInfo()
	case e.Expected && e.Err == nil: // The demo has asked the node to shut down.
		fmt.Fprintf(s.cfg.Out, "%s stopped, pid %d\n", e.Name, e.PID)
	case e.Expected:
		fmt.Fprintf(s.cfg.Out, "%s killed, pid %d\n", e.Name, e.PID)
	default:
		crash := describeExit(e, s.layout.log(e.Name))
		fmt.Fprintln(s.cfg.Out, crash)
		s.mu.Lock()
		s.crashed = append(s.crashed, crash)
		s.mu.Unlock()
		var exit *exec.ExitError
		// Exited is false after a signal. ExitRetired means that the node was removed from the cluster.
		if errors.As(e.Err, &exit) && exit.Exited() && exit.ExitCode() != serve.ExitRetired {
			s.restart(e.Name)
		}
	}
}

// describeExit returns a sentence about a node that the demo has neither stopped nor killed. A node that exits logs
// its reason last. After a signal, the last line of its log is unrelated.
func describeExit(e proc.Event, logFile string) string {
	var exit *exec.ExitError
	if errors.As(e.Err, &exit) && !exit.Exited() {
		return fmt.Sprintf("%s was ended from outside the demo (%v), pid %d", e.Name, e.Err, e.PID)
	}
	return fmt.Sprintf("%s has ended by itself (%v): %s", e.Name, e.Err, lastLine(logFile))
}

// restartDelay is how long a node that has ended by itself stays down.
const restartDelay = time.Second

// restart starts a node after restartDelay, unless it runs again by then.
func (s *supervisor) restart(node string) {
	time.AfterFunc(restartDelay, func() {
		err := s.set.Start(node)
		isObsolete := errors.Is(err, proc.ErrRunning) || errors.Is(err, proc.ErrClosed) ||
			errors.Is(err, proc.ErrUnknown)
		if err != nil && !isObsolete {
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
