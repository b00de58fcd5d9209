package admin

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/store"
)

// This file lets an administrator retry or dismiss failures: queued check-ins, jobs and messages that could not be
// processed. Each failure is stored at a place: the name of a node, backlog.Redis for the shared Redis server, or
// backlog.Notices for the messages to guardians.

const (
	maxQueueIDs = 1_000 // the number of ids in one request
	maxQueueID  = 128   // the length of an id, in bytes
)

// QueueID returns the id of a failure, which is unique in the cluster.
func QueueID(place, id string) string { return place + "/" + id }

// QueueAction retries or dismisses failures of the queues and jobs.
type QueueAction struct {
	Dismiss bool
	Note    string
	Subject string // for the audit log
	// acts contains the action for each place. The key "" stands for all places.
	acts map[string]backlog.Action
}

// ReadQueueAction reads an action from a request body. The body selects failures by their ids, by their reason, or all.
func ReadQueueAction(in *input.Body, dismiss bool) (QueueAction, error) {
	a := QueueAction{Dismiss: dismiss, acts: make(map[string]backlog.Action)}
	ids, byID := in.Texts("ids", maxQueueIDs)
	reason, byReason := in.Text("reason", attendance.MaxNote)
	all := in.Flag("all")
	a.Note, _ = in.Text("note", attendance.MaxNote)

	// Group the ids by place. An id has the form "place/entry", and the entry is a number except in Redis.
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

	// The request must use exactly one of the three ways to select.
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

	// Describe the selection for the audit log. A selection without ids applies to all places.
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

// At restricts an action that applies to all places to a single place. It does nothing if place is "".
func (a *QueueAction) At(place string) {
	if act, everywhere := a.acts[""]; everywhere && place != "" {
		act.Place = place
		a.acts = map[string]backlog.Action{place: act}
		a.Subject = place + " " + a.Subject
	}
}

// ActOnQueue performs an action. It returns the number of failures that it retried or dismissed, and the places that
// could not be reached.
func (o *Operator) ActOnQueue(ctx context.Context, c *access.Caller, key string, a QueueAction) (done int, missing []string, err error) {
	action := "queue.retried"
	if a.Dismiss {
		action = "queue.dismissed"
	}
	if err := audit(ctx, c, key, action, a.Subject, a.Note); err != nil {
		return 0, nil, err
	}

	// Expand an action for all places into one action per place.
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
		// While Redis is down, the view has no tasks from it. The caller must learn that they were skipped.
		if view.Redis != nil || slices.ContainsFunc(view.Nodes, func(n queue.View) bool { return n.Mirror != nil }) {
			places = append(places, backlog.Redis)
		}
		if slices.ContainsFunc(view.Failed, func(f backlog.Failed) bool { return f.Place == backlog.Notices }) {
			places = append(places, backlog.Notices)
		}
		for _, place := range places {
			everywhere.Place = place
			a.acts[place] = everywhere
		}
	}

	// Act on each place. A place that fails does not stop the others.
	missing = []string{}
	for place, act := range a.acts {
		// Valid with an error: n counts the entries that were changed before it.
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

// maxQueueImport bounds the check-ins of one request.
const maxQueueImport = 200

// ReadQueueImport reads the entries for ImportQueue.
func ReadQueueImport(in *input.Body) ([]string, error) {
	entries, ok := in.Texts("entries", maxQueueImport)
	if !ok {
		in.Wrong("entries", invalid.List, maxQueueImport)
	}
	return entries, in.Done()
}

// QueueImport is the result of ImportQueue.
type QueueImport struct {
	Taken, Known int // the numbers of newly queued entries, and of entries that were already known
	Refused      []RefusedEntry
}

// RefusedEntry is an entry that ImportQueue cannot use.
type RefusedEntry struct {
	Row    int // counted from 1
	Reason string
}

// ImportQueue adds check-ins that were rescued from a dead node's disk to this node's queue. Each entry is sealed, so
// that this node can authenticate it, and encoded in base64. After an error, some entries may be queued; a repeated
// request counts those as known.
func (o *Operator) ImportQueue(
	ctx context.Context, c *access.Caller, key string, entries []string,
) (done QueueImport, err error) {
	if err := audit(ctx, c, key, "outbox.imported", fmt.Sprintf("%d check-ins", len(entries)), ""); err != nil {
		return done, err
	}
	for i, text := range entries {
		known := false
		sealed, err := base64.StdEncoding.DecodeString(text)
		if err == nil {
			known, err = o.Backlog.Import(sealed)
		}
		switch {
		case err == nil && known:
			done.Known++
		case err == nil:
			done.Taken++
		case errors.Is(err, store.ErrOutboxFull), errors.Is(err, store.ErrOutboxBroken),
			errors.Is(err, store.ErrClosed):
			return done, err // the next ones would fail too
		default:
			done.Refused = append(done.Refused, RefusedEntry{Row: i + 1, Reason: err.Error()})
		}
	}
	return done, nil
}
