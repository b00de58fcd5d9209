package main

import (
	"database/sql"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/demo"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

func TestFullDemoAgreesWithItsSQLCopiesAfterFaults(t *testing.T) {
	longtest.Only(t)
	needs.Programs(t, "redis", "redis-server")
	d := startDemo(t, filepath.Join(t.TempDir(), "a demo"), "--full", "--history=0")
	ctx := t.Context()
	balancer, err := api.New(d.info.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer balancer.HTTP.CloseIdleConnections()
	if balancer, err = balancer.SignIn(ctx, d.info.Accounts[0].Email, d.info.Accounts[0].Password); err != nil {
		t.Fatal(err)
	}
	var morning demo.Report
	after := func(path string, ok func() bool) {
		t.Helper()
		act(ctx, t, balancer, path)
		await(t, func() bool {
			morning = demo.Report{}
			return balancer.Get(ctx, "/demo/morning", &morning) == nil && ok()
		})
	}
	compared := func(nodes int) func() bool { return func() bool { return len(morning.Checked) == nodes } }

	after("/demo/morning/start", func() bool { return morning.Accepted > 0 })
	for _, fault := range [][2]string{{demo.Kill, demo.Start}, {demo.Freeze, demo.Thaw}} {
		leader := ""
		await(t, func() bool {
			view, err := balancer.Cluster(ctx)
			if err != nil {
				return false
			}
			leader = view.LeaderID
			return leader != ""
		})
		after("/demo/nodes/"+leader+"/"+fault[0], compared(2))
		if g := morning.Gap; !g.Recorded || g.Node != leader || !g.At.Equal(morning.Faults[len(morning.Faults)-1].At) {
			t.Errorf("%s: %+v, faults %+v", fault[0], g, morning.Faults)
		}
		after("/demo/nodes/"+leader+"/"+fault[1], compared(3))
	}
	after("/demo/nodes/n1,n2/kill", func() bool { return hasSafeCopies(t, balancer) })
	after("/demo/nodes/n3/kill", func() bool { return !morning.Gap.Recorded && morning.Lost == nil })
	after("/demo/nodes/n1,n2,n3/start", compared(3))
	after("/demo/morning/stop", func() bool { return morning.State == demo.Checked && len(morning.Checked) == 3 })
	if *morning.Lost != 0 || *morning.Doubled != 0 || morning.Waiting != 0 {
		t.Errorf("morning: %s", morning)
	}

	for _, n := range d.info.Nodes {
		awaitTally(t, filepath.Join(filepath.Dir(n.DataDir), "sql", n.ID+".db"), morning)
	}
	redis := regexp.MustCompile(`Redis +(\S+), pid`).FindStringSubmatch(d.out.String())
	if code := d.end(); code != 0 || redis == nil {
		t.Fatalf("code %d: %s%s", code, d.out, d.errs)
	}
	if conn, err := net.Dial("tcp", redis[1]); err == nil {
		t.Error("Redis still runs", conn.Close())
	}
}

// hasSafeCopies reports whether Redis has copies of waiting check-ins that survive a power cut.
func hasSafeCopies(t *testing.T, balancer api.Client) bool {
	t.Helper()
	type node struct{ Mirror struct{ Fsync bool } }
	var queue struct {
		Nodes []node
		Redis struct{ Scheduled int }
	}
	if balancer.Get(t.Context(), "/api/v1/queue", &queue) != nil {
		return false
	}
	isSafe := func(n node) bool { return n.Mirror.Fsync }
	return queue.Redis.Scheduled > 0 && slices.ContainsFunc(queue.Nodes, isSafe)
}

// awaitTally waits until a SQLite file has the decisions of a morning.
func awaitTally(t *testing.T, file string, morning demo.Report) {
	t.Helper()
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	const query = `SELECT COUNT(*), COUNT(CASE WHEN event_type = 'attendance.accepted' THEN 1 END)
		FROM attendance_logs WHERE event_type LIKE 'attendance.%'`
	var all, accepted int
	await(t, func() bool {
		return db.QueryRowContext(t.Context(), query).Scan(&all, &accepted) == nil && all >= morning.Sent
	})
	if all != morning.Sent || accepted != morning.Accepted {
		t.Errorf("%s has %d check-ins, %d of them accepted: %s", file, all, accepted, morning)
	}
}
