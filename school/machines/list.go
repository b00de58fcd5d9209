package machines

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Machine is a machine that an administrator has added.
type Machine struct {
	attendance.Token
	store.Machine
	Address netip.Prefix      // to which it is bound; zero for none
	Request attendance.Memory // the present one for its memory
	Contact Contact           // set by List; zero if no node remembers one
}

// silentAfter is many times the interval at which machines ask for commands.
const silentAfter = 5 * minute

// IsSilent reports whether a machine that was last heard at a time should have called since. One without a network has
// never been heard.
func (m Machine) IsSilent(heard, now attendance.Millis) bool {
	return !m.Revoked && now-heard > silentAfter && (heard != 0 || m.Stamp != "" || m.Request.AccessControl)
}

// Find returns a machine, or store.ErrNotFound.
func Find(tx *store.ReadTx, id uint64) (m Machine, err error) {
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

// All returns the machines by id. A revoked one is among them while it has a bundle.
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
func List(tx *store.ReadTx, contacts map[string]Contact) (known []Machine, unknown []Contact, err error) {
	known, err = All(tx)
	if err != nil {
		return nil, nil, err
	}
	others := maps.Clone(contacts)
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
