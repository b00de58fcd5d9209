package demo

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/client/chaos/target"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/demo/proc"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/node/setup"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/hosting"
)

// fakeContainer is the HTTP port of a container, in memory.
type fakeContainer struct {
	mu          sync.Mutex
	conns       []net.Conn
	unreachable bool
	paused      chan struct{} // nil while it runs
}

func (c *fakeContainer) dial(ctx context.Context) (net.Conn, error) {
	c.mu.Lock()
	if c.unreachable {
		c.mu.Unlock()
		<-ctx.Done()
		return nil, ctx.Err()
	}
	defer c.mu.Unlock()
	client, server := net.Pipe()
	c.conns = append(c.conns, server)
	go c.serve(server)
	return client, nil
}

func (c *fakeContainer) serve(conn net.Conn) {
	for in := bufio.NewReader(conn); ; {
		if _, err := http.ReadRequest(in); err != nil {
			return
		}
		c.mu.Lock()
		paused := c.paused
		c.mu.Unlock()
		if paused != nil {
			<-paused
		}
		if _, err := io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok\n"); err != nil {
			return
		}
	}
}

// do applies a command of Docker.
func (c *fakeContainer) do(command string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unreachable = command == "kill" || command == "disconnect"
	if command == "kill" {
		for _, conn := range c.conns {
			conn.Close() //nolint:errcheck // A pipe closes without an error.
		}
	}
	if c.paused != nil {
		close(c.paused)
		c.paused = nil
	}
	if command == "pause" || command == "disconnect" {
		c.paused = make(chan struct{})
	}
}

// watchFakes returns a demo that watches running fake containers, and those by service. It needs synctest.
func watchFakes(t *testing.T) (*composeDemo, map[string]*fakeContainer) {
	t.Helper()
	fakes := map[string]*fakeContainer{"buttons": {}, "node-1": {}, "node-2": {}, "node-3": {}}
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		return fakes[strings.TrimSuffix(addr, httpPort)].dial(ctx)
	}
	d := newComposeDemo(ComposeConfig{Log: quiet()}, &sample.School{})
	for _, w := range d.watchers(dial) {
		go w.run(t.Context())
	}
	synctest.Wait()
	return d, fakes
}

func TestFaultsOfContainersAreNamedAndDated(t *testing.T) {
	// The first command comes after 1.03 s, between two probes.
	for _, tc := range []struct {
		commands string
		pause    time.Duration // after each command
		want     []string
	}{
		{"kill start", 5 * time.Second, []string{"ended 1.03s to 6.53s"}},
		{"pause unpause", 5 * time.Second, []string{"frozen 1.1s to 6.03s"}},
		{"pause unpause", frozenAfter, nil},
		{"pause kill start", 5 * time.Second, []string{"frozen 1.1s to 6.03s", "ended 6.03s to 11.53s"}},
		{"disconnect connect", 5 * time.Second, []string{"ended 1.1s to 6.1s"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			d, fakes := watchFakes(t)
			<-time.After(1030 * time.Millisecond)
			for command := range strings.FieldsSeq(tc.commands) {
				fakes["node-2"].do(command)
				<-time.After(tc.pause)
			}

			var got []string
			for _, f := range d.morning.Report().Faults {
				if f.Node != "node-2" || f.Until == nil {
					t.Fatalf("%s: fault %+v, want one of node-2 that is over", tc.commands, f)
				}
				got = append(got, fmt.Sprint(f.Kind, " ", f.At.Sub(start), " to ", f.Until.Sub(start)))
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("%s: faults = %q, want %q", tc.commands, got, tc.want)
			}
		})
	}
}

func TestRepairFitsTheWayThatAContainerFailed(t *testing.T) {
	const recreate = "docker compose up -d --no-deps --force-recreate node-2"
	for commands, want := range map[string]string{
		"kill":                    "docker compose start node-2",
		"pause":                   "docker compose unpause node-2",
		"pause kill":              "docker compose start node-2",
		"disconnect":              recreate,
		"kill start disconnect":   recreate,
		"disconnect connect kill": "docker compose start node-2",
		"kill start":              "",
	} {
		synctest.Test(t, func(t *testing.T) {
			d, fakes := watchFakes(t)
			defer fakes["node-2"].do("kill") // This ends its goroutines.
			for command := range strings.FieldsSeq(commands) {
				fakes["node-2"].do(command)
				<-time.After(5 * time.Second)
			}
			if got := d.morning.Report().Compose.Repairs["node-2"]; got != want {
				t.Errorf("%s: repair = %q, want %q", commands, got, want)
			}
		})
	}
}

// node-3 has never responded, as after a start without its network.
func TestNodesThatNeedTheSameRepairShareACommand(t *testing.T) {
	c := newContainers(composeNodes, nil)
	for i := range 2 {
		for _, state := range []proc.State{proc.Running, proc.Dead, unreachable} {
			c.observe(i, state, time.Time{})
		}
	}
	want := []string{"docker compose start node-1 node-2", "docker compose up -d --no-deps --force-recreate node-3"}
	if got := c.repairAll(); !slices.Equal(got, want) {
		t.Errorf("commands = %q, want %q", got, want)
	}
}

func TestEachStartReplacesTheFilesOfNginx(t *testing.T) {
	dir := t.TempDir()
	config, obsolete := filepath.Join(dir, "nginx/nginx/nginx.conf"), filepath.Join(dir, "nginx/nginx/old.conf")
	err := errors.Join(writeNginxFiles(dir), os.WriteFile(config, nil, 0o600), os.WriteFile(obsolete, nil, 0o600))
	if err := errors.Join(err, writeNginxFiles(dir)); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(config)
	if err != nil || !strings.Contains(string(text), "upstream ready") {
		t.Errorf("nginx.conf has %d bytes without the upstream; error %v", len(text), err)
	}
	if _, err := os.Stat(obsolete); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the file of an older release remains: %v", err)
	}
}

func TestStartingNodeIsNotReportedAsFrozen(t *testing.T) {
	node := httptest.NewServer(setup.NewStarting(quiet(), hosting.Hosting{}))
	defer node.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	var last proc.State
	w := watcher{addr: node.Listener.Addr().String(), dial: new(net.Dialer).DialContext}
	w.report = func(state proc.State, _ time.Time) {
		last = state
		if state == proc.Running {
			cancel()
		}
	}
	w.run(ctx)
	if last != proc.Running {
		t.Errorf("state = %s, want %s", last, proc.Running)
	}
}

// fakeButtons records the actions.
type fakeButtons []string

func (b *fakeButtons) Act(_ context.Context, node, action string) error {
	*b = append(*b, action+" "+node)
	return nil
}

func TestDemoActsOnContainersOnlyWhileTheButtonsServiceRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, fakes := watchFakes(t)
		var done fakeButtons
		d.nodes.buttons = &done
		if err := d.control.doNow(Kill, "node-3", "node-1"); err != nil || !d.morning.Report().Compose.Buttons {
			t.Errorf("with the service: error %v, report %+v", err, d.morning.Report().Compose)
		}

		fakes["buttons"].do("kill")
		synctest.Wait()
		err := d.control.doNow(Freeze, "node-2")
		if !errors.Is(err, errNoButtons) || d.morning.Report().Compose.Buttons {
			t.Errorf("without the service: error %v, report %+v", err, d.morning.Report().Compose)
		}
		if want := (fakeButtons{"kill node-3", "kill node-1"}); !slices.Equal(done, want) {
			t.Errorf("actions = %q, want %q", done, want)
		}
	})
}

func TestNodeLearnsThatTheButtonsServiceIsMissing(t *testing.T) {
	d := newComposeDemo(ComposeConfig{Token: "right", Log: quiet()}, &sample.School{})
	d.nodes.observe(0, proc.Running, time.Now())
	s := httptest.NewServer(d.control)
	defer s.Close()

	err := (&Parent{url: s.URL, token: "right", http: s.Client()}).Act(t.Context(), "node-1", Kill)
	if err == nil || err.Error() != errNoButtons.Error() {
		t.Errorf("Act = %v, want %v", err, errNoButtons)
	}
}

func TestButtonsServicePassesOnlyValidRequestsToTheEngine(t *testing.T) {
	nodes := target.NewContainers(filepath.Join(t.TempDir(), "missing"), "hadir-demo", composeNodes)
	s := httptest.NewServer(buttonRoutes(nodes, "right"))
	defer s.Close()

	for _, tc := range []struct{ token, service, want string }{
		{"wrong", "node-1", "status 403"},
		{"right", "mysql", admin.ErrUnknownNode.Error()},
		{"right", "node-1", "no response from the container engine"},
	} {
		err := (&Parent{url: s.URL, token: tc.token, http: s.Client()}).Act(t.Context(), tc.service, Kill)
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s token, %s: error %v, want %q", tc.token, tc.service, err, tc.want)
		}
	}
}

func TestClusterKeySurvivesARestartOfTheDemoService(t *testing.T) {
	key := func(dir string) string {
		if _, err := writeNodeFiles(dir, 0); err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(filepath.Join(dir, clusterKeyFile))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := transport.ParseKeys(string(b)); err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	dir := t.TempDir()
	first := key(dir)
	if key(dir) != first {
		t.Error("the second start has replaced the key")
	}
	if key(t.TempDir()) == first {
		t.Error("two demos have the same key")
	}
}
