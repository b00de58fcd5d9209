package access

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// An administrator can create an API token for another program, such as the school's own website. A request with that
// token acts as the administrator, but has no sign-in.

// ErrNeedsSignIn is the error for a request that an API token may not make.
var ErrNeedsSignIn = problem.Forbidden(problem.RuleNeedsSignIn,
	"An API token cannot do this. Sign in as an administrator.")

// ownerOf returns the administrator for whom a valid API token acts. The state machine revokes the token when its
// owner loses that role.
func ownerOf(tx *store.ReadTx, t attendance.Token) (identity, error) {
	owner, err := tx.User(t.Owner)
	if err != nil {
		return identity{}, err
	}
	if !owner.Active { // The last day has passed, and the revocation is yet to be stored.
		return identity{}, ErrNoSignIn
	}
	return identity{
		User: owner, APIToken: t.ID, Expires: attendance.MaxMillis,
		leaves: endOfLastDay(tx, owner), principals: tx.Principals(),
	}, nil
}

// checkAPIToken returns ErrNoSignIn if the caller uses an API token, and tx shows that the token is revoked.
func (c *Caller) checkAPIToken(tx *store.ReadTx) error {
	if c.APIToken == 0 {
		return nil
	}
	return checkDevice(tx.Token(c.APIToken))
}

// HasSignIn reports whether the caller is a user who has signed in. It is false for a guest (a nil Caller), a device,
// an API token, and a guardian, who is identified by Child.
func (c *Caller) HasSignIn() bool {
	return c != nil && c.Device == nil && c.APIToken == 0 && c.Child == 0
}
