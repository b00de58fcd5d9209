package browser_test

// This file has the acceptance tests of the Raft group.

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/judge"
)

// The receipt must follow a check-in until the last node has it. After a crash of all nodes, each bbolt file must
// contain it.
func TestAcceptanceRaftGroupAppliesCheckInsToBbolt(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	p := d.phone(t, d.nginx.URL, user)
	p.click(checkInButton)
	p.awaitReceipt("accepted")
	p.await(shows(".proof h2", "Stored on 3 servers"))
	p.await("document.querySelectorAll('.path li').length === 4 && " + shows(".path li:last-of-type", "3 of 3"))
	p.await("!document.querySelector('.path li:not([data-done=true])')")

	r := onlyRecord(t, d.demo, user)
	for _, node := range nodeNames {
		// A read waits until the node has written its state.
		path := fmt.Sprintf("/api/v1/attendances/%d?consistency=strong", r.ID)
		eventually(t, func() error { return d.admin.At(d.url(node)).Get(within(t, patience), path, nil) })
	}
	for _, node := range d.info.Nodes {
		d.kill(t, node.ID)
		must(t, findEvent(filepath.Join(node.DataDir, "state.db"), r.Seq))
	}

	d.heal(t)
	d.adminPage(t, d.nginx.URL, "/records").awaitRow(user, clockOf(r.Timestamp), "Arrived")
}

// findEvent returns an error unless the bbolt file of a stopped node contains an event.
func findEvent(path string, seq uint64) error {
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: patience})
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bbolt.Tx) error {
		events := tx.Bucket([]byte("events"))
		if events == nil || events.Get(binary.BigEndian.AppendUint64(nil, seq)) == nil {
			return fmt.Errorf("%s lacks event %d", path, seq)
		}
		return nil
	})
}

// Two check-ins race while a node is down. That node must compute the same winner from the log.
func TestAcceptanceEveryNodeComputesTheSameWinner(t *testing.T) {
	d := sharedDeployment(t)
	leader, followers := d.roles(t)
	user := d.student(t)
	phones := []*tab{d.phone(t, d.url(leader), user), d.phone(t, d.url(followers[0]), user)}
	d.kill(t, followers[1])
	if states := pressTogether(phones...); !slices.Equal(states, []string{"accepted", "duplicate"}) {
		t.Errorf("receipts on the phones: %v", states)
	}

	d.heal(t)
	won := onlyRecord(t, d.demo, user)
	for _, node := range nodeNames {
		p := d.adminPage(t, d.url(node), "/records")
		p.awaitRow(user, clockOf(won.Timestamp), won.Node, "Arrived")
		p.awaitRow(user, "Duplicate", "via "+won.Node)
	}
	eventually(t, func() error {
		compared, err := d.admin.Verify(within(t, patience))
		if err != nil {
			return err
		}
		if faults := judge.Hashes(compared.Nodes, len(nodeNames)); len(faults) > 0 {
			return fmt.Errorf("the nodes differ: %q", faults)
		}
		return nil
	})
}

func TestAcceptanceFollowerForwardsWritesToTheLeader(t *testing.T) {
	d := sharedDeployment(t)
	// On a busy machine an election may change the roles, and the test then starts again with another student.
	eventually(t, func() error {
		leader, followers := d.roles(t)
		user := d.student(t)
		p := d.phone(t, d.url(followers[0]), user)
		if err := p.checkInAtOnce("accepted"); err != nil {
			return err
		}
		if r := onlyRecord(t, d.demo, user); r.Node != followers[0] {
			t.Fatalf("%s has received the check-in, and the record is %+v", followers[0], r)
		}

		if !value[bool](p, shows(".path li", followers[0], "received")+" && "+shows(".path li", leader, "leader")) {
			return fmt.Errorf("the receipt has the path %q, want %s and then %s", p.text(".path"), followers[0], leader)
		}
		p.await(shows(".proof", "Forwarded in"))
		return nil
	})
}

// A node without a quorum must still serve its own data, and mark it as possibly outdated.
func TestAcceptanceReadsAreLocalAndEventual(t *testing.T) {
	d := sharedDeployment(t)
	user, r := d.arrive(t, d.url("n2"))
	p := d.adminPage(t, d.nginx.URL, "/me")
	d.heal(t) // n2 must know the session and the record before it is alone.
	d.kill(t, "n1")
	d.kill(t, "n3")

	p.open("/records")
	p.awaitRow(user, clockOf(r.Timestamp), "Arrived")
	p.await(shows(".pulse .outage", "No answer from n1, n3", "Check-ins may be missing"))
	p.await(syncState("connected"))
	n2, queued := d.admin.At(d.url("n2")), api.CheckIn{Type: "in", UserID: d.student(t).ID}
	must(t, n2.Call(within(t, patience), http.MethodPost, "/api/v1/checkins", api.NewKey(), queued, nil))
	p.awaitMatch("#sync", "Connected · 1 queued")

	eventually(t, func() error {
		var local struct {
			Stale bool
			Items []record
		}
		d.call(t, http.MethodGet, fmt.Sprint("/attendances?user_id=", user.ID), nil, &local)
		if !local.Stale || len(local.Items) != 1 {
			return fmt.Errorf("a local read returns %+v, want the record, marked as stale", local)
		}
		return nil
	})
	resp, err := n2.Do(within(t, patience), http.MethodGet, "/api/v1/attendances?consistency=strong", "", nil)
	must(t, err)
	if resp.Status != http.StatusServiceUnavailable {
		t.Errorf("a strong read without a quorum: %s", resp)
	}

	d.heal(t)
	p.awaitLive()
}

// Redis is down, so the events cannot travel through its pub/sub.
func TestAcceptanceEachNodePushesCommittedEntries(t *testing.T) {
	d := sharedDeployment(t)
	var pages []*tab
	for _, node := range nodeNames {
		p := d.livePage(t, d.url(node), "/records")
		if serving := p.awaitLive(); serving != node {
			t.Fatalf("the page at %s has a stream from %s", node, serving)
		}
		pages = append(pages, p)
	}

	d.redis.Kill()
	user, r := d.arrive(t, d.nginx.URL)
	for _, p := range pages {
		p.awaitEvent(r.Seq)
		p.awaitRow(user, r.Node, "Arrived")
	}
	must(t, d.redis.Start(within(t, patience)))
}
