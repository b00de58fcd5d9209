package access

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/store"
)

// SignIn fills in who a caller is, and the route.
type SignIn func(c *Caller, tx *store.ReadTx) error

// Scope returns the scope of the caller in a state.
func (signIn SignIn) Scope(tx *store.ReadTx, clock clock.Clock) (*Scope, error) {
	c := &Caller{cluster: &Cluster{Clock: clock}}
	if err := signIn(c, tx); err != nil {
		return nil, err
	}
	return c.scope(tx)
}

// AsUser signs in a user on a route.
func AsUser(route Access, id uint64) SignIn {
	return func(c *Caller, tx *store.ReadTx) (err error) {
		c.access = route
		c.User, err = tx.User(id)
		return err
	}
}

// AsDevice signs in a device on the route of check-ins.
func AsDevice(id uint64) SignIn {
	return func(c *Caller, tx *store.ReadTx) error {
		token, err := tx.Token(id)
		if err != nil {
			return err
		}
		c.access, c.Device = Registrars, &token
		return nil
	}
}

// AsGuardian signs in the guardian with a number by the link of a child.
func AsGuardian(child uint64, phone attendance.PhoneNumber) SignIn {
	return func(c *Caller, tx *store.ReadTx) error {
		link, _, err := tx.Link(child)
		if err != nil {
			return err
		}
		secret, err := SignInSecret(tx)
		if err != nil {
			return err
		}
		c.access, c.Child = Guardians, child
		c.claims.ID = link.SignIn(phone)
		c.secret = secret.ID
		return nil
	}
}
