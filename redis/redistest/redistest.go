// Package redistest starts a Redis server for a test, provided that Redis is installed.
package redistest

import (
	"context"
	"log/slog"
	"os/exec"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/redis"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
)

// Server is a Redis process on a free loopback port, with a client.
type Server struct {
	t    *testing.T
	port string
	Dir  string // where it keeps its files
	args []string
	cmd  *exec.Cmd
	*goredis.Client
}

// Safe are the arguments with which the data of Redis survives a power cut.
var Safe = []string{"--appendonly", "yes", "--appendfsync", "always", "--maxmemory-policy", "noeviction"}

// Start starts Redis, or skips the test if it is neither installed nor required.
func Start(t *testing.T, args ...string) *Server {
	t.Helper()
	needs.Programs(t, "redis", "redis-server")
	port, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{t: t, port: strconv.Itoa(port), Dir: t.TempDir(), args: args}
	s.Client = goredis.NewClient(&goredis.Options{Addr: ports.Loopback(port), MaxRetries: -1})
	t.Cleanup(func() {
		s.Kill()
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	s.Restart()
	return s
}

// Restart starts the process on the same port and directory.
func (s *Server) Restart() {
	s.t.Helper()
	args := append([]string{"--bind", "127.0.0.1", "--port", s.port, "--dir", s.Dir, "--save", "", "--daemonize", "no"}, s.args...)
	s.cmd = exec.Command("redis-server", args...)
	if err := s.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	Await(s.t, "redis answers", func() bool { return s.Ping(context.Background()).Err() == nil })
}

// Kill kills the process.
func (s *Server) Kill() {
	if s.cmd != nil {
		s.signal(syscall.SIGKILL)
		_ = s.cmd.Wait() // killed
		s.cmd = nil
	}
}

// signal sends a signal to the process.
func (s *Server) signal(sig syscall.Signal) {
	if err := s.cmd.Process.Signal(sig); err != nil {
		s.t.Error(err)
	}
}

// Must sends a command that must not fail.
func (s *Server) Must(args ...any) {
	s.t.Helper()
	if err := s.Do(context.Background(), args...).Err(); err != nil {
		s.t.Fatalf("%v: %v", args, err)
	}
}

// Await waits for a condition, for 40 s at most.
func Await(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(40 * time.Second); time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		if ok() {
			return
		}
	}
	t.Fatal("timed out: " + what)
}

// Connect returns a connected client as a node uses it. It is closed when the test ends.
func (s *Server) Connect(node redis.Node) *redis.Client { return s.ConnectWith(s.Options(), node) }

// ConnectWith returns a running client with given options.
func (s *Server) ConnectWith(o *goredis.Options, node redis.Node) *redis.Client {
	c := redis.New(redis.Config{Options: o, Node: node, Clock: clock.System{}, Log: slog.New(slog.DiscardHandler), Pace: 50})
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() { c.Run(ctx) })
	s.t.Cleanup(func() {
		cancel()
		wg.Wait()
		if err := c.Close(); err != nil {
			s.t.Error(err)
		}
	})
	Await(s.t, "connected to redis", func() bool { return c.Err() == nil })
	return c
}

// Options returns the options of a client.
func (s *Server) Options() *goredis.Options { return &goredis.Options{Addr: s.Client.Options().Addr} }
