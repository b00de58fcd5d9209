package link

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// A key is a one-time link for a guardian who has no printed slip. Package notices sends it to the guardian's phone,
// and stores it as a notice, the record of a message. Using the key signs the device in for every pupil whose guardians
// have that phone number. The code is the secret part of the key's URL. A pupil's link is the permanent secret that the
// slip shows, and a token is the credential that a device keeps in a cookie.

// MaxChildren is the maximum number of children that one key gives access to. Each child needs a cookie, and proxies
// refuse long headers.
const MaxChildren = 12

// These errors are returned for a genuine key that can no longer be used. An invalid code gets access.ErrNoLink.
var (
	ErrKeyUsed    = problem.NotFound("This link has been used.")
	ErrKeyExpired = problem.NotFound("This link has expired.")
)

// CheckKey returns nil if code belongs to a key that is unused and has not expired. It changes nothing.
func CheckKey(ctx context.Context, n *access.Cluster, code string) error {
	return n.View(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		key, err := readKey(tx, code, attendance.MillisOf(n.Clock.Now()))
		if err != nil {
			return err
		}
		if key.State == attendance.NoticeUsed {
			return ErrKeyUsed
		}
		return nil
	})
}

// readKey verifies a code, and returns the notice that stores its key. The key has not expired, but may have been used.
func readKey(tx *store.ReadTx, code string, now attendance.Millis) (none store.Notice, err error) {
	digits, _, _ := strings.Cut(code, "-")
	id, err := strconv.ParseUint(digits, 10, 63)
	if err != nil {
		return none, access.ErrNoLink
	}
	key, err := tx.Notice(id)
	if errors.Is(err, store.ErrNotFound) {
		return none, access.ErrNoLink
	}
	if err != nil {
		return none, err
	}

	want, err := notices.KeyCode(tx, key)
	if err != nil {
		return none, err
	}
	if key.Topic != attendance.KeyTopic || !hmac.Equal([]byte(code), []byte(want)) {
		return none, access.ErrNoLink
	}

	if now < key.Expires && settings.GuardianKeys.IsOn(tx) {
		return key, nil
	}
	if key.State == attendance.NoticeUsed {
		return none, ErrKeyUsed
	}
	return none, ErrKeyExpired
}

// UseKey marks a key as used, and returns a token for each pupil whose guardians currently have the key's phone number.
// It needs a quorum. It issues a link for a pupil who has none. It ignores that a link is locked after wrong guesses at
// the phone number, because receiving the key proves more than knowing the number's last digits.
//
// press is the idempotency key of the form. If the guardian taps the button twice, the browser discards the first
// response, so a second call with the same press returns the tokens again.
func UseKey(ctx context.Context, n *access.Cluster, code, press string) (tokens map[uint64]string, err error) {
	sum := sha256.Sum256([]byte(press))
	use := keyUse{cluster: n, code: code, prefix: fmt.Sprintf("%x-", sum[:12])}
	// Each round submits one command: first the missing links, and then the use of the key.
	for tokens == nil {
		var next attendance.Command
		if err := n.View(ctx, access.Strong, func(tx *store.ReadTx) (err error) {
			tokens, next, err = use.read(tx)
			return err
		}); err != nil {
			return nil, err
		}
		if tokens == nil {
			if err := use.submit(ctx, next); err != nil {
				return nil, err
			}
		}
	}
	return tokens, nil
}

// keyUse is one attempt to redeem a one-time key.
type keyUse struct {
	cluster *access.Cluster
	code    string
	prefix  string // a hash of press, with which the idempotency key of the spending command begins
}

// read returns either the tokens, or the next command that must be submitted before they can be returned. Missing links
// are issued before the key is marked as used, so that the key stays usable after a failure.
func (u keyUse) read(tx *store.ReadTx) (tokens map[uint64]string, next attendance.Command, err error) {
	key, err := readKey(tx, u.code, attendance.MillisOf(u.cluster.Clock.Now()))
	if err != nil {
		return nil, next, err
	}
	if err := u.checkUnspent(tx, key); err != nil {
		return nil, next, err
	}
	byNumber, err := notices.PupilsByNumber(tx)
	if err != nil {
		return nil, next, err
	}
	pupils := byNumber[key.Phone]
	if len(pupils) == 0 {
		return nil, next, access.ErrNoLink
	}
	secret, err := access.SignInSecret(tx)
	if err != nil {
		return nil, next, err
	}

	tokens = make(map[uint64]string)
	for _, pupil := range pupils[:min(len(pupils), MaxChildren)] {
		link, _, err := tx.Link(pupil)
		if errors.Is(err, store.ErrNotFound) {
			next, err = u.issue(pupil)
			return nil, next, err
		}
		if err != nil {
			return nil, next, err
		}
		tokens[pupil] = access.GuardianToken(secret, pupil, link.SignIn(key.Phone))
	}
	if key.State == attendance.NoticeUsed {
		return tokens, next, nil
	}
	key.State = attendance.NoticeUsed
	return nil, attendance.SystemCommand(u.cluster.Node.Name(), fmt.Sprint(u.prefix, key.Seq), key.Put()), nil
}

// checkUnspent returns ErrKeyUsed if the key was used by a request with another idempotency key.
func (u keyUse) checkUnspent(tx *store.ReadTx, key store.Notice) error {
	if key.State != attendance.NoticeUsed {
		return nil
	}
	spent, err := tx.Event(key.Seq)
	if err != nil {
		return err
	}
	if !strings.HasPrefix(spent.Key, u.prefix) {
		return ErrKeyUsed
	}
	return nil
}

// issue returns the command that creates the link of a pupil.
func (u keyUse) issue(pupil uint64) (none attendance.Command, err error) {
	secret, err := attendance.NewLinkSecret(u.cluster.Rand)
	if err != nil {
		return none, err
	}
	key, err := access.NewKey(u.cluster.Rand)
	if err != nil {
		return none, err
	}
	link := attendance.Link{UserID: pupil, Change: attendance.LinkIssued, Secret: secret}
	return attendance.SystemCommand(u.cluster.Node.Name(), key, attendance.PutFact{Content: link}), nil
}

// submit submits a command and waits for the result. A conflict with a concurrent change is not an error, because the
// next read sees that change.
func (u keyUse) submit(ctx context.Context, command attendance.Command) error {
	result, err := u.cluster.Submit(ctx, command)
	if err != nil {
		return access.Uncertain(err)
	}
	if result.Outcome.Status != attendance.DoneStatus && result.Outcome.Reason != attendance.FactChanged {
		return access.ErrNoLink
	}
	return nil
}
