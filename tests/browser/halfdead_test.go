package browser_test

import (
	"errors"
	"slices"
	"syscall"
	"testing"

	"github.com/hadir-school/hadir/cluster/faults"
)

func TestPageLeavesANodeThatIsCutOff(t *testing.T) {
	d := sharedDeployment(t)
	p := d.livePage(t, d.nginx.URL, "/records")
	cutOff := p.awaitLive()
	d.setFaults(t, cutOff, faults.State{Mute: true})
	p.await(shows("#sync", "Live") + " && !" + shows("#sync", cutOff))

	user, r := d.arrive(t, d.nginx.URL)
	p.awaitRow(user, r.Node, "Arrived")
	d.setFaults(t, cutOff, faults.State{})
}

func TestPupilLeavesANodeThatIsCutOff(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	p := d.phone(t, d.nginx.URL, user)
	p.forbidReload()
	var cutOff string
	eventually(t, func() error {
		cutOff = p.Stream()
		if cutOff == "" {
			return errors.New("the page has no stream")
		}
		return nil
	})

	d.setFaults(t, cutOff, faults.State{Mute: true})
	eventually(t, func() error {
		if node := p.Stream(); node == "" || node == cutOff {
			return errors.New("the page has no stream from another node")
		}
		return nil
	})
	p.awaitEvent(d.decide(t, d.nginx.URL, user, "in").Seq)
	d.setFaults(t, cutOff, faults.State{})
}

func TestEveryPageWithAStreamReportsAFrozenNodeAndReconnects(t *testing.T) {
	d := sharedDeployment(t)
	_, followers := d.roles(t)
	base := d.url(followers[0])
	pages := []*tab{
		d.phone(t, base, d.student(t)),
		d.adminPage(t, base, "/dashboard"), d.adminPage(t, base, "/cluster"), d.adminPage(t, base, "/admin/queue"),
	}
	node, err := d.process(followers[0])
	must(t, err)

	const warns = `document.body.innerText.includes("Reconnecting")`
	for _, p := range pages {
		p.forgetOtherServers()
	}
	must(t, node.Freeze(within(t, patience)))
	for _, p := range pages {
		p.await(warns)
	}
	must(t, node.Signal(syscall.SIGCONT))
	for _, p := range pages {
		p.await("!" + warns)
	}
}

func TestServersPageNamesALeaderBehindAFirewall(t *testing.T) {
	d := sharedDeployment(t)
	leader, _ := d.roles(t)
	p := d.adminPage(t, d.nginx.URL, "/cluster")
	d.setFaults(t, leader, faults.State{Firewall: true})
	p.await(shows(".outcome", "cannot connect to "+leader, "firewalls"))
	p.await(`!document.querySelector('.machine[data-role="down"]')`)
	d.arrive(t, d.nginx.URL)

	d.setFaults(t, leader, faults.State{})
	p.await("!" + shows(".outcome", "cannot connect"))
}

func (d *deployment) setFaults(t *testing.T, node string, s faults.State) {
	t.Helper()
	must(t, faults.Save(d.info.Nodes[slices.Index(nodeNames, node)].Faults, s))
}
