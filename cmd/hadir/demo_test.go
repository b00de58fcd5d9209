package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/tests/ports"
)

// asNode makes the test binary run as hadir, because the demo starts its own binary for each node.
const asNode = "HADIR_TEST_AS_NODE"

// output collects the output of the demo, safe to read while the demo writes.
type output struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}

// runningDemo is a demo that runs in the test's process, with real processes as its nodes.
type runningDemo struct {
	info      demo.Info
	infoFile  string
	port      int
	out, errs *output
	end       func() (code int) // may be called repeatedly
}

// startDemo starts a demo in a directory, and waits until it is ready. It ends with the test.
func startDemo(t *testing.T, dir string, flags ...string) *runningDemo {
	t.Helper()
	port, err := ports.Free(12)
	if err != nil {
		t.Fatal(err)
	}
	d := &runningDemo{infoFile: filepath.Join(t.TempDir(), "info.json"), port: port, out: &output{}, errs: &output{}}
	args := append([]string{"demo", fmt.Sprint("--port=", port), "--dir=" + dir, "--info=" + d.infoFile}, flags...)
	signals, code := make(chan os.Signal, 2), make(chan int, 1)
	go func() {
		code <- run(append(args, "--no-build-ui", "--", "--raft-multiplier=2"), &process{
			stdout: d.out, stderr: d.errs, environ: append(os.Environ(), asNode+"=1"),
			program: os.Args[0], signals: signals, exit: func(int) { panic("exit") },
		})
	}()
	d.end = sync.OnceValue(func() int {
		defer close(signals)
		signals <- os.Interrupt
		return <-code
	})
	t.Cleanup(func() { d.end() })

	await(t, func() bool {
		if len(code) > 0 {
			t.Fatalf("the demo ended with %d: %s%s", d.end(), d.out, d.errs)
		}
		d.info, err = demo.ReadInfo(d.infoFile)
		return err == nil
	})
	return d
}

// It runs real processes: start, sign in, check in, kill the leader through the API and start it
// again during a school morning, compare the nodes, and stop.
func TestDemoLosesNothingWhenTheLeaderIsKilled(t *testing.T) {
	d := startDemo(t, filepath.Join(t.TempDir(), "demo"), "--history=3")
	info, out := d.info, d.out
	if len(info.Nodes) != 3 || len(info.Accounts) != 1055 || info.URL != fmt.Sprint("http://127.0.0.1:", d.port) {
		t.Fatalf("%+v", info)
	}

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	balancer, err := api.New(info.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer balancer.HTTP.CloseIdleConnections()
	student, err := balancer.SignIn(ctx, info.Accounts[39].Email, info.Accounts[39].Password)
	if err != nil {
		t.Fatal(err)
	}
	if balancer, err = balancer.SignIn(ctx, info.Accounts[0].Email, info.Accounts[0].Password); err != nil {
		t.Fatal(err)
	}
	checkIn := func(kind string) { // until it is decided
		key := api.NewKey()
		await(t, func() bool {
			a, err := student.Do(ctx, http.MethodPost, "/api/v1/checkins", key, api.CheckIn{Type: kind})
			return err == nil && a.Status == http.StatusCreated
		})
	}
	checkIn("in")
	// Students may not control nodes or the morning.
	for _, path := range []string{"/api/v1/demo/n1/kill", "/demo/morning/start"} {
		if a, err := student.Do(ctx, http.MethodPost, path, "", nil); err != nil || a.Status != http.StatusForbidden {
			t.Fatalf("%s as a student: %v %v", path, a, err)
		}
	}
	act(ctx, t, balancer, "/demo/morning/start")
	await(t, func() bool {
		var morning demo.Report
		return balancer.Get(ctx, "/demo/morning", &morning) == nil && morning.Accepted > 0
	})

	killed := ""
	await(t, func() bool {
		view, err := balancer.Cluster(ctx)
		killed = view.LeaderID
		return err == nil && killed != ""
	})
	// The request goes through the node that it kills, which must still respond.
	act(ctx, t, balancer, "/n/"+killed+"/api/v1/demo/"+killed+"/kill")
	await(t, func() bool { return strings.Contains(out.String(), killed+" killed") })
	checkIn("out")
	act(ctx, t, balancer, "/api/v1/demo/"+killed+"/start")
	await(t, func() bool { return strings.Contains(out.String(), killed+" started again") })
	await(t, func() bool {
		now, err := demo.ReadInfo(d.infoFile)
		if err != nil {
			t.Fatal(err)
		}
		for i, n := range now.Nodes {
			if n.ID == killed {
				return n.PID != info.Nodes[i].PID && ready(n.URL)
			}
		}
		return false
	})

	act(ctx, t, balancer, "/demo/morning/stop")
	await(t, func() bool { return strings.Contains(out.String(), "School morning:") })
	if !strings.Contains(out.String(), "lost 0, doubled 0 (checked on n1, n2, n3)") {
		t.Errorf("morning: %s", out)
	}
	await(t, func() bool {
		v, err := balancer.Verify(ctx)
		if err == nil && verdict(v) == "different" {
			t.Fatalf("%+v", v)
		}
		return err == nil && verdict(v) == "equal"
	})

	now, err := demo.ReadInfo(d.infoFile)
	if err != nil {
		t.Fatal(err)
	}
	if c := d.end(); c != 0 || d.errs.String() != "" {
		t.Fatalf("code %d: %s%s", c, out, d.errs)
	}
	for _, n := range now.Nodes {
		process, err := os.FindProcess(n.PID)
		if err == nil && process.Signal(syscall.Signal(0)) == nil {
			t.Errorf("%s, pid %d, still runs", n.ID, n.PID)
		}
		if _, err := os.Stat(filepath.Join(n.DataDir, "state.db")); err != nil {
			t.Errorf("--dir keeps nothing: %v", err)
		}
	}
}

func ready(url string) bool {
	resp, err := http.Get(url + "/readyz?decide")
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	io.Copy(io.Discard, resp.Body) //nolint:errcheck // test
	http.DefaultClient.CloseIdleConnections()
	return resp.StatusCode == http.StatusOK
}

func act(ctx context.Context, t *testing.T, c api.Client, path string) {
	t.Helper()
	if a, err := c.Do(ctx, http.MethodPost, path, "", nil); err != nil || a.Status != http.StatusOK {
		t.Fatalf("%s: %+v %v", path, a, err)
	}
}

// await calls ok until it returns true.
func await(t *testing.T, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); <-tick.C {
		if ok() {
			return
		}
	}
	t.Fatal("condition not met after two minutes")
}
