package system_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// resizedDemo is a demo of three nodes that has ports for five.
type resizedDemo struct {
	*harness.Demo
	t       *testing.T
	options harness.DemoOptions
	admin   api.Client
}

func startResizedDemo(t *testing.T) *resizedDemo {
	t.Helper()
	port, err := ports.Free(harness.DemoPorts(5))
	must(t, err)
	d := &resizedDemo{t: t, options: harness.DemoOptions{Nodes: 3, Port: port, Dir: t.TempDir()}}
	d.start()
	return d
}

func (d *resizedDemo) start() {
	d.t.Helper()
	d.Demo = startDemo(d.t, d.options)
	var err error
	d.admin, err = d.SignIn(within(d.t, time.Minute), "admin")
	must(d.t, err)
}

// crash kills the demo, and starts it again with the same command.
func (d *resizedDemo) crash() {
	d.t.Helper()
	info, err := d.Info()
	must(d.t, err)
	children := map[string]*harness.Child{}
	for _, n := range info.Nodes {
		child, err := harness.FindChild(n.PID, n.ID)
		if err != nil {
			d.t.Logf("%s does not run: %v", n.ID, err)
			continue
		}
		children[n.ID] = child
	}
	d.Close()
	awaitEnded(d.t, children)
	d.start()
}

// send sends a request such as "POST /demo/servers", and checks that the response contains a text.
func (d *resizedDemo) send(request string, status int, want string) {
	d.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r := do(d.t, d.admin, method, path, "", nil)
	if r.Status != status || !strings.Contains(string(r.Body), want) {
		d.t.Fatalf("%s: %s, want %d with %q", request, r, status, want)
	}
}

func (d *resizedDemo) await(f func() error) {
	d.t.Helper()
	must(d.t, api.Await(within(d.t, time.Minute), f))
}

// change repeats a request while the demo refuses it, for example during an election.
func (d *resizedDemo) change(method, path string) {
	d.t.Helper()
	d.await(func() error { return d.admin.Call(d.t.Context(), method, path, "", nil, nil) })
}

func (d *resizedDemo) add() { d.change(http.MethodPost, "/demo/servers") }

func (d *resizedDemo) remove(node string) { d.change(http.MethodDelete, "/demo/servers/"+node) }

// awaitVoters waits until both the demo and the cluster consist of the given nodes, and returns the leader.
func (d *resizedDemo) awaitVoters(nodes ...string) (leader string) {
	d.t.Helper()
	must(d.t, d.AwaitServing(within(d.t, time.Minute), d.admin, nodes...))
	d.await(func() error {
		view, err := d.admin.Cluster(d.t.Context())
		if err != nil {
			return err
		}
		isVoter := func(n api.Node, id string) bool { return n.ID == id && n.Voter && n.Reachable }
		leader = view.LeaderID
		if leader == "" || !slices.EqualFunc(view.Nodes, nodes, isVoter) {
			return fmt.Errorf("want the voters %v: %s", nodes, view.Raw)
		}
		return nil
	})
	return leader
}

// awaitRecords waits until the morning has recorded more check-ins.
func (d *resizedDemo) awaitRecords() {
	d.t.Helper()
	var before, now struct{ Accepted int }
	must(d.t, d.admin.Get(d.t.Context(), "/demo/morning", &before))
	d.await(func() error {
		if err := d.admin.Get(d.t.Context(), "/demo/morning", &now); err != nil || now.Accepted > before.Accepted {
			return err
		}
		return fmt.Errorf("the morning stays at %d records", now.Accepted)
	})
}

func without(nodes []string, node string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return id == node })
}

func TestDemoLosesNothingWhileServersAreAddedKilledAndRemoved(t *testing.T) {
	t.Parallel()
	d := startResizedDemo(t)
	d.send("POST /demo/morning/start", http.StatusOK, "running")
	d.awaitRecords()
	d.send("DELETE /demo/servers/n3", http.StatusConflict, "too_few")
	d.add()
	d.send("POST /demo/servers", http.StatusConflict, "busy")
	nodes := []string{"n1", "n2", "n3", "n4"}
	leader := d.awaitVoters(nodes...)
	d.await(func() error {
		if node := do(t, d.admin, http.MethodGet, "/healthz", "", nil).Header.Get("X-Hadir-Node"); node != "n4" {
			return fmt.Errorf("the load balancer has chosen %s", node)
		}
		return nil
	})

	d.send("POST /demo/nodes/"+leader+"/kill", http.StatusOK, "killed")
	d.awaitRecords()
	d.remove(leader)
	nodes = without(nodes, leader)
	d.awaitVoters(nodes...)
	d.awaitRecords()

	d.send("POST /demo/morning/stop", http.StatusOK, "")
	want := "lost 0, doubled 0 (checked on " + strings.Join(nodes, ", ") + ")\n"
	d.await(func() error {
		if out := d.Proc.Stdout.String(); !strings.Contains(out, want) || !strings.Contains(out, "waiting 0") {
			return fmt.Errorf("want %q in %s", want, out)
		}
		return nil
	})
}

func TestDemoFinishesEachChangeOfItsServersDespiteFaults(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	d := startResizedDemo(t)

	t.Log("a server is removed while it joins, and the demo is killed while the next one joins")
	d.add()
	d.remove("n4")
	d.awaitVoters("n1", "n2", "n3")
	d.add()
	d.crash()
	d.awaitVoters("n1", "n2", "n3", "n5")
	d.add()
	nodes := []string{"n1", "n2", "n3", "n5", "n6"}
	leader := d.awaitVoters(nodes...)
	d.send("POST /demo/servers", http.StatusConflict, "too_many")

	t.Log("a removal that would cost the quorum changes nothing")
	followers := without(nodes, leader)
	down := strings.Join(followers[:2], ",")
	d.send("POST /demo/nodes/"+down+"/kill", http.StatusOK, "killed")
	d.await(func() error {
		view, err := d.admin.At(d.Client.Base + "/n/" + leader).Cluster(t.Context())
		if err == nil && view.CanLose > 0 {
			return fmt.Errorf("the leader has not noticed the kill: %s", view.Raw)
		}
		return err
	})
	d.send("DELETE /demo/servers/"+followers[2], http.StatusConflict, "no_quorum")
	d.send("POST /demo/nodes/"+down+"/start", http.StatusOK, "")
	leader = d.awaitVoters(nodes...)

	t.Log("the leader is removed by a double click")
	d.remove(leader)
	again := do(t, d.admin, http.MethodDelete, "/demo/servers/"+leader, "", nil)
	if again.Status != http.StatusOK && again.Status != http.StatusNotFound { // The node may have left already.
		t.Fatalf("second click: %s", again)
	}
	nodes = without(nodes, leader)
	cut := d.awaitVoters(nodes...)

	t.Log("a server that was cut off and killed delivers its queue, although the demo is killed during the removal")
	var reserved struct{ Pupils []struct{ ID uint64 } }
	must(t, d.admin.Call(t.Context(), http.MethodPost, "/demo/pupils", "", nil, &reserved))
	d.send("PUT /demo/cuts/"+cut, http.StatusOK, cut)
	key, checkIn := api.NewKey(), api.CheckIn{Type: "in", UserID: reserved.Pupils[0].ID}
	queued := do(t, d.admin, http.MethodPost, "/n/"+cut+"/api/v1/checkins", key, checkIn)
	if queued.Status != http.StatusAccepted {
		t.Fatalf("check-in at a node that is cut off: %s", queued)
	}
	d.send("POST /demo/nodes/"+cut+"/kill", http.StatusOK, "killed")
	d.remove(cut)
	d.crash()
	nodes = without(nodes, cut)
	d.awaitVoters(nodes...)
	d.await(func() error {
		var decision api.Decision
		err := d.admin.Get(t.Context(), "/api/v1/checkins/"+key, &decision)
		if err != nil || decision.Status == "accepted" {
			return err
		}
		return fmt.Errorf("the queued check-in is %s", decision.Status)
	})

	t.Log("a server that is cut off and frozen is removed, too")
	d.add()
	d.awaitVoters(append(slices.Clone(nodes), "n7")...)
	d.send("PUT /demo/cuts/n7", http.StatusOK, "n7")
	d.send("POST /demo/nodes/n7/freeze", http.StatusOK, "frozen")
	d.remove("n7")
	d.awaitVoters(nodes...)
	d.send("GET /demo/cuts", http.StatusOK, `{"cuts":[]}`)
}
