package main

import (
	"context"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

func isVerdict(verdict string) string {
	return fmt.Sprintf("document.querySelector('.stage').dataset.verdict === %q", verdict)
}

// busyRows is the number of check-ins from which several people arrive each second.
const busyRows = 200

// failover kills the leader during a morning, and captures the page once the demo has checked that nothing is lost.
// Then it starts that node again. The morning goes on. Both READMEs quote the pause that the picture shows.
func (s *camera) failover() error {
	p, closeDevice, err := s.openAsAdmin("en")
	if err != nil {
		return err
	}
	defer closeDevice()

	ctx, cancel := context.WithTimeout(s.ctx, 4*time.Minute)
	defer cancel()
	await := func(expression string) func() error {
		return func() error { return p.Await(ctx, expression) }
	}
	display := chromium.Spec{Width: 1280, Height: 800, Scale: 1.5}
	if _, err := s.shoot(p, s.demo.Client.Base+"/cluster", display); err != nil {
		return err
	}
	view, err := s.admin.Cluster(ctx)
	if err != nil {
		return err
	}
	if err := inOrder(
		func() error { return p.Click(".outcome > .main") },
		await(fmt.Sprint("parseInt(document.querySelector('.term b')?.innerText) >= ", busyRows)),
		func() error { return p.Click(".machine[data-role=leader] .danger") },
		await(isVerdict("fragile")+" && document.querySelector('.loss[data-tone=good]')"),
		await("document.querySelector('#lanes .tag')"), // The kill has moved far enough for its label.
	); err != nil {
		return err
	}

	return inOrder(
		func() error { return s.saveImage(p, "failover.png") },
		func() error { return s.demo.Control(ctx, s.admin, view.LeaderID, "start") },
		await(isVerdict("healthy")),
	)
}

// failures captures the cluster page while the leader and then a second node are down, and restarts
// both.
func (s *camera) failures(phone *chromium.Page, lang string) error {
	p, closeDevice, err := s.openAsAdmin(lang)
	if err != nil {
		return err
	}
	defer closeDevice()
	view, err := s.admin.Cluster(s.ctx)
	if err != nil {
		return err
	}
	other := "n1"
	if view.LeaderID == other {
		other = "n2"
	}
	ctx, cancel := context.WithTimeout(s.ctx, 2*time.Minute)
	defer cancel()
	verdict := func(v string) func() error {
		return func() error { return p.Await(ctx, isVerdict(v)) }
	}
	control := func(node, act string) func() error {
		return func() error {
			return api.Await(ctx, func() error { return s.demo.Control(ctx, s.admin, node, act) })
		}
	}
	capture := func(name string) func() error {
		return func() error { return s.capture(p, lang, name, keepPage) }
	}
	return inOrder(
		func() error { _, err := p.Open(s.demo.Client.Base + "/cluster"); return err },
		verdict("healthy"),
		control(view.LeaderID, "kill"), verdict("fragile"), capture("cluster-leader-killed"),
		control(other, "kill"), verdict("stopped"), capture("cluster-no-quorum"),
		func() error { return s.checkIn(phone, "recorded") },
		func() error { return s.capture(phone, lang, "receipt-recorded", keepPage) },
		control(view.LeaderID, "start"), control(other, "start"), verdict("healthy"),
		control("school", "stop"),
		func() error {
			return p.Await(ctx, "document.querySelector('.loss[data-tone=good]')")
		},
		capture("cluster-proof"),
	)
}
