package api

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Cluster is the cluster as one node sees it.
type Cluster struct {
	NodeID   string `json:"node_id"`
	LeaderID string `json:"leader_id"`
	Term     uint64 `json:"term"`
	Quorum   int    `json:"quorum"`
	CanLose  int    `json:"can_lose"` // voters that can fail without loss of the quorum
	// Health is nil while no leader reports it.
	Health    *Health         `json:"health"`
	Warnings  []string        `json:"warnings"`
	Refusals  []Refusal       `json:"refusals"`
	Nodes     []Node          `json:"nodes"`
	Elections []Election      `json:"elections"` // newest first, as the node saw them
	Raw       json.RawMessage `json:"-"`         // the response body
}

// Self returns the node that sent the response.
func (c Cluster) Self() Node {
	for _, n := range c.Nodes {
		if n.ID == c.NodeID {
			return n
		}
	}
	return Node{}
}

// Health is the leader's assessment of the cluster.
type Health struct {
	Healthy          bool `json:"healthy"`
	FailureTolerance int  `json:"failure_tolerance"`
}

// Refusal describes a running node that the responding node cannot talk to, and why.
type Refusal struct {
	NodeID string `json:"node_id"`
	Cause  string `json:"cause"`
	Detail string `json:"detail"` // the cause and the remedy in words
}

// Error implements error.
func (r Refusal) Error() string { return "cannot talk to " + r.NodeID + ": " + r.Detail }

// Node is a member of the cluster. A replica is a permanent non-voter. Applied is a Raft index, Seq is the sequence
// number of the node's newest event, and Lag is the number of events by which it trails the most advanced member.
type Node struct {
	ID            string   `json:"id"`
	ServerID      string   `json:"server_id"`
	HTTP          string   `json:"http"`
	State         string   `json:"state"`
	Voter         bool     `json:"voter"`
	Replica       bool     `json:"replica"`
	Paired        bool     `json:"paired"` // it gets a vote only if the number of voters is then odd
	Reachable     bool     `json:"reachable"`
	LastContactMS *float64 `json:"last_contact_ms"`
	Applied       uint64   `json:"applied"`
	Seq           uint64   `json:"seq"`
	Lag           uint64   `json:"lag"`
	Outbox        int      `json:"outbox"` // check-ins that it has queued for a later decision
	Version       string   `json:"version"`
	Stall         string   `json:"stall"` // why it makes no progress, or ""
	Damaged       bool     `json:"damaged"`
	LogWriteMS    float64  `json:"log_write_ms"` // typical duration of a synced log write; 0 if unknown
	SlowDisk      bool     `json:"slow_disk"`
	RoundTripMS   float64  `json:"round_trip_ms"` // typical round trip from the responding node; 0 if unknown
	SlowLink      bool     `json:"slow_link"`
}

// Election is an election that the node saw.
type Election struct {
	Term         uint64    `json:"term"`
	Leader       string    `json:"leader"`
	At           time.Time `json:"at"`
	LeaderlessMS int64     `json:"leaderless_ms"`
}

// raw sends a request, decodes the response into out, and also returns its body.
func (c Client) raw(ctx context.Context, method, path string, body, out any) (raw json.RawMessage, err error) {
	if err := c.Call(ctx, method, path, "", body, &raw); err != nil {
		return nil, err
	}
	return raw, c.decode(raw, out)
}

// Cluster returns the cluster as the node sees it.
func (c Client) Cluster(ctx context.Context) (v Cluster, err error) {
	v.Raw, err = c.raw(ctx, http.MethodGet, "/api/v1/cluster", nil, &v)
	return v, err
}

// Ready returns nil when check-ins sent to the node can be decided.
func (c Client) Ready(ctx context.Context) error {
	r, err := c.Do(ctx, http.MethodGet, "/readyz?decide", "", nil)
	if err != nil {
		return err
	}
	if r.Status != http.StatusOK {
		return fmt.Errorf("%s is not ready: %s", c.Base, failedChecks(string(r.Body)))
	}
	return nil
}

// failedChecks returns a response of /readyz in one line, without the checks that have passed.
func failedChecks(body string) string {
	passed := func(line string) bool { return strings.HasPrefix(line, "[+]") }
	lines := slices.DeleteFunc(strings.Split(body, "\n"), passed)
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

// Healthy returns nil when every node is ready, all name the same leader, each reaches all
// others, and none is more than lag events behind. Nodes for which down returns true are
// expected to be stopped; a nil down means that none is.
func Healthy(ctx context.Context, nodes map[string]Client, down func(id string) bool, lag uint64) error {
	if down == nil {
		down = func(string) bool { return false }
	}
	leader := ""
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if down(id) {
			continue
		}
		if err := nodes[id].Ready(ctx); err != nil {
			return err
		}
		v, err := nodes[id].Cluster(ctx)
		if err != nil {
			return err
		}
		if v.LeaderID == "" || (leader != "" && v.LeaderID != leader) {
			return fmt.Errorf("%s reports %q as the leader, others report %q", id, v.LeaderID, leader)
		}
		leader = v.LeaderID
		for _, m := range v.Nodes {
			if _, known := nodes[m.ID]; !known {
				return fmt.Errorf("%s reports an unknown node %q", id, m.ID)
			}
			if !down(m.ID) && (!m.Reachable || m.Lag > lag) {
				return fmt.Errorf("%s reports %s: reachable %v, lag %d", id, m.ID, m.Reachable, m.Lag)
			}
		}
	}
	return nil
}

// Transfer transfers leadership to another node.
func (c Client) Transfer(ctx context.Context) error {
	return c.Call(ctx, http.MethodPost, "/api/v1/cluster/transfer", "", nil, nil)
}

// Remove removes a node, given by name or server id, and returns its server id.
func (c Client) Remove(ctx context.Context, node string) (removed string, err error) {
	var out struct {
		Removed string `json:"removed"`
	}
	err = c.Call(ctx, http.MethodPost, "/api/v1/cluster/remove", "", map[string]string{"id": node}, &out)
	return out.Removed, err
}

// Comparison contains the hashes of all nodes at one Raft index.
type Comparison struct {
	Nodes []Hashes        `json:"items"`
	Raw   json.RawMessage `json:"-"` // the response body
}

// Hashes identify the data of one node at a Raft index. Chain is the hash of all events up to the sequence number Seq,
// and State is the hash of the whole database. Error is why the node could not be compared.
type Hashes struct {
	Node  string `json:"node_id"`
	Index uint64 `json:"index"`
	Seq   uint64 `json:"seq"`
	Chain string `json:"chain"`
	State string `json:"state"`
	Error string `json:"error"`
}

// Verify compares the state of all nodes. It asks again while a node has moved past the index of the comparison.
func (c Client) Verify(ctx context.Context) (Comparison, error) {
	for try := 1; ; try++ {
		var v Comparison
		raw, err := c.raw(ctx, http.MethodPost, "/api/v1/cluster/verify", nil, &v)
		if err != nil || !onlyAhead(v) || try == maxVerifyTries {
			v.Raw = raw
			return v, err
		}
	}
}

// maxVerifyTries bounds how often the comparison is repeated. While people check in or sign in, the nodes may
// not be at the same index.
const maxVerifyTries = 10

// onlyAhead reports whether the only problem of a comparison is that a node was ahead of the others. Such a node
// returns an error together with its index. An error with index 0 is another failure, such as a timeout.
func onlyAhead(v Comparison) bool {
	ahead := false
	for _, n := range v.Nodes {
		switch {
		case n.Error == "":
		case n.Index == 0:
			return false
		default:
			ahead = true
		}
	}
	return ahead
}
