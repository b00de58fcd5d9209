package browser_test

// This file has the acceptance tests of the four architecture decisions.

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// The majority decides without a frozen follower, whose open page catches up afterwards.
func TestAcceptanceLaggingNodeBecomesConsistent(t *testing.T) {
	d := sharedDeployment(t)
	leader, followers := d.roles(t)
	current := d.livePage(t, d.url(followers[0]), "/records")
	lagging := d.livePage(t, d.url(followers[1]), "/records")
	lagging.forgetOtherServers()

	process, err := d.process(followers[1])
	must(t, err)
	must(t, process.Freeze(within(t, patience)))
	user, r := d.arrive(t, d.url(leader))
	current.awaitRow(user, clockOf(r.Timestamp), "Arrived")
	if value[bool](lagging, shows(rowsOf(user), user.Name)) {
		t.Error("the frozen node's page shows the check-in")
	}

	must(t, process.Signal(syscall.SIGCONT))
	lagging.awaitRow(user, clockOf(r.Timestamp), "Arrived")
	lagging.awaitLive()
}

func TestAcceptanceFirstWriteWinsAndEveryAttemptIsLogged(t *testing.T) {
	d := sharedDeployment(t)
	var user person
	var won record
	var second *tab
	eventually(t, func() error {
		user = d.student(t)
		first := d.phone(t, d.url("n1"), user)
		second = d.phone(t, d.url("n2"), user)
		first.click(checkInButton)
		first.awaitReceipt("accepted")
		won = onlyRecord(t, d.demo, user)

		// An earlier clock on the second phone must not make its check-in the first.
		must(t, second.ShiftClock(-time.Hour))
		return second.checkInAtOnce("duplicate")
	})
	second.awaitMatch("#receipt .via", "First via n1, now via n2 · "+latency)
	if r := onlyRecord(t, d.demo, user); r.Attendance != won.Attendance {
		t.Errorf("the record was %+v and is %+v", won, r)
	}

	p := d.adminPage(t, d.nginx.URL, "/records")
	p.awaitRow(user, "Arrived", "n1")
	p.awaitRow(user, "Duplicate", "n2", "first at "+clockOf(won.Timestamp)+" via n1")

	p.open("/admin/audit?kind=all")
	p.await(shows(".act", user.Name, "checked in twice"))
	p.open(fmt.Sprint("/admin/audit?at=", won.ID))
	p.await(shows(".act[open]", user.Name, "checked in", "n1"))

	p.open("/admin/params")
	const window = "['window', 'window_unit'].map((name) => document.querySelector(`[name=${name}]`).value).join(' ')"
	if got := value[string](p, window); got != "5 minute" {
		t.Errorf("check-ins are duplicates within %s, want 5 minutes", got)
	}
}

// No user or session belongs to a node: nginx sends the requests of one browser to all nodes in turn.
func TestAcceptanceRequestsAreSpreadOverEqualNodes(t *testing.T) {
	d := sharedDeployment(t)
	p := d.livePage(t, d.nginx.URL, "/records")

	served, received := map[string]bool{}, map[string]bool{}
	eventually(t, func() error {
		served[value[string](p, `fetch("/api/v1/session").then(({ status, headers }) =>
			status === 200 ? headers.get("X-Hadir-Node") : Promise.reject(new Error("status " + status)))`)] = true
		if len(served) < len(nodeNames) {
			return fmt.Errorf("only %v have served the session", served)
		}
		return nil
	})
	const maxCheckIns = 30
	for i := 0; len(received) < len(nodeNames); i++ {
		if i == maxCheckIns {
			t.Fatalf("only %v have received one of %d check-ins", received, maxCheckIns)
		}
		_, r := d.arrive(t, d.nginx.URL)
		received[r.Node] = true
	}

	counts := map[string]int{}
	for _, r := range d.allRecords(t) {
		counts[r.Node]++
	}
	p.awaitMatch("#received", fmt.Sprintf(`.*n1 %d n2 %d n3 %d\b.*`, counts["n1"], counts["n2"], counts["n3"]))
}

func TestAcceptanceServiceDegradesGracefully(t *testing.T) {
	d := sharedDeployment(t)
	t.Run("one node takes check-ins and keeps them through its restart", d.lastNodeQueuesCheckIns)
	t.Run("the stream reconnects", d.streamReconnects)
	t.Run("the health check finds a dead node", d.healthCheckFindsDeadNode)
}

// lastNodeQueuesCheckIns checks in while two of three nodes are down. The receipt must be amber, and green when the
// nodes are back. Another device of the same user must show the queued check-in until it is decided.
func (d *deployment) lastNodeQueuesCheckIns(t *testing.T) {
	user := d.student(t)
	p, other := d.phone(t, d.nginx.URL, user), d.phone(t, d.url("n3"), user)
	admin := d.adminPage(t, d.url("n3"), "/me")
	d.kill(t, "n1")
	d.kill(t, "n2")

	p.click(checkInButton)
	p.awaitReceipt("recorded")
	isQueued := shows(".checkin", "1 check-in is waiting to be recorded")
	other.await(isQueued)
	at := time.Now()
	// A retry of the phone would queue the check-in again, or be decided at another node.
	must(t, p.SetOffline(true))

	d.kill(t, "n3")
	d.start(t, "n3")
	admin.open("/admin/queue")
	admin.await(shows(".outbox h2", "n3", "1 waiting"))

	d.heal(t)
	other.await("!" + isQueued)
	must(t, p.SetOffline(false))
	p.awaitReceipt("accepted")
	if r := onlyRecord(t, d.demo, user); r.Timestamp.After(at) || r.Node != "n3" {
		t.Errorf("queued before %s at n3, decided as %+v", at, r)
	}
}

// streamReconnects kills the only node that a page can reach. The page must warn, and later receive what it has missed.
func (d *deployment) streamReconnects(t *testing.T) {
	leader, followers := d.roles(t)
	p := d.livePage(t, d.url(followers[0]), "/records")
	p.forgetOtherServers()
	d.kill(t, followers[0])
	p.await(syncState("reconnecting"))
	p.awaitMatch("#sync", `Reconnecting · as of \d\d:\d\d:\d\d`)
	user, r := d.arrive(t, d.url(leader))

	d.heal(t)
	p.awaitLive()
	p.awaitRow(user, "Arrived")
	p.awaitEvent(r.Seq)
}

// healthCheckFindsDeadNode runs the command with which Compose checks each node, and watches the Servers page.
func (d *deployment) healthCheckFindsDeadNode(t *testing.T) {
	_, followers := d.roles(t)
	node := followers[0]
	check := func() error {
		cmd := exec.CommandContext(within(t, patience), bin, "health", "--ready", "--http-addr", hostOf(d.url(node)))
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("hadir health: %w: %s", err, out)
		}
		return nil
	}
	p := d.adminPage(t, d.nginx.URL, "/cluster")
	p.await(verdict + " === 'healthy'")
	eventually(t, check)

	d.kill(t, node)
	if check() == nil {
		t.Errorf("%s is dead and passes the health check", node)
	}
	p.await(shows(card(node), "Down"))

	d.start(t, node)
	eventually(t, check)
	p.await(verdict + " === 'healthy' && " + downNodes + ".length === 0")
}
