package system_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func startDemo(t *testing.T, o harness.DemoOptions) *harness.Demo {
	t.Helper()
	o.Bin, o.Info = bin, filepath.Join(t.TempDir(), "info.json")
	start := time.Now()
	d, err := harness.StartDemo(within(t, 60*time.Second), o)
	if d != nil {
		t.Cleanup(func() {
			log := d.Log()
			d.Close()
			checkRaces(t, log)
			if t.Failed() {
				t.Log(log)
			}
		})
	}
	if err != nil {
		if d != nil {
			t.Log(d.Log())
		}
		t.Fatal(err)
	}
	t.Logf("demo of %d nodes up in %.2f s", o.Nodes, time.Since(start).Seconds())
	return d
}

// awaitEnded waits until all nodes of a demo have ended.
func awaitEnded(t *testing.T, children map[string]*harness.Child) {
	t.Helper()
	must(t, api.Await(within(t, 10*time.Second), func() error {
		for id, c := range children {
			if c.Alive() {
				return fmt.Errorf("%s (pid %d) still runs", id, c.PID())
			}
		}
		return nil
	}))
}

// TestInterruptedDemoLeavesNothingBehind interrupts a demo, which must stop its nodes and remove
// its temporary directory.
func TestInterruptedDemoLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGHUP} {
		t.Run(signal.String(), func(t *testing.T) { testInterruptedDemo(t, signal) })
	}
}

func testInterruptedDemo(t *testing.T, signal syscall.Signal) {
	temp := t.TempDir()
	d := startDemo(t, harness.DemoOptions{Nodes: 1, Env: []string{"TMPDIR=" + temp}})
	children, err := d.Children()
	must(t, err)
	info, err := d.Info()
	must(t, err)
	if _, err := os.Stat(info.Nodes[0].DataDir); err != nil {
		t.Error(err)
	}
	must(t, d.Proc.Signal(signal))
	code, err := d.Proc.Wait(within(t, 15*time.Second))
	must(t, err)
	if code != 0 {
		t.Errorf("exit code %d", code)
	}
	awaitEnded(t, children)
	files, err := os.ReadDir(temp)
	must(t, err)
	if len(files) > 0 {
		t.Errorf("left behind: %v", files)
	}
}

// The port after those of a demo belongs to another test, which may not have started its server yet.
func TestRedisOfAFullDemoStaysWithinTheReservedPorts(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "redis", "redis-server")
	count := harness.DemoPorts(1)
	first, err := ports.Free(count)
	must(t, err)
	d := startDemo(t, harness.DemoOptions{Nodes: 1, Port: first, Full: true})

	found, err := d.Proc.Stdout.Await(within(t, 20*time.Second), regexp.MustCompile(`Redis +127\.0\.0\.1:(\d+),`))
	must(t, err)
	port, err := strconv.Atoi(found[1])
	must(t, err)
	if last := first + count - 1; port < first || port > last {
		t.Errorf("Redis listens on port %d, want one of %d … %d", port, first, last)
	}
}

// TestDemoSurvivesFailuresAndRestarts tests the load balancer and the controls of a demo, the end
// of its nodes after a kill of the demo, and a new start with the same --dir.
func TestDemoSurvivesFailuresAndRestarts(t *testing.T) {
	t.Parallel()
	port, err := ports.Free(harness.DemoPorts(3))
	must(t, err)
	dir := filepath.Join(t.TempDir(), "school")
	d := startDemo(t, harness.DemoOptions{Nodes: 3, Port: port, Dir: dir})
	admin, err := d.SignIn(within(t, 20*time.Second), "admin")
	must(t, err)
	info, err := d.Info()
	must(t, err)
	roles := map[string]int{}
	for _, a := range info.Accounts {
		roles[a.Role]++
	}
	if roles["admin"] == 0 || roles["teacher"] == 0 || roles["student"] == 0 || len(info.Nodes) != 3 || info.URL == "" {
		t.Fatalf("info: %+v", info)
	}
	users, err := admin.Users(within(t, 10*time.Second))
	must(t, err)
	if len(users) != 1055 {
		t.Errorf("%d sample users, want 1 administrator, 2 teachers with duties, 1 subject teacher, "+
			"and a teacher and 34 students for each of 30 classes", len(users))
	}

	t.Run("check-in without a key is not retried", func(t *testing.T) { testCheckInWithoutKey(t, d, admin) })
	t.Run("check-in with a key is retried", func(t *testing.T) { testCheckInWithKey(t, d, admin) })
	t.Run("only administrators may kill nodes", func(t *testing.T) {
		student, err := d.SignIn(within(t, 20*time.Second), "student")
		must(t, err)
		if resp := do(t, student, "POST", "/api/v1/demo/n1/kill", "", nil); resp.Status != 403 {
			t.Errorf("a student kills a node: %s", resp)
		}
	})
	if t.Failed() {
		return
	}

	// The nodes end with the demo. Accepted check-ins remain.
	key := api.NewKey()
	accepted := awaitDecision(t, admin, key, do(t, admin, "POST", "/api/v1/checkins", key, api.CheckIn{Type: "in", UserID: 1}))
	if accepted.Attendance == nil {
		t.Fatalf("check-in: %+v", accepted)
	}
	children, err := d.Children()
	must(t, err)
	d.Proc.Kill()
	awaitEnded(t, children)

	d = startDemo(t, harness.DemoOptions{Nodes: 3, Port: port, Dir: dir})
	// The session is still valid, because its secret is in the replicated state.
	path := fmt.Sprintf("/api/v1/attendances/%d?min_index=%d", accepted.Attendance.ID, accepted.Sync.Index)
	if resp := do(t, admin, "GET", path, "", nil); resp.Status != 200 {
		t.Errorf("after the restart: %s", resp)
	}
	t.Run("rolling restart", func(t *testing.T) { testRollingRestart(t, d, admin) })
	verifyEqual(t, d.Client.Base)
	children, err = d.Children()
	must(t, err)
	must(t, d.Proc.Signal(syscall.SIGINT))
	if code, err := d.Proc.Wait(within(t, 15*time.Second)); err != nil || code != 0 {
		t.Errorf("Ctrl-C: exit code %d, %v", code, err)
	}
	awaitEnded(t, children)
	if _, err := os.Stat(filepath.Join(dir, "n1", "state.db")); err != nil {
		t.Errorf("--dir was not kept: %v", err)
	}
}

// testCheckInWithoutKey sends check-ins without a key while a node is frozen. The one that the
// frozen node has received must wait for that node. When the node dies, the client must get an
// error, and no other node may have decided the check-in.
func testCheckInWithoutKey(t *testing.T, d *harness.Demo, admin api.Client) {
	children, err := d.Children()
	must(t, err)
	victim := children["n2"]
	must(t, victim.Freeze(within(t, 5*time.Second)))
	type response struct {
		user uint64
		resp *api.Response
		err  error
	}
	responses := make(chan response, 3)
	var wg sync.WaitGroup
	defer wg.Wait()
	for user := uint64(38); user <= 40; user++ {
		wg.Go(func() {
			resp, err := admin.Do(within(t, 40*time.Second), "POST", "/api/v1/checkins", "", api.CheckIn{Type: "out", UserID: user})
			responses <- response{user, resp, err}
		})
	}
	// The two that reached other nodes are decided, perhaps by a new leader.
	waiting := map[uint64]bool{38: true, 39: true, 40: true}
	for range 2 {
		got := <-responses
		delete(waiting, got.user)
		if got.err != nil || (got.resp.Status != 201 && got.resp.Status != 202 && got.resp.Status != 503) {
			t.Errorf("check-in of %d without a key: %v, %v", got.user, got.resp, got.err)
		}
	}
	if len(waiting) != 1 {
		t.Fatalf("waiting: %v", waiting)
	}
	select {
	case got := <-responses:
		t.Fatalf("the load balancer has retried a check-in without a key: %v, %v", got.resp, got.err)
	case <-time.After(4 * time.Second): // longer than the load balancer waits before it retries a request
	}
	must(t, victim.Signal(syscall.SIGKILL))
	got := <-responses
	if got.err != nil || got.resp.Status != 502 {
		t.Errorf("check-in without a key at a killed node: %v, %v", got.resp, got.err)
	}
	var list struct{ Items []api.Attendance }
	for user := range waiting {
		must(t, admin.Get(within(t, 20*time.Second), fmt.Sprintf("/api/v1/attendances?consistency=strong&user_id=%d", user), &list))
		if len(list.Items) != 0 {
			t.Errorf("the check-in without a key was decided by another node: %+v", list.Items)
		}
	}
	restartNode(t, d, admin, "n2", victim.PID())
}

// restartNode starts a dead node through the API of the demo, and waits until the demo describes
// the new process and is healthy.
func restartNode(t *testing.T, d *harness.Demo, admin api.Client, id string, oldPID int) {
	t.Helper()
	must(t, api.Await(within(t, 10*time.Second), func() error {
		return d.Control(within(t, 5*time.Second), admin, id, "start")
	}))
	must(t, api.Await(within(t, 30*time.Second), func() error {
		children, err := d.Children()
		if err != nil {
			return err
		}
		if children[id].PID() == oldPID {
			return errors.New("the demo still describes the dead process")
		}
		return nil
	}))
	awaitHealthyDemo(t, d, admin)
}

func awaitHealthyDemo(t *testing.T, d *harness.Demo, admin api.Client) {
	t.Helper()
	info, err := d.Info()
	must(t, err)
	must(t, api.Await(within(t, 30*time.Second), func() error {
		for _, n := range info.Nodes {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			v, err := admin.At(n.URL).Cluster(ctx)
			cancel()
			if err != nil {
				return err
			}
			if v.LeaderID == "" || v.CanLose != 1 {
				return fmt.Errorf("%s: leader %q, can lose %d", n.ID, v.LeaderID, v.CanLose)
			}
		}
		return nil
	}))
}

// testCheckInWithKey kills a node under load. No client that sends a key may notice it.
func testCheckInWithKey(t *testing.T, d *harness.Demo, admin api.Client) {
	running := d.Load(admin, load.Config{Rate: 20})
	defer running.Stop()
	must(t, running.Progress(within(t, 20*time.Second), 10))
	children, err := d.Children()
	must(t, err)
	view, err := admin.Cluster(within(t, 10*time.Second))
	must(t, err)
	victim := "n1"
	if view.LeaderID == victim {
		victim = "n3" // a follower: other tests kill the leader
	}
	must(t, d.Control(within(t, 10*time.Second), admin, victim, "kill"))
	must(t, api.Await(within(t, 10*time.Second), func() error {
		if children[victim].Alive() {
			return errors.New("the node was not killed")
		}
		return nil
	}))
	must(t, running.Progress(within(t, 20*time.Second), 20))
	ops := running.Stop()
	for _, op := range ops {
		if !op.Final() || len(op.Tries) != 1 || len(op.Unexpected) > 0 {
			t.Errorf("op %d: tries %+v, unexpected %v", op.N, op.Tries, op.Unexpected)
		}
	}
	restartNode(t, d, admin, victim, children[victim].PID())
	checkDemo(t, d, admin, ops)
}

func checkDemo(t *testing.T, d *harness.Demo, admin api.Client, ops []*load.Op) {
	t.Helper()
	info, err := d.Info()
	must(t, err)
	nodes := map[string]api.Client{}
	for _, n := range info.Nodes {
		nodes[n.ID] = admin.At(n.URL)
	}
	v, err := judge.Nodes(within(t, 40*time.Second), nodes, ops)
	must(t, err)
	if len(v.Faults) > 0 {
		t.Errorf("faults: %s", v)
	}
	t.Log(load.Summary(ops))
}

// testRollingRestart stops the nodes one after the other under load, as an upgrade does.
func testRollingRestart(t *testing.T, d *harness.Demo, admin api.Client) {
	running := d.Load(admin, load.Config{Rate: 30})
	defer running.Stop()
	for _, id := range []string{"n1", "n2", "n3"} {
		awaitHealthyDemo(t, d, admin)
		must(t, running.Progress(within(t, 20*time.Second), 10))
		children, err := d.Children()
		must(t, err)
		must(t, children[id].Signal(syscall.SIGTERM))
		must(t, api.Await(within(t, 10*time.Second), func() error {
			if children[id].Alive() {
				return fmt.Errorf("%s has not ended", id)
			}
			return nil
		}))
		restartNode(t, d, admin, id, children[id].PID())
	}
	must(t, running.Progress(within(t, 20*time.Second), 10))
	ops := running.Stop()
	for _, op := range ops {
		if !op.Final() || len(op.Unexpected) > 0 {
			t.Errorf("op %d: tries %+v, unexpected %v", op.N, op.Tries, op.Unexpected)
		}
	}
	if retried := load.Undecided(ops); len(retried) > 0 {
		t.Errorf("the load balancer has returned responses without a decision, by status: %v", retried)
	}
	checkGap(t, "rolling restart", running, time.Time{})
	checkDemo(t, d, admin, ops)
}
