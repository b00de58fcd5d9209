package promises_test

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

const (
	day = 24 * time.Hour
	// patience bounds each wait. Only a failure takes that long.
	patience = 60 * time.Second
	prefix   = "/api/v1"
	students = 20
)

// services are the servers beside hadir.
type services struct {
	database func() (*harness.MySQL, error) // waits until the server has started
	zone     *time.Location
}

func startServices(t *testing.T) services {
	needs.Check(t, "mysql", harness.HasMySQL())
	dir, err := os.MkdirTemp("", "hadir-db-") // the path of a socket must be short
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	// The server starts beside the builds. The context of the test would end before the cleanup has waited for it.
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	t.Cleanup(cancel)
	database := sync.OnceValues(func() (*harness.MySQL, error) { return harness.StartMySQL(ctx, dir) })
	go database() //nolint:errcheck // each later call returns the error
	t.Cleanup(func() {
		started, err := database()
		must(t, err)
		started.Close()
	})

	// The site is where it is between 11:00 and 12:00 now, so that no run crosses midnight or the end of school.
	hours := (11-time.Now().UTC().Hour()+35)%24 - 11
	zone, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", -hours))
	must(t, err)
	return services{database, zone}
}

// site is a cluster with Redis, two SQL exports and a webhook. Its nodes can be started with either binary.
type site struct {
	*harness.Cluster
	t       *testing.T
	zone    *time.Location
	shift   time.Duration // of the nodes' clock
	args    []string      // of every node, beside those for Redis
	client  *http.Client
	redis   *redistest.Server
	connect func() // adds the exports and the webhook from the next start on
	exports map[dialect]*sql.DB
	hooks   *receiver
	outside []*harness.Node // the outside listener of each node, if the first binary has one
}

// site prepares a site of three nodes, and starts none.
func (sv services) site(t *testing.T, name, program string) *site {
	s := sv.siteOf(t, program, 3)
	s.hooks = newReceiver(t)
	s.connect = func() { sv.connect(s, name) }
	return s
}

// siteOf prepares a site without exports or a webhook, and starts none of its nodes.
func (sv services) siteOf(t *testing.T, program string, nodes int) *site {
	s := &site{t: t, zone: sv.zone, client: newClient(nil), redis: redistest.Start(t)}
	s.args = []string{
		"--time-zone", sv.zone.String(), "--raft-multiplier", "2", "--min-free-mib", "16",
		"--snapshot-kib", "2", "--trailing-logs", "16",
	}
	s.prepare(program, nodes)
	return s
}

// connect gives a site its database of a name, its SQLite files and its webhook.
func (sv services) connect(s *site, name string) {
	database, err := sv.database()
	must(s.t, err)
	mysqlURL, err := database.Account(within(s.t), name, "secret")
	must(s.t, err)
	dir := s.t.TempDir()
	s.exports = openExports(s.t, filepath.Join(dir, "n1.db"), database.Port, name)

	for _, n := range s.Nodes {
		n.SetArgs(append(n.Args(), "--export-url", "sqlite://"+filepath.Join(dir, "{node}.db"),
			"--export-url", mysqlURL, "--webhook-file", s.hooks.file))
	}
}

func (s *site) prepare(program string, nodes int) {
	args := append([]string{"--redis-url", "redis://" + s.redis.Options().Addr}, s.args...)
	serve := commandsOf(s.t, program, "serve")["hadir serve"]
	c, err := harness.New(harness.Options{
		Bin: program, Dir: s.t.TempDir(), Nodes: nodes, Students: students, Args: args,
		Machines: serve.has("--machine-addr"),
	})
	must(s.t, err)
	s.Cluster = c
	s.t.Cleanup(c.Close)
	if !serve.has("--outside-addr") {
		return
	}

	port, err := ports.Free(nodes)
	must(s.t, err)
	for i, n := range s.Nodes {
		addr := ports.Loopback(port + i)
		n.SetArgs(append(n.Args(), "--outside-addr", addr))
		s.outside = append(s.outside, &harness.Node{ID: n.ID, URL: "http://" + addr})
	}
}

// replacement returns an empty site of one node with the same key and a copy of the same Redis.
func (s *site) replacement(program string) *site {
	s.redis.Must("SAVE")
	r := &site{t: s.t, zone: s.zone, args: s.args, client: s.client, redis: redistest.Start(s.t, "--dir", s.redis.Dir)}
	r.prepare(program, 1)
	must(s.t, os.WriteFile(r.KeyFile, readFile(s.t, s.KeyFile), 0o600))
	return r
}

// start starts all nodes with a binary whose clock is shifted.
func (s *site) start(program string, shift time.Duration) {
	s.t.Helper()
	s.shift = shift
	for _, n := range s.Nodes {
		n.SetProgram(program, timeshift.Env(shift), "HADIR_TRUST_CLOCK=true") // The story skips years.
	}
	s.Admin.Token = ""
	s.check(s.Up(within(s.t)))
}

func (s *site) stop() {
	s.t.Helper()
	ctx := within(s.t)
	var stops errgroup.Group
	for _, n := range s.Nodes {
		if n.Down() {
			continue
		}
		stops.Go(func() error {
			code, _, err := n.Stop(ctx)
			if err == nil && code != 0 {
				err = fmt.Errorf("%s has stopped with code %d", n.ID, code)
			}
			return err
		})
	}
	s.check(stops.Wait())
}

func (s *site) signIn() {
	s.t.Helper()
	s.await("the administrator to sign in", func() error { return s.SignIn(within(s.t)) })
}

func (s *site) now() time.Time { return time.Now().Add(s.shift).In(s.zone) }

// check ends the test with the logs of the nodes after an error.
func (s *site) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Log(s.Log())
		s.t.Fatal(err)
	}
}

func (s *site) await(what string, probe func() error) {
	s.t.Helper()
	if err := api.Await(within(s.t), probe); err != nil {
		s.check(fmt.Errorf("waiting for %s: %w", what, err))
	}
}

func within(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return ctx
}

// command runs a command of a binary as the administrator, and returns its standard output.
func (s *site) command(program string, args ...string) (string, error) {
	return runProgram(s.t, program, args, timeshift.Env(s.shift), "HADIR_URL="+s.Nodes[0].URL,
		"HADIR_EMAIL="+harness.AdminEmail, "HADIR_PASSWORD="+harness.AdminPassword)
}
