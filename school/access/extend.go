package access

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
)

// Extend returns a new token for the caller's session, with a whole life from now. It returns "" while a node is too
// old for that. It needs a quorum.
//
// The token differs from the caller's only in its expiry. So the list has one row for both, and whatever ends one ends
// both. device is the name for that row.
func (c *Caller) Extend(ctx context.Context, device string) (token string, err error) {
	now := c.cluster.Clock.Now()
	claims := c.claims
	claims.Expires = attendance.MillisOf(now.Add(SessionLife(c.User)))

	// A strong read checks the session again. This node may not know yet that it has been ended.
	_, err = c.Read(ctx, Strong, func(s *Scope) error {
		secret, err := SessionSecret(s.ReadTx)
		if err == nil && s.Meta().Level >= attendance.ExtensionLevel {
			token = claims.Sign(secret.Value)
		}
		return err
	})
	if err != nil || token == "" {
		return "", err
	}

	// The state must have the expiry before the browser has the token, or it would forget a sign-out too early.
	listed := claims.Session()
	listed.Device = device
	command := attendance.Command{Principal: c.Principal(), Node: c.cluster.Node.Name()}
	command.Body = attendance.ListSession(listed)
	if _, err := c.cluster.Submit(ctx, command); err != nil {
		return "", err
	}
	return token, nil
}
