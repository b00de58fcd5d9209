package replicas

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// Path is the address of the Replicas page.
const Path = "/admin/replicas"

// waitTimeout ends one wait, so that a failure is reported with the state of the page.
const waitTimeout = time.Minute

// Page is a tab that shows the Replicas page.
type Page struct{ *chromium.Page }

// view is what the page shows.
type view struct {
	Verdict, Headline string
	Columns           []column
}

type column struct {
	Node      string
	Role      Role
	Received  int
	Reply     string
	Agreement string
	Position  string
	Rows      []row // newest first
}

type row struct {
	Seq                        uint64
	Name, Note, Node, Decision string
	IsOwn                      bool // it belongs to the selected step, or to the pupil's phone
}

// readView returns a view. Its pause leaves the browser most of its time while a test polls.
const readView = `new Promise((resolve) => setTimeout(resolve, 100)).then(() => {
	const text = (parent, selector) => parent.querySelector(selector).textContent;
	const row = (li) => ({
		Seq: Number(li.dataset.event), Name: text(li, ".who"), Note: text(li, "b"), Node: text(li, ".node"),
		Decision: text(li, ".chip"), IsOwn: "own" in li.dataset,
	});
	const column = (c) => ({
		Node: c.dataset.node, Role: c.dataset.state, Received: Number(text(c, "h2 b")), Reply: text(c, ".reply"),
		Agreement: c.querySelector(".lead").dataset.agreement, Position: text(c, ".lead .small"),
		Rows: [...c.querySelectorAll("li")].map(row),
	});
	return {
		Verdict: document.querySelector(".stage").dataset.verdict, Headline: text(document, ".outcome h2"),
		Columns: [...document.querySelectorAll(".replica")].map(column),
	};
})`

// isRecord reports whether the row is an accepted arrival or departure.
func (r row) isRecord() bool { return r.Decision == "In" || r.Decision == "Out" }

// own returns the highlighted rows.
func (c column) own() []row {
	return slices.DeleteFunc(slices.Clone(c.Rows), func(r row) bool { return !r.IsOwn })
}

// all reports whether the page has columns, and f is true for each.
func (v view) all(f func(column) bool) bool {
	return len(v.Columns) > 0 && !slices.ContainsFunc(v.Columns, func(c column) bool { return !f(c) })
}

// index returns the first column with a role, or -1.
func (v view) index(role Role) int {
	return slices.IndexFunc(v.Columns, func(c column) bool { return c.Role == role })
}

func (v view) isHealthy() bool {
	return v.index(Leader) >= 0 && v.all(func(c column) bool {
		return (c.Role == Leader || c.Role == Follower) && c.Agreement == "same"
	})
}

func (v view) isDone() bool { return v.Verdict == "done" }

// isDoneWith returns the condition that the step has succeeded, and that each column highlights n rows.
func isDoneWith(n int) func(view) bool {
	return func(v view) bool {
		return v.isDone() && v.all(func(c column) bool { return len(c.own()) == n })
	}
}

// await returns the first view that meets a condition. want describes the condition.
func (p Page) await(ctx context.Context, want string, isMet func(view) bool) (v view, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	err = api.Await(ctx, func() (err error) {
		v, err = chromium.Eval[view](p.Page, readView)
		if err != nil {
			return err
		}
		if !isMet(v) {
			return fmt.Errorf("want %s, but the page shows %+v", want, v)
		}
		return nil
	})
	return v, err
}

func (p Page) awaitHealthy(ctx context.Context) (view, error) {
	return p.await(ctx, "a leader and equal histories", view.isHealthy)
}

// run selects a step on a healthy cluster, presses its main button, and waits for a condition.
func (p Page) run(ctx context.Context, step string, isMet func(view) bool) (view, error) {
	if _, err := p.awaitHealthy(ctx); err != nil {
		return view{}, err
	}
	if err := perform(ctx, p.Page, click("[data-step="+step+"]"), click("#run")); err != nil {
		return view{}, err
	}
	return p.await(ctx, "the result of the step", isMet)
}

// button returns the selector of a button in a node's column.
func button(node, action string) string {
	return fmt.Sprintf("[data-node=%q] [data-act=%s]", node, action)
}

// action is one thing that the presenter does or waits for, on any page.
type action func(context.Context, *chromium.Page) error

// perform runs actions until one fails. Its error includes the text of the page.
func perform(ctx context.Context, p *chromium.Page, actions ...action) error {
	for _, act := range actions {
		ctx, cancel := context.WithTimeout(ctx, waitTimeout)
		err := act(ctx, p)
		cancel()
		if err != nil {
			text, errText := p.Text("body")
			return fmt.Errorf("%w\nthe page: %s", errors.Join(err, errText), text)
		}
	}
	return nil
}

func visit(address string) action {
	return func(_ context.Context, p *chromium.Page) error {
		_, err := p.Open(address)
		return err
	}
}

func click(selector string) action {
	return func(_ context.Context, p *chromium.Page) error { return p.Click(selector) }
}

// until waits for a JavaScript expression to become true.
func until(expression string) action {
	return func(ctx context.Context, p *chromium.Page) error { return p.Await(ctx, expression) }
}

// see waits for an element that contains a text.
func see(selector, text string) action {
	return until(fmt.Sprintf("document.querySelector(%q)?.innerText.includes(%q)", selector, text))
}
