package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/internal/fsync"
)

const (
	redisProgram = "redis-server"
	redisTimeout = 10 * time.Second // bounds the start of Redis
)

// redisConfig is the format string of redis.conf, with the port and the password as arguments. It makes Redis sync
// every write and evict nothing, so that its copy of a queued check-in is durable. The password is in this file because
// other users can read command lines.
const redisConfig = `bind 127.0.0.1
port %d
requirepass %s
save ""
appendonly yes
appendfsync always
maxmemory-policy noeviction
`

// redisServer is the Redis process that hadir demo --full starts. The nodes keep a copy of their queued check-ins in
// it. It has its own proc.Set, so the buttons that kill nodes cannot kill it.
type redisServer struct {
	dir  string
	addr string
	set  *proc.Set
	log  *os.File
	up   atomic.Bool // set once Redis has responded
}

// startRedis starts Redis with its files in dir, and waits until it responds. It prints to out if Redis ends later by
// itself. After an error no process is left.
func startRedis(ctx context.Context, program, dir string, port int, out io.Writer) (*redisServer, error) {
	r := &redisServer{dir: dir, addr: loopback(port)}
	password, config := rand.Text(), filepath.Join(dir, "redis.conf")
	address := url.URL{Scheme: "redis", User: url.UserPassword("", password), Host: r.addr}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if err := fsync.WriteFile(config, fmt.Appendf(nil, redisConfig, port, password)); err != nil {
		return nil, err
	}
	if err := fsync.WriteFile(r.urlFile(), []byte(address.String()+"\n")); err != nil {
		return nil, err
	}
	var err error
	if r.log, err = openLog(filepath.Join(dir, "redis.log")); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	// If Redis exits by itself, stop waiting for its start.
	r.set = proc.NewSet(func(e proc.Event) {
		if e.Change != proc.Exited || e.Expected {
			return
		}
		cancel()
		if r.up.Load() {
			fmt.Fprintf(out, "Redis has ended by itself (%v): the nodes go on without it\n", e.Err)
		}
	})
	// With an environment of nil, the child would inherit the address of MySQL.
	spec := proc.Spec{Name: "redis", Path: program, Args: []string{config, "--dir", dir}, Env: []string{}, Out: r.log}
	if err := r.set.Add(spec); err != nil {
		return nil, errors.Join(err, r.close(ctx))
	}
	if err := r.await(ctx, password); err != nil {
		return nil, errors.Join(fmt.Errorf("last line of its log: %s", lastLine(r.log.Name())), r.close(ctx))
	}
	r.up.Store(true)
	return r, nil
}

// await waits until Redis has loaded its data.
func (r *redisServer) await(ctx context.Context, password string) error {
	return api.Await(ctx, func() error {
		// The client would log each refused connection.
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", r.addr)
		if err != nil {
			return err
		}
		client := goredis.NewClient(&goredis.Options{Addr: r.addr, Password: password, MaxRetries: -1})
		return errors.Join(conn.Close(), client.Ping(ctx).Err(), client.Close())
	})
}

// urlFile returns the file for --redis-url-file.
func (r *redisServer) urlFile() string { return filepath.Join(r.dir, "url") }

// String returns the address and the process id.
func (r *redisServer) String() string { return fmt.Sprintf("%s, pid %d", r.addr, r.set.List()[0].PID) }

// close stops Redis, and kills it when ctx ends.
func (r *redisServer) close(ctx context.Context) error {
	r.set.Close(ctx)
	return r.log.Close()
}
