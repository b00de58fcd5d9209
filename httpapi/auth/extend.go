package auth

import (
	"context"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

const (
	// extendWithin is how close to its expiry a sign-in must be to get extended. It is longer than a usual school
	// holiday, so a sign-in that was used just before the holiday outlasts it.
	extendWithin = 15 * 24 * time.Hour
	// extendBudget bounds how long a page waits for the leader. The next visit tries again.
	extendBudget = time.Second
)

// Extend stores a new token in a browser whose sign-in nears its end, so that a daily user stays signed in. The old
// token stays valid until it expires, because the response with the new token may be lost.
//
// Sign-ins of administrators are not extended, nor are sign-ins whose password is temporary, is easy to guess, or was
// never checked for that. A bearer token cannot be extended, because the new token is sent in a cookie.
func (a *Authenticator) Extend(r *Request) error {
	_, isBearer, _ := credentials(r.HTTP)
	if isBearer || !r.HasSignIn() || r.User.Role == attendance.Admin || r.HasTemporaryPassword || r.MayBeGuessed() {
		return nil
	}
	if r.Expires.Time().Sub(r.Began) > extendWithin || !a.admitToQueue(r.User.ID, attendance.OpListSignIn) {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.Context(), extendBudget)
	defer cancel()
	token, err := r.Caller.Extend(ctx, deviceName(r.HTTP.UserAgent()))
	if err != nil {
		return err
	}
	setCookie(r.Request, cookieName, token, "/", access.SignInLife(r.User))
	return nil
}
