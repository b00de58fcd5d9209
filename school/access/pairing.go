package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A browser that will serve as a kiosk (a check-in station with a card reader) or as a screen needs a device token, but
// the token's secret is too long to type. So an administrator gets a short pairing code, and the browser exchanges that
// code for the secret, once.

// NewPairingCode returns a code of six digits and its hash.
func NewPairingCode(random io.Reader) (code string, hash [32]byte, err error) {
	n, err := rand.Int(random, big.NewInt(1_000_000))
	if err != nil {
		return "", hash, fmt.Errorf("cannot read random bytes: %w", err)
	}
	code = fmt.Sprintf("%06d", n)
	return code, hashCode(code), nil
}

// hashCode returns the hash under which a pairing code is stored. It ignores spaces. Its prefix differs from
// devicePrefix, so a code is never a valid secret.
func hashCode(code string) [32]byte {
	return sha256.Sum256([]byte("code." + strings.ReplaceAll(code, " ", "")))
}

// ErrWrongCode is the problem of a pairing code that is unknown, used or expired.
var ErrWrongCode = problem.New(problem.CodeUnauthenticated, "The pairing code is wrong or has expired.")

// Redeem exchanges a pairing code for the secret of its device. It needs a quorum: the state machine decides which of
// several requests with one code is the first.
func (n *Cluster) Redeem(ctx context.Context, code string) (scope attendance.TokenScope, secret string, err error) {
	// Find the token that the code belongs to. The device acts as the caller, because no user is signed in.
	var token attendance.Token
	device := &Caller{identity: identity{Device: &token}, cluster: n}
	_, err = device.read(ctx, Strong, func(tx *store.ReadTx) (err error) {
		token, err = tx.TokenByHash(hashCode(code))
		if m := tx.Meta(); err == nil && !token.CanPair(m.Clock, m.SetBack) {
			return ErrWrongCode // The code is used or expired. Proposing nothing keeps guests from filling the log.
		}
		return err
	})
	if errors.Is(err, store.ErrNotFound) {
		return 0, "", ErrWrongCode
	}
	if err != nil {
		return 0, "", err
	}
	// Replace the hash of the code by the hash of a new secret. That uses up the code.
	secret, hash, err := NewDeviceSecret(n.Rand)
	if err != nil {
		return 0, "", err
	}
	change := attendance.PutToken{TokenID: token.ID, Name: token.Name, Hash: hash[:]}
	result, err := device.Step(ctx, change)
	if err != nil && result.Outcome.Status == attendance.RejectedStatus {
		return 0, "", ErrWrongCode
	}
	if err != nil {
		return 0, "", err
	}
	return token.Scope, secret, nil
}
