package machines

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
)

// This file tracks when each attendance machine last contacted the cluster, and which problems it showed. Machines poll
// too often for that to be replicated. So each node keeps its own contacts in memory, and Machines.Contacts merges
// those of all nodes.

// Peers sends questions to the other nodes, and answers theirs. *cluster.Node implements it.
type Peers interface {
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

const (
	questionContacts = "machine.contacts"
	// askTimeout bounds the wait for nodes that hang.
	askTimeout = 500 * time.Millisecond
	// maxContacts bounds the memory that untrusted clients can fill.
	maxContacts = 100
)

// Contact contains a machine's last request, and the latest finding for each kind of problem.
type Contact struct {
	Serial  string
	Address netip.Addr
	At      attendance.Millis // 0 if there are only findings

	Clock    Finding // the error of its clock, from its newest check-in; Offset is 0 if the clock is right
	Stranger Finding // a request from an unconfirmed address; Text is the sender's address
	Denied   Finding // it refused a person at its door; Text is the event's code, or "" after a later check-in
	Table    Finding // an unreadable upload; Text is the name of the uploaded table

	Backlog Finding    // it has sent old lines, or was about to
	Steady  Connection // its last connection that was long enough to deliver a backlog
	current Connection // its last connection to this node
}

// Finding is a condition that a node has observed at a machine, such as a wrong clock.
type Finding struct {
	At     attendance.Millis // when the condition was observed; 0 for never
	Text   string            // a detail whose meaning depends on the field of Contact
	Offset attendance.Millis // how far the machine's clock is ahead; only for Contact.Clock
}

// merge combines two contacts of one machine. It keeps the later request, and the later finding of each kind.
func (c Contact) merge(other Contact) Contact {
	later := func(a, b Finding) Finding {
		if b.At >= a.At {
			return b
		}
		return a
	}
	if other.At >= c.At {
		c.Serial, c.Address, c.At = other.Serial, other.Address, other.At
	}
	c.Clock, c.Stranger = later(c.Clock, other.Clock), later(c.Stranger, other.Stranger)
	c.Denied, c.Table = later(c.Denied, other.Denied), later(c.Table, other.Table)
	c.Backlog = later(c.Backlog, other.Backlog)
	if other.Steady.Until >= c.Steady.Until {
		c.Steady = other.Steady
	}
	c.current = cmp.Or(other.current, c.current)
	return c
}

// contacts contains the latest contacts at this node. The zero value is empty.
type contacts struct {
	mu       sync.Mutex
	bySerial map[string]Contact
}

func (all *contacts) get(serial string) Contact {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.bySerial[serial]
}

// add merges c into the contact of its machine. If the list is full, it drops the oldest contact.
func (all *contacts) add(c Contact) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.bySerial == nil {
		all.bySerial = make(map[string]Contact)
	}
	all.bySerial[c.Serial] = all.bySerial[c.Serial].merge(c)
	if len(all.bySerial) > maxContacts {
		oldest := slices.MinFunc(slices.Collect(maps.Values(all.bySerial)), func(a, b Contact) int { return cmp.Compare(a.At, b.At) })
		delete(all.bySerial, oldest.Serial)
	}
}

func (all *contacts) list() []Contact {
	all.mu.Lock()
	defer all.mu.Unlock()
	return slices.Collect(maps.Values(all.bySerial))
}

func (m *Machines) ownContacts() []Contact { return append(m.unknown.list(), m.known.list()...) }

// answerContacts answers questionContacts.
func (m *Machines) answerContacts(context.Context, []byte) ([]byte, error) {
	return json.Marshal(m.ownContacts())
}

// AddFindings records the findings in c, which must be the contact of a machine that [Machines.Admit] has
// authenticated.
func (m *Machines) AddFindings(c Contact) { m.known.add(c) }

// Contacts returns the last contact of each machine at any node that answers in time, by serial number.
func (m *Machines) Contacts(ctx context.Context) map[string]Contact {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	lists, err := cluster.Gather[[]Contact](ctx, m.Node.Status(), m.Peers.Ask, questionContacts, nil)
	if err != nil {
		m.Log.Debug("cannot ask a node for machines", "error", err)
	}
	latest := make(map[string]Contact)
	for _, c := range append(slices.Concat(lists...), m.ownContacts()...) {
		latest[c.Serial] = latest[c.Serial].merge(c)
	}
	return latest
}
