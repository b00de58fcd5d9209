package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/faults"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// giveUpAfter is the result of a page that has not recovered by then.
const giveUpAfter = 12 * time.Second

// pressesAfter are the milliseconds after the fault at which the phones press. The first ones find it undetected.
var pressesAfter = []int64{0, 50, 150, 400, 1000}

// fault is one row of the first table. All pages have their stream from the node that fails.
type fault struct {
	name                string
	isLeader, isProxied bool
	inject              func(context.Context, *harness.Node) error
}

func allFaults() (all []fault) {
	kill := func(_ context.Context, n *harness.Node) error {
		n.Kill()
		return nil
	}
	freeze := func(ctx context.Context, n *harness.Node) error { return n.Freeze(ctx) }
	cutOff := func(_ context.Context, n *harness.Node) error {
		return faults.Save(faultsFile(n), faults.State{Mute: true, Firewall: true})
	}
	kinds := []fault{
		{name: "killed", inject: kill}, {name: "frozen", inject: freeze}, {name: "cut off", inject: cutOff},
	}
	for _, isProxied := range []bool{false, true} {
		for _, f := range kinds {
			route := routeNames[isProxied]
			all = append(all,
				fault{route + ", leader " + f.name, true, isProxied, f.inject},
				fault{route + ", follower " + f.name, false, isProxied, f.inject})
		}
	}
	return all
}

// endure runs the trials of a fault, and returns the cells of its row.
func (b *bench) endure(ctx context.Context, program string, f fault) (string, error) {
	var presses, dashboards []time.Duration
	for range b.trials {
		took, err := b.trial(ctx, program, f)
		if err != nil {
			return "", err
		}
		dashboards, presses = append(dashboards, took[0]), append(presses, took[1:]...)
	}
	return medianAndMax(presses) + " | " + medianAndMax(dashboards), nil
}

// pressAt presses the button at a time. window.took then resolves to the milliseconds until the final receipt.
const pressAt = `window.took = new Promise((done) => setTimeout(() => {
	const start = Date.now();
	document.querySelector("[data-kind=in] button").click();
	setTimeout(() => done(Date.now() - start), %[2]d);
	const isFinal = () => /^(accepted|late|uncounted)$/.test(document.querySelector("#receipt").dataset.look);
	setInterval(() => isFinal() && done(Date.now() - start), 10);
}, %[1]d - Date.now())), true`

// watchSeq makes window.shown list when the dashboard has shown each event.
const watchSeq = `window.shown = [], setInterval(() => {
	shown.push({at: Date.now(), seq: Number(document.querySelector(".board [data-seq]").dataset.seq)});
}, 10)`

// shownAfter resolves to the milliseconds from a time until the dashboard has shown an event.
const shownAfter = `new Promise((done) => setInterval(() => {
	const at = shown.find(({seq}) => seq >= %[2]d)?.at;
	if (at || Date.now() - %[1]d > %[3]d) done((at ?? Date.now()) - %[1]d);
}, 50))`

// trial returns the time from the fault until the dashboard shows a later check-in, followed by the time of each press.
func (b *bench) trial(ctx context.Context, program string, f fault) ([]time.Duration, error) {
	s := &site{browser: b.browser, pupils: 300}
	defer s.close()
	if err := s.start(ctx, program, f.isProxied); err != nil {
		return nil, err
	}
	victim, others, err := s.Leader(ctx, "")
	if err != nil {
		return nil, err
	}
	witness := others[0]
	if !f.isLeader {
		victim = others[1]
	}
	dashboard, phones, err := s.openPages(ctx, victim, len(pressesAfter))
	if err != nil {
		return nil, err
	}

	// The fault comes at a random phase of the pages' probes.
	at := time.Now().Add(time.Second + rand.N(2*time.Second))
	_, err = chromium.Eval[int](dashboard, watchSeq)
	for i, p := range phones {
		press := fmt.Sprintf(pressAt, at.UnixMilli()+pressesAfter[i], giveUpAfter.Milliseconds())
		_, errPress := chromium.Eval[bool](p, press)
		err = errors.Join(err, errPress)
	}
	if err := errors.Join(err, clock.Sleep(ctx, clock.System{}, time.Until(at), nil)); err != nil {
		return nil, err
	}
	if err := f.inject(ctx, victim); err != nil {
		return nil, err
	}
	seq, err := s.checkInAt(ctx, witness)
	if err != nil {
		return nil, err
	}

	took := make([]time.Duration, 1+len(phones))
	took[0], err = millisOf(dashboard, fmt.Sprintf(shownAfter, at.UnixMilli(), seq, giveUpAfter.Milliseconds()))
	for i, p := range phones {
		var errPress error
		took[1+i], errPress = millisOf(p, "took")
		err = errors.Join(err, errPress)
	}
	return took, errors.Join(err, s.wantUnreachable(ctx, witness, victim))
}

// wantUnreachable returns an error unless a fault has had an effect.
func (s *site) wantUnreachable(ctx context.Context, witness, victim *harness.Node) error {
	ctx, cancel := context.WithTimeout(ctx, giveUpAfter)
	defer cancel()
	return api.Await(ctx, func() error {
		view, err := s.At(witness).Cluster(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(view.Nodes, func(n api.Node) bool { return n.ID == victim.ID && n.Reachable }) {
			return fmt.Errorf("%s is still reachable", victim.ID)
		}
		return nil
	})
}

// openPages opens a dashboard and some phones with their streams from a node.
func (s *site) openPages(ctx context.Context, n *harness.Node, phones int) (*chromium.Page, []*chromium.Page, error) {
	var all []*chromium.Page
	for range phones {
		p, err := s.openPhone(ctx, n)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, p)
	}
	dashboard, err := s.open(ctx, n, s.Admin, "/dashboard")
	return dashboard, all, err
}

// checkInAt checks the first pupil in through a node, and returns the number of the event. It first waits until an
// injected fault has taken effect.
func (s *site) checkInAt(ctx context.Context, n *harness.Node) (uint64, error) {
	if err := clock.Sleep(ctx, clock.System{}, 300*time.Millisecond, nil); err != nil {
		return 0, err
	}
	key := api.NewKey()
	var decision api.Decision
	err := api.Await(ctx, func() error {
		body := api.CheckIn{Type: "in", UserID: harness.FirstStudent}
		if err := s.At(n).Call(ctx, http.MethodPost, "/api/v1/checkins", key, body, &decision); err != nil {
			return err
		}
		if decision.Seq == 0 {
			return errors.New("the check-in is queued")
		}
		return nil
	})
	return decision.Seq, err
}

func millisOf(p *chromium.Page, promise string) (time.Duration, error) {
	ms, err := chromium.EvalWithin[int64](p, 2*giveUpAfter, promise)
	if err != nil {
		return 0, err
	}
	return time.Duration(ms) * time.Millisecond, nil
}
