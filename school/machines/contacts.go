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

	"hadir/attendance"
	"hadir/cluster"
)

// Peers asks the other nodes; *cluster.Node implements it.
type Peers interface {
	Ask(ctx context.Context, member, question string, body []byte) ([]byte, error)
	Answer(question string, f cluster.Answerer)
}

const (
	questionContacts = "machine.contacts"
	// askTimeout bounds the wait for nodes that hang.
	askTimeout = 500 * time.Millisecond
	// maxContacts bounds the memory that strangers can fill.
	maxContacts = 100
)

// Contact is the last request of a machine.
type Contact struct {
	Serial  string
	Address netip.Addr
	At      attendance.Millis
}

// contacts has the latest contacts at this node.
type contacts struct {
	mu       sync.Mutex
	bySerial map[string]Contact
}

func (all *contacts) add(c Contact) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.bySerial[c.Serial] = c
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

// answer answers questionContacts.
func (all *contacts) answer(context.Context, []byte) ([]byte, error) { return json.Marshal(all.list()) }

// AddContact records a request of a machine, also of an unknown one.
func (m *Machines) AddContact(c Contact) { m.contacts.add(c) }

// Contacts returns the last contact of each machine at any node that answers in time, by serial number.
func (m *Machines) Contacts(ctx context.Context) map[string]Contact {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	lists, err := cluster.Gather[[]Contact](ctx, m.Node.Status(), m.Peers.Ask, questionContacts, nil)
	if err != nil {
		m.Log.Debug("cannot ask a node for machines", "error", err)
	}
	latest := make(map[string]Contact)
	for _, c := range append(slices.Concat(lists...), m.contacts.list()...) {
		if c.At >= latest[c.Serial].At {
			latest[c.Serial] = c
		}
	}
	return latest
}
