package judge

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/client/chaos/load"
)

// Window is the default duplicate window of a cluster: the minimum time between two accepted
// check-ins of one person and type.
const Window = 300_000 * time.Millisecond

// Evidence is the input of [Judge]: the check-ins that the clients sent with their responses, and what the nodes have
// stored.
type Evidence struct {
	Scope
	Ops   []*load.Op // one operation for each check-in, with all its tries
	Nodes []Node
}

// Node is the state of one node.
type Node struct {
	Name    string
	Records []json.RawMessage // newest first
	Events  []json.RawMessage // in the order of their sequence numbers
	Keys    map[string]State  // by idempotency key; only the keys that were looked up here
}

// State is a node's response to the lookup of an idempotency key.
type State struct {
	Status   int
	Decision api.Decision
	Text     string // the whole response, for messages
}

// Scope limits what is collected. The zero Scope has no limits.
type Scope struct {
	After  uint64        // exclude events up to this one
	From   time.Time     // exclude records of earlier days
	Window time.Duration // the cluster's duplicate window; 0 means the default
	// Token authenticates the device that sent the operations, because only the sender of a key can look it up. It is
	// empty if the administrator sent them.
	Token string
}

// Nodes collects the state of healthy nodes, and evaluates it with [Judge].
func Nodes(ctx context.Context, nodes map[string]api.Client, ops []*load.Op) (*Verdict, error) {
	e, err := Collect(ctx, nodes, ops, Scope{})
	if err != nil {
		return nil, err
	}
	return Judge(e), nil
}

// Collect reads the records, the events and the state of the idempotency keys from the nodes. If the client received a
// decision, its key is looked up on one node. Otherwise it is looked up on all nodes. No other client may send
// check-ins meanwhile, because the nodes are read one after the other.
func Collect(ctx context.Context, nodes map[string]api.Client, ops []*load.Op, scope Scope) (Evidence, error) {
	e := Evidence{Scope: scope, Ops: ops}
	newest := uint64(0)
	for _, op := range ops {
		newest = max(newest, op.Answer.Sync.Index)
	}
	names := slices.Sorted(maps.Keys(nodes))
	index := strconv.FormatUint(newest, 10)
	for i, name := range names {
		n := Node{Name: name, Keys: map[string]State{}}
		// The read is strong (linearizable), so that it also includes check-ins that are not among ops. All later reads
		// of this node then include them, too.
		q := url.Values{"min_index": {index}, "consistency": {"strong"}}
		if !scope.From.IsZero() {
			q.Set("from", scope.From.UTC().Format(time.DateOnly))
		}
		sender := nodes[name]
		sender.Token = cmp.Or(scope.Token, sender.Token)
		var err error
		if n.Records, err = nodes[name].List(ctx, "/api/v1/attendances", q); err != nil {
			return e, fmt.Errorf("%s: %w", name, err)
		}
		if n.Events, err = eventsAfter(ctx, nodes[name], scope.After); err != nil {
			return e, fmt.Errorf("%s: %w", name, err)
		}
		for j, op := range ops {
			// The nodes take turns to look up the keys that got a decision.
			if op.Final() && j%len(names) != i {
				continue
			}
			if n.Keys[op.Key], err = lookUp(ctx, sender, op.Key, index); err != nil {
				return e, fmt.Errorf("%s: %w", name, err)
			}
		}
		e.Nodes = append(e.Nodes, n)
	}
	return e, e.completeLogs(ctx, nodes)
}

// eventsAfter returns a node's events after a sequence number, in order, from a strong read.
func eventsAfter(ctx context.Context, at api.Client, seq uint64) ([]json.RawMessage, error) {
	q := url.Values{"after": {strconv.FormatUint(seq, 10)}, "consistency": {"strong"}}
	events, err := at.List(ctx, "/api/v1/logs", q)
	slices.SortStableFunc(events, func(a, b json.RawMessage) int { return cmp.Compare(seqOf(a), seqOf(b)) })
	return events, err
}

// completeLogs reads the events that each node has up to the end of the longest log. The cluster stores some events by
// itself, such as that of a backup, so a node that was read earlier may seem to lack them.
func (e Evidence) completeLogs(ctx context.Context, nodes map[string]api.Client) error {
	longest := 0
	for _, n := range e.Nodes {
		longest = max(longest, len(n.Events))
	}
	for i, n := range e.Nodes {
		if len(n.Events) == longest {
			continue
		}
		more, err := eventsAfter(ctx, nodes[n.Name], e.After+uint64(len(n.Events)))
		if err != nil {
			return fmt.Errorf("%s: %w", n.Name, err)
		}
		e.Nodes[i].Events = slices.Concat(n.Events, more[:min(len(more), longest-len(n.Events))])
	}
	return nil
}

func lookUp(ctx context.Context, at api.Client, key, index string) (State, error) {
	r, err := at.Do(ctx, http.MethodGet, "/api/v1/checkins/"+key+"?min_index="+index, "", nil)
	if err != nil {
		return State{}, err
	}
	s := State{Status: r.Status, Text: r.String()}
	if r.Status != http.StatusOK { // the body is a problem, not a decision
		return s, nil
	}
	if err := json.Unmarshal(r.Body, &s.Decision); err != nil {
		return s, fmt.Errorf("invalid response for key %s: %s: %w", key, r, err)
	}
	return s, nil
}

// event contains the fields of an event that [Judge] needs.
type event struct {
	Seq  uint64  `json:"seq"`
	ID   *string `json:"id"` // idempotency key
	Type string  `json:"type"`
}

func seqOf(item json.RawMessage) uint64 {
	var e event
	if json.Unmarshal(item, &e) != nil {
		return 0
	}
	return e.Seq
}
