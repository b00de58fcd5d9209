package browser_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/replicas"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

func TestPresenterShowsFiveDemonstrationsOnTwoDays(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	port, err := ports.Free(harness.DemoPorts(3))
	must(t, err)
	options := harness.DemoOptions{Bin: released.Current(t), Port: port, Dir: t.TempDir(), History: 30, Full: true}

	present := func(shift time.Duration, cut replicas.Role) {
		options.Env = []string{timeshift.Env(shift)}
		s := startDemo(t, options)
		defer s.Close()
		device := newDevice(t, b, chromium.Desktop)
		if err := replicas.Follow(within(t, 5*time.Minute), device, s.Client.Base, cut); err != nil {
			t.Fatalf("%s after the first start: %v\n%s", shift, err, s.Log())
		}
		device.Close()

		must(t, s.Proc.Signal(syscall.SIGINT))
		_, err := s.Proc.Wait(within(t, time.Minute))
		must(t, err)
	}
	present(0, replicas.Follower)
	present(29*time.Hour, replicas.Leader)
}

func TestReplicasPageKeepsACutAfterAReloadAndTheRowsOfADeadNode(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()
	script := requireAxe(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), s.Client.Base)
	p.signIn(s.account(t, "admin"))
	p.open(replicas.Path)
	p.click("[data-step=conflict]")
	p.click("#run")
	p.awaitText("[data-node=n3] ol", "Duplicate")
	p.click("[data-node=n3] [data-act=cut]")
	p.awaitText("[data-node=n3] .reply", "is queued")
	p.checkAccessibility(script, "a node that is cut off")

	p.open(replicas.Path + "?lang=id")
	p.awaitText("[data-node=n3][data-state=cut] ol", "Ganda")
	p.click("[data-node=n3] [data-act=reconnect]")
	p.awaitText(".outcome", "n3 sudah menyusul")

	s.kill(t, "n3")
	p.awaitText("[data-node=n3][data-state=down] ol", "Datang")
	p.click("[data-node=n3] [data-act=checkin]")
	p.awaitText(".stage[data-verdict=failed]", "n3 belum memastikan")
	p.checkAccessibility(script, "a dead node")
	s.restart(t)
	p.click("[data-node=n3] [data-act=checkin]")
	p.awaitText(".stage[data-verdict=done]", "absen di n3")
}

func TestReplicasPageAddsAndRemovesAServer(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	port, err := ports.Free(harness.DemoPorts(4))
	must(t, err)
	s := startDemo(t, harness.DemoOptions{Port: port})
	defer s.Close()
	p := newTab(t, newDevice(t, b, chromium.Desktop), s.Client.Base)
	p.signIn(s.account(t, "admin"))
	p.open(replicas.Path)
	p.awaitText(".quorum", "2 of 3")
	p.click("#add")
	p.awaitText("[data-node=n4] .lead", "same history")
	p.awaitText(".quorum", "3 of 4 servers. They tolerate only one failure")
	p.click("[data-node=n4] [data-act=checkin]")
	p.awaitText(".stage[data-verdict=done]", "checked in at n4")

	p.click(".tabs a[href='/admin/queue']")
	p.awaitText("main", "Nothing has failed.")
	p.open(replicas.Path)
	p.awaitText("[data-step=realtime]", "✓")
	p.click("[data-node=n1] [data-act=remove]")
	p.awaitText(".replica:first-of-type h2", "n2")
	p.awaitText(".quorum", "2 of 3")
}
