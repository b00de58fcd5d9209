package link

import (
	"context"
	"errors"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A link is the secret URL at which guardians see a pupil's attendance. To open it on a new device, a guardian enters
// the last digits of a guardian's phone number. This file lets staff view a link, replace a leaked link, and unlock a
// link after too many wrong digits or after its slip has expired.

var errNoPupil = problem.NotFound("Only an active pupil has a link for guardians.")

// Slip contains a pupil and the pupil's link, as a teacher sees them. The teacher prints the link on a paper slip for
// the guardians.
type Slip struct {
	Pupil    attendance.User
	Link     attendance.Link // zero until one is issued
	Locked   bool            // wrong attempts have locked the link, at school or from the internet
	HasPhone bool            // a guardian has a number, without which no device can open the link

	LastDay   attendance.Day // on which the slip admits new devices
	IsExpired bool           // the link is issued, and LastDay has passed
}

// ReadSlip returns the slip of an active pupil, or a problem unless the caller may change the guardians.
func ReadSlip(s *access.Scope, pupil uint64) (Slip, error) {
	if err := s.NeedToChangeGuardians(pupil); err != nil {
		return Slip{}, err
	}
	u, err := unchecked.Tx(s).User(pupil)
	if err != nil {
		return Slip{}, err
	}
	if !u.Active || u.Role != attendance.Student {
		return Slip{}, errNoPupil
	}
	return slipOf(s, u)
}

// RecordShown writes to the audit trail that the caller is shown some slips of a group. Call it before their links
// leave the node.
func RecordShown(ctx context.Context, c *access.Caller, group uint64, slips ...Slip) error {
	secrets := make(map[uint64]string)
	for _, slip := range slips {
		if slip.Link.IsIssued() {
			secrets[slip.Pupil.ID] = slip.Link.Secret
		}
	}
	return people.RecordShown(ctx, c, attendance.GuardianLinks, group, secrets)
}

func slipOf(s *access.Scope, pupil attendance.User) (Slip, error) {
	link, _, err := unchecked.Tx(s).Link(pupil.ID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return Slip{}, err
	}
	phones, err := phonesOf(unchecked.Tx(s), pupil.ID)
	if err != nil {
		return Slip{}, err
	}
	expiry, err := unchecked.Tx(s).SlipExpiry(link, s.Today())
	if err != nil {
		return Slip{}, err
	}
	return Slip{
		Pupil: pupil, Link: link, Locked: link.IsLockedAnywhere(s.Today()), HasPhone: len(phones) > 0,
		LastDay: expiry - 1, IsExpired: link.IsIssued() && s.Today() >= expiry,
	}, nil
}

// phonesOf returns the numbers of a pupil's guardians.
func phonesOf(tx *store.ReadTx, pupil uint64) (phones []attendance.PhoneNumber, err error) {
	all, err := tx.GuardiansOf(pupil)
	if err != nil {
		return nil, err
	}
	for _, g := range all {
		if g.Phone != "" {
			phones = append(phones, g.Phone)
		}
	}
	return phones, nil
}

// Replace revokes a pupil's link, which signs out all its devices, and creates a new link. A retry with the same
// idempotency key has no further effect.
func Replace(ctx context.Context, c *access.Caller, random io.Reader, key string, pupil uint64) error {
	secret, err := attendance.NewLinkSecret(random)
	if err != nil {
		return err
	}
	return change(ctx, c, key, attendance.Link{UserID: pupil, Change: attendance.LinkReplaced, Secret: secret})
}

// Unlock resets the count of wrong attempts on a pupil's link. The slip then admits new devices for at least
// [attendance.UnlockedDays].
func Unlock(ctx context.Context, c *access.Caller, key string, pupil uint64) error {
	return change(ctx, c, key, attendance.Link{UserID: pupil, Change: attendance.LinkUnlocked})
}

// UnlockExpired unlocks the links of the pupils whom [Expired] returns. After an error, a repeated call unlocks the
// rest.
func UnlockExpired(ctx context.Context, c *access.Caller, pupils []uint64) error {
	var expired []uint64
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		expired, err = Expired(s, pupils)
		return err
	}); err != nil {
		return err
	}

	_, err := access.Batch(ctx, c, access.PeopleAtOnce, expired, func(pupil uint64) error {
		unlocked := attendance.Link{UserID: pupil, Change: attendance.LinkUnlocked}
		_, err := c.Step(ctx, attendance.PutFact{Content: unlocked})
		return err
	})
	return err
}

// Expired returns those of some active pupils whose slips have expired. It omits locked links, because unlocking gives
// a guesser new tries: a teacher must unlock each of those separately. Its problems are those of [ReadSlip].
func Expired(s *access.Scope, pupils []uint64) (expired []uint64, _ error) {
	for _, pupil := range pupils {
		slip, err := ReadSlip(s, pupil)
		if err != nil {
			return nil, err
		}
		if slip.IsExpired && !slip.Locked {
			expired = append(expired, pupil)
		}
	}
	return expired, nil
}

// change stores a change of a pupil's link, if the caller may read the pupil's slip.
func change(ctx context.Context, c *access.Caller, key string, link attendance.Link) error {
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		_, err := ReadSlip(s, link.UserID)
		return err
	}); err != nil {
		return problem.NotDone(key, err)
	}
	_, err := c.Change(ctx, key, attendance.PutFact{Content: link})
	return err
}
