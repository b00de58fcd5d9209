package admin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/queue/backlog"
	"hadir/school/access"
	"hadir/school/input"
)

const (
	maxQueueIDs = 1_000
	maxQueueID  = 128
)

// QueueID returns the id of a failure, which is unique in the cluster.
func QueueID(place, id string) string { return place + "/" + id }

// QueueAction retries or dismisses failures of the queues and jobs.
type QueueAction struct {
	Dismiss bool
	Note    string
	Subject string // for the audit log
	// By place; "" stands for all places.
	acts map[string]backlog.Action
}

// ReadQueueAction reads an action on failures that are named by ids, by a reason, or all.
func ReadQueueAction(in *input.Body, dismiss bool) (QueueAction, error) {
	a := QueueAction{Dismiss: dismiss, acts: make(map[string]backlog.Action)}
	ids, byID := in.Texts("ids", maxQueueIDs)
	reason, byReason := in.Text("reason", attendance.MaxNote)
	all := in.Flag("all")
	a.Note, _ = in.Text("note", attendance.MaxNote)
	for _, id := range ids {
		place, entry, ok := strings.Cut(id, "/")
		_, err := strconv.ParseUint(entry, 10, 64)
		if !ok || place == "" || entry == "" || len(id) > maxQueueID || (place != backlog.Redis && err != nil) {
			in.Wrong("ids", invalid.BadItem)
			break
		}
		act := a.acts[place]
		act.Place, act.Dismiss = place, dismiss
		act.IDs = append(act.IDs, entry)
		a.acts[place] = act
	}
	selections := 0
	for _, given := range []bool{byID, byReason && reason != "", all} {
		if given {
			selections++
		}
	}
	if selections != 1 && !in.IsWrong("ids") {
		in.Wrong("ids", invalid.OneOf, "ids, reason, all")
	}
	if dismiss {
		in.Require("note", a.Note != "")
	}
	switch {
	case len(ids) == 1:
		a.Subject = ids[0]
	case byReason:
		a.Subject, a.acts[""] = "by reason", backlog.Action{Dismiss: dismiss, Reason: reason}
	case all:
		a.Subject, a.acts[""] = "all", backlog.Action{Dismiss: dismiss, All: true}
	default:
		a.Subject = fmt.Sprintf("%d entries", len(ids))
	}
	return a, in.Done()
}

// At limits an action on all places to one; "" keeps it.
func (a *QueueAction) At(place string) {
	if act, everywhere := a.acts[""]; everywhere && place != "" {
		act.Place = place
		a.acts = map[string]backlog.Action{place: act}
		a.Subject = place + " " + a.Subject
	}
}

// ActOnQueue performs an action. It returns the number of entries, and the places that
// could not be reached.
func (o *Operator) ActOnQueue(ctx context.Context, c *access.Caller, key string, a QueueAction) (done int, missing []string, err error) {
	action := "queue.retried"
	if a.Dismiss {
		action = "queue.dismissed"
	}
	if err := audit(ctx, c, key, action, a.Subject, a.Note); err != nil {
		return 0, nil, err
	}
	if everywhere, ok := a.acts[""]; ok {
		delete(a.acts, "")
		view, err := o.Backlog.View(ctx)
		if err != nil {
			return 0, nil, err
		}
		places := []string{}
		for _, n := range view.Nodes {
			places = append(places, n.Node)
		}
		if view.Redis != nil {
			places = append(places, backlog.Redis)
		}
		for _, place := range places {
			everywhere.Place = place
			a.acts[place] = everywhere
		}
	}
	missing = []string{}
	for place, act := range a.acts {
		n, err := o.Backlog.Act(ctx, act)
		done += n
		if err != nil {
			o.Log.Warn("cannot act on queue", "where", place, "error", err)
			missing = append(missing, place)
		}
	}
	slices.Sort(missing)
	o.QueueChanged()
	return done, missing, nil
}
