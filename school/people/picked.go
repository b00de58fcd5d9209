package people

import (
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
)

// Picked are the people whom an administrator has chosen for an action.
type Picked struct {
	Users   []attendance.User // the people to whom the action applies, in the given order
	Skipped []Skipped
}

// Skipped is a chosen person to whom an action does not apply.
type Skipped struct {
	attendance.User // has only the id if the user is unknown
	Why             Skip
}

// Skip is the reason why an action does not apply to a person.
type Skip string

// The reasons.
const (
	IsUnknown Skip = "unknown"
	HasLeft   Skip = "left"     // the user is deactivated
	IsActive  Skip = "active"   // the action is for deactivated users only
	IsErased  Skip = "erased"   // the user's personal data was erased
	IsStaff   Skip = "staff"    // the action is for pupils only
	IsInClass Skip = "in_class" // the pupil is in the target class already
	IsCaller  Skip = "self"     // administrators cannot apply the action to themselves
)

// PickActive returns those of the given users who are active.
func PickActive(s *access.Scope, users []uint64) (Picked, error) { return pick(s, users, true) }

// PickPupils returns the active pupils among some users.
func PickPupils(s *access.Scope, users []uint64) (Picked, error) { return pick(s, users, false) }

func pick(s *access.Scope, users []uint64, withStaff bool) (p Picked, _ error) {
	for _, id := range users {
		switch u, err := s.User(id); {
		case errors.Is(err, store.ErrNotFound):
			p.Skipped = append(p.Skipped, Skipped{attendance.User{ID: id}, IsUnknown})
		case err != nil:
			return Picked{}, err
		case !u.Active:
			p.Skipped = append(p.Skipped, Skipped{u, HasLeft})
		case u.Role != attendance.Student && !withStaff:
			p.Skipped = append(p.Skipped, Skipped{u, IsStaff})
		default:
			p.Users = append(p.Users, u)
		}
	}
	return p, nil
}

// IDs returns the ids of the Users.
func (p Picked) IDs() (ids []uint64) {
	for _, u := range p.Users {
		ids = append(ids, u.ID)
	}
	return ids
}

// unlisted returns the active users among users who are not in listed, by name. They are returned as the people of a
// list without a group.
func unlisted(s *access.Scope, users []uint64, listed map[uint64]bool) (c Coming, _ error) {
	active, err := PickActive(s, users)
	if err != nil {
		return c, err
	}
	for _, u := range active.Users {
		if !listed[u.ID] {
			c.People = append(c.People, u)
		}
	}
	names.Sort(c.People, func(u attendance.User) string { return u.Name })
	return c, nil
}
