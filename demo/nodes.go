package demo

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/node/serve"
)

// serveControl creates the set of nodes, still empty, and serves its control.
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
	if err := clearFaults(s.info().Nodes); err != nil {
		return err
	}
	env := append(slices.Clone(s.cfg.Env), ControlURLEnv+"="+s.access.URL, ControlTokenEnv+"="+s.access.Token)
	for i, n := range s.layout.Nodes {
		out, err := openLog(s.layout.log(n.ID))
		if err != nil {
			return err
		}
		s.logs = append(s.logs, out)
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
	return slices.Concat([]string{
		"serve", "--node-id=" + n.ID, "--data-dir=" + s.layout.data(n.ID),
		"--http-addr=" + s.layout.http(i), "--http-advertise=" + s.layout.url(i),
		"--peer-addr=" + loopback(n.Peer), "--gossip-addr=" + loopback(n.Gossip),
		"--join=" + strings.Join(seeds, ","), "--bootstrap-expect=" + strconv.Itoa(len(s.layout.Nodes)),
		"--outside-addr=" + s.layout.outside(i),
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
	// Update the load balancer first, because the morning sends a check-in through it.
	if e.Change == proc.Killed || e.Change == proc.Exited {
		s.front.MarkDown(e.Name, errors.New("process has ended"))
	}
	s.front.SetFrozen(e.Name, e.State == proc.Frozen)
	s.morning.NodeChanged(e)
	if e.Change == proc.Started || e.Change == proc.Exited {
		s.handleStartOrExit(e, started)
	}
}

// handleStartOrExit prints the start or the end of a node, and starts a node again after a crash. started is set once
// all nodes have been ready.
func (s *supervisor) handleStartOrExit(e proc.Event, started bool) {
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
