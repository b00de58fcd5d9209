package people

import (
	"context"
	"errors"
	"io"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A link is the secret URL at which a pupil's guardians view the pupil's attendance. A pupil has at most one.

// HasLink reports whether a link for the guardians of a pupil was issued.
func HasLink(tx *store.ReadTx, pupil uint64) (bool, error) {
	link, _, err := tx.Link(pupil)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return link.IsIssued(), err
}

// IssueLinks creates a guardians' link for each of the given users who is an active pupil without a link. The caller
// must be allowed to change their guardians. After an error, a repeated call creates the rest.
func IssueLinks(ctx context.Context, c *access.Caller, random io.Reader, users []uint64) error {
	var lacking []uint64
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		pupils, err := PickPupils(s, users)
		if err != nil {
			return err
		}
		for _, u := range pupils.Users {
			if err := s.NeedToChangeGuardians(u.ID); err != nil {
				return err
			}
		}
		lacking, err = WithoutLink(s, Coming{People: pupils.Users})
		return err
	})
	if err != nil {
		return err
	}

	return changeEach(ctx, c, lacking, func(pupil uint64) error {
		secret, err := attendance.NewLinkSecret(random)
		if err != nil {
			return err
		}
		link := attendance.Link{UserID: pupil, Change: attendance.LinkIssued, Secret: secret}
		result, err := c.Step(ctx, attendance.PutFact{Content: link})
		if err != nil && result.Outcome.Reason != attendance.FactChanged { // Another request may have come first.
			return err
		}
		return nil
	})
}

// WithoutLink returns the ids of the pupils in some groups who have no link.
func WithoutLink(tx structure.Reader, groups ...Coming) (ids []uint64, err error) {
	for _, g := range groups {
		for _, u := range g.Pupils() {
			has, err := HasLink(unchecked.Tx(tx), u.ID)
			if err != nil {
				return nil, err
			}
			if !has {
				ids = append(ids, u.ID)
			}
		}
	}
	return ids, nil
}
