package pages

import (
	"context"
	"errors"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/cluster"
	"hadir/export/webhook"
	"hadir/httpapi/auth"
	"hadir/httpapi/live"
	"hadir/jobs"
	"hadir/queue/backlog"
	"hadir/school/access"
	"hadir/school/input"
	"hadir/school/problem"
	"hadir/school/site/admin"
	"hadir/ui"
)

// queue shows what waits and what failed on all nodes.
func (s *Site) queue(r *auth.Request) error { return s.showQueue(r, http.StatusOK, ui.Queue{}) }

// showQueue shows the page with a form, which may have been sent.
func (s *Site) showQueue(r *auth.Request, status int, d ui.Queue) error {
	q := query(r, "reason", "where", "missing")
	d.Form.Done = q.Text("did")
	if missing := q.Text("missing"); missing != "" {
		d.Missing = strings.Split(missing, ",")
	}
	if d.Form.Problem == "" {
		d.Reason, d.Where = q.Text("reason"), q.Text("where")
	}
	if err := errors.Join(q.Done(), s.readQueue(r, &d)); err != nil {
		return err
	}
	return s.screen(r, status, "admin", d)
}

// queuePart sends a part of the page.
func (s *Site) queuePart(r *auth.Request, template string) error {
	q := r.Query("reason", "where")
	d := ui.Queue{Reason: q.Text("reason"), Where: q.Text("where")}
	if err := errors.Join(q.Done(), s.readQueue(r, &d)); err != nil {
		return err
	}
	return s.part(r, template, d)
}

func (s *Site) queueNumbersPart(r *auth.Request) error { return s.queuePart(r, "queuenumbers") }
func (s *Site) queueFailedPart(r *auth.Request) error  { return s.queuePart(r, "queuefailed") }

func (s *Site) readQueue(r *auth.Request, d *ui.Queue) error {
	if err := withKey(r, &d.Form); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.Budget)
	defer cancel()
	view, err := s.Operator.Backlog.View(ctx)
	if err != nil {
		return err
	}
	d.Address = address(queuePath+"/failed", "reason", d.Reason, "where", d.Where)
	counts := live.CountJobs(view.Jobs)
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		k := ui.Jobs{Kind: kind}
		for _, state := range jobs.States {
			k.States = append(k.States, ui.Tally{Name: string(state), Count: counts[kind][state]})
		}
		d.Jobs = append(d.Jobs, k)
	}
	d.Redis = (*ui.QueueRedis)(view.Redis)
	setQueueNodes(d, view)
	targets, err := s.Operator.Exports.Status(ctx)
	if err != nil {
		return err
	}
	for _, t := range targets {
		if t.Parked == 0 {
			continue
		}
		d.Totals.Failed += t.Parked
		p := ui.Parked{Target: t.Target, Count: t.Parked}
		for _, e := range t.ParkedEvents {
			p.Events = append(p.Events, ui.ParkedEvent{Seq: e.Seq, Type: e.Type, Reason: e.Reason, Attempts: e.Attempts, Again: e.Retry})
		}
		d.Parked = append(d.Parked, p)
	}
	hooks, err := s.Live.Webhooks.Status(ctx)
	if err != nil {
		return err
	}
	return setFailures(r, d, view.Failed, hooks)
}

// setQueueNodes sets the numbers of each node and the totals.
func setQueueNodes(d *ui.Queue, view backlog.View) {
	const minute = 60
	perSecond := 0.0
	d.Totals.Failed = view.FailedTotal
	for _, n := range view.Nodes {
		node := ui.QueueNode{
			Name: n.Node, Error: n.Error, Unusable: n.Unusable, Waited: n.Waited, Median: n.WaitHalf, P99: n.Wait99,
			QueueTotals: ui.QueueTotals{
				Waiting: n.Waiting, Failed: n.Failed, PerMinute: int(math.Round(n.PerSecond * minute)), Oldest: n.OldestAge, EmptyIn: n.EmptyIn,
			},
		}
		if m := n.Mirror; m != nil {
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
func setFailures(r *auth.Request, d *ui.Queue, failed []backlog.Failed, hooks []webhook.Status) error {
	reasons, places := make(map[string]int), make(map[string]int)
	_, err := r.Read(cluster.Read{}, func(tx *access.Scope) error {
		names, zone := namesOf(tx.ReadTx), site(tx.Params().Zone)
		for _, h := range hooks {
			row := ui.Webhook{Name: h.Name, Place: h.Place, State: string(h.State), Lag: h.Lag, Reason: h.Reason}
			if !h.FailedAt.IsZero() {
				row.Failed = zone.local(attendance.MillisOf(h.FailedAt))
			}
			d.Hooks = append(d.Hooks, row)
		}
		for _, f := range failed {
			reasons[f.Reason]++
			places[f.Place]++
			if (d.Reason != "" && f.Reason != d.Reason) || (d.Where != "" && f.Place != d.Where) {
				continue
			}
			row := ui.SetAside{
				ID: admin.QueueID(f.Place, f.ID), Where: f.Place, Reason: f.Reason, Key: f.Key, Kind: f.Kind, User: f.UserID,
				Received: zone.local(f.ReceivedAt), Failed: zone.local(f.FailedAt),
			}
			var err error
			if row.Person, err = names(f.UserID); err != nil {
				return err
			}
			d.Rows = append(d.Rows, row)
		}
		return nil
	})
	d.Reasons, d.Places = tallies(reasons), tallies(places)
	return err
}

// tallies returns counts by name.
func tallies(counts map[string]int) (out []ui.Tally) {
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		out = append(out, ui.Tally{Name: name, Count: counts[name]})
	}
	return out
}

// queueActs are the actions on failures, with the word that reports each.
var queueActs = map[string]string{"retry": "retried", "dismiss": "dismissed"}

// actOnQueue retries or dismisses failures: one with its own button, those that are checked, or
// all that pass the filter.
func (s *Site) actOnQueue(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	picked, act, one := in.picked(), in.text("act"), in.text("one")
	if one != "" {
		picked, act = []string{one}, "retry"
	}
	act, all := strings.CutSuffix(act, "_all")
	done, known := queueActs[act]
	if !known {
		return problem.InvalidField("act", invalid.Choice, "retry, dismiss")
	}
	shown := ui.Queue{Reason: in.text("reason"), Where: in.text("where"), Note: in.text("note")}
	switch {
	case !all && len(picked) == 0:
		shown.Form.Problem = "nothing_picked"
		return s.showQueue(r, http.StatusBadRequest, shown)
	case act == "dismiss" && shown.Note == "":
		shown.Form.Problem, shown.Form.Wrong = string(problem.CodeInvalidBody), []string{"why"}
		return s.showQueue(r, http.StatusBadRequest, shown)
	}
	var missing []string
	action, err := readQueueAction(shown, act == "dismiss", all, picked)
	noteWrong := err != nil // the page has no other field to type into
	if err == nil {
		_, missing, err = s.Operator.ActOnQueue(r.Context(), r.Caller, in.key, action)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			shown.Form = form
			if noteWrong {
				shown.Form.Wrong = []string{"why"}
			}
			return s.showQueue(r, status, shown)
		})
	}
	return r.Redirect(address(queuePath, "did", done, "missing", strings.Join(missing, ",")))
}

// readQueueAction returns the action of a form, as the JSON API would read it.
func readQueueAction(d ui.Queue, dismiss, all bool, picked []string) (a admin.QueueAction, err error) {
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

// retryParked retries events that an export target refused: one, or all.
func (s *Site) retryParked(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	var seqs []uint64
	if in.text("all") == "" {
		seq, err := strconv.ParseUint(in.text("seq"), 10, 63)
		if err != nil || seq == 0 {
			return problem.InvalidField("seq", invalid.NotID)
		}
		seqs = []uint64{seq}
	}
	in.Drop("all")
	in.Drop("seq")
	target, err := s.Operator.ReadTarget(r.Context(), in.Body)
	if err == nil {
		_, err = s.Operator.RetryExport(r.Context(), r.Caller, target, seqs)
	}
	if err != nil {
		return retry(r, in.key, err, func(form ui.Form, status int) error {
			return s.showQueue(r, status, ui.Queue{Form: form})
		})
	}
	return r.Redirect(address(queuePath, "did", "retried"))
}
