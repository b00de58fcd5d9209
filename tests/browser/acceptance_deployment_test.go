package browser_test

// The tests TestAcceptance… prove the capabilities in docs/develop/capabilities.md. They share one deployment, so they
// do not run in parallel. Pages and API calls go through nginx, unless a test needs one particular node.

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/redis/redistest"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// patience bounds a wait of the acceptance tests. Only a failing test waits so long.
const patience = 90 * time.Second

// databaseName is the name of the database that receives the export.
const databaseName = "hadir"

// nodeNames are those of a demo.
var nodeNames = []string{"n1", "n2", "n3"}

// deployments contains at most one deployment, which is replaced after a failed test.
var deployments harness.Pool[*deployment]

// deployment runs the services of the containerized demo as local processes: three nodes with the sample school, nginx,
// Redis and MariaDB. The clients of its demo call nginx.
type deployment struct {
	*demo
	nginx    *harness.Nginx
	redis    *harness.Redis
	mysql    *harness.MySQL
	receiver *receiver
	browser  *chromium.Browser
	school   position // the centre of the school's area
	enrolled []person // all students of the sample school
	stops    []func() // in the order of the starts
}

// sharedDeployment returns the healthy deployment. When the test ends, it starts the nodes that the test has killed.
func sharedDeployment(t *testing.T) *deployment {
	t.Helper()
	needs.Programs(t, "nginx", "nginx")
	needs.Programs(t, "redis", "redis-server")
	needs.Check(t, "mysql", harness.HasMySQL())
	b := requireBrowser(t)

	d := deployments.Take(t, func() *deployment { return startDeployment(t, b) })
	t.Cleanup(func() {
		if !t.Failed() {
			d.heal(t)
		}
	})
	return d
}

func startDeployment(t *testing.T, b *chromium.Browser) *deployment {
	t.Helper()
	d := &deployment{browser: b}
	defer func() {
		if t.Failed() {
			d.Close()
		}
	}()

	d.demo = startDemo(t, harness.DemoOptions{Dir: sharedDir(t), Serve: d.startServices(t)})
	d.stops = append(d.stops, d.demo.Close)
	d.enrolled = slices.Clone(d.students)
	d.startNginx(t)

	// The demo remembers an administrator after one request, and then accepts actions while no node runs.
	must(t, d.admin.Get(within(t, patience), "/demo/morning", nil))
	var places struct{ Items []position }
	d.call(t, http.MethodGet, "/places?consistency=strong", nil, &places)
	if len(places.Items) == 0 {
		t.Fatal("the sample school has no area")
	}
	d.school = places.Items[0]
	d.heal(t)
	return d
}

// startServices starts Redis, MariaDB and the receiver of a webhook, and returns their flags for the nodes.
func (d *deployment) startServices(t *testing.T) (flags []string) {
	t.Helper()
	var err error
	d.redis, err = harness.StartRedis(within(t, patience), sharedDir(t), redistest.Safe...)
	must(t, err)
	d.stops = append(d.stops, d.redis.Kill)

	d.mysql, err = harness.StartMySQL(within(t, patience), sharedDir(t))
	must(t, err)
	d.stops = append(d.stops, d.mysql.Close)
	exportURL, err := d.mysql.Account(within(t, patience), databaseName, "acceptance")
	must(t, err)

	d.receiver = startReceiver()
	d.stops = append(d.stops, d.receiver.Close)
	webhooks := filepath.Join(sharedDir(t), "webhooks")
	must(t, os.WriteFile(webhooks, []byte(d.receiver.webhook()), 0o600))

	return []string{"--redis-url=redis://" + d.redis.Addr, "--export-url=" + exportURL, "--webhook-file=" + webhooks}
}

// startNginx starts nginx, and directs the clients of the demo to it.
func (d *deployment) startNginx(t *testing.T) {
	t.Helper()
	o := harness.NginxOptions{Dir: sharedDir(t), Demo: hostOf(d.Client.Base), Prefix: "n"}
	for i := range o.Nodes {
		o.Nodes[i] = hostOf(d.node(i))
	}
	var err error
	d.nginx, err = harness.StartNginx(within(t, patience), o)
	must(t, err)
	d.stops = append(d.stops, d.nginx.Close)
	d.Client, d.admin = d.Client.At(d.nginx.URL), d.admin.At(d.nginx.URL)
}

// sharedDir returns a new directory that outlives the test.
func sharedDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp(tmp, "")
	must(t, err)
	return dir
}

func hostOf(base string) string { return strings.TrimPrefix(base, "http://") }

// Log returns the output of the demo, its nodes and nginx.
func (d *deployment) Log() string { return d.demo.Log() + d.nginx.Log() }

// Close ends all processes.
func (d *deployment) Close() {
	for _, stop := range slices.Backward(d.stops) {
		stop()
	}
}

// url returns the address of a node, past nginx.
func (d *deployment) url(node string) string { return d.node(slices.Index(nodeNames, node)) }

// eventually waits until check returns nil.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	must(t, api.Await(within(t, patience), check))
}

// roles waits until all nodes agree on the leader, and returns the leader and the followers.
func (d *deployment) roles(t *testing.T) (leader string, followers []string) {
	t.Helper()
	eventually(t, func() error {
		var leaders []string
		for _, node := range nodeNames {
			view, err := d.admin.At(d.url(node)).Cluster(within(t, patience))
			if err != nil {
				return err
			}
			leaders = append(leaders, view.LeaderID)
		}
		leader = leaders[0]
		if leader == "" || leader != leaders[1] || leader != leaders[2] {
			return fmt.Errorf("the nodes name the leaders %q", leaders)
		}
		return nil
	})
	return leader, otherNodes(leader)
}

// otherNodes returns the names of all nodes except one.
func otherNodes(except string) []string {
	return slices.DeleteFunc(slices.Clone(nodeNames), func(node string) bool { return node == except })
}

// start starts the nodes that do not run, and waits until each of them responds.
func (d *deployment) start(t *testing.T, nodes ...string) {
	t.Helper()
	eventually(t, func() error {
		var all []error
		for _, node := range nodes {
			err := d.Client.At(d.url(node)).Get(within(t, patience), "/healthz", nil)
			if err != nil {
				// The demo refuses this while it has not noticed the end of the process, or has started a new one.
				path := "/demo/nodes/" + node + "/start"
				all = append(all, err, d.admin.Call(within(t, patience), http.MethodPost, path, "", nil, nil))
			}
		}
		return errors.Join(all...)
	})
}

// heal starts all nodes, and waits until they are healthy and nginx sends requests to each.
func (d *deployment) heal(t *testing.T) {
	t.Helper()
	d.start(t, nodeNames...)
	clients := map[string]api.Client{}
	for _, node := range nodeNames {
		clients[node] = d.admin.At(d.url(node))
	}
	eventually(t, func() error { return api.Healthy(within(t, patience), clients, nil, 0) })

	reached := map[string]bool{}
	eventually(t, func() error {
		resp, err := d.Client.Do(within(t, patience), http.MethodGet, "/readyz", "", nil)
		if err != nil {
			return err
		}
		if resp.Status == http.StatusOK {
			reached[resp.Header.Get("X-Hadir-Node")] = true
		}
		if len(reached) < len(nodeNames) {
			return fmt.Errorf("nginx has reached only %v", reached)
		}
		return nil
	})
}

// decide sends a check-in of a user to an address, and returns the decision. On a busy machine a node may queue the
// check-in, so decide repeats the request under the same key.
func (d *deployment) decide(t *testing.T, base string, user person, kind string) (decision api.Decision) {
	t.Helper()
	key, body := api.NewKey(), api.CheckIn{Type: kind, UserID: user.ID}
	eventually(t, func() error {
		resp, err := d.admin.At(base).Do(within(t, patience), http.MethodPost, "/api/v1/checkins", key, body)
		if err != nil {
			return err
		}
		if resp.Status != http.StatusCreated && resp.Status != http.StatusConflict {
			return fmt.Errorf("check-in of %s: %s", user.Name, resp)
		}
		return json.Unmarshal(resp.Body, &decision)
	})
	return decision
}

// arrive checks in a new student at an address, without a browser. It returns the student and the record.
func (d *deployment) arrive(t *testing.T, base string) (person, api.Attendance) {
	t.Helper()
	user := d.student(t)
	decision := d.decide(t, base, user, "in")
	if decision.Status != "accepted" {
		t.Fatalf("first check-in of %s: %+v", user.Name, decision)
	}
	return user, *decision.Attendance
}

// allRecords returns the records of all users, newest first.
func (d *deployment) allRecords(t *testing.T) []record {
	t.Helper()
	items, err := d.admin.List(within(t, patience), "/api/v1/attendances", url.Values{"consistency": {"strong"}})
	must(t, err)
	records := make([]record, len(items))
	for i, item := range items {
		must(t, json.Unmarshal(item, &records[i]))
	}
	return records
}

// arrivedStudents returns the ids of the sample school's students who have a record.
func (d *deployment) arrivedStudents(t *testing.T) map[uint64]bool {
	t.Helper()
	arrived := map[uint64]bool{}
	for _, r := range d.allRecords(t) {
		if slices.ContainsFunc(d.enrolled, func(s person) bool { return s.ID == r.UserID }) {
			arrived[r.UserID] = true
		}
	}
	return arrived
}
