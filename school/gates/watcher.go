package gates

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/store"
)

const (
	// interval is the pause between two steps. A message about an absence waits 30 seconds after a silent gate has
	// returned, so the outage is stored before that message would leave.
	interval = 10 * time.Second
	// refutableDays is the number of days for which a gate's check-ins are accepted, and so can refute an outage.
	refutableDays = 7
)

// Watcher stores and deletes outages while its node leads. All exported fields are required.
type Watcher struct {
	access.Cluster
	Contacts *Contacts
	Log      *slog.Logger

	usage Usage
	held  map[uint64]held // by machine; a cache
}

// Run calls Step regularly until ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	lastError := ""
	for clock.Sleep(ctx, w.Clock, interval, nil) == nil {
		err := w.Step(ctx)
		if err == nil || ctx.Err() != nil {
			lastError = ""
			continue
		}
		if err.Error() != lastError {
			w.Log.Warn("cannot record the outages of gates, retrying", "error", err)
		}
		lastError = err.Error()
	}
}

// Step brings the stored outages up to date. It does nothing unless this node leads, the time is known, and all nodes
// run this release. It must not be called concurrently.
func (w *Watcher) Step(ctx context.Context) error {
	if status := w.Node.Status(); status.Leader != w.Node.Name() || status.Time.Doubt != "" {
		return nil
	}
	// The contacts are read before the state, so that the state has the check-ins of a gate that seems caught up.
	contacts, away := w.Contacts.Gather(ctx)
	if len(contacts.Runs) == 0 {
		return nil
	}

	var changes []attendance.Body
	_, err := w.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		changes, err = w.changes(tx, contacts, len(away) == 0)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot read the gates: %w", err)
	}

	for _, body := range changes {
		key, err := access.NewKey(w.Rand)
		if err != nil {
			return err
		}
		// A refusal means that another leader has made the change.
		if _, err := w.Submit(ctx, attendance.SystemCommand(w.Node.Name(), key, body)); err != nil {
			return fmt.Errorf("cannot store an outage: %w", err)
		}
	}
	return nil
}

// changes returns the commands that bring the stored outages up to date. isComplete reports whether all nodes have
// contributed to contacts.
func (w *Watcher) changes(
	tx *store.ReadTx, contacts activity.Heartbeats, isComplete bool,
) (changes []attendance.Body, _ error) {
	now := attendance.MillisOf(w.Clock.Now())
	today := tx.DayAt(now)
	all, err := w.readGates(tx, contacts, today)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	stored, err := tx.Outages(attendance.DayRange{Since: today - refutableDays, Until: today + 1})
	if err != nil {
		return nil, err
	}
	// Yesterday's session may have been a night session, or the node may have been off since then.
	sessions, err := readSessions(tx, attendance.DayRange{Since: today - 1, Until: today + 1})
	if err != nil {
		return nil, err
	}
	zone := tx.Params().Zone
	if !isComplete {
		sessions = slices.DeleteFunc(sessions, func(s session) bool { return s.cutOff(zone) <= now })
	}
	shifts := slices.DeleteFunc(shiftsOf(sessions), func(sh shift) bool { return !sh.isDue(zone, now) })

	for _, g := range all {
		downtime := g.downtime(now)
		var kept []attendance.Outage
		for _, f := range stored {
			o, _ := f.Content.(attendance.Outage)
			if o.GateID != g.ID {
				continue
			}
			var isRefuted bool
			if o.IsIdle {
				isRefuted, err = g.refutesIdle(tx, o, &w.usage)
			} else {
				isRefuted = g.refutes(o, downtime, w.usage.accepted, now)
			}
			if err != nil {
				return nil, err
			}
			if isComplete && isRefuted {
				changes = append(changes, attendance.DeleteFact{Kind: f.Kind(), ID: f.ID, Seq: f.Seq})
				continue
			}
			kept = append(kept, o)
		}

		added, err := g.newOutages(tx, sessions, downtime, kept)
		if err != nil {
			return nil, err
		}
		for _, sh := range shifts {
			idle, err := g.idleOutages(tx, sh, &w.usage, slices.Concat(kept, added))
			if err != nil {
				return nil, err
			}
			added = append(added, idle...)
		}
		for _, o := range added {
			// Additions come first, so that an absence is never A between two outages that both explain it.
			changes = slices.Insert(changes, 0, attendance.Body(attendance.PutFact{Content: o}))
		}
	}
	return changes, nil
}

// readGates returns the gates that a node has heard, with their check-ins.
func (w *Watcher) readGates(tx *store.ReadTx, contacts activity.Heartbeats, today attendance.Day) ([]Gate, error) {
	all, err := Read(tx, contacts)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(g Gate) bool { return len(g.Runs) == 0 })
	if len(all) == 0 {
		return nil, nil
	}
	if err := w.usage.Follow(tx, today); err != nil {
		return nil, err
	}

	known, since := w.held, tx.Params().Zone.Start(today-refutableDays-1)
	w.held = make(map[uint64]held)
	for i := range all {
		g := &all[i]
		g.Traffic = w.usage.Of(g.ID)
		if g.held, err = known[g.ID].read(tx, g.ID, since); err != nil {
			return nil, err
		}
		w.held[g.ID] = g.held
	}
	return all, nil
}
