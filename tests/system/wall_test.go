package system_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/zkteco/machinetest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestNodeKilledBetweenStoringAndOKCountsNoLineTwice(t *testing.T) {
	t.Parallel()
	const pupils = 29
	c := newCluster(t, harness.Options{Students: pupils, Prefix: "w", Machines: true})
	must(t, c.Up(within(t, longTimeout)))
	leader, others, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	admin := c.At(others[0])
	m := &machinetest.Machine{URL: leader.MachineURL, Serial: "CKJF1"}
	if m.Handshake(within(t, longTimeout)) == nil {
		t.Fatal("an unknown machine got its options")
	}
	must(t, api.Await(within(t, longTimeout), func() error {
		var list struct{ Unknown []struct{ Serial string } }
		if err := admin.Get(t.Context(), "/api/v1/machines", &list); err != nil || len(list.Unknown) != 1 {
			return fmt.Errorf("unknown machines at another node: %v: %w", list, err)
		}
		return nil
	}))
	must(t, c.AddMachine(within(t, longTimeout), m.Serial))
	must(t, m.Handshake(within(t, longTimeout)))
	for _, age := range []time.Duration{time.Hour, 0} {
		m.Wall = m.Wall.Add(-age)
		for i := range pupils {
			m.Touch(fmt.Sprint(harness.FirstStudent + i))
		}
		m.Wall = m.Wall.Add(age)
	}

	// The proxy lets the node store the lines, and kills it before the machine gets the response.
	target, err := url.Parse(leader.MachineURL)
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		if r.StatusCode != http.StatusOK {
			t.Errorf("status of the upload: %d", r.StatusCode)
		}
		leader.Kill()
		panic(http.ErrAbortHandler)
	}
	server := httptest.NewServer(proxy)
	defer server.Close()
	m.URL = server.URL
	if err := m.Upload(within(t, longTimeout)); err == nil || m.Unsent() != 2*pupils {
		t.Fatalf("upload with %d unsent lines: %v", m.Unsent(), err)
	}

	for i := range 14 {
		m.URL = others[i%2].MachineURL
		m.Rewind()
		must(t, m.Upload(within(t, longTimeout)))
	}
	must(t, c.Up(within(t, longTimeout)))
	events, err := admin.List(within(t, longTimeout), "/api/v1/logs", url.Values{"consistency": {"strong"}, "after": {"0"}})
	must(t, err)
	all := fmt.Sprintf("%s", events)
	if n, accepted := strings.Count(all, "by_machine"), strings.Count(all, "attendance.accepted"); n != 2*pupils || accepted != n {
		t.Errorf("%d decisions and %d records, want %d", n, accepted, 2*pupils)
	}
	m.URL = leader.MachineURL
	if err := m.Handshake(within(t, longTimeout)); err != nil || m.Unsent() != 0 {
		t.Errorf("%d lines after a handshake at the restarted node: %v", m.Unsent(), err)
	}
}
