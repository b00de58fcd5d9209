package system_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/plan"
	"github.com/hadir-school/hadir/client/chaos/target"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// TestHealthStatusAgreesWithACheckInUnderEveryFault injects each fault of hadir chaos. A node that refuses or queues
// check-ins must not call itself healthy, and must do so again when the fault has ended. After a wrong clock, that
// takes the answer of an administrator.
func TestHealthStatusAgreesWithACheckInUnderEveryFault(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for name, c := range map[string]struct {
		nodes, victims int
		stopping       []plan.Kind // so that the test cannot pass without a check-in that fails
	}{
		"the only node": {1, 1, []plan.Kind{plan.FullDisk, plan.Behind}},
		"the leader":    {3, 1, []plan.Kind{plan.FullDisk, plan.Mute, plan.Firewall}},
		"a majority":    {3, 2, []plan.Kind{plan.FullDisk, plan.Mute, plan.Kill, plan.Pause}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSickDemo(t, c.nodes)
			for _, kind := range s.target.NodeKinds {
				victims := s.awaitWell()[:c.victims]
				for _, id := range victims {
					must(t, s.target.Begin(within(t, time.Minute), id, kind))
				}
				if undecided := s.compare(kind); !undecided && slices.Contains(c.stopping, kind) {
					t.Errorf("%s: every check-in was decided", kind)
				}
				for _, id := range victims {
					must(t, s.target.End(within(t, time.Minute), id))
				}
			}
			s.awaitWell()
		})
	}
}

// sickDemo is a demo that takes the faults of hadir chaos.
type sickDemo struct {
	t      *testing.T
	admin  api.Client
	target *target.Target
}

func newSickDemo(t *testing.T, nodes int) sickDemo {
	d := startDemo(t, harness.DemoOptions{Nodes: nodes})
	admin, err := d.SignIn(within(t, 20*time.Second), "admin")
	must(t, err)
	text, err := os.ReadFile(d.InfoFile())
	must(t, err)
	var info struct {
		Control struct{ URL, Token string }
		Nodes   []struct{ ID, URL, Faults string }
	}
	must(t, json.Unmarshal(text, &info))

	cfg := target.DemoConfig{Control: info.Control.URL, Token: info.Control.Token, Faults: map[string]string{}}
	for _, n := range info.Nodes {
		cfg.Nodes, cfg.Faults[n.ID] = append(cfg.Nodes, target.Node{ID: n.ID, URL: n.URL}), n.Faults
	}
	faulty, err := target.NewDemo(within(t, 20*time.Second), cfg)
	must(t, err)
	return sickDemo{t, admin, faulty}
}

// healthStatus returns what hadir health prints for a node, or nothing if the node does not respond.
func (s sickDemo) healthStatus(n target.Node) string {
	args := []string{"health", "--wait=2s", "--http-addr", strings.TrimPrefix(n.URL, "http://")}
	p, err := harness.Start("health", bin, args, nil)
	must(s.t, err)
	_, err = p.Wait(within(s.t, time.Minute))
	must(s.t, err)
	return p.Stdout.String()
}

// awaitWell waits until all nodes are healthy, and returns their ids, the leader first.
func (s sickDemo) awaitWell() (ids []string) {
	must(s.t, api.Await(within(s.t, time.Minute), func() error {
		ids = nil
		for _, n := range s.target.Nodes {
			got := s.healthStatus(n)
			if strings.Contains(got, "some check-ins may have a wrong time") {
				s.acceptTimeCorrection(n)
			}
			// Only further writes show that a disk is fast again.
			if strings.Contains(got, "The disk is slow") && s.isUndecided(n) {
				return fmt.Errorf("%s refuses or queues check-ins: %q", n.ID, got)
			}
			if got != "ok\n" {
				return fmt.Errorf("%s: %q", n.ID, got)
			}
			v, err := s.admin.At(n.URL).Cluster(within(s.t, 5*time.Second))
			if err != nil {
				return err
			}
			ids = append(ids, n.ID)
			if v.LeaderID == n.ID {
				slices.Reverse(ids)
			}
		}
		return nil
	}))
	return ids
}

// acceptTimeCorrection accepts the first proposed time correction, if a node's page shows one.
func (s sickDemo) acceptTimeCorrection(n target.Node) {
	const page, action = "/admin/clock", "/admin/clock/shift"
	admin := newPC(s.t, nil)
	admin.base = n.URL
	admin.submit("/sign-in", "login", sample.Admin().Email, "password", sample.Admin().Password)
	if strings.Contains(admin.open(page), `action="`+action+`"`) {
		admin.sendForm(page, action)
	}
}

// compare sends check-ins to all nodes while a fault takes effect, and reports whether one was refused or queued. The
// health status may lag behind by one probe, so a disagreement counts only if it lasts.
func (s sickDemo) compare(kind plan.Kind) (undecided bool) {
	const takesEffect, lag = 3 * time.Second, 2 * time.Second
	pace := time.NewTicker(300 * time.Millisecond) // below the limit of requests
	defer pace.Stop()
	for began, last := time.Now(), false; !last; <-pace.C {
		last = time.Since(began) > takesEffect
		for _, n := range s.target.Nodes {
			for first := (time.Time{}); ; <-pace.C {
				isUndecided, wasUnhealthy := s.watchCheckIn(n, pace.C)
				undecided = undecided || isUndecided
				if !isUndecided || wasUnhealthy {
					break
				}
				asked := time.Now()
				healthStatus := s.healthStatus(n)
				if !strings.HasPrefix(healthStatus, "ok\n") {
					break
				}
				if first.IsZero() {
					first = asked
				}
				if asked.Sub(first) > lag {
					s.t.Fatalf("%s: %s refuses or queues check-ins, and says %q", kind, n.ID, healthStatus)
				}
			}
		}
	}
	return undecided
}

// watchCheckIn sends a check-in, and reads the node's health status at each tick until the response arrives. The
// cause of a wait may be over by then.
func (s sickDemo) watchCheckIn(n target.Node, ticks <-chan time.Time) (isUndecided, wasUnhealthy bool) {
	response := make(chan bool, 1)
	go func() { response <- s.isUndecided(n) }()
	for {
		select {
		case isUndecided = <-response:
			return isUndecided, false
		case <-ticks:
			if !strings.HasPrefix(s.healthStatus(n), "ok\n") {
				return <-response, true
			}
		}
	}
}

// isUndecided reports whether a node answers a check-in without a decision.
func (s sickDemo) isUndecided(n target.Node) bool {
	ctx, cancel := context.WithTimeout(s.t.Context(), 3*time.Second)
	defer cancel()
	body := map[string]any{"type": "in", "user_id": 2}
	r, err := s.admin.At(n.URL).Do(ctx, http.MethodPost, "/api/v1/checkins", api.NewKey(), body)
	if err != nil {
		return false
	}
	if r.Status/100 == 4 && r.Status != http.StatusConflict {
		s.t.Errorf("%s: a check-in has the status %d", n.ID, r.Status)
	}
	return r.Status == http.StatusAccepted || r.Status >= http.StatusInternalServerError
}
