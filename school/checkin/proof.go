package checkin

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin/proof"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Proofs contains the unverified gate code and signature that a phone sends with a check-in. Either may be empty. A
// gate code is a short-lived code that the phone scans from a screen at the school's gate, and so proves the place. The
// signature identifies the phone, which reveals a pupil who checks in for friends.
type Proofs struct{ GateCode, Signature string }

// withProofs verifies the proofs, and returns b with its GateCode and Phone set. Proofs count only for the caller's own
// check-in, and an invalid proof is ignored. If the state is unreadable, withProofs returns b unchanged with the error.
func withProofs(
	ctx context.Context, c *access.Caller, received attendance.Millis, key string, b attendance.CheckIn, p Proofs,
) (attendance.CheckIn, error) {
	code, signature := p.GateCode, p.Signature
	// A check-in that names neither a user nor a card is the caller's own.
	own := c.Device == nil && (b.Subject() == 0 || b.UserID == c.User.ID)
	if !own || code == "" && signature == "" {
		return b, nil
	}
	var screenKey []byte
	_, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		screenKey, err = keyOfScreen(s, proof.ScreenOf(code))
		return err
	})
	if err != nil {
		return b, err
	}

	b.Phone = proof.Signer(signature, key, code)
	// The code must be fresh on receipt. For an offline check-in, it must also be fresh at the claimed time.
	b.GateCode = screenKey != nil && proof.IsFresh(code, screenKey, received) &&
		(!b.Offline || proof.IsFresh(code, screenKey, b.ClientTime))
	return b, nil
}

// ExpectsEvidence reports whether the caller's own check-in should have a place or a gate code: the school has an area,
// or a gate screen whose codes count for the caller.
func ExpectsEvidence(s *access.Scope) (bool, error) {
	if len(s.Places()) > 0 {
		return true, nil
	}
	return HasGateCode(s)
}

// HasGateCode reports whether the school has a gate screen whose codes count for the caller.
func HasGateCode(s *access.Scope) (bool, error) {
	// Each screen has a device token, and token ids are consecutive.
	for id := uint64(1); id < s.Meta().NextToken; id++ {
		key, err := keyOfScreen(s, id)
		if err != nil || key != nil {
			return key != nil, err
		}
	}
	return false, nil
}

// keyOfScreen returns the key of a gate screen whose codes count for the caller, or nil.
func keyOfScreen(s *access.Scope, id uint64) ([]byte, error) {
	screen, err := unchecked.Tx(s).Token(id)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, nil
	case err != nil || screen.Scope != attendance.GateScope || screen.Revoked:
		return nil, err
		// The screen is for other groups.
	case len(screen.Groups) > 0 && !unchecked.Tx(s).TakesPart(s.Viewer.ID, screen.Groups):
		return nil, nil
	}
	return ScreenKey(s, screen)
}

// ScreenKey returns the key from which a gate screen computes its codes. It is derived from the secret that signs
// sessions, so SignOutAll replaces it, too.
func ScreenKey(tx structure.Reader, screen attendance.Token) ([]byte, error) {
	secret, err := access.SignInSecret(unchecked.Tx(tx))
	if err != nil {
		return nil, err
	}
	return proof.ScreenKey(secret.Value, screen), nil
}
