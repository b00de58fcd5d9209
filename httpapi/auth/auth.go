package auth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

// This file signs users in with a password. It reads the account from this node's state, limits wrong guesses, and
// compares the password with the stored hash. "Outside" refers to the listener that receives requests from the internet
// through a tunnel.

// Config contains the dependencies and settings of an [Authenticator].
type Config struct {
	access.Cluster
	Peers Peers
	Log   *slog.Logger
	// SignedIn receives the result of each attempt to sign in: ok, failed, limited or
	// overloaded.
	SignedIn func(result string)
	// Hashers is the number of passwords that are hashed at a time.
	Hashers int
	Cost    password.Cost
	// Keys derive from the cluster key, and protect failover tokens. The first key encrypts, and any key decrypts.
	Keys [][]byte
}

// Authenticator recognises callers and signs users in. Its methods may be called
// concurrently.
type Authenticator struct {
	Config
	hashers  hashers
	failures *failures
	// outside counts the failures at the outside listener separately, so that a flood there evicts no other count.
	outside  *failures
	rates    *rateLimiter[attendance.Principal] // writes, by caller
	pairings *rateLimiter[string]               // attempts to pair a device, by network; "" for all together
	rescues  *rateLimiter[attendance.SignInID]  // extra requests to sign out or change a password; see Route.Rescue
	guesses  *rateLimiter[visitor]              // wrong codes in guardians' sign-in links
	tries    *rateLimiter[linkUse]              // attempts to open a guardian's link with phone digits
	tickets  *tickets                           // single-use credentials for WebSocket connections
	callers  access.Callers
	noUser   string // dummy hash, so that an unknown login takes as long as a wrong password

	keyRequests  *rateLimiter[visitor]  // guardians' requests for a sign-in code by message
	signInQueue  *access.SignInQueue    // replicates sign-ins and sign-outs in the background
	queueUses    *rateLimiter[queueUse] // commands that each user adds to signInQueue
	failoverKeys []failoverKey
}

// New starts an Authenticator. End it with Close.
func New(c Config) (*Authenticator, error) {
	noUser, err := c.Cost.Hash(c.Rand, "no user has this password")
	if err != nil {
		return nil, err
	}
	failoverKeys, err := newFailoverKeys(c.Keys)
	if err != nil {
		return nil, fmt.Errorf("cannot derive the failover keys: %w", err)
	}

	a := &Authenticator{
		Config: c, callers: access.Callers{Cluster: c.Cluster}, hashers: newHashers(c.Hashers, c.Clock),
		rates: newRateLimiter[attendance.Principal](), pairings: newRateLimiter[string](),
		tickets: &tickets{byName: make(map[string]ticket)}, noUser: noUser, failoverKeys: failoverKeys,
		failures: newFailures(), outside: newFailures(), rescues: newRateLimiter[attendance.SignInID](),
		guesses: newRateLimiter[visitor](), tries: newRateLimiter[linkUse](), keyRequests: newRateLimiter[visitor](),
		signInQueue: access.StartSignInQueue(c.Cluster, c.Log), queueUses: newRateLimiter[queueUse](),
	}
	c.Peers.Answer(questionTicket, a.answerTicket)
	return a, nil
}

// Close stops replicating sign-ins and sign-outs in the background. It may be called again.
func (a *Authenticator) Close() { a.signInQueue.Close() }

// MaxLogin bounds the length of a login at sign-in. It exceeds the maximum length of an identifier, so that a login
// that is too long fails like any other wrong login.
const MaxLogin = 512

// ErrWrongPassword is the problem of a failed sign-in. It does not reveal what is wrong.
var ErrWrongPassword = problem.New(problem.CodeUnauthenticated, "The login or the password is wrong.")

// account contains the state that is needed to check one sign-in request with one password.
type account struct {
	user      attendance.User   // zero for an unknown login
	hash      string            // the stored password hash; "" if no password may match
	temporary bool              // the stored password is temporary, and has to be changed
	guessable bool              // the submitted password is easy to guess
	refused   bool              // the submitted password counts as wrong, because it is guessable
	exposed   bool              // the request may come from the internet
	secret    attendance.Secret // signs sign-in tokens
	global    uint64            // epoch of all sign-ins; it rises when all users are signed out
}

// readAccount returns the account of the user that find returns. text is the submitted password. If find returns
// store.ErrNotFound, readAccount returns that error with an account that has no user.
func (a *Authenticator) readAccount(
	ctx context.Context, r *web.Request, text string, how cluster.Read,
	find func(*store.ReadTx) (attendance.User, error),
) (acc account, err error) {
	_, err = a.Node.Read(ctx, how, func(tx *store.ReadTx) (err error) {
		if acc.secret, err = access.SignInSecret(tx); err != nil {
			return err
		}
		acc.global = tx.Meta().SignInEpoch
		if acc.exposed, err = home.MayBeStranger(tx, a.Hosting, r.IsOutside); err != nil {
			return err
		}
		if acc.user, err = find(tx); err != nil {
			return err
		}
		return acc.readPassword(tx, text)
	})
	return acc, err
}

// readPassword sets the fields about the stored password and the submitted password, text. If text is refused as
// guessable, the hash stays empty, so the attempt fails and is counted like a wrong password.
func (acc *account) readPassword(tx *store.ReadTx, text string) error {
	own, err := people.OwnNames(tx, acc.user)
	if err != nil {
		return err
	}

	acc.guessable = own.Guess(text)
	acc.refused = acc.exposed && acc.guessable
	acc.temporary = tx.HasTemporaryPassword(acc.user.ID)
	if acc.user.Active && !acc.refused {
		acc.hash = tx.PasswordHash(acc.user.ID)
	}
	return nil
}

// attemptBy returns the attempt that a request on the account counts as. earlier is the browser's last sign-in, or
// zero. A browser that has signed in to the account is the account's own, until all sign-ins of the user are ended, for
// example by a new password.
func (acc account) attemptBy(r *web.Request, earlier access.Claims) attempt {
	at := attempt{source: source{outside: r.IsOutside, exposed: acc.exposed}, user: acc.user.ID}
	wasOwn := earlier.User != 0 && earlier.User == at.user
	if wasOwn && earlier.Epoch >= acc.user.SignInEpoch {
		at.owner, at.browser = at.user, earlier.ID
		return at
	}

	at.network, at.known = networkOf(r.Address()), earlier.User != 0
	if at.exposed {
		at.epoch, at.wasOwn = acc.user.SignInEpoch, wasOwn
	}
	return at
}

// SignIn checks a password and starts a sign-in, which it also stores in the browser. login is an email address or
// another identifier of the user. An unknown login gets the same response as a wrong password, and takes as long.
func (a *Authenticator) SignIn(r *web.Request, login, password string) (SignIn, error) {
	return a.SignInOnly(r, 0, login, password)
}

// SignInOnly is like SignIn, but treats the password of every other user as wrong. A user of 0 admits all users.
func (a *Authenticator) SignInOnly(r *web.Request, user uint64, login, password string) (SignIn, error) {
	name := attendance.ParseLogin(login)
	find := func(tx *store.ReadTx) (attendance.User, error) { return tx.Holder(name) }
	acc, err := a.verify(r, password, func() (account, attempt, error) {
		acc, err := a.readAccount(r.Context(), r, password, cluster.Read{}, find)
		known := err == nil
		if !known && !errors.Is(err, store.ErrNotFound) {
			return acc, attempt{}, err
		}

		isOther := user != 0 && acc.user.ID != user
		// A user who may not sign in here fails exactly like a wrong password, because no password matches an empty
		// hash.
		if isOther || !admitsUser(r, acc.user, acc.temporary) {
			acc.hash = ""
		}

		r.SignInAs = journalName(login, known)
		at := acc.attemptBy(r, earlierSignIn(r, acc.secret))
		if !known {
			at.login = attendance.Fold(name.Value)
		}
		return acc, at, nil
	})
	if err != nil {
		return SignIn{}, err
	}
	return a.startSignIn(r, acc)
}

// accountReader reads an account from this node's state. It also returns the attempt that the request counts as.
type accountReader func() (account, attempt, error)

// verify returns the account if text is its password. It reports the result to Config.SignedIn.
func (a *Authenticator) verify(r *web.Request, text string, read accountReader) (account, error) {
	acc, err := a.compareLatest(r.Context(), text, read)
	switch {
	case errors.Is(err, ErrWrongPassword):
		a.SignedIn("failed")
		a.Log.Info("sign-in failed", "request", r.ID, "from", r.Address())
	case problem.IsCode(err, problem.CodeOverloaded):
		a.SignedIn("overloaded")
	case err == nil:
		a.SignedIn("ok")
	}
	return acc, err
}

// compareLatest compares text with the password of an account. After a failure, the node catches up with the leader and
// tries again if the hash has changed, because the account or its password may be new. The first failure is counted
// during that wait, so that parallel guesses stay limited.
func (a *Authenticator) compareLatest(ctx context.Context, text string, read accountReader) (account, error) {
	acc, at, err := read()
	if err != nil {
		return acc, err
	}
	counted, err := a.compare(ctx, at, acc.hash, text)
	if !errors.Is(err, ErrWrongPassword) {
		return acc, err
	}

	if err := a.Node.CatchUp(ctx); err != nil { // signing in needs no quorum
		a.Log.Debug("cannot catch up before refusing a password", "error", err)
	}
	latest, at, err := read()
	if err != nil {
		return acc, err
	}
	if latest.hash == acc.hash {
		return acc, ErrWrongPassword
	}
	a.failuresOf(at).forgive(counted)
	_, err = a.compare(ctx, at, latest.hash, text)
	return latest, err
}

// compare compares a password with a hash, within the limits of the attempt. No password matches an empty hash. With
// ErrWrongPassword it returns the buckets that count the failure.
func (a *Authenticator) compare(ctx context.Context, at attempt, hash, text string) (counted []bucket, err error) {
	if err := a.checkFailures(at); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*a.Budget)
	defer cancel()
	err = a.hashers.do(ctx, at, func() error {
		if err := a.checkFailures(at); err != nil { // other attempts may have failed meanwhile
			return err
		}
		right, err := password.Verify(cmp.Or(hash, a.noUser), text)
		if err != nil {
			return fmt.Errorf("user %d: %w", at.user, err)
		}
		if hash == "" || !right {
			counted = a.failuresOf(at).add(a.Clock.Now(), at)
			return ErrWrongPassword
		}
		return nil
	})
	return counted, err
}

// failuresOf returns the failure counts of the listener at which an attempt has arrived.
func (a *Authenticator) failuresOf(at attempt) *failures {
	if at.outside {
		return a.outside
	}
	return a.failures
}

// checkFailures refuses an attempt after too many failed ones.
func (a *Authenticator) checkFailures(at attempt) error {
	wait := a.failuresOf(at).wait(a.Clock.Now(), at)
	if wait == 0 {
		return nil
	}
	a.SignedIn("limited")
	return tooManyAttempts(wait)
}

// maxJournalName bounds what the journal keeps of a login.
const maxJournalName = 64

// journalName returns the login of a sign-in attempt for the journal, the node's log of refused requests. People type
// their password into the wrong field, so a text is kept only if it has an @ or belongs to a user.
func journalName(login string, known bool) string {
	if !known && !strings.Contains(login, "@") {
		return "(not shown)"
	}
	return input.Shorten(attendance.Fold(strings.ToValidUTF8(login, "?")), maxJournalName)
}
