package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A sign-in is a signed token that the browser keeps, so any node can verify it without asking the leader. This file
// creates and verifies such tokens. Two things in the replicated state can end a sign-in early: a sign-out, and a
// raised epoch. An epoch is a counter, and a token is invalid once the stored counter exceeds the one that it contains.

// Claims are the contents of a sign-in token, in the order in which they are encoded.
type Claims struct {
	User    uint64
	Epoch   uint64 // the user's sign-in epoch; raising the stored epoch ends the user's sign-ins
	Global  uint64 // the cluster's sign-in epoch; raising the stored epoch ends all sign-ins
	Issued  attendance.Millis
	Expires attendance.Millis
	ID      attendance.SignInID
}

// SignIn returns the sign-in as the state lists it.
func (c Claims) SignIn() attendance.SignIn {
	return attendance.SignIn{
		UserID: c.User, ID: c.ID, Epoch: c.Epoch, Global: c.Global, Issued: c.Issued, Expires: c.Expires,
	}
}

// SignInLife returns how long the sign-ins of a user last.
func SignInLife(u attendance.User) time.Duration {
	if u.Role == attendance.Admin {
		return 12 * time.Hour
	}
	return time.Duration(attendance.MaxSignInLife) * time.Millisecond
}

// expiry returns when a sign-in expires. If the user has become an administrator since the sign-in, the shorter life of
// an administrator's sign-in applies.
func expiry(s attendance.SignIn, u attendance.User) attendance.Millis {
	if u.Role != attendance.Admin {
		return s.Expires
	}
	return min(s.Expires, attendance.MillisOf(s.Issued.Time().Add(SignInLife(u))))
}

const (
	tokenPrefix   = "hs1."
	claimsBytes   = 6 * 8 // the six 64-bit fields of Claims
	tokenBytes    = claimsBytes + sha256.Size
	signatureNote = "hadir-session-1" // precedes the signed content, to separate this use of the secret from others
)

// SecretName is the name of the replicated secret that signs the tokens of sign-ins.
const SecretName = attendance.SignInSecret

// NewSecret returns the command that replaces the secret of sign-ins, and so invalidates all tokens.
func NewSecret(rand io.Reader) (attendance.RotateSecret, error) {
	value, err := RandomBytes(rand, sha256.Size)
	return attendance.RotateSecret{Name: SecretName, Value: value, DropPrevious: true}, err
}

// RandomBytes reads n bytes from a source of random numbers.
func RandomBytes(rand io.Reader, n int) ([]byte, error) {
	b := make([]byte, n)
	if _, err := io.ReadFull(rand, b); err != nil {
		return nil, fmt.Errorf("cannot read random bytes: %w", err)
	}
	return b, nil
}

// ErrNoSignIn is the problem of a request without a valid sign-in.
var ErrNoSignIn = problem.New(problem.CodeUnauthenticated, "Sign in at POST /api/v1/session.").Because(ErrNoPermission)

// Sign returns the token.
func (c Claims) Sign(secret []byte) string {
	b, _ := binary.Append(nil, binary.BigEndian, c) // cannot fail: all fields are integers
	b = append(b, Signature(secret, b)...)
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(b)
}

// Signature returns the HMAC of content under the secret that signs the tokens of sign-ins.
func Signature(secret, content []byte) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write([]byte(signatureNote))
	h.Write(content)
	return h.Sum(nil)
}

// OpenToken returns the content of a token that one of the secrets signed.
func OpenToken(token string, secrets ...[]byte) (c Claims, ok bool) {
	text, ok := strings.CutPrefix(token, tokenPrefix)
	if !ok || len(text) != base64.RawURLEncoding.EncodedLen(tokenBytes) {
		return c, false
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) != tokenBytes { // The decoder skips line breaks.
		return c, false
	}
	content, mac := b[:claimsBytes], b[claimsBytes:]
	for _, secret := range secrets {
		if len(secret) > 0 && hmac.Equal(mac, Signature(secret, content)) {
			_, err := binary.Decode(content, binary.BigEndian, &c)
			return c, err == nil
		}
	}
	return c, false
}

// userOf returns the identity for a sign-in token, or ErrNoSignIn if the token is invalid or its sign-in has ended.
func userOf(tx *store.ReadTx, token string, now attendance.Millis) (identity, error) {
	secret, err := SignInSecret(tx)
	if err != nil {
		return identity{}, err
	}
	// Check the signature, the expiry and the cluster's epoch.
	s, ok := OpenToken(token, secret.Value, secret.Previous)
	if !ok || now >= s.Expires || s.Global < tx.Meta().SignInEpoch {
		return identity{}, ErrNoSignIn
	}
	user, err := tx.User(s.User)
	switch {
	case errors.Is(err, store.ErrNotFound):
		// Users are never deleted and the signature is valid, so this node is behind.
		return identity{}, cluster.ErrBehind
	case err != nil:
		return identity{}, err
	}
	// Check that the user is active, and that no sign-out or new epoch has ended the sign-in. A new sign-in may not be
	// stored yet, and is valid nevertheless.
	isSignedOut, err := tx.IsSignedOut(s.SignIn())
	if err != nil {
		return identity{}, err
	}
	expires := expiry(s.SignIn(), user)
	if !user.Active || s.Epoch < user.SignInEpoch || isSignedOut || now >= expires {
		return identity{}, ErrNoSignIn
	}
	// A token with a later epoch may come from a password change that this node has not applied yet. The stored
	// password's flag is then out of date.
	temporary := s.Epoch == user.SignInEpoch && tx.HasTemporaryPassword(user.ID)
	return identity{
		User: user, Expires: expires, HasTemporaryPassword: temporary,
		leaves: endOfLastDay(tx, user), claims: s, secret: secret.ID, principals: tx.Principals(),
	}, nil
}

// SignInSecret returns the secret that signs the tokens of sign-ins. A new cluster is not ready until it has one.
func SignInSecret(tx *store.ReadTx) (attendance.Secret, error) {
	secret, err := tx.Secret(SecretName)
	if errors.Is(err, store.ErrNotFound) {
		return secret, problem.New(problem.CodeNotReady, "The cluster is being set up. Try again in a moment.")
	}
	return secret, err
}

// ListedSignIn is an entry in a user's list of sign-ins.
type ListedSignIn struct {
	attendance.SignIn
	Current bool // this is the sign-in that has sent the request
}

// SignIns returns the valid sign-ins of a user that the state lists, newest first. If the user is the caller, the
// caller's own sign-in comes first, even if it is not stored yet, and device is its device name.
func (c *Caller) SignIns(s *Scope, user uint64, device string) (valid []ListedSignIn, err error) {
	if err := s.Need(user); err != nil {
		return nil, err
	}
	u, err := s.tx.User(user)
	if err != nil {
		return nil, err
	}
	if user == c.User.ID && c.HasSignIn() {
		own := c.claims.SignIn()
		own.Expires, own.Device = c.Expires, device
		valid = append(valid, ListedSignIn{SignIn: own, Current: true})
	}
	stored, err := s.tx.SignIns(user)
	if err != nil {
		return nil, err
	}
	for _, row := range stored {
		row.Expires = expiry(row.SignIn, u)
		over := row.Ended || row.Outdated(u, s.Meta().SignInEpoch) || row.Expires <= s.Now()
		if !over && !c.IsCurrent(user, row.ID) {
			valid = append(valid, ListedSignIn{SignIn: row.SignIn})
		}
	}
	return valid, nil
}

// Claims returns the claims of the caller's sign-in.
func (c *Caller) Claims() Claims { return c.claims }

// IsCurrent reports whether a sign-in is the caller's own.
func (c *Caller) IsCurrent(user uint64, id attendance.SignInID) bool {
	return c.HasSignIn() && user == c.User.ID && id == c.claims.ID
}
