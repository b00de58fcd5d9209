// Package replicas follows the presenter's five demonstrations on the Replicas page of a three-node demo, and checks
// what the page shows. It uses only the browser, so the nodes may be processes or containers.
package replicas

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// Role is the state of a node, as its column shows it.
type Role string

// These are the roles of a connected node.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
)

// Follow shows all five demonstrations on a device that is signed out. It cuts off a node with the given role. In
// containers, it needs the buttons service. After a success, all nodes run and are connected, and the morning goes on.
func Follow(ctx context.Context, device *chromium.Device, baseURL string, cut Role) error {
	p, err := Open(ctx, device, baseURL)
	if err != nil {
		return err
	}
	for _, step := range []struct {
		name string
		show func(context.Context) error
	}{
		{"load balancing", p.balance},
		{"real time", p.CheckIn},
		{"the pupil's phone", func(ctx context.Context) error { return p.usePhone(ctx, device) }},
		{"conflict", p.race},
		{"second conflict", p.race},
		{"synchronisation", func(ctx context.Context) error { return p.Synchronise(ctx, cut, 0) }},
		{"failed job", p.retryJob},
		{"killed leader", p.killLeader},
	} {
		if err := step.show(ctx); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return scriptErrors(p.Page)
}

func scriptErrors(p *chromium.Page) error {
	if faults := p.Faults(); len(faults) > 0 {
		return fmt.Errorf("the page has errors: %q", faults)
	}
	return nil
}

// runMorning presses the Live tab's button if that is offered, and is true once the morning runs.
const runMorning = `(() => {
	const button = (text) => [...document.querySelectorAll("header button, .stage button")]
		.find((b) => b.offsetParent && b.innerText.includes(text));
	if (button("Stop the morning")) return true;
	const start = button("Start a school morning");
	if (!start || window.isStarted) return false;
	window.isStarted = true;
	start.click();
})()`

// Open signs in as the administrator, starts a morning unless one runs, and opens the page in English.
func Open(ctx context.Context, device *chromium.Device, baseURL string) (Page, error) {
	p, err := device.Page()
	if err != nil {
		return Page{}, err
	}
	return Page{p}, perform(ctx, p,
		visit(baseURL+"/?lang=en"), click(".roles form button"), see("nav.rail", "Settings"),
		visit(baseURL+"/cluster"), until(runMorning),
		click(replicasTab), see("#run", "Send"),
	)
}

func (p Page) balance(ctx context.Context) error {
	v, err := p.run(ctx, "balance", view.isDone)
	if err != nil {
		return err
	}
	return checkShares(v, len(v.Columns))
}

// checkShares checks that the running nodes have received equal shares of 30 check-ins. The tolerance allows for
// requests that the load balancer retries on another node.
func checkShares(v view, running int) error {
	const sent, tolerance = 30, 2
	total := 0
	for _, c := range v.Columns {
		want := sent / running
		if c.Role == "down" {
			want = 0
		}
		isReported := strings.Contains(v.Headline, fmt.Sprintf(" %d via %s", c.Received, c.Node))
		if c.Received < want-tolerance || c.Received > want+tolerance || !isReported {
			return fmt.Errorf("%s received %d check-ins, want %d: %q", c.Node, c.Received, want, v.Headline)
		}
		total += c.Received
	}
	if total != sent {
		return fmt.Errorf("the nodes received %d check-ins, want %d", total, sent)
	}
	return nil
}

// CheckIn checks a pupil in at a follower, and waits until every column shows the record.
func (p Page) CheckIn(ctx context.Context) error {
	v, err := p.run(ctx, "realtime", isDoneWith(1))
	if err != nil {
		return err
	}
	for _, c := range v.Columns {
		r := c.own()[0]
		isReported := strings.HasPrefix(v.Headline, r.Name+" checked in at "+r.Node)
		if r.Seq != v.Columns[0].own()[0].Seq || !r.isRecord() || r.Note == "" || !isReported {
			return fmt.Errorf("want the same record with a delay in each column, but the page shows %+v", v)
		}
	}
	return nil
}

// usePhone checks the pupil in through the second node, and waits for that row in every column. The pupil must not be
// late. After a rehearsal in the last five minutes, the check-in is a duplicate.
func (p Page) usePhone(ctx context.Context, device *chromium.Device) error {
	// The test cannot control a window that the page opens, so it opens the same address itself.
	const catchWindow = `window.open = (url) => (window.opened = new URL(url, location).href)`
	if err := perform(ctx, p.Page, until(catchWindow), click("#phone")); err != nil {
		return err
	}
	address, err := chromium.Eval[string](p.Page, "window.opened")
	if err != nil {
		return err
	}
	v, err := p.awaitHealthy(ctx)
	if err != nil {
		return err
	}
	phone, err := device.Page()
	if err != nil {
		return err
	}
	if err := errors.Join(phone.SetDisplay(chromium.Phone), device.AllowLocation(false)); err != nil {
		return err
	}

	node := v.Columns[1].Node
	if err := perform(ctx, phone,
		visit(address), click(fmt.Sprintf("nav.via a[href*=%q]", node)), see("nav.via [aria-current]", node),
		until("document.querySelector('.clock small')?.innerText"), click("[data-kind=in] button"),
		see("#receipt:is([data-look=accepted], [data-look=duplicate])", ""),
	); err != nil {
		return err
	}
	_, err = p.await(ctx, "the pupil's check-in via "+node, func(v view) bool {
		return v.all(func(c column) bool { return len(c.own()) == 2 && c.own()[0].Node == node })
	})
	return errors.Join(err, scriptErrors(phone))
}

// race checks that the first of three simultaneous check-ins wins in every column.
func (p Page) race(ctx context.Context) error {
	v, err := p.run(ctx, "conflict", isDoneWith(3))
	if err != nil {
		return err
	}
	rows := v.Columns[0].own()
	winner := rows[len(rows)-1]
	if !winner.isRecord() || !strings.HasSuffix(v.Headline, "1 record. The request to "+winner.Node+" won.") {
		return fmt.Errorf("the first event is %+v, but the headline is %q", winner, v.Headline)
	}

	for _, c := range v.Columns {
		decision, reply := "Duplicate", fmt.Sprintf("Duplicate of %d ", winner.Seq)
		if c.Node == winner.Node {
			decision, reply = winner.Decision, fmt.Sprintf("Accepted as %d ", winner.Seq)
		}
		hasRow := slices.ContainsFunc(rows, func(r row) bool {
			return r.Node == c.Node && r.Name == winner.Name && r.Decision == decision
		})
		if !hasRow || !strings.HasPrefix(c.Reply, reply) || !slices.Equal(c.own(), rows) {
			return fmt.Errorf("want %q from %s and one order in all columns, but the page shows %+v", reply, c.Node, v)
		}
	}
	return nil
}
