package auth

import (
	"context"
	"crypto/sha256"
	"strings"
	"sync"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/store"
)

// identity is who a device token or a session belongs to.
type identity struct {
	User     attendance.User   // zero for a device
	Device   *attendance.Token // nil for a person; read only
	APIToken uint64            // id of the token that acts for User; 0 for a session
	Expires  attendance.Millis // end of the session
	// MustChangePassword is set while the user has a temporary password.
	MustChangePassword bool

	claims     Claims            // of the session
	secret     uint64            // id of the secret of sessions
	principals *store.Principals // version from which it was read
}

// maxIdentities bounds the identities in memory, which take about 300 bytes each.
const maxIdentities = 10_000

// identities has those who sent requests since the principals last changed, by the hash of their token. So
// most requests are authenticated without a read transaction.
type identities struct {
	mu     sync.Mutex
	of     *store.Principals
	byHash map[[sha256.Size]byte]identity
}

func (i *identities) find(of *store.Principals, hash [sha256.Size]byte) (who identity, ok bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.of == of {
		who, ok = i.byHash[hash]
	}
	return who, ok
}

func (i *identities) add(hash [sha256.Size]byte, who identity) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.of != who.principals || len(i.byHash) >= maxIdentities {
		i.of = who.principals
		i.byHash = make(map[[sha256.Size]byte]identity)
	}
	i.byHash[hash] = who
}

// identify returns who a valid device token or session belongs to.
func (a *Authenticator) identify(ctx context.Context, token string, now attendance.Millis) (identity, error) {
	hash := sha256.Sum256([]byte(token))
	who, ok := a.identities.find(a.Node.Principals(), hash)
	if ok && (who.Device != nil || now < who.Expires) {
		return who, nil
	}
	_, err := a.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
		who, err = holderOf(tx, token, now)
		return err
	})
	if err != nil {
		return identity{}, err
	}
	a.identities.add(hash, who)
	return who, nil
}

// holderOf returns who a device token, an API token or a session belongs to in a state.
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

// reaches reports whether the caller may act on everyone and a user exists, without reading the state. It is
// false if a principal has changed since the caller was identified: then only the state has the answer.
func (c *Caller) reaches(user uint64) bool {
	if c.access.Reach[c.Kind()] != All || (c.Device != nil && len(c.Device.Groups) > 0) {
		return false
	}
	now := c.cluster.Node.Principals()
	return now != nil && now == c.principals && user < now.NextUser
}
