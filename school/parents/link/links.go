package link

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/store"
)

var errNoPupil = problem.NotFound("Only an active pupil has a link for guardians.")

// Slip is a pupil with the link, as the teacher sees them.
type Slip struct {
	Pupil    attendance.User
	Link     attendance.Link // zero until one is issued
	Locked   bool
	HasPhone bool // a guardian has a number, without which no device can open the link
}

// IsIssued reports whether the pupil has a link.
func (s Slip) IsIssued() bool { return s.Link.Secret != "" }

// ReadSlip returns the slip of an active pupil, or a problem unless the caller may change the guardians.
func ReadSlip(s *access.Scope, pupil uint64) (Slip, error) {
	if err := s.NeedToChangeGuardians(pupil); err != nil {
		return Slip{}, err
	}
	u, err := s.User(pupil)
	if err != nil {
		return Slip{}, err
	}
	if !u.Active || u.Role != attendance.Student {
		return Slip{}, errNoPupil
	}
	return slipOf(s, u)
}

// ReadSlips returns the slips of a group's active pupils by name, or the problem of [access.Scope.NeedLinks].
func ReadSlips(s *access.Scope, group uint64) (slips []Slip, err error) {
	if err := s.NeedLinks(group); err != nil {
		return nil, err
	}
	_, errGroup := s.Group(group)
	members, err := people.ActiveMembers(s.ReadTx, group)
	if err := cmp.Or(errGroup, err); err != nil {
		return nil, err
	}
	for _, u := range members {
		if u.Role != attendance.Student {
			continue
		}
		slip, err := slipOf(s, u)
		if err != nil {
			return nil, err
		}
		slips = append(slips, slip)
	}
	return slips, nil
}

func slipOf(s *access.Scope, pupil attendance.User) (Slip, error) {
	link, _, err := s.Link(pupil.ID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return Slip{}, err
	}
	phones, err := phonesOf(s.ReadTx, pupil.ID)
	return Slip{Pupil: pupil, Link: link, Locked: link.IsLocked(s.Today()), HasPhone: len(phones) > 0}, err
}

// phonesOf returns the numbers of a pupil's guardians.
func phonesOf(tx *store.ReadTx, pupil uint64) (phones []attendance.PhoneNumber, err error) {
	all, err := tx.GuardiansOf(pupil)
	for _, g := range all {
		if g.Phone != "" {
			phones = append(phones, g.Phone)
		}
	}
	return phones, err
}

// Issue creates a link for each active pupil of a group who has none. After an error, some may have theirs; a repeated
// call serves the others.
func Issue(ctx context.Context, c *access.Caller, random io.Reader, group uint64) error {
	var slips []Slip
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		slips, err = ReadSlips(s, group)
		return err
	}); err != nil {
		return err
	}

	for _, slip := range slices.DeleteFunc(slips, Slip.IsIssued) {
		secret, err := attendance.NewLinkSecret(random)
		if err != nil {
			return err
		}
		link := attendance.Link{UserID: slip.Pupil.ID, Change: attendance.LinkIssued, Secret: secret}
		result, err := c.Step(ctx, attendance.PutFact{Content: link})
		if err != nil && result.Outcome.Reason != attendance.FactChanged { // another request may have come first
			return err
		}
	}
	return nil
}

// Replace ends the link of a pupil with all its devices, and creates a new one. Under the same key it does so once.
func Replace(ctx context.Context, c *access.Caller, random io.Reader, key string, pupil uint64) error {
	secret, err := attendance.NewLinkSecret(random)
	if err != nil {
		return err
	}
	return change(ctx, c, key, attendance.Link{UserID: pupil, Change: attendance.LinkReplaced, Secret: secret})
}

// Unlock resets the tries of a pupil's link.
func Unlock(ctx context.Context, c *access.Caller, key string, pupil uint64) error {
	return change(ctx, c, key, attendance.Link{UserID: pupil, Change: attendance.LinkUnlocked})
}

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
