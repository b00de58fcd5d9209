package machines

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"hadir/attendance"
	"hadir/store"
)

// Machine is a machine that an administrator has added.
type Machine struct {
	attendance.Token
	store.Machine
	Contact Contact // set by List; zero if no node remembers one
}

// Find returns a machine, or store.ErrNotFound.
func Find(tx *store.ReadTx, id uint64) (m Machine, err error) {
	if m.Token, err = tx.MachineToken(id); err != nil {
		return m, err
	}
	m.Machine, err = tx.Machine(id)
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

// List is All with the result of Machines.Contacts. It also returns the contacts of unknown machines, the latest first.
func List(tx *store.ReadTx, contacts map[string]Contact) (known []Machine, unknown []Contact, err error) {
	known, err = All(tx)
	others := maps.Clone(contacts)
	for i, m := range known {
		known[i].Contact = contacts[m.Serial]
		if !m.Revoked {
			delete(others, m.Serial)
		}
	}
	latestFirst := func(a, b Contact) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Serial, b.Serial)) }
	return known, slices.SortedFunc(maps.Values(others), latestFirst), err
}
