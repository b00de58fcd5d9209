package access

import (
	"context"

	"github.com/hadir-school/hadir/attendance"
)

// Extend returns a new token for the caller's session, which is valid for a full [SignInLife] from now. It needs a
// quorum.
//
// The new token differs from the caller's only in its expiry. Both tokens therefore share one entry in the user's list
// of sessions, and a sign-out ends both. device is the device name for that entry.
func (c *Caller) Extend(ctx context.Context, device string) (token string, err error) {
	now := c.cluster.Clock.Now()
	claims := c.claims
	claims.Expires = attendance.MillisOf(now.Add(SignInLife(c.User)))

	// A strong read checks the session again. This node may not know yet that it has been ended.
	_, err = c.Read(ctx, Strong, func(s *Scope) error {
		secret, err := SignInSecret(s.tx)
		if err != nil {
			return err
		}
		token = claims.Sign(secret.Value)
		return nil
	})
	if err != nil {
		return "", err
	}

	// The state remembers a sign-out only until the session's stored expiry. So the new expiry must be stored before
	// the browser gets the token.
	listed := claims.SignIn()
	listed.Device = device
	command := attendance.Command{Principal: c.Principal(), Node: c.cluster.Node.Name()}
	command.Body = attendance.ListSignIn(listed)
	if _, err := c.cluster.Submit(ctx, command); err != nil {
		return "", err
	}
	return token, nil
}
