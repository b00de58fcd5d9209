package machines

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Machine is a wall-mounted attendance machine that an administrator has added.
type Machine struct {
	attendance.Token // its name, serial number and permissions
	store.Machine    // the state of its uploads

	Address netip.Prefix      // the confirmed network; zero until it has one
	Request attendance.Memory // the current request that it resend its log; see memory.go
	Contact Contact           // its last request; set by List, and zero if no node remembers a request
}

// silentAfter is how long a machine may go without a request. It is many times the interval at which machines poll.
const silentAfter = 5 * minute

// IsSilent reports whether a machine is overdue, given heard, the time of its last request. It is false for a machine
// that has never used the network, such as one that is read only by USB stick.
func (m Machine) IsSilent(heard, now attendance.Millis) bool {
	// Nodes forget requests when they restart. The upload cursor (Stamp) and the door-lock mode are stored.
	hasUsedNetwork := heard != 0 || m.Stamp != "" || m.Request.AccessControl
	return !m.Revoked && now-heard > silentAfter && hasUsedNetwork
}

// Find returns a machine, or store.ErrNotFound.
func Find(state structure.Reader, id uint64) (m Machine, err error) {
	tx := unchecked.Tx(state)
	if m.Token, err = tx.MachineToken(id); err != nil {
		return m, err
	}
	if m.Machine, err = tx.Machine(id); err != nil {
		return m, err
	}
	m.Request = requestFor(tx, id, m.Machine)
	m.Address, _, err = addressOf(id).Get(tx)
	return m, err
}

// All returns the machines, ordered by id. It includes a revoked machine as long as some of its check-ins await an
// administrator's decision.
func All(tx *store.ReadTx) (all []Machine, err error) {
	for id := uint64(1); id < tx.Meta().NextToken; id++ { // tokens are never deleted
		switch m, err := Find(tx, id); {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return nil, err
		case !m.Revoked || m.Waiting > 0:
			all = append(all, m)
		}
	}
	return all, nil
}

// List returns all machines, each with its entry of contacts, which is from [Machines.Contacts]. It also returns the
// contacts of unknown machines, the latest first.
func List(s *access.Scope, contacts map[string]Contact) (known []Machine, unknown []Contact, err error) {
	if err := s.NeedEveryone(); err != nil {
		return nil, nil, err
	}
	known, err = All(unchecked.Tx(s))
	if err != nil {
		return nil, nil, err
	}
	others := maps.Clone(contacts)
	// A contact without a time records only a problem, and no request.
	maps.DeleteFunc(others, func(_ string, c Contact) bool { return c.At == 0 })
	for i, m := range known {
		known[i].Contact = contacts[m.Serial]
		if !m.Revoked {
			delete(others, m.Serial)
		}
	}
	latestFirst := func(a, b Contact) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Serial, b.Serial)) }
	return known, slices.SortedFunc(maps.Values(others), latestFirst), nil
}
