package browser_test

// This file has the acceptance tests of the three uses of the cluster.

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/client/chaos/report"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestAcceptanceBrowserChecksInViaAnyNode(t *testing.T) {
	d := sharedDeployment(t)
	records := d.livePage(t, d.nginx.URL, "/records")
	for _, node := range nodeNames {
		user := d.student(t)
		p := d.phone(t, d.url(node), user)
		p.click(checkInButton)
		p.awaitReceipt("accepted")
		p.await(shows("#receipt .via", "via "+node))
		records.awaitRow(user, node, "Arrived")
	}
}

// The administrator starts a school morning and kills the leader with the button on the Servers page. The dashboard
// must get every check-in once. The Servers page must show how long none was recorded, and that none was lost.
func TestAcceptanceAdministratorWatchesLeaderFailover(t *testing.T) {
	d := sharedDeployment(t)
	earlier := d.allRecords(t)
	dashboard := d.livePage(t, d.nginx.URL, "/dashboard")
	cellsBefore := len(d.arrivedStudents(t))
	dashboard.await(fmt.Sprintf("%s === %d", filledCells, cellsBefore))
	const figure = `[...document.querySelectorAll("#summary :is(.present, .late)")]
		.reduce((sum, n) => sum + parseInt(n.innerText.replace(",", "")), 0)`
	withoutClass := value[int](dashboard, figure) - cellsBefore // hadir chaos creates such students

	servers := d.adminPage(t, d.nginx.URL, "/cluster")
	servers.await(verdict + " === 'healthy'")
	value[bool](servers, watchVerdicts)
	servers.press("Start a school morning")
	dashboard.awaitLong(fmt.Sprintf("%s >= %d", filledCells, cellsBefore+30)) // The morning is under way.
	killed := d.failLeader(t, servers, "Kill", "Start")
	servers.awaitText(".outcome h1", killed+" went down.")
	servers.awaitText(".outcome h1", " took over.")
	servers.awaitText(".took", "without recording")
	servers.awaitText(".loss", "0 lost")
	verdicts := value[[]string](servers, "window.verdicts")
	if slices.Contains(verdicts, "stopped") || slices.Contains(verdicts, "unreachable") {
		t.Errorf("verdicts %v, although two of three nodes were always up", verdicts)
	}
	servers.press("Start " + killed)
	servers.await(downNodes + ".length === 0")

	// The stream of the dashboard breaks, too, whichever node serves it.
	d.healthy(t)
	serving := dashboard.awaitLive()
	d.kill(t, serving)
	eventually(t, func() error {
		if dashboard.Stream() == serving {
			return fmt.Errorf("the stream of the dashboard still comes from %s", serving)
		}
		return nil
	})
	d.restart(t)

	servers.press("Stop the morning")
	servers.awaitText(".loss", "0 lost")
	servers.awaitText(".loss", "checked on n1, n2, n3")
	d.heal(t)

	all := d.allRecords(t)
	var want []uint64
	for _, r := range all[:len(all)-len(earlier)] {
		want = append(want, r.ID)
	}
	slices.Sort(want)
	arrived := d.arrivedStudents(t)
	d.students = slices.DeleteFunc(d.students, func(s person) bool { return arrived[s.ID] })

	dashboard.await(fmt.Sprintf("%s === %d && %s === %d", filledCells, len(arrived), figure, len(arrived)+withoutClass))
	eventually(t, func() error {
		got := slices.DeleteFunc(dashboard.Events(), func(seq uint64) bool { return !slices.Contains(want, seq) })
		if !slices.Equal(want, got) {
			return fmt.Errorf("the cluster has the records %v, and the dashboard got %v", want, got)
		}
		return nil
	})
	dashboard.await(listedArrivals + " === 5")
}

// hadir chaos sends check-ins through nginx, and kills a majority and then a single node. The nodes are processes here:
// TestComposeDemoPassesChaos runs the same command against containers.
func TestAcceptanceChaosKillsNodesAndLosesNothing(t *testing.T) {
	d := sharedDeployment(t)
	p := d.adminPage(t, d.nginx.URL, "/cluster")
	p.await(verdict + " === 'healthy'")

	out := t.TempDir()
	chaos, err := harness.Start("chaos", bin, []string{
		"chaos", "--info", d.infoWithNginx(t), "--out", out,
		"--kinds", "kill", "--seed", "1", "--rate", "5", "--duration", plan.Shortest.String(),
	}, nil)
	must(t, err)
	defer chaos.Kill()
	p.awaitLong(downNodes + ".length > 0")
	code, err := chaos.Wait(within(t, 5*time.Minute))
	must(t, err)
	if code != 0 {
		t.Fatalf("hadir chaos ended with code %d:\n%s%s", code, chaos.Stdout, chaos.Stderr)
	}

	text, err := os.ReadFile(filepath.Join(out, "hadir-chaos-1.json"))
	must(t, err)
	var r report.Report
	must(t, json.Unmarshal(text, &r))
	if !r.OK || r.Front != d.nginx.URL || len(r.Faults) != 3 ||
		r.Counts.Accepted == 0 || r.Counts.Lost != 0 || r.Counts.Doubled != 0 {
		t.Errorf("report of %s with %d faults: %s", r.Front, len(r.Faults), r.Line())
	}
	p.await(verdict + " === 'healthy' && " + downNodes + ".length === 0")
}

// infoWithNginx returns the path of a copy of the demo's info file that names nginx as the load balancer.
func (d *deployment) infoWithNginx(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(d.InfoFile())
	must(t, err)
	var info map[string]any
	must(t, json.Unmarshal(text, &info))
	info["url"] = d.nginx.URL
	text, err = json.Marshal(info)
	must(t, err)

	path := filepath.Join(t.TempDir(), "info.json")
	must(t, os.WriteFile(path, text, 0o600))
	return path
}
