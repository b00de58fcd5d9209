package access

import (
	"context"
	"crypto/hmac"
	"encoding/base64"
	"errors"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A guardian, such as a parent, has no account. The school gives the guardians of each pupil a secret URL, called a
// link. A browser that opens the link receives a token, which grants access to that pupil's page.

// ErrNoLink is the problem of an invalid link or token of a guardian. It does not reveal whether the link was guessed,
// replaced or suspended.
var ErrNoLink = problem.NotFound("This link is not valid. Ask the school for a new one.")

// GuardianToken returns the token for a browser in which a guardian has opened the link of a pupil. The token is signed
// with the cluster's sign-in secret, so knowing the link is not enough to compute it.
func GuardianToken(secret attendance.Secret, pupil uint64, signIn attendance.SignInID) string {
	id := strconv.FormatUint(uint64(signIn), 16)
	mac := Signature(secret.Value, []byte("guardian."+strconv.FormatUint(pupil, 10)+"."+id))
	return id + "." + base64.RawURLEncoding.EncodeToString(mac)
}

// Guardian returns the caller for a token from [GuardianToken], or ErrNoLink. It reads this node's state, and catches
// up with the leader once before it refuses a correctly signed token. A forged token causes no request to the leader.
func (n *Cluster) Guardian(ctx context.Context, pupil uint64, token string, p Purpose) (*Caller, error) {
	// The token has the form SESSION.SIGNATURE, with the sign-in id in hexadecimal.
	id, _, _ := strings.Cut(token, ".")
	signIn, err := strconv.ParseUint(id, 16, 64)
	if err != nil {
		return nil, ErrNoLink
	}
	c := &Caller{cluster: n, access: p.Access, route: p.Name, request: p.Request}
	c.Child, c.claims.ID = pupil, attendance.SignInID(signIn)
	var isSigned bool
	check := func(tx *store.ReadTx) error {
		secret, err := SignInSecret(tx)
		if err != nil {
			return err
		}
		isSigned = hmac.Equal([]byte(token), []byte(GuardianToken(secret, pupil, c.claims.ID)))
		if !isSigned {
			return ErrNoLink
		}
		c.secret = secret.ID
		return c.checkGuardian(tx)
	}

	_, err = c.read(ctx, cluster.Read{}, check)
	// The token is genuine, but this node may not have applied its sign-in yet.
	if errors.Is(err, ErrNoLink) && isSigned && c.CatchUp(ctx) == nil {
		_, err = c.read(ctx, cluster.Read{}, check)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// checkGuardian returns ErrNoLink if the guardian's sign-in is invalid in tx. It uses the state machine's own check.
func (c *Caller) checkGuardian(tx *store.ReadTx) error {
	reason, err := fsm.CheckGuardian(tx, c.Child, c.Sender())
	if err == nil && reason != attendance.NoReason {
		return ErrNoLink
	}
	return err
}

// readChild checks the sign-in of a guardian, and sets s.Viewer to the child. The guardian thus has the child's
// permissions, and sees what the child would see.
func (s *Scope) readChild() (err error) {
	if err := s.caller.checkGuardian(s.tx); err != nil {
		return err
	}
	s.MarkChecked()
	s.Viewer, err = s.tx.User(s.caller.Child)
	return err
}
