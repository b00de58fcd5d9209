package auth

import (
	"context"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
)

const (
	// extendWithin is how long before its end a session is extended. It reaches over a usual holiday.
	extendWithin = 15 * 24 * time.Hour
	// extendBudget bounds how long a page waits for the leader. The next visit tries again.
	extendBudget = time.Second
)

// Extend starts a new session in a browser whose session nears its end, so that a daily user stays signed in. The
// earlier one runs out by itself, because the response may be lost.
//
// Sessions of administrators are not extended, nor are those whose password has to be changed or was never checked.
func (a *Authenticator) Extend(r *Request) error {
	_, isBearer, _ := credentials(r.HTTP)
	if isBearer || !r.HasSession() || r.User.Role == attendance.Admin || r.HasTemporaryPassword || r.MayBeGuessed() {
		return nil
	}
	if r.Expires.Time().Sub(r.Began) > extendWithin {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.Context(), extendBudget)
	defer cancel()
	// The epochs are the old session's, so that a change of the password in this moment ends the new one, too.
	acc := account{user: r.User, global: r.Claims().Global, extended: true}
	acc.user.SessionEpoch = r.Claims().Epoch
	// A strong read checks the session again. This node may not know yet that it has been ended.
	_, err := r.Caller.Read(ctx, cluster.Read{Consistency: cluster.Strong}, func(tx *access.Scope) (err error) {
		acc.secret, err = access.SessionSecret(tx.ReadTx)
		return err
	})
	if err != nil {
		return err
	}
	_, err = a.startSession(r.Request, acc)
	return err
}
