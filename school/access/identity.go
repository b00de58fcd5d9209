package access

import (
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access/namesakes"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/store"
)

// identity describes who has sent a request: a user with a sign-in, an administrator's API token, a device such as a
// card reader, or a pupil's guardian. This file finds the identity for the token of a request, and caches it.
type identity struct {
	User     attendance.User   // zero for a device
	Device   *attendance.Token // nil for a person; read only
	Child    uint64            // id of a guardian's child, and otherwise 0; User is zero for a guardian
	APIToken uint64            // id of the token that acts for User; 0 for a sign-in
	Expires  attendance.Millis // end of the sign-in
	// HasTemporaryPassword is set while the user has a password that another user has set.
	HasTemporaryPassword bool

	leaves     attendance.Millis // end of the user's last day; 0 for none
	claims     Claims            // contents of the sign-in's token
	secret     uint64            // id of the secret that signs the tokens of sign-ins
	principals *store.Principals // version of the users and tokens from which it was read
}

// Ends returns when the caller's access ends by itself: with the sign-in, or with the user's last day.
func (who identity) Ends() attendance.Millis {
	if who.leaves == 0 {
		return who.Expires
	}
	return min(who.Expires, who.leaves)
}

// endOfLastDay returns the midnight after the last day of a user, or 0 for a user who stays.
func endOfLastDay(tx *store.ReadTx, u attendance.User) attendance.Millis {
	if u.LastDay == 0 {
		return 0
	}
	return tx.Params().Zone.Start(u.LastDay + 1)
}

// maxIdentities bounds the identities in memory, which take about 300 bytes each.
const maxIdentities = 10_000

// identities caches the callers of recent requests by the hash of their token, so that most requests are authenticated
// without a read transaction. The cache is valid for one version of the principals (users, tokens, secrets and ended
// sign-ins), and is emptied when that version changes.
type identities struct {
	mu     sync.Mutex
	of     *store.Principals // the version for which byHash is valid
	byHash map[[sha256.Size]byte]identity
}

// find returns the cached identity for a token's hash, provided that the cache has the version of.
func (i *identities) find(of *store.Principals, hash [sha256.Size]byte) (who identity, ok bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.of == of {
		who, ok = i.byHash[hash]
	}
	return who, ok
}

// add caches an identity. It first empties a cache that is full or has another version.
func (i *identities) add(hash [sha256.Size]byte, who identity) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.of != who.principals || len(i.byHash) >= maxIdentities {
		i.of = who.principals
		i.byHash = make(map[[sha256.Size]byte]identity)
	}
	i.byHash[hash] = who
}

// Callers authenticates callers by their tokens. Its methods may be called concurrently.
type Callers struct {
	Cluster
	identities identities
	namesakes  namesakes.Index
}

// Purpose describes the request for which a caller is authenticated.
type Purpose struct {
	Name    string // for errors
	Request string // id of the request, for logs
	Access  Access
	// ReadOnly marks a request that changes nothing. It waits for earlier writes before the caller is identified.
	ReadOnly bool
	// CheckIn marks a request that takes check-ins. Its reads never wait for earlier writes.
	CheckIn bool
	// IsOutside marks a request that has come from the internet, through a tunnel.
	IsOutside bool
}

// ByToken returns the caller who holds a sign-in, a device token or an API token, or ErrNoSignIn. It reads this node's
// state, and catches up once before it refuses a token. [Access.Check] then admits the caller.
func (all *Callers) ByToken(ctx context.Context, token string, p Purpose, now attendance.Millis) (*Caller, error) {
	c := &Caller{
		token: token, cluster: &all.Cluster, access: p.Access, route: p.Name, request: p.Request, checksIn: p.CheckIn,
		isOutside: p.IsOutside, namesakes: &all.namesakes,
	}
	if p.ReadOnly {
		c.awaitOwnWrites(ctx) // the response also shows who the caller is, and that may have changed
	}

	var err error
	c.identity, err = all.identify(ctx, token, now)
	if errors.Is(err, ErrNoSignIn) || errors.Is(err, cluster.ErrBehind) {
		behind := c.CatchUp(ctx)
		c.identity, err = all.identify(ctx, token, now)
		if behind != nil && errors.Is(err, errUnknownDevice) && p.Access.admitsPaired() {
			// A kiosk or a screen discards a token that is refused, and an administrator must then pair it again. This
			// node may merely be behind, so it reports that instead.
			return nil, behind
		}
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Token returns the secret that the caller has presented.
func (c *Caller) Token() string { return c.token }

// MustChangePassword reports whether the password of the caller's sign-in is temporary or guessable.
func (c *Caller) MustChangePassword() bool {
	return c.HasTemporaryPassword || FlagsOf(c.claims.ID).IsGuessable
}

// ThroughTunnel reports whether the request has come from the internet, rather than from the school's network.
func (c *Caller) ThroughTunnel() bool { return c.isOutside }

// Principals returns the version of the authentication data by which the caller was identified.
func (c *Caller) Principals() *store.Principals { return c.principals }

// Hosting describes the provider that hosts the school. It is zero if the school has its own servers.
func (c *Caller) Hosting() hosting.Hosting { return c.cluster.Hosting }

// RequestID returns the id of the caller's request, for logs. It is empty for a job or an attendance machine.
func (c *Caller) RequestID() string { return c.request }

// identify returns who a valid device token or sign-in belongs to.
func (all *Callers) identify(ctx context.Context, token string, now attendance.Millis) (identity, error) {
	hash := sha256.Sum256([]byte(token))
	who, ok := all.identities.find(all.Node.Principals(), hash)
	// A device token never expires.
	if ok && (who.Device != nil || now < who.Ends()) {
		return who, nil
	}

	var stored identity
	_, err := all.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		stored, err = holderOf(tx, token, now)
		return err
	})
	if err != nil {
		return identity{}, err
	}
	all.identities.add(hash, stored)
	return stored, nil
}

// holderOf returns who a device token, an API token or a sign-in belongs to in a state.
func holderOf(tx *store.ReadTx, token string, now attendance.Millis) (identity, error) {
	if !strings.HasPrefix(token, devicePrefix) {
		return userOf(tx, token, now)
	}
	who, err := deviceOf(tx, sha256.Sum256([]byte(token)))
	if err != nil || who.Device.Scope != attendance.APIScope {
		return who, err
	}
	return ownerOf(tx, *who.Device)
}

// reaches reports whether the caller may act on everyone, and the user exists. It is a shortcut that reads no state. It
// returns false if users or tokens have changed since the caller was identified, because the answer then needs a read.
func (c *Caller) reaches(user uint64) bool {
	var groups []uint64
	if c.Device != nil {
		groups = c.Device.Groups
	}
	// Duties would need a read, so only the permissions that hold without a duty count.
	var noDuties Duties
	if !c.capacities(c.User, groups, noDuties).grant(ordinary, attendance.Always(), noDuties).always.hasAny(everyone) {
		return false
	}

	now := c.cluster.Node.Principals()
	return now != nil && now == c.principals && user < now.NextUser // Ids are consecutive, and users are never deleted.
}

// Recheck runs f with the user's current permissions. The error is ErrNoSignIn if the sign-in has ended or the role has
// changed.
func (c *Caller) Recheck(ctx context.Context, f func(*Scope) error) error {
	_, err := c.cluster.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		who, err := holderOf(tx, c.token, attendance.MillisOf(c.cluster.Clock.Now()))
		if err != nil {
			return err
		}
		if who.User.Role != c.User.Role {
			return ErrNoSignIn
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
