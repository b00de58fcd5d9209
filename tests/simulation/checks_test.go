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

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/store"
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
	errDamaged         = errors.New("damage has spread")
	errRevoked         = errors.New("revoked right was used")
	errNotErased       = errors.New("not erased")
	errBadBackup       = errors.New("bad backup")
	errWrongTime       = errors.New("wrong time")
	errMoved           = errors.New("moved without a person or a time source")
	errMixedOffer      = errors.New("an offer mixes right and wrong times")
	errWrongCode       = errors.New("wrong letter")
	errStopped         = errors.New("a right clock has stopped the school")
	errDayChanged      = errors.New("stored days have changed")
	errElections       = errors.New("too many elections")
)

// checkProgress demands that each of the machines gets a check-in decided and serves a strong read.
//
// It sends no new check-in while its previous one is queued. A node drains one person's check-ins one at a time, so on
// a slow link, the attempts of a few seconds without a leader would delay the next one by half a minute.
func (w *world) checkProgress(healthy []*machine) error {
	lastKey := map[*process]string{}
	return w.awaitEach(healthy, "a check-in is decided and read", func(p *process) bool {
		if e, err := p.queue.Find(user(head), lastKey[p]); err == nil && e.State == store.OutboxWaiting {
			return false
		}
		c := w.command(user(head), attendance.CheckIn{UserID: head, Kind: attendance.In})
		lastKey[p] = c.Key
		out, err := w.send(p, c)
		return err == nil && out.Seq != 0 && w.readStrong(p, firstPupil)
	})
}

// checkRepaired demands that every node has the event under a key again.
func (w *world) checkRepaired(key string) error {
	return w.awaitEach(w.all(), "the damage is repaired", func(p *process) bool { return p.view(hasEvent(key)) == nil })
}

// hasEvent returns a reader that fails with errDamaged unless a state has an event under a key.
func hasEvent(key string) func(*store.ReadTx) error {
	return func(tx *store.ReadTx) error {
		var h history
		if err := h.loadEvents(tx); err != nil {
			return fmt.Errorf("%w: %w", errDamaged, err)
		}
		if !slices.ContainsFunc(h.events, func(e attendance.Event) bool { return e.Key == key }) {
			return fmt.Errorf("%w: no event has the key %s", errDamaged, key)
		}
		return nil
	}
}

// checkEnd waits until the cluster is at rest, checks its nodes, and adds their events to the history.
func (w *world) checkEnd() error {
	all := w.all()
	if err := w.checkProgress(all); err != nil {
		return err
	}
	if err := w.checkDrained(); err != nil {
		return err
	}
	if err := w.awaitEach(all, "all deletions are purged", w.isAtRest); err != nil {
		return err
	}
	if err := errors.Join(w.checkDays(), w.checkStates(), w.checkErased()); err != nil {
		return err
	}
	return w.awaitEach(all[:1], "the events are read", func(p *process) bool {
		ctx, cancel := context.WithTimeout(p.life, requestTimeout)
		defer cancel()
		_, err := p.node.Read(ctx, strong, w.history.loadEvents)
		return err == nil
	})
}

func (w *world) checkDrained() error {
	return w.awaitEach(w.all(), "the outbox is empty", func(p *process) bool { return p.queue.Depth().Waiting == 0 })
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
	h.events, h.shifted = nil, map[uint64]bool{}
	h.replacedBy = map[uint64]attendance.Event{}
	for seq := tx.Meta().FirstSeq; seq <= tx.Meta().Seq; seq++ {
		e, err := tx.Event(seq)
		if err != nil {
			return err
		}
		h.events = append(h.events, e)
		h.shifted[seq] = tx.WasShifted(e)

		if next, ok := tx.ResolvedBy(seq); ok {
			if h.replacedBy[seq], err = tx.Event(next); err != nil {
				return err
			}
		}
	}
	return nil
}
