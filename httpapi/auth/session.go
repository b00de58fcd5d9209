package auth

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/web"
	"hadir/school/problem"
	"hadir/store"
)

// Claims are the content of a session token, in the order of its bytes.
type Claims struct {
	User    uint64
	Epoch   uint64 // of the user's sessions
	Global  uint64 // epoch of all sessions
	Issued  attendance.Millis
	Expires attendance.Millis
	ID      attendance.SessionID
}

func (c Claims) session() attendance.Session {
	return attendance.Session{UserID: c.User, ID: c.ID, Epoch: c.Epoch, Global: c.Global, Issued: c.Issued, Expires: c.Expires}
}

// sessionLife returns how long the sessions of a user last.
func sessionLife(u attendance.User) time.Duration {
	if u.Role == attendance.Admin {
		return 12 * time.Hour
	}
	return 30 * 24 * time.Hour
}

// expiry returns when a session expires. That is earlier than in its token if the user has become an administrator.
func expiry(s attendance.Session, u attendance.User) attendance.Millis {
	return min(s.Expires, attendance.MillisOf(s.Issued.Time().Add(sessionLife(u))))
}

const (
	tokenPrefix   = "hs1."
	claimsBytes   = 6 * 8
	tokenBytes    = claimsBytes + sha256.Size
	signatureNote = "hadir-session-1"
	cookieName    = "hadir_session"
)

// SecretName is the name of the replicated secret that signs sessions.
const SecretName = attendance.SessionSecret

// NewSecret returns the command that replaces the secret of sessions, and so invalidates all tokens.
func NewSecret(rand io.Reader) (attendance.RotateSecret, error) {
	value, err := randomBytes(rand, sha256.Size)
	return attendance.RotateSecret{Name: SecretName, Value: value, DropPrevious: true}, err
}

func randomBytes(rand io.Reader, n int) ([]byte, error) {
	b := make([]byte, n)
	if _, err := io.ReadFull(rand, b); err != nil {
		return nil, fmt.Errorf("cannot read random bytes: %w", err)
	}
	return b, nil
}

// ErrNoSession is the problem of a request without a valid session.
var ErrNoSession = problem.New(problem.CodeUnauthenticated, "Sign in at POST /api/v1/session.").Because(ErrNoRights)

// Sign returns the token.
func (c Claims) Sign(secret []byte) string {
	b, _ := binary.Append(nil, binary.BigEndian, c) // cannot fail: all fields are integers
	b = append(b, signature(secret, b)...)
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(b)
}

func signature(secret, content []byte) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write([]byte(signatureNote))
	h.Write(content)
	return h.Sum(nil)
}

// openToken returns the content of a token that one of the secrets signed.
func openToken(token string, secrets ...[]byte) (c Claims, ok bool) {
	text, ok := strings.CutPrefix(token, tokenPrefix)
	if !ok || len(text) != base64.RawURLEncoding.EncodedLen(tokenBytes) {
		return c, false
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil {
		return c, false
	}
	content, mac := b[:claimsBytes], b[claimsBytes:]
	for _, secret := range secrets {
		if len(secret) > 0 && hmac.Equal(mac, signature(secret, content)) {
			_, err := binary.Decode(content, binary.BigEndian, &c)
			return c, err == nil
		}
	}
	return c, false
}

// credentials returns the bearer token of a request or, without one, that of a cookie.
func credentials(r *http.Request) (token string, bearer, ok bool) {
	if header, given := r.Header["Authorization"]; given {
		scheme, token, _ := strings.Cut(header[0], " ")
		if len(header) != 1 || !strings.EqualFold(scheme, "Bearer") {
			return "", true, true // present and not valid
		}
		return strings.TrimSpace(token), true, true
	}
	for _, name := range []string{displayCookie, cookieName} {
		if cookie, err := r.Cookie(name); err == nil && cookie.Value != "" {
			return cookie.Value, false, true
		}
	}
	return "", false, false
}

// Admit returns the caller of a request, who is nil for a guest, and an error if they may not
// use the route.
func (a *Authenticator) Admit(r *web.Request, route *Route) (*Caller, error) {
	if (route.Access.Public() && !route.Page) || r.DirectlyFrom(route.OpenTo) {
		return nil, nil // such as health checks, which work without a readable state
	}
	c, err := a.caller(r, route)
	// An expired cookie does not matter on a page that needs none.
	if err != nil && (!route.Access.Public() || !errors.Is(err, ErrNoSession)) {
		return nil, err
	}
	if err := route.Access.check(c); err != nil {
		return c, err
	}
	if c != nil && c.APIToken != 0 && !route.AdmitsAPITokens() {
		return c, ErrNeedsSession
	}
	return c, a.checkRate(r, route, c)
}

// caller identifies who sent a request, from this node's state; nil for a guest.
func (a *Authenticator) caller(r *web.Request, route *Route) (*Caller, error) {
	token, bearer, ok := credentials(r.HTTP)
	inCookie := !bearer
	if route.Ticket {
		if query := r.HTTP.URL.Query(); query.Has("ticket") {
			token, ok = a.tickets.redeem(r.Began, query.Get("ticket"))
			if !ok {
				return nil, errTicket
			}
			inCookie = false
		}
	}
	if !ok {
		return nil, nil
	}
	now := attendance.MillisOf(r.Began)
	c := &Caller{
		token: token, cluster: &a.Cluster, access: route.Access, route: route.Method + " " + route.Path,
		checksIn: route.CheckIn,
	}
	if !isWrite(r.HTTP.Method) {
		c.awaitOwnWrites(r.Context()) // the response also shows who the caller is, and that may have changed
	}

	var err error
	c.identity, err = a.identify(r.Context(), token, now)
	if errors.Is(err, ErrNoSession) || errors.Is(err, cluster.ErrBehind) {
		behind := c.CatchUp(r.Context())
		c.identity, err = a.identify(r.Context(), token, now)
		if behind != nil && errors.Is(err, errUnknownDevice) && route.Access.admitsPaired() {
			return nil, behind // a node that is behind must not send a paired browser back to the form
		}
	}
	if err != nil {
		return nil, err
	}
	if inCookie && (c.APIToken != 0 || c.Device != nil && !c.Device.Scope.NeedsPairing()) {
		return nil, ErrNoSession
	}
	return c, nil
}

// userOf returns the user whose session a token is.
func userOf(tx *store.ReadTx, token string, now attendance.Millis) (identity, error) {
	secret, err := tx.Secret(SecretName)
	if err != nil {
		return identity{}, orNotReady(err)
	}
	s, ok := openToken(token, secret.Value, secret.Previous)
	if !ok || now >= s.Expires || s.Global < tx.Meta().SessionEpoch {
		return identity{}, ErrNoSession
	}
	user, err := tx.User(s.User)
	switch {
	case errors.Is(err, store.ErrNotFound):
		// Users are never deleted and the signature is valid, so this node is behind.
		return identity{}, cluster.ErrBehind
	case err != nil:
		return identity{}, err
	}
	stored, err := tx.Session(s.User, s.ID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return identity{}, err
	}
	expires := expiry(s.session(), user)
	if !user.Active || s.Epoch < user.SessionEpoch || stored.Ended || now >= expires {
		return identity{}, ErrNoSession
	}
	// A token of a later epoch may come from a change of the password that this node lacks.
	temporary := s.Epoch == user.SessionEpoch && tx.HasTemporaryPassword(user.ID)
	return identity{
		User: user, Expires: expires, MustChangePassword: temporary,
		claims: s, secret: secret.ID, principals: tx.Principals(),
	}, nil
}

// orNotReady replaces store.ErrNotFound, which a new cluster returns until it has its
// secrets.
func orNotReady(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return problem.New(problem.CodeNotReady, "The cluster is being set up. Try again in a moment.")
	}
	return err
}

// Session is a new session.
type Session struct {
	Token   string
	User    attendance.User
	Expires attendance.Millis

	MustChangePassword bool
}

// startSession returns a new session, and stores it in the browser.
func (a *Authenticator) startSession(r *web.Request, acc account) (Session, error) {
	id, err := randomBytes(a.Rand, 8)
	if err != nil {
		return Session{}, err
	}
	now := a.Clock.Now()
	c := Claims{
		User: acc.user.ID, Epoch: acc.user.SessionEpoch, Global: acc.global, Issued: attendance.MillisOf(now),
		Expires: attendance.MillisOf(now.Add(sessionLife(acc.user))), ID: attendance.SessionID(binary.BigEndian.Uint64(id)),
	}
	s := Session{Token: c.Sign(acc.secret.Value), User: acc.user, Expires: c.Expires, MustChangePassword: acc.temporary}
	setCookie(r, cookieName, s.Token, "/", sessionLife(acc.user))
	setCookie(r, browserCookie, c.Sign(browserKey(acc.secret)), "/", maxCookieLife)
	listed := attendance.ListSession(c.session())
	listed.Device = deviceName(r.HTTP.UserAgent())
	a.proposeLater(a.signIns, c.User, listed)
	return s, nil
}

// browserCookie has the claims of a browser's last session, and outlives it. It has a key of its own, so it
// authenticates nothing.
const browserCookie = "hadir_browser"

func browserKey(secret attendance.Secret) []byte {
	return signature(secret.Value, []byte(browserCookie))
}

// earlierSession returns the last session of the browser, or zero claims.
func earlierSession(r *web.Request, secret attendance.Secret) Claims {
	cookie, err := r.HTTP.Cookie(browserCookie)
	if err != nil {
		return Claims{}
	}
	c, _ := openToken(cookie.Value, browserKey(secret))
	return c
}

// maxCookieLife is the longest that browsers allow.
const maxCookieLife = 400 * 24 * time.Hour

// setCookie sends an age instead of a date, because the clock of a phone may be wrong.
func setCookie(r *web.Request, name, value, path string, life time.Duration) {
	r.SetCookie(http.Cookie{Name: name, Value: value, Path: path, MaxAge: int(life / time.Second)})
}

// DropCookie deletes the session of the browser.
func DropCookie(r *web.Request) {
	r.SetCookie(http.Cookie{Name: cookieName, Path: "/", Expires: time.Unix(1, 0), MaxAge: -1})
}

// Owner returns the administrator who started a job, with their present rights. The error
// is ErrNotAdmin if they are no longer an administrator, or if the API token that started it is revoked.
// The job's changes depend on the epochs under which it was started, or on the present ones if it names none.
func (a *Authenticator) Owner(ctx context.Context, user, apiToken uint64, by attendance.Sender) (*Caller, error) {
	c := &Caller{cluster: &a.Cluster, access: Admins}
	c.APIToken, c.secret = apiToken, by.Secret
	c.claims = Claims{ID: by.Session, Epoch: by.Epoch, Global: by.Global}
	_, err := c.read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		if c.User, err = tx.User(user); err != nil {
			return err
		}
		if by == (attendance.Sender{}) {
			secret, err := tx.Secret(SecretName)
			if err != nil {
				return err
			}
			c.claims = Claims{Epoch: c.User.SessionEpoch, Global: tx.Meta().SessionEpoch}
			c.secret = secret.ID
		}
		return c.checkAPIToken(tx)
	})
	switch {
	case errors.Is(err, store.ErrNotFound), errors.Is(err, errUnknownDevice):
		return nil, cluster.ErrBehind // users and tokens are never deleted
	case errors.Is(err, ErrNoSession):
		return nil, fmt.Errorf("%w: the API token is revoked", ErrNotAdmin)
	case err != nil:
		return nil, err
	case !c.User.Active || c.Kind() != Admin:
		return nil, ErrNotAdmin
	}
	return c, nil
}

// ErrNotAdmin is returned by Owner.
var ErrNotAdmin = errors.New("owner is no longer an administrator")

// Recheck runs f with the rights that a user has now. The error is ErrNoSession if the
// session has ended or the role has changed.
func (a *Authenticator) Recheck(ctx context.Context, c *Caller, f func(*Scope) error) error {
	_, err := a.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		who, err := holderOf(tx, c.token, attendance.MillisOf(a.Clock.Now()))
		if err != nil {
			return err
		}
		if who.User.Role != c.User.Role {
			return ErrNoSession
		}
		now := &Caller{identity: who, cluster: c.cluster, access: c.access, route: c.route}
		s, err := now.scope(tx)
		if err != nil {
			return err
		}
		return f(s)
	})
	return err
}
