package auth

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/gorilla/websocket"
	"golang.org/x/crypto/chacha20poly1305"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// A browser sends its cookie only to the server that has set it. When that server fails, its pages send failover
// requests to the other servers, with two values that the first server has given them:
//
//   - The tag is a signature of the page's origin. It travels in the URL, because a CORS preflight has no credentials.
//     A list of origins could not replace it, because a server has many names: its IP addresses, its host name and the
//     school's domain. A user who forges the header Host gets a tag for another origin, but only her own token with it.
//   - The failover token is the cookie's credential, encrypted and bound to the page's origin. JavaScript can read it,
//     so it works only on routes with Route.Failover. It ends with the sign-in or the pairing that it contains.
//
// Both derive from the cluster key, so every server checks them without a quorum.

// FailoverProtocol is the WebSocket subprotocol of a failover request. A browser cannot set headers on a WebSocket, so
// it offers the failover token as a second subprotocol.
const FailoverProtocol = "hadir-failover"

// ErrOwnServer is the problem of a failover request for a route that needs the browser's cookie.
var ErrOwnServer = problem.New(problem.CodeCrossOrigin, "Only the server at which the browser signed in can do this.")

const tagBytes = 12

// failoverKey contains the keys that derive from one cluster key.
type failoverKey struct {
	tags   []byte
	tokens cipher.AEAD
}

func newFailoverKeys(secrets [][]byte) ([]failoverKey, error) {
	var keys []failoverKey
	for _, secret := range secrets {
		both, err := hkdf.Expand(sha256.New, secret, "hadir failover", sha256.Size+chacha20poly1305.KeySize)
		if err != nil {
			return nil, err
		}
		tokens, err := chacha20poly1305.NewX(both[sha256.Size:])
		if err != nil {
			return nil, err
		}
		keys = append(keys, failoverKey{tags: both[:sha256.Size], tokens: tokens})
	}
	return keys, nil
}

func (k failoverKey) tag(origin string) string {
	return base64.RawURLEncoding.EncodeToString(access.Signature(k.tags, []byte(origin))[:tagBytes])
}

// NewFailoverToken returns the tag of an origin, and the caller's failover token for pages at that origin. Each token
// is different, so the size of a compressed page reveals nothing about it.
func (r *Request) NewFailoverToken(origin string) (tag, token string, _ error) {
	key := r.auth.failoverKeys[0]
	nonce, err := access.RandomBytes(r.auth.Rand, key.tokens.NonceSize())
	if err != nil {
		return "", "", fmt.Errorf("cannot create a failover token: %w", err)
	}
	sealed := key.tokens.Seal(nonce, nonce, []byte(r.Token()), []byte(origin))
	return key.tag(origin), base64.RawURLEncoding.EncodeToString(sealed), nil
}

// IsOwnOrigin reports whether tag shows that a server of the school has served pages at origin.
func (a *Authenticator) IsOwnOrigin(origin, tag string) bool {
	return slices.ContainsFunc(a.failoverKeys, func(k failoverKey) bool {
		return hmac.Equal([]byte(k.tag(origin)), []byte(tag))
	})
}

// failoverCredential returns the cookie's credential that the token of a failover request contains. It returns
// access.ErrNoSignIn if the token is missing or invalid, or belongs to another origin.
func (a *Authenticator) failoverCredential(r *web.Request) (string, error) {
	sealed, err := base64.RawURLEncoding.DecodeString(failoverToken(r.HTTP))
	if err != nil || len(sealed) < chacha20poly1305.NonceSizeX {
		return "", access.ErrNoSignIn
	}
	nonce, box := sealed[:chacha20poly1305.NonceSizeX], sealed[chacha20poly1305.NonceSizeX:]
	for _, key := range a.failoverKeys {
		if credential, err := key.tokens.Open(nil, nonce, box, []byte(r.Failover.Origin)); err == nil {
			return string(credential), nil
		}
	}
	return "", access.ErrNoSignIn
}

func failoverToken(r *http.Request) string {
	if protocols := websocket.Subprotocols(r); len(protocols) == 2 && protocols[0] == FailoverProtocol {
		return protocols[1]
	}
	return strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
}
