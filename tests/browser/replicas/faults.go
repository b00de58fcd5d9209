package replicas

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Synchronise cuts off a node with a role for at least the given time, and checks that its column stands still while
// the others advance. It then reconnects the node, and checks that its queued check-in appears in every column.
func (p Page) Synchronise(ctx context.Context, role Role, atLeast time.Duration) error {
	v, err := p.awaitHealthy(ctx)
	if err != nil {
		return err
	}
	i := v.index(role)
	node, other := v.Columns[i].Node, v.Columns[(i+1)%len(v.Columns)].Node
	if err := p.Click(button(node, "cut")); err != nil {
		return err
	}
	end := time.Now().Add(atLeast)
	before, err := p.await(ctx, "a queued check-in, and two nodes that record", func(v view) bool {
		c := v.Columns[i]
		isQueued := c.Role == "cut" && c.Agreement == "behind" && strings.Contains(c.Reply, "is queued")
		return isQueued && strings.HasPrefix(v.Headline, node+" is cut off.") && strings.Contains(v.Headline, "keep ")
	})
	if err != nil {
		return err
	}

	if err := p.Click(button(other, "checkin")); err != nil {
		return err
	}
	after, err := p.await(ctx, "three records on the connected nodes", func(v view) bool {
		hasAdvanced := func(c column) bool { return c.Node == node || len(c.own()) >= 3 && c.Agreement == "same" }
		return v.Verdict == "cut" && v.all(hasAdvanced) && time.Now().After(end)
	})
	if err != nil {
		return err
	}
	was, is := before.Columns[i], after.Columns[i]
	if len(is.own()) > 0 || !slices.Equal(is.Rows, was.Rows) || is.Position != was.Position {
		return fmt.Errorf("the cut-off column has moved from %+v to %+v", was, is)
	}
	return p.reconnect(ctx, is)
}

// reconnect presses the main button, and checks the record of the check-in that a column has queued.
func (p Page) reconnect(ctx context.Context, cut column) error {
	if err := perform(ctx, p.Page, see("#run", "Reconnect "+cut.Node), click("#run")); err != nil {
		return err
	}
	v, err := p.await(ctx, "four records in each column", isDoneWith(4))
	if err != nil {
		return err
	}
	rows := v.Columns[0].own()
	i := slices.IndexFunc(rows, func(r row) bool {
		return r.Node == cut.Node && r.isRecord() && strings.HasPrefix(cut.Reply, r.Name)
	})
	if i < 0 || !v.all(func(c column) bool { return slices.Equal(c.own(), rows) }) {
		return fmt.Errorf("want a record for %q in equal columns, but the page shows %+v", cut.Reply, v)
	}

	// The two times come from different clocks, so they may fall on either side of a full second.
	queued, errQueued := time.Parse(time.TimeOnly, cut.Reply[len(cut.Reply)-len(time.TimeOnly):])
	recorded, errRecorded := time.Parse(time.TimeOnly, rows[i].Note)
	if err := errors.Join(errQueued, errRecorded); err != nil {
		return err
	}
	if recorded.Sub(queued).Abs() > time.Second {
		return fmt.Errorf("the response was %q, but the record counts from %s", cut.Reply, rows[i].Note)
	}
	return nil
}

// doneJobs is the number of successful jobs on the Queue tab.
const doneJobs = `[...document.querySelectorAll(".jobs .chip")]
	.reduce((sum, chip) => sum + Number(/^(\d+) done$/.exec(chip.innerText)?.[1] ?? 0), 0)`

// retryJob fails a job, and checks that a retry on the Queue tab succeeds.
func (p Page) retryJob(ctx context.Context) error {
	return perform(ctx, p.Page,
		click("[data-step=resilience]"), click("#fail"), click(".stage a[href='/admin/queue']"),
		see(".stuck li", "Retry"), until("sessionStorage.before = String("+doneJobs+")"), click(".stuck li button"),
		until(doneJobs+" > sessionStorage.before && !document.querySelector('.stuck')"),
		click(replicasTab),
	)
}

const replicasTab = ".tabs a[href='" + Path + "']"

// killLeader kills the leader on the Live tab, checks that the other nodes share the load, and starts it again.
func (p Page) killLeader(ctx context.Context) error {
	const liveTab = ".tabs a[href='/cluster']"
	if err := perform(ctx, p.Page,
		click("[data-step=resilience]"), click(".stage a[href='/cluster']"),
		see(".stage[data-verdict=healthy]", ""), click(".machine[data-role=leader] .danger"),
		see(".stage[data-verdict=fragile] .loss[data-tone=good]", "0"),
		click(replicasTab), see(".replica[data-state=down]", "No response"), click("#run"),
	); err != nil {
		return err
	}
	v, err := p.await(ctx, "30 accepted check-ins", view.isDone)
	if err != nil {
		return err
	}
	if err := checkShares(v, len(v.Columns)-1); err != nil {
		return err
	}

	if err := perform(ctx, p.Page,
		click(liveTab), click(".machine[data-role=down] .main"), see(".stage[data-verdict=healthy]", ""),
		click(replicasTab),
	); err != nil {
		return err
	}
	_, err = p.awaitHealthy(ctx)
	return err
}
