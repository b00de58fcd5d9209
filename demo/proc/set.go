package proc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

// Set is a set of children. Its methods may be called concurrently.
type Set struct {
	notify func(Event)
	starts chan func() // runs on the thread that starts processes

	mu       sync.Mutex
	closed   bool
	children []*child
}

type child struct {
	spec     Spec
	cmd      *exec.Cmd
	state    State
	expected bool
	killed   time.Time     // zero unless Kill has ended the process
	exited   chan struct{} // closed when the process has been waited for
}

// NewSet returns an empty set. notify is called after each start and end of a child, possibly
// concurrently and without a lock.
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

// Start starts a child that does not run.
func (s *Set) Start(name string) error {
	info, err := s.start(name)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	s.notify(Event{Info: info})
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
	done := make(chan error)
	s.starts <- func() { done <- cmd.Start() }
	if err := <-done; err != nil {
		return Info{}, err
	}
	c.cmd = cmd
	c.state = Running
	c.expected, c.killed = false, time.Time{}
	c.exited = make(chan struct{})
	info := c.info()
	go s.wait(c, cmd)
	return info, nil
}

func (s *Set) wait(c *child, cmd *exec.Cmd) {
	err := cmd.Wait()
	s.mu.Lock()
	c.state = Dead
	e := Event{Info: c.info(), Err: err, Expected: c.expected, Ended: cmp.Or(c.killed, time.Now())}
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

// Kill kills a child with SIGKILL, as a power failure would, and waits for its end.
func (s *Set) Kill(name string) error {
	now := time.Now()
	exited, err := s.signal(name, syscall.SIGKILL, func(c *child) { c.expected, c.killed = true, now })
	if err == nil {
		<-exited
	}
	return err
}

// Stop sends SIGTERM to a child and returns at once.
func (s *Set) Stop(name string) error {
	_, err := s.signal(name, syscall.SIGTERM, func(c *child) { c.expected = true })
	return err
}

// Freeze suspends a child. It keeps its sockets and does not respond.
func (s *Set) Freeze(name string) error {
	_, err := s.signal(name, sigStop, func(c *child) { c.state = Frozen })
	return err
}

// Thaw resumes a frozen child.
func (s *Set) Thaw(name string) error {
	_, err := s.signal(name, sigContinue, func(c *child) { c.state = Running })
	return err
}

func (s *Set) signal(name string, sig syscall.Signal, then func(*child)) (exited <-chan struct{}, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.child(name)
	switch {
	case c == nil:
		return nil, fmt.Errorf("%s: %w", name, ErrUnknown)
	case c.state == Dead:
		return nil, fmt.Errorf("%s: %w", name, ErrNotRunning)
	}
	// os.Process refuses signals after the process has been waited for.
	if err := c.cmd.Process.Signal(sig); errors.Is(err, os.ErrProcessDone) {
		return nil, fmt.Errorf("%s: %w", name, ErrNotRunning)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	then(c)
	return c.exited, nil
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
