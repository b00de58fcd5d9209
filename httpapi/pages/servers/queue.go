package servers

import (
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/export/webhook"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

// The Queue page shows work that waits or has failed: queued check-ins, background jobs, webhooks, and parked events,
// which an export target has refused. An administrator can retry or dismiss the failures.

func (s *Pages) queueRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readQueue, "where")
	return []auth.Route{
		page.Get(paths.Queue, access.Admins, p.Show),
		page.Part(paths.Queue+"/numbers", access.Admins, p.Part("queuenumbers")),
		page.Part(paths.Queue+"/failed", access.Admins, p.Part("queuefailed")),
		page.Post(paths.Queue+"/act", access.Admins, p.Form(s.actOnQueue)),
		page.Post(paths.Queue+"/parked", access.Admins, p.Form(s.retryParked)).AboutMachine(),
		page.Post(paths.Queue+"/skip", access.Admins, p.Form(s.skipEvent)).AboutMachine(),
	}
}

// readQueue reads the waiting and the failed work of all nodes.
func (s *Pages) readQueue(r *page.Request, d *Queue) error {
	// The parameters reason and where filter the failures by their cause and by the place that stores them. The
	// parameter missing names the places that the previous action could not reach.
	reason, missing := r.LongParam("reason"), r.LongParam("missing")
	if err := r.Params.Done(); err != nil {
		return err
	}
	if missing != "" {
		d.Missing = strings.Split(missing, ",")
	}
	if d.Form.Problem == "" {
		d.Reason, d.Where = reason, r.Params.Text("where")
	}

	// Read the queued check-ins and the jobs.
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	view, err := s.Operator.Backlog.View(ctx)
	if err != nil {
		return err
	}
	d.Address = page.URL(paths.Queue+"/failed", "reason", d.Reason, "where", d.Where)
	counts := live.CountJobs(view.Jobs)
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		k := Jobs{Kind: kind}
		for _, state := range jobs.States {
			k.States = append(k.States, ui.Tally{Name: string(state), Count: counts[kind][state]})
		}
		d.Jobs = append(d.Jobs, k)
	}
	d.Redis = (*QueueRedis)(view.Redis)
	setQueueNodes(d, view)
	if s.Hosting.IsOn() { // A hosted school sees only its failures. The operator handles the rest.
		d.Nodes, d.Redis = nil, nil
		return setFailures(r, d, view.Failed, nil)
	}

	// Add the parked events and the webhooks.
	targets, err := s.Operator.Copies.List(ctx)
	if err != nil {
		return err
	}
	for _, t := range targets {
		if t.Parked > 0 {
			d.Totals.Failed += t.Parked
			d.Parked = append(d.Parked, t)
		}
	}
	d.Removed = admin.RemovedTargets(targets)
	d.Silent = silentNodes(view, targets)
	hooks, err := s.Live.Webhooks.Status(ctx)
	if err != nil {
		return err
	}
	return setFailures(r, d, view.Failed, hooks)
}

// silentNodes returns the nodes whose failures are unknown, because they have not responded.
func silentNodes(view backlog.View, copies []report.Status) (names []string) {
	for _, n := range view.Nodes {
		if n.Error != "" {
			names = append(names, n.Node)
		}
	}
	for _, c := range copies {
		if c.State == report.Silent {
			names = append(names, c.Node)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// setQueueNodes sets the numbers of each node and the totals.
func setQueueNodes(d *Queue, view backlog.View) {
	const minute = 60 // seconds
	perSecond := 0.0
	d.Totals.Failed = view.FailedTotal
	byName := func(a, b queue.View) int { return strings.Compare(a.Node, b.Node) }
	for _, n := range slices.SortedFunc(slices.Values(view.Nodes), byName) {
		node := QueueNode{
			Name: n.Node, Error: n.Error, Unusable: n.Unusable, Waited: n.Waited, Median: n.WaitHalf, P99: n.Wait99,
			Cache: (*QueueCache)(n.Cache),
			QueueTotals: QueueTotals{
				Waiting: n.Waiting, Failed: n.Failed, PerMinute: int(math.Round(n.PerSecond * minute)), Oldest: n.OldestAge, EmptyIn: n.EmptyIn,
			},
		}
		if m := n.Mirror; m != nil { // The node also copies its queue to Redis.
			node.Mirror, node.RedisUp, node.RedisSafe, node.RedisWhy = true, m.Up, m.Fsync, m.Why
		}
		d.Nodes = append(d.Nodes, node)
		if n.Error != "" {
			continue
		}
		t := &d.Totals
		t.Waiting += n.Waiting
		t.Oldest = max(t.Oldest, n.OldestAge)
		perSecond += n.PerSecond
		// EmptyIn estimates how long a queue needs to drain. The slowest node determines the total.
		if n.EmptyIn < 0 || t.EmptyIn < 0 {
			t.EmptyIn = -1 // unknown
		} else {
			t.EmptyIn = max(t.EmptyIn, n.EmptyIn)
		}
	}
	d.Totals.PerMinute = int(math.Round(perSecond * minute))
}

// setFailures sets the webhooks, the failures that pass the filter, and the values to filter
// by.
func setFailures(r *page.Request, d *Queue, failed []backlog.Failed, hooks []webhook.Status) error {
	lang := page.LangOf(r.Request)
	reasons, places := queueFilters{}, queueFilters{}
	_, err := r.Read(cluster.Read{}, func(tx *access.Scope) error {
		names, zone := schoolday.ListNamesOf(tx), page.Zone(tx.Params().Zone)
		for _, h := range hooks {
			row := Webhook{
				Name: h.Name, Place: h.Place, State: string(h.State), Lag: h.Lag, Reason: h.Reason,
				FailedSeq: h.FailedSeq,
			}
			if !h.FailedAt.IsZero() {
				row.Failed = zone.Local(attendance.MillisOf(h.FailedAt))
			}
			d.Hooks = append(d.Hooks, row)
		}
		for _, f := range failed {
			reason, place := failureReason(lang, f), failurePlace(lang, f)
			// The filters offer all values, including the values of failures that are hidden now.
			reasons.add(f.Reason, reason)
			places.add(f.Place, place)
			if (d.Reason != "" && f.Reason != d.Reason) || (d.Where != "" && f.Place != d.Where) {
				continue
			}
			row := SetAside{
				ID: admin.QueueID(f.Place, f.ID), Where: place, Reason: reason, Key: f.Key, Kind: f.Kind,
				User: f.UserID, Received: zone.Local(f.ReceivedAt), Failed: zone.Local(f.FailedAt),
			}
			if f.JobKind != "" {
				row.Kind, row.Key = f.JobKind, ""
			}
			var err error
			if row.Person, err = names(f.UserID); err != nil {
				return err
			}
			d.Rows = append(d.Rows, row)
		}
		return nil
	})
	d.Reasons, d.Places = reasons.sorted(), places.sorted()
	return err
}

// failureReason returns the reason of a failure, without the prefixes that only API clients need.
func failureReason(lang ui.Lang, f backlog.Failed) string {
	reason := strings.TrimPrefix(f.Reason, f.JobKind+": ")
	if reason == jobs.ErrStaged.Error() {
		return lang.Text("queue.staged")
	}
	return strings.TrimPrefix(reason, jobs.ErrPermanent.Error()+": ")
}

// failurePlace names the place that stores a failure: a node, Redis, or the messages to guardians (notices).
func failurePlace(lang ui.Lang, f backlog.Failed) string {
	switch f.Place {
	case backlog.Redis:
		return "Redis"
	case backlog.Notices:
		return lang.Text("queue.notices")
	}
	return f.Place
}

// queueFilters collects the choices of a filter by their values.
type queueFilters map[string]QueueFilter

func (q queueFilters) add(value, label string) {
	q[value] = QueueFilter{Value: value, Label: label, Count: q[value].Count + 1}
}

func (q queueFilters) sorted() []QueueFilter {
	return slices.SortedFunc(maps.Values(q), func(a, b QueueFilter) int { return strings.Compare(a.Value, b.Value) })
}

// queueActs maps each action on failures to the key of its success message.
var queueActs = map[string]string{"retry": "retried", "dismiss": "dismissed"}

// actOnQueue retries or dismisses failures: one with its own button, those that are checked, or
// all that pass the filter.
func (s *Pages) actOnQueue(r *page.Request, in *page.Form, d *Queue) (page.Next, error) {
	// The field act is retry or dismiss, with the suffix _all for all filtered failures. A row's button sends the field
	// "one" with the row's id.
	picked, act := in.Picked(), in.Get("act")
	if one := in.Get("one"); one != "" {
		picked, act = []string{one}, "retry"
	}
	act, all := strings.CutSuffix(act, "_all")
	what, known := queueActs[act]
	if !known {
		return page.ErrorPage(problem.InvalidField("act", invalid.Choice, "retry, dismiss")), nil
	}

	d.Reason, d.Where = in.Get("reason"), in.Get("where")
	d.Note = in.Get("note")
	switch {
	case !all && len(picked) == 0:
		d.Form.Problem = "nothing_picked"
		return page.Stay(http.StatusBadRequest), nil
	case act == "dismiss" && d.Note == "":
		return nil, invalid.New("why", invalid.Missing)
	}
	action, err := readQueueAction(d, act == "dismiss", all, picked)
	if err != nil { // The note is the only field to type into.
		return nil, problem.InvalidField("why", invalid.Malformed).Because(err)
	}
	count, missing, err := s.Operator.ActOnQueue(r.Context(), r.Caller, in.Key, action)
	if err != nil {
		return nil, err
	}
	return backToQueue(what, count, missing), nil
}

// backToQueue returns to the page after an action that has found count failures, and could not reach the places in
// missing. what is the key of the success message, which is shown only if the action has had an effect.
func backToQueue(what string, count int, missing []string) page.Next {
	if count == 0 && len(missing) > 0 {
		what = ""
	} else if count == 0 {
		what = "nothing_left"
	}
	return page.GoTo(page.URL(paths.Queue, "did", what, "missing", strings.Join(missing, ",")))
}

// readQueueAction returns the action of a form, as the JSON API would read it.
func readQueueAction(d *Queue, dismiss, all bool, picked []string) (a admin.QueueAction, err error) {
	fields := make(map[string]any)
	switch {
	case !all:
		fields["ids"] = picked
	case d.Reason != "":
		fields["reason"] = d.Reason
	default:
		fields["all"] = true
	}
	if d.Note != "" {
		fields["note"] = d.Note
	}
	body, err := input.NewBody(fields)
	if err != nil {
		return a, err
	}
	if a, err = admin.ReadQueueAction(body, dismiss); err == nil {
		a.At(d.Where)
	}
	return a, err
}

// retryParked retries events that one database refused: one, or all.
func (s *Pages) retryParked(r *page.Request, in *page.Form, _ *Queue) (page.Next, error) {
	var seqs []uint64
	if in.Get("all") == "" {
		seq, err := strconv.ParseUint(in.Get("seq"), 10, 63)
		if err != nil || seq == 0 {
			return page.ErrorPage(problem.InvalidField("seq", invalid.NotID).Because(err)), nil
		}
		seqs = []uint64{seq}
	}
	in.Drop("all")
	in.Drop("seq")
	at, err := s.readCopy(r, in)
	if err != nil {
		return nil, err
	}
	count, missing, err := s.Operator.RetryExport(r.Context(), r.Caller, at, seqs)
	if err != nil {
		return nil, err
	}
	return backToQueue("retried", count, missing), nil
}

// skipEvent skips the event that a webhook is retrying.
func (s *Pages) skipEvent(r *page.Request, in *page.Form, _ *Queue) (page.Next, error) {
	seq, err := in.Number("seq", 63)
	if err != nil {
		return nil, err
	}
	hook := in.Get("hook")
	then := page.Done(paths.Queue, "event_skipped").Naming(page.Details{Name: fmt.Sprintf("%s #%d", hook, seq)})
	return then, s.Operator.SkipEvent(r.Context(), r.Caller, hook, seq)
}
