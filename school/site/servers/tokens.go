// Package servers lets administrators add servers with join tokens, and reports the cluster's fault tolerance.
//
// Package join implements the protocol with the new server. The tokens are stored as hashes in one replicated item.
// The item is updated by compare-and-set, so each token can be used only once across all nodes.
package servers

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/join"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// TokenLife is how long a token works.
const TokenLife = 30 * time.Minute

// maxTokens is how many tokens are stored. Used and expired tokens are kept, so that they can be refused as such,
// rather than as unknown.
const maxTokens = 32

// AddedAction is the action of the audit event about a new server. The event's principal is the creator of the token.
const AddedAction = "cluster.add"

// token is the stored form of a join.Token.
type token struct {
	Hash    string            `json:"hash"`
	Creator uint64            `json:"creator"`
	Expires attendance.Millis `json:"expires"`
	Grant   grant             `json:"grant,omitzero"` // zero in a token of release 0.3.0, which is refused
	// These fields describe the server that has used the token.
	Claim string `json:"claim,omitempty"` // hash of join.Request.Claim, which lets the same server retry
	Name  string `json:"name,omitempty"`
	Addr  string `json:"addr,omitempty"`
}

// isOpen reports whether the token is unused and has not expired.
func (t token) isOpen(now attendance.Millis) bool { return t.Claim == "" && now < t.Expires }

// grant identifies the version of the account and sessions that a token depends on. It changes with the creator's
// account, such as its password or its role, and when all sessions of the creator or of the school end. Signing out of
// one browser leaves it unchanged.
type grant struct {
	Account attendance.Millis `json:"account"` // time of the account's last change
	Epoch   uint64            `json:"epoch"`   // rises when all of the creator's sessions are ended
	Global  uint64            `json:"global"`  // rises when all sessions of the school are ended
	Secret  uint64            `json:"secret"`  // id of the secret that signs sessions
}

func grantOf(tx *store.ReadTx, u attendance.User) (grant, error) {
	secret, err := tx.Secret(attendance.SignInSecret)
	if err != nil {
		return grant{}, err
	}
	return grant{Account: u.UpdatedAt, Epoch: u.SignInEpoch, Global: tx.Meta().SignInEpoch, Secret: secret.ID}, nil
}

// isGranted reports whether the creator's account and sessions are unchanged since the token was created. For example,
// a token from 07:00 stops working when its creator changes the password at 07:10, although it would expire at 07:30.
func (t token) isGranted(tx *store.ReadTx) (bool, error) {
	creator, err := tx.User(t.Creator)
	if err != nil || !creator.Active || creator.Role != attendance.Admin {
		return false, err
	}

	present, err := grantOf(tx, creator)
	return present == t.Grant, err
}

var stored = items.Plain[[]token]("server-tokens")

// Node is the part of a node that new servers talk to; *cluster.Node implements it and documents the methods.
type Node interface {
	NewToken() (join.Token, error)
	AcceptTokens(join.Ledger)
}

// Tokens creates tokens and records their use. Its methods may be called concurrently.
type Tokens struct {
	cluster access.Cluster
	node    Node
	system  *items.System
}

// NewTokens makes a node accept the tokens of its cluster.
func NewTokens(c access.Cluster, node Node) *Tokens {
	t := &Tokens{cluster: c, node: node, system: &items.System{Node: c.Node, Clock: c.Clock, Rand: c.Rand}}
	node.AcceptTokens(t)
	return t
}

func (t *Tokens) now() attendance.Millis { return attendance.MillisOf(t.cluster.Clock.Now()) }

// hash returns the stored form of a secret. It includes the id of the cluster's history, which a restore changes, so
// the tokens in a backup do not work in the restored cluster.
func (t *Tokens) hash(secret []byte) string {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(t.cluster.Node.Status().History()))
	return hex.EncodeToString(mac.Sum(nil))
}

// Create returns a new token and the time at which it expires. It fails with cluster.ErrNoKey, or with the error of
// storing the token.
func (t *Tokens) Create(ctx context.Context, c *access.Caller) (join.Token, attendance.Millis, error) {
	made, err := t.node.NewToken()
	if err != nil {
		return join.Token{}, 0, err
	}
	expires := t.now() + attendance.Millis(TokenLife.Milliseconds())
	next := token{Hash: t.hash(made.Secret[:]), Creator: c.User.ID, Expires: expires}
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) error {
		creator, err := unchecked.Tx(s).User(c.User.ID)
		if err != nil {
			return err
		}
		next.Grant, err = grantOf(unchecked.Tx(s), creator)
		return err
	})
	if err != nil {
		return join.Token{}, 0, err
	}

	err = stored.Update(ctx, items.For(c), func(all *[]token) error {
		*all = append((*all)[max(0, len(*all)+1-maxTokens):], next) // This drops the oldest tokens.
		return nil
	})
	if err != nil {
		return join.Token{}, 0, err
	}
	return made, expires, nil
}

// Cancel deletes the tokens that could still be used.
func (t *Tokens) Cancel(ctx context.Context, c *access.Caller) error {
	return stored.Update(ctx, items.For(c), func(all *[]token) error {
		*all = slices.DeleteFunc(*all, func(k token) bool { return k.isOpen(t.now()) })
		return nil
	})
}

// Open returns how many tokens could still be used.
func Open(state structure.Reader, now attendance.Millis) (n int, err error) {
	tx := unchecked.Tx(state)
	all, _, err := stored.Get(tx)
	if err != nil {
		return 0, err
	}

	for _, k := range all {
		granted, err := k.isGranted(tx)
		if err != nil {
			return 0, err
		}
		if granted && k.isOpen(now) {
			n++
		}
	}
	return n, nil
}

// find returns the token of a request, if the request may use it.
func (t *Tokens) find(all []token, r join.Request) (*token, error) {
	hash := t.hash(r.Secret[:])
	i := slices.IndexFunc(all, func(k token) bool { return hmac.Equal([]byte(k.Hash), []byte(hash)) })
	switch {
	case i < 0:
		return nil, join.ErrUnknown
	case all[i].Claim != "" && all[i].Claim != t.hash([]byte(r.Claim)):
		return nil, join.ErrUsed
	case t.now() >= all[i].Expires:
		return nil, join.ErrExpired
	}
	return &all[i], nil
}

// Check implements join.Ledger. It also refuses a token whose creator's account or sessions have changed.
func (t *Tokens) Check(ctx context.Context, r join.Request) error {
	return t.system.View(ctx, func(tx *store.ReadTx) error {
		all, _, err := stored.Get(tx)
		if err != nil {
			return err
		}
		found, err := t.find(all, r)
		if err != nil {
			return err
		}
		granted, err := found.isGranted(tx)
		if err == nil && !granted {
			return join.ErrUnknown
		}
		return err
	})
}

// Use implements join.Ledger. It marks the token as used, and returns the name of the new server. A retry by the same
// server returns the same name.
func (t *Tokens) Use(ctx context.Context, r join.Request) (name string, err error) {
	if err := t.Check(ctx, r); err != nil { // The new server can delay the call after the first check.
		return "", err
	}

	var used token
	err = stored.Update(ctx, t.system, func(all *[]token) error {
		found, err := t.find(*all, r)
		if err != nil {
			return err
		}
		if found.Claim == "" {
			found.Claim = t.hash([]byte(r.Claim))
			found.Name = chooseName(r, t.cluster.Node.Status().Nodes, promised(*all, r))
			found.Addr = r.PeerAddr
		}
		used = *found
		return nil
	})
	if err != nil {
		return "", err
	}
	return used.Name, t.audit(ctx, used)
}

// promised returns the names of other new servers, which may not be members yet.
func promised(all []token, r join.Request) (names []string) {
	for _, k := range all {
		if k.Name != "" && k.Addr != r.PeerAddr {
			names = append(names, k.Name)
		}
	}
	return names
}

// audit records who has added a server, once for each token.
func (t *Tokens) audit(ctx context.Context, used token) error {
	result, err := t.cluster.Submit(ctx, attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: used.Creator},
		Key:       "add-server-" + used.Hash[:32], Node: t.cluster.Node.Name(),
		Body: attendance.Audit{Action: AddedAction, Subject: used.Name, Note: used.Addr},
	})
	if err == nil {
		err = access.Refusal(result.Outcome)
	}
	if err != nil {
		return fmt.Errorf("cannot record the new server: %w", err)
	}
	return nil
}

// chooseName returns a valid and unused name for a new server. The exception is a server with the address of a member
// that is down: the same machine is back with an empty disk. It gets that member's name, and so replaces it.
func chooseName(r join.Request, members []cluster.NodeStatus, taken []string) string {
	for _, m := range members {
		if m.Address == r.PeerAddr && !m.Reachable {
			return m.Name
		}
		taken = append(taken, m.Name)
	}

	wanted := r.Name
	if !cluster.ValidName(wanted) {
		wanted = "server"
	}
	name := wanted
	for i := 2; slices.ContainsFunc(taken, func(s string) bool { return strings.EqualFold(s, name) }); i++ {
		suffix := fmt.Sprintf("-%d", i)
		name = wanted[:min(len(wanted), cluster.MaxName-len(suffix))] + suffix
	}
	return name
}
