package system_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/longtest"
)

const spreadSection = "Spread a school over three hosts"

// TestSchoolOnThreeHostsOutlivesOne follows docs/operate/hosting.md and docs/operate/host-recovery.md.
func TestSchoolOnThreeHostsOutlivesOne(t *testing.T) {
	longtest.Only(t)
	deb := isolateHosts(t)
	if deb == "" {
		return
	}
	startRemote(t)
	var hosts []server
	for i := range 3 {
		host := rentServer(t, deb, fmt.Sprint("10.0.0.", i+1))
		host.installHost()
		host.recipe("Set up a host", "sudo hadir", "copies:hadir", fmt.Sprint("copies:host", i),
			"sudo hadir host add smp1", "")
		hosts = append(hosts, host)
	}
	first, second := hosts[0], hosts[1]
	third := hosts[2]
	school := first.openLinks(first.run("hadir host add smp1"))[0]
	school.found(hostedPupils)

	first.recipe(spreadSection, "address=")
	key := strings.TrimSpace(first.recipe(spreadSection, "sudo systemctl"))
	second.joinSchool("second", key)
	wantText(t, first.run("hadir host list"), noVote)
	third.joinSchool("third", key)
	for _, host := range hosts {
		host.awaitVotes()
		host.recipe(spreadSection, "sudo hadir host copy")
	}

	school.checkInDespiteTheLossOf(first, second)
	for _, survivor := range hosts[1:] {
		school.moveTo(survivor)
		school.wantEachPupilOnce()
	}
	second.await("hadir host list | grep 'is down'")

	// The first host returns without its data.
	first = first.boot()
	first.run("systemctl stop hadir@smp1; rm -r /var/lib/private/hadir-schools/smp1")
	first.refuses("hadir host restore", "second cluster")
	first.refuses("hadir host restore --school smp1", "second cluster")
	first.recipe("When one of three hosts fails", "")
	first.joinSchool("server", key)
	first.awaitVotes()
	school.moveTo(first)
	school.wantEachPupilOnce()

	// Without the other members, a restore founds the school again.
	third.powerOff()
	first.recipe("When one of three hosts fails", "")
	second.fails("hadir host restore --school smp1", "second cluster")
	second.await("! hadir host list")
	second.fails("hadir host copy", "has the present state", "no heartbeat was sent")
	second.run("systemctl stop hadir@smp1")
	second.refuses("hadir host restore --school smp1", "add --members-gone")
	second.recipe("Restore a school of three hosts", "")
	first.joinSchool("server", key)
	school.admin = school.signIn()
	school.wantEachPupilOnce()
}

func (s server) joinSchool(node, key string) {
	s.t.Helper()
	s.run("echo " + key + " > smp1.key")
	s.recipe(spreadSection, "address=", "address=10.0.0.1", "address="+s.address)
	s.recipe(spreadSection, "node=", "node=second", "node="+node)
}

const noVote = "Fewer than three of its nodes have a vote"

func (s server) awaitVotes() {
	s.t.Helper()
	must(s.t, api.Await(within(s.t, patience), func() error {
		_, err := s.try("hadir host list > list.txt; ! grep '" + noVote + "' list.txt")
		return err
	}))
}

// checkInDespiteTheLossOf cuts the power of a host while the pupils arrive there. The gate repeats a failed request at
// another host.
func (s *hostedSchool) checkInDespiteTheLossOf(victim, survivor server) {
	s.checkIn(s.pupils[:hostedPupils/4])
	off := make(chan struct{})
	go func() {
		defer close(off)
		victim.cutPower()
		s.moveTo(survivor)
	}()
	s.checkIn(s.pupils[hostedPupils/4 : hostedPupils/2])
	<-off
	s.checkIn(s.pupils[hostedPupils/2:])
	victim.powerOff()
}
