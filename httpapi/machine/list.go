package machine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/auth"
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
	if m.Token, err = tx.Token(id); err != nil {
		return m, err
	}
	if m.Scope != attendance.MachineScope {
		return m, fmt.Errorf("machine %d: %w", id, store.ErrNotFound)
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

// List is All with the last contacts. It also returns the contacts of unknown machines, the latest first.
func (m *Machines) List(ctx context.Context, c *auth.Caller, how cluster.Read) (
	known []Machine, unknown []Contact, fresh cluster.Freshness, err error,
) {
	fresh, err = c.Read(ctx, how, func(s *auth.Scope) (err error) {
		known, err = All(s.ReadTx)
		return err
	})
	if err != nil {
		return nil, nil, fresh, err
	}
	contacts := m.allContacts(ctx)
	for i, machine := range known {
		known[i].Contact = contacts[machine.Serial]
		if !machine.Revoked {
			delete(contacts, machine.Serial)
		}
	}
	latestFirst := func(a, b Contact) int { return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(a.Serial, b.Serial)) }
	return known, slices.SortedFunc(maps.Values(contacts), latestFirst), fresh, nil
}
