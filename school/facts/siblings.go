package facts

import (
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// SharedNumber is another guardian entry with the same phone number, usually a sibling's. A guardian's number gives
// access to the page of every pupil for whom it is stored. So when a parent gets a new number, the old number must be
// replaced in every entry.
type SharedNumber struct {
	ID        uint64 // id of the stored guardian entry
	Guardian  attendance.Guardian
	Pupil     attendance.User
	MayChange bool // the caller may change this entry
}

// SharedNumbers returns the other guardian entries, of active pupils, with the same phone number as the entry id. It
// returns a problem unless the caller may change the entry id.
func SharedNumbers(s *access.Scope, id uint64) (all []SharedNumber, err error) {
	own, err := storedGuardian(s, id)
	if err != nil {
		return nil, err
	}
	// An entry without a phone number has nothing to share, which is not an error.
	if err := s.NeedToChangeGuardians(own.UserID); err != nil || own.Phone == "" {
		return nil, err
	}

	for row := range unchecked.Tx(s).FactRows(attendance.GuardianFact, 0) {
		other, err := storedGuardian(s, row.ID)
		if err != nil {
			return nil, err
		}
		if row.ID == id || other.Phone != own.Phone {
			continue
		}
		pupil, err := unchecked.Tx(s).User(other.UserID)
		if err != nil {
			return nil, err
		}
		mayChange, err := s.ChangesGuardians(pupil.ID)
		if err != nil {
			return nil, err
		}
		if pupil.Active && pupil.Role == attendance.Student {
			all = append(all, SharedNumber{ID: row.ID, Guardian: other, Pupil: pupil, MayChange: mayChange})
		}
	}
	return all, nil
}

func storedGuardian(s *access.Scope, id uint64) (attendance.Guardian, error) {
	f, err := unchecked.Tx(s).Fact(attendance.GuardianFact, id)
	if err != nil {
		return attendance.Guardian{}, err
	}
	return as[attendance.Guardian](f.Content), nil
}

// PutGuardian creates a guardian (id 0) from a form, or changes one. If the phone number changes, it also changes for
// the guardians in also who still have the old number.
//
// Those guardians are changed first. After an error partway, the guardian with the given id still has the old number,
// so submitting the same form again finds and changes the rest.
func PutGuardian(ctx context.Context, c *access.Caller, key string, id uint64, f Form, also []uint64) error {
	var siblings []uint64
	if id != 0 && len(also) > 0 {
		if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			siblings, err = siblingsToUpdate(s, id, f, also)
			return err
		}); err != nil {
			return err
		}
	}

	for _, other := range siblings {
		ref := Ref{Kind: attendance.GuardianFact, ID: other}
		if _, err := PutForm(ctx, c, fmt.Sprint(key, ".", other), ref, Form{"phone": f["phone"]}); err != nil {
			return err
		}
	}
	_, err := PutForm(ctx, c, key, Ref{Kind: attendance.GuardianFact, ID: id}, f)
	return err
}

// siblingsToUpdate validates the form of a guardian, and returns the picked guardians whose number changes with it.
func siblingsToUpdate(s *access.Scope, id uint64, f Form, picked []uint64) (ids []uint64, err error) {
	shared, err := SharedNumbers(s, id)
	if err != nil {
		return nil, err
	}
	old, err := storedGuardian(s, id)
	if err != nil {
		return nil, err
	}
	changed, err := f.content(guardians, old, s.Viewer.ID)
	if err != nil || changed.Subject() != old.UserID || as[attendance.Guardian](changed).Phone == old.Phone {
		return nil, err // Unless the form is invalid, err is nil: there is no new number for this pupil to copy.
	}

	for _, other := range shared {
		if !slices.Contains(picked, other.ID) {
			continue
		}
		if err := s.NeedToChangeGuardians(other.Pupil.ID); err != nil {
			return nil, err
		}
		ids = append(ids, other.ID)
	}
	return ids, nil
}
