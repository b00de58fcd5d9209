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

	Clock    Finding // of its newest line, with an Offset unless the clock is right
	Stranger Finding // a request from outside its network, whose address is the Text
	Denied   Finding // a person whom its door has refused, with the event's code as the Text; none after a check-in
	Table    Finding // an upload that cannot be read, with the name of its table as the Text
}

// Finding is a condition that a node has observed at a machine, such as a wrong clock.
type Finding struct {
	At     attendance.Millis // 0 for none
	Text   string
	Offset attendance.Millis
}

// merge returns the later of each part of two contacts.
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

// AddFindings records the signs in a contact of an admitted machine.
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
