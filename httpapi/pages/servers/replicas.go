package servers

import (
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/structure"
)

// The Replicas page shows the latest check-ins of all nodes side by side, so that a visitor can watch the replication.
// It also compares chain hashes: the hash at an event covers all events up to it, so equal hashes mean equal histories.

// replicaRoutes returns the routes of the Replicas page, which exists only in a demo.
func (s *Pages) replicaRoutes() []auth.Route {
	if s.Operator.Demo == nil {
		return nil
	}
	return []auth.Route{
		page.Get(paths.Replicas, access.Admins, page.New(s.Site, "cluster", s.readReplicas).Show),
		page.Part(paths.Replicas+"/state", access.Admins, s.sendReplica),
	}
}

func (s *Pages) readReplicas(r *page.Request, d *Replicas) error {
	d.Nodes = s.NodeNames()
	slices.Sort(d.Nodes)

	return r.ReadState(func(tx *access.Scope) error {
		d.Now = page.Zone(tx.Params().Zone).Local(attendance.MillisOf(r.Began))
		d.Names = make(map[uint64]string)
		for u, err := range people.All(tx) {
			if err != nil {
				return err
			}
			d.Names[u.ID] = u.Name
			// The visitor is the pupil among the demo accounts, which the sign-in page offers with one click.
			isOneClick := slices.ContainsFunc(s.Accounts, func(a admin.Account) bool { return a.Email == u.Email })
			if isOneClick && u.Role == attendance.Student {
				d.Visitor = u.ID
			}
		}
		return nil
	})
}

const (
	// hashedEvents is how many of its latest events a node reports chain hashes for. The page asks the nodes at
	// slightly different times, and needs an event that is in all responses.
	hashedEvents = 64
	// searchedEvents bounds the search for the latest check-ins.
	searchedEvents = 5000
)

// replicaJSON describes one node's copy of the history.
type replicaJSON struct {
	IsLeader  bool              `json:"is_leader"`
	HasLeader bool              `json:"has_leader"`
	Epoch     string            `json:"epoch"`
	Seq       uint64            `json:"seq"`
	Hashes    map[uint64]string `json:"hashes"` // by event; only the last event of a log entry has a stored hash
	After     uint64            `json:"after"`  // the position from which a stream replays the requested rows
	Members   []memberJSON      `json:"members"`
}

// memberJSON is what a member of the cluster has last reported to this node. The page needs it for the nodes that it
// cannot ask: a joining node cannot check a session yet, and the load balancer does not know a node added by hand.
type memberJSON struct {
	ID        string `json:"id"`
	IsLeader  bool   `json:"is_leader"`
	Votes     bool   `json:"votes"`
	Reachable bool   `json:"reachable"`
	Seq       uint64 `json:"seq"`
}

// sendReplica responds from this node's state alone, so it also works on a node that is cut off. The parameter rows is
// the number of past check-ins that the page wants to replay.
func (s *Pages) sendReplica(r *auth.Request) error {
	query := page.ReadQuery(r.HTTP.URL.RawQuery, "rows")
	rows := query.Number("rows", 0, searchedEvents, 0)
	if err := query.Done(); err != nil {
		return err
	}

	status := s.Node.Status()
	body := replicaJSON{IsLeader: status.Leader == status.Node, HasLeader: status.Leader != ""}
	for _, n := range status.Nodes {
		body.Members = append(body.Members, memberJSON{
			ID: n.Name, IsLeader: n.Name == status.Leader, Votes: n.Voter, Reachable: n.Reachable, Seq: n.Seq,
		})
	}
	err := s.ReadStructure(r.Context(), cluster.Read{}, func(tx structure.Reader) (err error) {
		body.Epoch, body.Seq = tx.Meta().History(), tx.Meta().Seq
		body.Hashes = latestHashes(tx)
		body.After, err = register.SeqBefore(tx, rows, searchedEvents, checkInEvents...)
		return err
	})
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusOK, body)
}

// latestHashes returns the stored chain hashes of the latest events.
func latestHashes(tx structure.Reader) map[uint64]string {
	m := tx.Meta()
	hashes := map[uint64]string{m.Seq: m.Chain.String()}
	// The newest hash is known already. Add the hashedEvents-1 hashes before it, or fewer in a short history.
	for seq := m.Seq - min(m.Seq, hashedEvents-1); seq < m.Seq; seq++ {
		if hash, ok := tx.ChainAt(seq); ok {
			hashes[seq] = hash.String()
		}
	}
	return hashes
}

// checkInEvents are the events that the page shows as rows: the possible decisions about a check-in (a tap).
var checkInEvents = []attendance.EventType{
	attendance.TapAccepted, attendance.TapDuplicate, attendance.TapReview, attendance.TapRejected,
}
