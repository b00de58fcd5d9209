package proc

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"
)

// Set manages child processes by name. It starts, stops, kills, freezes and thaws them, and reports each change as an
// Event. Its methods may be called concurrently.
type Set struct {
	notify func(Event)
	starts chan func() // runs on the thread that starts processes

	// changing is held from a change until notify has returned, so events arrive in order. It is taken before mu.
	changing sync.Mutex

	mu       sync.Mutex
	closed   bool
	children []*child
}

// child is a program of a Set, which can be started again after its process has ended.
type child struct {
	spec     Spec
	cmd      *exec.Cmd
	state    State
	expected bool          // the Set has asked the process to end
	exited   chan struct{} // closed when the process has been waited for
}

// NewSet returns an empty set. notify is called after each change of a child, one at a time and in
// order. It may call List, and no other method.
func NewSet(notify func(Event)) *Set {
	s := &Set{notify: notify, starts: make(chan func())}
	go s.starter()
	return s
}

// Add adds a child, whose name must be new, and starts it.
func (s *Set) Add(spec Spec) error {
	s.mu.Lock()
	s.children = append(s.children, &child{spec: spec, state: Dead})
	s.mu.Unlock()
	return s.Start(spec.Name)
}

// Remove forgets a child that does not run. An unknown name is not an error.
func (s *Set) Remove(name string) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.child(name)
	if c != nil && c.state != Dead {
		return fmt.Errorf("%s: %w", name, ErrRunning)
	}
	s.children = slices.DeleteFunc(s.children, func(other *child) bool { return other == c })
	return nil
}

// Start starts children that do not run, one after another. It returns at the first error.
func (s *Set) Start(names ...string) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	for _, name := range names {
		at := time.Now()
		info, err := s.start(name)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		s.notify(Event{Info: info, Change: Started, At: at})
	}
	return nil
}

// child returns the child with a name, or nil. The caller holds the lock.
func (s *Set) child(name string) *child {
	for _, c := range s.children {
		if c.spec.Name == name {
			return c
		}
	}
	return nil
}

func (s *Set) start(name string) (Info, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.child(name)
	switch {
	case c == nil:
		return Info{}, ErrUnknown
	case s.closed:
		return Info{}, ErrClosed
	case c.state != Dead:
		return Info{}, ErrRunning
	}
	cmd := exec.Command(c.spec.Path, c.spec.Args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = c.spec.Env, c.spec.Out, c.spec.Out
	cmd.SysProcAttr = ownGroup()
	dieWithParent(cmd.SysProcAttr)
	// The kernel ties the child to the thread that starts it, so a long-lived thread must do that; see starter.
	done := make(chan error)
	s.starts <- func() { done <- cmd.Start() }
	if err := <-done; err != nil {
		return Info{}, err
	}
	c.cmd = cmd
	c.state = Running
	c.expected = false
	c.exited = make(chan struct{})
	info := c.info()
	go s.wait(c, cmd)
	return info, nil
}

// wait waits for the end of a process, and reports it.
func (s *Set) wait(c *child, cmd *exec.Cmd) {
	err := cmd.Wait()
	// A call to signal holds mu while it signals several children, and its events precede this one. Reading the time
	// under mu ensures that this event also has the later time.
	s.mu.Lock()
	at := time.Now()
	s.mu.Unlock()

	s.changing.Lock()
	defer s.changing.Unlock()
	s.mu.Lock()
	c.state = Dead
	e := Event{Info: c.info(), Change: Exited, At: at, Err: err, Expected: c.expected}
	exited := c.exited
	s.mu.Unlock()
	s.notify(e) // before Kill and Close return
	close(exited)
}

func (c *child) info() Info {
	info := Info{Name: c.spec.Name, State: c.state}
	if c.cmd != nil {
		info.PID = c.cmd.Process.Pid
	}
	return info
}

// Kill kills children with SIGKILL, as a power failure would, and then waits for their end.
func (s *Set) Kill(names ...string) error {
	exits, err := s.signal(names, syscall.SIGKILL, Killed)
	if err != nil {
		return err
	}
	for _, exited := range exits {
		<-exited
	}
	return nil
}

// Stop sends SIGTERM to children and returns at once.
func (s *Set) Stop(names ...string) error {
	_, err := s.signal(names, syscall.SIGTERM, Stopped)
	return err
}

// Freeze suspends children. They keep their sockets and do not respond.
func (s *Set) Freeze(names ...string) error {
	_, err := s.signal(names, sigStop, Froze)
	return err
}

// Thaw resumes frozen children.
func (s *Set) Thaw(names ...string) error {
	_, err := s.signal(names, sigContinue, Thawed)
	return err
}

// signal sends a signal to children in the given order, up to the first error. The events follow the last signal, so
// that notify causes no pause. Each of exits is closed when its child has ended.
func (s *Set) signal(names []string, sig syscall.Signal, change Change) (exits []<-chan struct{}, err error) {
	s.changing.Lock()
	defer s.changing.Unlock()
	var events []Event
	s.mu.Lock()
	for _, name := range names {
		c, at := s.child(name), time.Now()
		if err = c.signal(sig, change); err != nil {
			err = fmt.Errorf("%s: %w", name, err)
			break
		}
		events = append(events, Event{Info: c.info(), Change: change, At: at})
		exits = append(exits, c.exited)
	}
	s.mu.Unlock()

	for _, e := range events {
		s.notify(e)
	}
	return exits, err
}

// signal sends a signal and notes its effect. c is nil for an unknown name. The caller holds the lock of the set.
func (c *child) signal(sig syscall.Signal, change Change) error {
	switch {
	case c == nil:
		return ErrUnknown
	case c.state == Dead:
		return ErrNotRunning
	}
	// os.Process refuses signals after the process has been waited for.
	if err := c.cmd.Process.Signal(sig); errors.Is(err, os.ErrProcessDone) {
		return ErrNotRunning
	} else if err != nil {
		return err
	}

	switch change {
	case Froze:
		c.state = Frozen
	case Thawed:
		c.state = Running
	default:
		c.expected = true
	}
	return nil
}

// List returns all children in the order of Add.
func (s *Set) List() []Info {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []Info
	for _, c := range s.children {
		out = append(out, c.info())
	}
	return out
}

// Close stops all children with SIGTERM, kills those that still run when ctx ends, and returns when
// all have ended. The set cannot be used after that.
func (s *Set) Close(ctx context.Context) {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	s.closed = true
	var running []*child
	for _, c := range s.children {
		if c.cmd == nil {
			continue // never started
		}
		c.expected = true
		// Errors mean that the child has ended.
		c.cmd.Process.Signal(syscall.SIGTERM) //nolint:errcheck
		c.cmd.Process.Signal(sigContinue)     //nolint:errcheck
		running = append(running, c)
	}
	s.mu.Unlock()
	stop := context.AfterFunc(ctx, func() {
		for _, c := range running {
			c.cmd.Process.Kill() //nolint:errcheck // as above
		}
	})
	defer stop()
	for _, c := range running {
		<-c.exited // also of a dead child: notify may still be running
	}
	close(s.starts)
}
