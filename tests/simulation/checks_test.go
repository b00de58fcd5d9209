package simulation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/store"
)

// The checks. Each failure wraps one of them.
var (
	errNoProgress      = errors.New("no progress")
	errHalted          = errors.New("a healthy node halted")
	errLost            = errors.New("lost")
	errDoubled         = errors.New("counted twice")
	errWrongResponse   = errors.New("wrong response")
	errNotLinearizable = errors.New("not linearizable")
	errDiverged        = errors.New("states differ")
	errDamaged         = errors.New("damage stays")
	errRevoked         = errors.New("revoked right was used")
	errNotErased       = errors.New("not erased")
	errBadBackup       = errors.New("bad backup")
)

// checkProgress demands that each of the machines gets a check-in decided and serves a strong read.
func (w *world) checkProgress(healthy []*machine) error {
	return w.awaitEach(healthy, "a check-in is decided and read", func(p *process) bool {
		out, err := w.send(p, w.command(user(head), attendance.CheckIn{UserID: head, Kind: attendance.In}))
		return err == nil && out.Seq != 0 && w.readStrong(p, firstPupil)
	})
}

// checkRepaired demands that every node has the event under a key again.
func (w *world) checkRepaired(key string) error {
	err := w.awaitEach(w.all(), "the event is intact", func(p *process) bool {
		var h history
		hasKey := func(e attendance.Event) bool { return e.Key == key }
		return p.view(h.loadEvents) == nil && slices.ContainsFunc(h.events, hasKey)
	})
	if errors.Is(err, errNoProgress) {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	return err
}

// checkEnd waits until the cluster is at rest, checks its nodes, and adds their events to the history.
func (w *world) checkEnd() error {
	all := w.all()
	if err := w.checkProgress(all); err != nil {
		return err
	}
	drained := func(p *process) bool { return p.queue.Depth().Waiting == 0 }
	if err := w.awaitEach(all, "the outbox is empty", drained); err != nil {
		return err
	}
	if err := w.awaitEach(all, "all deletions are purged", w.isAtRest); err != nil {
		return err
	}
	if err := errors.Join(w.checkStates(), w.checkErased()); err != nil {
		return err
	}
	return w.awaitEach(all[:1], "the events are read", func(p *process) bool {
		_, err := p.node.Read(p.life, cluster.Read{Consistency: cluster.Strong}, w.history.loadEvents)
		return err == nil
	})
}

// isAtRest reports whether a node has deleted the old school year and all else that is due, also from its files.
func (w *world) isAtRest(p *process) bool {
	deleted := false
	err := p.view(func(tx *store.ReadTx) error {
		due, err := tx.PruneDue(tx.DayAt(attendance.MillisOf(w.now())))
		deleted = !due && tx.Meta().FirstSeq > 1
		return err
	})
	_, purged := p.purged()
	return err == nil && deleted && purged
}

// checkStates compares the hashes of all states.
func (w *world) checkStates() error {
	var states []cluster.Comparison
	all := w.all()
	if err := w.awaitEach(all[:1], "all nodes are compared", func(p *process) bool {
		ctx, cancel := context.WithTimeout(p.life, requestTimeout)
		defer cancel()
		var err error
		states, err = p.node.Compare(ctx)
		failed := slices.ContainsFunc(states, func(c cluster.Comparison) bool { return c.Err != "" })
		return err == nil && len(states) == len(all) && !failed
	}); err != nil {
		return fmt.Errorf("%w: %+v", err, states)
	}
	for _, c := range states {
		if first := states[0]; c.Chain != first.Chain || c.State != first.State {
			return fmt.Errorf("%w: %s and %s at index %d", errDiverged, first.Node, c.Node, c.Index)
		}
	}
	return nil
}

// checkErased searches all files of all nodes for the names of those who were erased.
func (w *world) checkErased() (err error) {
	search := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		for i := range w.school.erased {
			if name := nameOf(firstLeaver + i); bytes.Contains(content, []byte(name)) {
				return fmt.Errorf("%w: %s has %q", errNotErased, path, name)
			}
		}
		return err
	}
	w.whileStill(func() {
		for _, m := range w.all() {
			err = errors.Join(err, filepath.WalkDir(m.path(""), search))
		}
	})
	return err
}

func (h *history) loadEvents(tx *store.ReadTx) error {
	h.events = nil
	for seq := tx.Meta().FirstSeq; seq <= tx.Meta().Seq; seq++ {
		e, err := tx.Event(seq)
		if err != nil {
			return err
		}
		h.events = append(h.events, e)
	}
	return nil
}

// check judges a complete history.
func (h *history) check() error {
	decided := map[string]attendance.Event{}
	for _, e := range h.events {
		if first, again := decided[e.Key]; again {
			return fmt.Errorf("%w: events %d and %d decide %s", errDoubled, first.Seq, e.Seq, e.Key)
		}
		if e.Key != "" {
			decided[e.Key] = e
		}
	}
	for key, r := range h.requests {
		if err := r.check(decided[key]); err != nil {
			return err
		}
	}
	return errors.Join(h.checkWindow(), h.checkRevocations(), h.checkLinearizable())
}

// check compares the responses to a request with the event under its key, which is zero if there is none.
func (r *request) check(e attendance.Event) error {
	op, promised := r.command.Body.Op(), r.queued || r.answered != 0
	switch {
	case op.Quiet():
		return nil
	case promised && e.Seq == 0:
		return fmt.Errorf("%w: %s %s was acknowledged (queued: %t)", errLost, op, r.command.Key, r.queued)
	case !promised && !r.uncertain && e.Seq != 0:
		return fmt.Errorf("%w: %s %s failed for certain, and is event %d", errWrongResponse, op, r.command.Key, e.Seq)
	}
	want := e.Outcome(attendance.Record{})
	for _, got := range r.decisions {
		if got.Seq != e.Seq || got.Status != want.Status || got.Reason != want.Reason || got.At != want.At {
			return fmt.Errorf("%w: %s %s got %+v, its event is %+v", errWrongResponse, op, r.command.Key, got, e)
		}
	}
	return nil
}

// checkWindow checks the rule: records of one person and kind are a window apart, and a duplicate is within one.
func (h *history) checkWindow() error {
	type subject struct {
		user uint64
		kind attendance.Kind
	}
	records, window := map[subject][]attendance.Record{}, params().Window
	for _, e := range h.events {
		tap, _ := e.Detail.(attendance.Tap)
		of := subject{tap.UserID, tap.Kind}
		near := slices.IndexFunc(records[of], func(r attendance.Record) bool { return max(r.At-tap.At, tap.At-r.At) < window })
		record, accepted := e.Record()
		switch {
		case accepted && near >= 0:
			return fmt.Errorf("%w: records %d and %d are within the window", errDoubled, records[of][near].ID, e.Seq)
		case accepted:
			records[of] = append(records[of], record)
		case e.Type == attendance.TapDuplicate && near < 0:
			return fmt.Errorf("%w: event %d is the duplicate of no record", errLost, e.Seq)
		}
	}
	return nil
}

// checkRevocations checks that no deputy has changed anything after the head has dismissed them.
func (h *history) checkRevocations() error {
	dismissed := map[attendance.Principal]uint64{}
	for _, e := range h.events {
		if at, ok := dismissed[e.Principal]; ok && e.Type != attendance.CommandRefused {
			return fmt.Errorf("%w: %s was dismissed by event %d, and caused event %d (%s)",
				errRevoked, e.Principal, at, e.Seq, e.Type)
		}
		if r := h.requests[e.Key]; r != nil && e.Principal == user(head) {
			if id := dismissedBy(r.command.Body); id >= firstDeputy {
				dismissed[user(id)] = e.Seq
			}
		}
	}
	return nil
}
