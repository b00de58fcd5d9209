package demo

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
	"github.com/hadir-school/hadir/internal/clock"
)

// This file proves that no check-in is lost. The [Morning] simulates a school's arrivals while a presenter kills nodes
// or cuts them off from the network. A comparison takes every decision (accepted, duplicate and so on) that the
// simulation has received, and looks for its event on each running node. For example, if the check-in with the key K
// was accepted, each node must have exactly one event with that key, of the type attendance.accepted.

const (
	// compareAfter is the time between the end of an outage and the comparison, and between two attempts.
	compareAfter = time.Second
	// compareTries limits how often a comparison is repeated to include a running node, which may still be starting.
	compareTries = 60
	compareTime  = time.Minute     // limit for reading the events of one node
	nodeTimeout  = 2 * time.Second // limit for the first request to a node
)

var errNoAnswer = errors.New("no node answers")

// nextComparison cancels the current comparison, and returns the context of a new one. The caller holds the lock.
func (m *Morning) nextComparison() context.Context {
	m.outdate()
	ctx, cancel := context.WithCancel(m.life)
	m.outdate = cancel
	return ctx
}

// compareSoon starts a comparison in the background. It waits until the cluster decides check-ins again, and then for
// compareAfter. It repeats the comparison until all running nodes are included. The caller holds the lock.
func (m *Morning) compareSoon() {
	ctx, sent := m.nextComparison(), m.sent
	if ctx.Err() != nil {
		return // The Morning is closed, and Close is waiting for its goroutines.
	}
	m.wg.Go(func() {
		if api.Await(ctx, m.checkRecovered) != nil {
			return
		}
		for range compareTries {
			if clock.Sleep(ctx, clock.System{}, compareAfter, nil) != nil {
				return
			}
			complete, err := m.compare(ctx, sent)
			if err != nil {
				m.cfg.Log.Info("cannot compare the nodes", "error", err)
			} else if complete {
				return
			}
		}
	})
}

// serversChanged starts a new comparison after a node has joined or left. It ends the faults of a node that has left.
func (m *Morning) serversChanged(node string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.ContainsFunc(m.cfg.Nodes(), func(n InfoNode) bool { return n.ID == node }) {
		m.faults.end(node, time.Now())
		m.cuts.end(node, time.Now())
	}
	if m.sent != nil {
		m.compareSoon()
	}
}

// checkRecovered returns an error while check-ins wait because of a fault.
func (m *Morning) checkRecovered() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	// The gap is the latest outage. It no longer matters once it is over, or once all retries have ended (settled).
	if g := m.gap(); g != nil && !g.Over && m.sent.settled.IsZero() {
		return errors.New("no check-in is recorded")
	}
	return nil
}

// compareAtEnd compares the nodes at the end of a morning, and begins again if a newer comparison cancels it. After an
// error or an incomplete result, it schedules another comparison.
func (m *Morning) compareAtEnd(sent *checkIns) error {
	for {
		m.mu.Lock()
		ctx := m.nextComparison()
		m.mu.Unlock()
		complete, err := m.compare(ctx, sent)
		if errors.Is(err, context.Canceled) && m.life.Err() == nil {
			continue
		}
		if err != nil || !complete {
			m.mu.Lock()
			m.compareSoon()
			m.mu.Unlock()
		}
		return err
	}
}

// compare compares the decisions so far with the events of each node, and publishes the result unless ctx has ended.
// It skips the nodes that are known to be down or cut off. complete reports whether all others were compared.
func (m *Morning) compare(ctx context.Context, sent *checkIns) (complete bool, err error) {
	// Each node must first apply the highest Raft index of any decision.
	decided, index := sent.load.Decisions(), uint64(0)
	for _, op := range decided {
		index = max(index, op.Answer.Sync.Index)
	}
	m.mu.Lock()
	faults := m.faults.merged(m.cuts)
	m.mu.Unlock()

	var checked, unchecked []string
	var nodes []eventTypes
	complete = true
	for _, n := range serving(m.cfg.Nodes()) {
		if faults.down(n.ID) {
			unchecked = append(unchecked, n.ID)
			continue
		}
		events, err := readEventTypes(ctx, sent.admin.At(n.URL), sent.after, index)
		if err != nil {
			m.cfg.Log.Info("cannot compare node", "node", n.ID, "error", err)
			unchecked, complete = append(unchecked, n.ID), false
			continue
		}
		checked, nodes = append(checked, n.ID), append(nodes, events)
	}
	lost, doubled := countDifferences(decided, nodes)

	m.mu.Lock()
	defer m.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return false, err
	}
	if len(nodes) == 0 {
		return false, errNoAnswer
	}
	m.report.Lost, m.report.Doubled = &lost, &doubled
	m.report.Checked, m.report.Unchecked = checked, unchecked
	m.report.Compared, m.report.Error = len(decided), ""
	return complete, nil
}

// eventTypes maps an idempotency key to the types of a node's events with that key.
type eventTypes map[string][]string

// countDifferences counts the check-ins whose decision is missing on a node, and those with several events on a node.
// An event of another type does not count as the decision, so the tally is right if both numbers are zero.
func countDifferences(decided []*load.Op, nodes []eventTypes) (lost, doubled int) {
	for _, op := range decided {
		want := "attendance." + load.StatusText(op.Status)
		if slices.ContainsFunc(nodes, func(n eventTypes) bool { return !slices.Contains(n[op.Key], want) }) {
			lost++
		}
		if slices.ContainsFunc(nodes, func(n eventTypes) bool { return len(n[op.Key]) > 1 }) {
			doubled++
		}
	}
	return lost, doubled
}

// readEventTypes reads a node's events that follow the sequence number after. The node must first have applied the Raft
// log up to index.
func readEventTypes(ctx context.Context, at api.Client, after, index uint64) (eventTypes, error) {
	// A node that was frozen from outside must not use up compareTime.
	short, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	if _, err := at.Cluster(short); err != nil {
		return nil, err
	}

	ctx, cancel = context.WithTimeout(ctx, compareTime)
	defer cancel()
	items, err := at.List(ctx, "/api/v1/logs", url.Values{
		"after": {strconv.FormatUint(after, 10)}, "min_index": {strconv.FormatUint(index, 10)},
	})
	if err != nil {
		return nil, err
	}
	types := eventTypes{}
	for _, item := range items {
		var event struct {
			Key  string `json:"id"`
			Type string `json:"type"`
		}
		if err := json.Unmarshal(item, &event); err != nil {
			return nil, err
		}
		types[event.Key] = append(types[event.Key], event.Type)
	}
	return types, nil
}
