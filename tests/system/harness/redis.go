package harness

import (
	"context"
	"fmt"
	"regexp"
	"strconv"

	"github.com/hadir-school/hadir/tests/ports"
)

// Redis is a Redis server on loopback, with its own directory. Unlike a server of package redistest, it can outlive the
// test that has started it.
type Redis struct {
	Addr string // host and port
	args []string
	proc *Proc
}

var redisReady = regexp.MustCompile("Ready to accept connections")

// StartRedis starts a server with its files in dir, and with additional arguments.
func StartRedis(ctx context.Context, dir string, args ...string) (*Redis, error) {
	port, err := ports.Free(1)
	if err != nil {
		return nil, err
	}
	r := &Redis{Addr: ports.Loopback(port)}
	r.args = append([]string{"--bind", "127.0.0.1", "--port", strconv.Itoa(port), "--dir", dir, "--save", ""}, args...)
	if err := r.Start(ctx); err != nil {
		return nil, err
	}
	return r, nil
}

// Start starts the process of the server, and waits until it has loaded its data.
func (r *Redis) Start(ctx context.Context) error {
	proc, err := Start("redis", "redis-server", r.args, nil)
	if err != nil {
		return err
	}
	if _, err := proc.Stdout.Await(ctx, redisReady); err != nil {
		proc.Kill()
		return fmt.Errorf("redis did not start: %w%s", err, proc.Stderr)
	}
	r.proc = proc
	return nil
}

// Proc returns the latest process of the server.
func (r *Redis) Proc() *Proc { return r.proc }

// Kill ends the server with SIGKILL, as a power failure would.
func (r *Redis) Kill() { r.proc.Kill() }
