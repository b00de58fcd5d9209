package people

import (
	"context"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// Teaching returns the active users with the role teacher, by name. others are the staff who have that role but do not
// teach, such as a clerk.
func Teaching(s *access.Scope) (teachers, others []attendance.User, _ error) {
	for u, err := range unchecked.Tx(s).Staff() {
		if err != nil {
			return nil, nil, err
		}
		if u.Role != attendance.Teacher || !u.Active || !s.Sees(u.ID) {
			continue
		}

		if u.NonTeaching {
			others = append(others, u)
		} else {
			teachers = append(teachers, u)
		}
	}

	byName := func(u attendance.User) string { return u.Name }
	names.Sort(teachers, byName)
	names.Sort(others, byName)
	return teachers, others, nil
}

// SetNonTeaching marks users as staff who do not teach, or removes that mark. Each user takes one command, so after an
// error the earlier ones stay changed, and a retry under the same key continues.
func SetNonTeaching(ctx context.Context, c *access.Caller, key string, users []uint64, nonTeaching bool) error {
	for _, id := range users {
		b := attendance.PutUser{UserID: id, NonTeaching: &nonTeaching}
		if err := actOnUser(ctx, c, fmt.Sprint(key, ".", id), id, b); err != nil {
			return err
		}
	}
	return nil
}
