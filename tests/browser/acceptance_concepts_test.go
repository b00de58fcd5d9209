package browser_test

// This file has the acceptance tests of the four concepts of distributed systems.

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// The test kills the node that streams to an open page. That page, a sign-in and a check-in must use the others.
func TestAcceptanceLoadBalancerFailsOverToLiveNodes(t *testing.T) {
	d := sharedDeployment(t)
	p := d.livePage(t, d.nginx.URL, "/records")
	dead := p.awaitLive()
	d.kill(t, dead)
	p.await(shows("#sync", "Live") + " && !" + shows("#sync", dead))
	p.awaitLive()

	user := d.student(t)
	phone := d.phone(t, d.nginx.URL, user)
	phone.click(checkInButton)
	phone.awaitReceipt("accepted")
	r := onlyRecord(t, d.demo, user)
	p.awaitRow(user, r.Node, "Arrived")

	// nginx sends check-ins to the node again after its return.
	d.heal(t)
	eventually(t, func() error {
		if _, r := d.arrive(t, d.nginx.URL); r.Node != dead {
			return fmt.Errorf("%s has received no check-in", dead)
		}
		return nil
	})
}

// One user checks in on two phones and two nodes at the same moment. Redis is down, so only the log can order them.
func TestAcceptanceSimultaneousCheckInsNeedNoLock(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	phones := []*tab{d.phone(t, d.url("n1"), user), d.phone(t, d.url("n2"), user)}
	d.redis.Kill()

	if states := pressTogether(phones...); !slices.Equal(states, []string{"accepted", "duplicate"}) {
		t.Errorf("receipts on the phones: %v", states)
	}
	r := onlyRecord(t, d.demo, user)
	for _, p := range phones {
		// Both show the time of the one record.
		clock := r.FirstSeenAt.In(zone).Format("15:04")
		if got := p.text("#receipt h2"); !strings.Contains(got, clock) {
			t.Errorf("receipt %q, want the time %s", got, clock)
		}
	}
	must(t, d.redis.Start(within(t, patience)))

	// The record is an event of the log, and the rejected attempt is a later event about it.
	var trail struct{ Items []struct{ Type string } }
	d.call(t, http.MethodGet, fmt.Sprintf("/attendances/%d/logs?consistency=strong", r.ID), nil, &trail)
	if got := fmt.Sprint(trail.Items); got != "[{attendance.accepted} {attendance.duplicate}]" {
		t.Errorf("the events of the record are %s", got)
	}
	p := d.adminPage(t, d.nginx.URL, fmt.Sprint("/admin/audit?at=", r.ID))
	p.await(shows(".act[open] pre", "attendance.accepted", fmt.Sprintf(`"user_id": %d`, user.ID)))
}

// The three pages are at three nodes, so the presence and the check-in must each cross the cluster.
func TestAcceptancePresenceAndCheckInsAreBroadcast(t *testing.T) {
	d := sharedDeployment(t)
	user := d.student(t)
	dashboard := d.livePage(t, d.url("n1"), "/dashboard")
	phone := d.phone(t, d.url("n2"), user)
	online := d.adminPage(t, d.url("n3"), "/online")
	online.forbidReload()
	isOnline := shows(fmt.Sprintf(".entries li:has(a[href='/admin/people/%d'])", user.ID), user.Name, "n2")
	online.await(isOnline)
	online.await(shows(".entries li:has(a[href='/admin/people/1'])", "n3"))

	phone.click(checkInButton)
	phone.awaitReceipt("accepted")
	dashboard.awaitEvent(onlyRecord(t, d.demo, user).Seq)
	dashboard.await(shows("#arrivals li", user.Name))

	_, err := phone.Open("about:blank")
	must(t, err)
	online.await("!" + isOnline)
}

// The demo makes a report fail, as its button "Fail a job" does. The job must appear as failed, and deliver its result
// after the administrator's retry. Another report runs meanwhile.
func TestAcceptanceFailedJobIsMonitoredAndRetried(t *testing.T) {
	d := sharedDeployment(t)
	user, _ := d.arrive(t, d.nginx.URL)
	p := d.adminPage(t, d.nginx.URL, "/admin/queue")
	d.reportRunsInRedis(t, user)
	p.awaitLong(shows(".jobs div", "Reports") + " && !" + shows(".jobs div", "Reports", " 0 done"))

	var job struct{ ID string }
	d.call(t, http.MethodPost, "/demo/failing-job", struct{}{}, &job)
	p.awaitLong(shows(".jobs div", "Reports", " 1 failed"))
	p.open("/admin/queue")
	p.await(shows(".stuck li", "Reports"))
	if d.findInReport(t, job.ID, user) == nil {
		t.Fatal("the job has a result before the retry")
	}

	p.click(".stuck button[name=one]")
	eventually(t, func() error { return d.findInReport(t, job.ID, user) })
	p.awaitLong(shows("main", "Nothing has failed."))
}

// A receiver refuses the event about one user. The next event must wait until the administrator skips that one.
func TestRefusedWebhookEventIsSkippedOnTheQueuePage(t *testing.T) {
	d := sharedDeployment(t)
	refused, _ := d.arrive(t, d.nginx.URL)
	next, _ := d.arrive(t, d.nginx.URL)
	d.receiver.refuse(refused.ID)
	d.decide(t, d.nginx.URL, refused, "in")
	d.decide(t, d.nginx.URL, next, "in")

	p := d.adminPage(t, d.nginx.URL, "/admin/queue")
	p.awaitLong(shows(".entries li", "status 500", "Skip this event"))
	if d.receiver.hasAccepted(next.ID) {
		t.Fatal("a later event has passed the refused one")
	}

	p.click(`[action^="/admin/queue/skip"] button`)
	p.await(shows(".done", "The event is skipped."))
	eventually(t, func() error {
		if !d.receiver.hasAccepted(next.ID) {
			return errors.New("the receiver has not accepted the next event")
		}
		return nil
	})
}

// reportRunsInRedis starts a report as a job in Redis, and checks that its result contains a user.
func (d *deployment) reportRunsInRedis(t *testing.T, user person) {
	t.Helper()
	var job struct{ ID, State string }
	eventually(t, func() error {
		// A node keeps a job in memory until it has reconnected to Redis.
		d.call(t, http.MethodPost, "/reports", map[string]string{"from": "2000-01-01"}, &job)
		if !strings.HasPrefix(job.ID, "redis-") {
			return fmt.Errorf("job %s is not in Redis", job.ID)
		}
		return nil
	})
	eventually(t, func() error { return d.findInReport(t, job.ID, user) })
}

// findInReport returns an error unless the result of a job contains a user.
func (d *deployment) findInReport(t *testing.T, job string, user person) error {
	resp, err := d.admin.Do(within(t, patience), http.MethodGet, "/api/v1/jobs/"+job+"/result", "", nil)
	if err != nil {
		return err
	}
	if resp.Status != http.StatusOK || !strings.Contains(string(resp.Body), user.Name) {
		return fmt.Errorf("the report lacks %s: %s", user.Name, resp)
	}
	return nil
}
