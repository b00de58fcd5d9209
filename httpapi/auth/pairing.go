package auth

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strings"
	"time"

	"hadir/attendance"
	"hadir/httpapi/proof"
	"hadir/httpapi/web"
	"hadir/school/problem"
	"hadir/store"
)

// NewPairingCode returns a code of six digits and its hash.
func NewPairingCode(random io.Reader) (code string, hash [32]byte, err error) {
	n, err := rand.Int(random, big.NewInt(1_000_000))
	if err != nil {
		return "", hash, fmt.Errorf("cannot read random bytes: %w", err)
	}
	code = fmt.Sprintf("%06d", n)
	return code, hashCode(code), nil
}

// hashCode ignores spaces. Its prefix differs from devicePrefix, so a code is never a valid secret.
func hashCode(code string) [32]byte {
	return sha256.Sum256([]byte("code." + strings.ReplaceAll(code, " ", "")))
}

// Attempts to pair are limited by address and by node. Three nodes check about 1 000 of the million
// codes while one is valid.
var (
	pairingsPerAddress = limit{burst: 10, every: 12 * time.Second}
	pairingsPerNode    = limit{burst: 30, every: 2 * time.Second}
)

// ErrWrongCode is the problem of a pairing code that is unknown, used or expired.
var ErrWrongCode = problem.New(problem.CodeUnauthenticated, "The pairing code is wrong or has expired.")

// Pair exchanges a pairing code for the secret of its device, and stores that in the browser. It needs a
// quorum: the state machine decides which of several requests with one code is the first.
func (a *Authenticator) Pair(r *web.Request, code string) (attendance.TokenScope, error) {
	if err := a.checkPairingRate(r); err != nil {
		return 0, err
	}
	var token attendance.Token
	device := &Caller{identity: identity{Device: &token}, cluster: &a.Cluster}
	_, err := device.read(r.Context(), Strong, func(tx *store.ReadTx) (err error) {
		token, err = tx.TokenByHash(hashCode(code))
		if m := tx.Meta(); err == nil && !token.CanPair(m.Clock, m.SetBack) {
			return ErrWrongCode // without an event, so that guests cannot fill the log
		}
		return err
	})
	if errors.Is(err, store.ErrNotFound) {
		return 0, ErrWrongCode
	}
	if err != nil {
		return 0, err
	}
	secret, hash, err := NewDeviceSecret(a.Rand)
	if err != nil {
		return 0, err
	}
	change := attendance.PutToken{TokenID: token.ID, Name: token.Name, Hash: hash[:]}
	result, err := device.Step(r.Context(), change)
	if result.Outcome.Status == attendance.RejectedStatus {
		return 0, ErrWrongCode
	}
	if err != nil {
		return 0, err
	}
	setDisplayCookie(r, token.Scope, secret)
	return token.Scope, nil
}

func (a *Authenticator) checkPairingRate(r *web.Request) error {
	wait := a.pairings.take(r.Began, networkOf(r.Address()).String(), pairingsPerAddress)
	if wait == 0 {
		wait = a.pairings.take(r.Began, "", pairingsPerNode)
	}
	if wait > 0 {
		return tooManyAttempts(wait)
	}
	return nil
}

// The pages of paired browsers. The cookie of a device is sent only to its page, so a user of the same browser stays
// signed in.
const (
	DisplayPath = "/wall"
	KioskPath   = "/kiosk"
	GatePath    = "/gate"
)

// PathOf returns the page of a device that needs pairing.
func PathOf(scope attendance.TokenScope) string { return pairedPaths[scope] }

var pairedPaths = map[attendance.TokenScope]string{
	attendance.DisplayScope: DisplayPath, attendance.KioskScope: KioskPath, attendance.GateScope: GatePath,
}

// ScreenKey returns the key of a gate screen. It comes from the secret of sessions, so SignOutAll replaces it, too.
func (s *Scope) ScreenKey(screen attendance.Token) ([]byte, error) {
	secret, err := s.Secret(SecretName)
	if err != nil {
		return nil, orNotReady(err)
	}
	return proof.ScreenKey(secret.Value, screen), nil
}

const displayCookie = "hadir_display"

// KeepPaired renews the cookie of the caller, which must be a paired browser.
func (r *Request) KeepPaired() { setDisplayCookie(r.Request, r.Device.Scope, r.token) }

func setDisplayCookie(r *web.Request, scope attendance.TokenScope, secret string) {
	setCookie(r, displayCookie, secret, PathOf(scope), maxCookieLife)
}
