package gates

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/school/access/activity"
)

const (
	question   = "notices.gates" // Nodes of 0.8.0 ask and answer under this name.
	askTimeout = time.Second
)

// Contacts collects from all nodes when each device has called. Its methods may be called concurrently.
type Contacts struct {
	peers   activity.Peers
	clock   clock.Clock
	devices *activity.Devices
}

// NewContacts returns a Contacts that answers the other nodes from now on. devices is this node's record.
func NewContacts(peers activity.Peers, c clock.Clock, devices *activity.Devices) *Contacts {
	contacts := &Contacts{peers: peers, clock: c, devices: devices}
	peers.Answer(question, func(context.Context, []byte) ([]byte, error) { return json.Marshal(contacts.own()) })
	return contacts
}

// report is a node's answer. The times are by that node's clock.
type report struct {
	Now attendance.Millis
	activity.Heartbeats
}

func (c *Contacts) own() report {
	own := c.devices.Own(attendance.MillisOf(c.clock.Now()))
	return report{attendance.MillisOf(c.clock.Now()), own}
}

// Gather returns the contacts with all nodes, converted to this node's clock, and the names of the nodes that did not
// answer.
func (c *Contacts) Gather(ctx context.Context) (_ activity.Heartbeats, away []string) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	all, status := c.own(), c.peers.Status()
	for _, n := range status.Nodes {
		if !n.Reachable {
			away = append(away, n.Name)
		}
	}

	var mu sync.Mutex
	status.EachPeer(func(name string) {
		other, err := ask(ctx, c.peers, name)
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			away = append(away, name)
			return
		}
		// The other node has read its clock later than this node, so the converted times err towards the past.
		all.Merge(other.Heartbeats, all.Now-other.Now)
	})
	slices.Sort(away)
	return all.Heartbeats, away
}

func ask(ctx context.Context, peers activity.Peers, node string) (r report, _ error) {
	raw, err := peers.Ask(ctx, node, question, nil)
	if err != nil {
		return r, err
	}
	err = json.Unmarshal(raw, &r)
	return r, err
}
