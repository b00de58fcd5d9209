package store

import "github.com/hadir-school/hadir/attendance"

// Profile contains a user's name, role and status, and none of the numbers, addresses or cards.
type Profile struct {
	ID          uint64
	Name        string
	Role        attendance.Role
	NonTeaching bool
	Active      bool
	Erased      bool
}

// Profile returns the profile of a user, or ErrNotFound.
func (r *ReadTx) Profile(user uint64) (Profile, error) {
	u, err := r.User(user)
	if err != nil {
		return Profile{}, err
	}
	return Profile{
		ID: u.ID, Name: u.Name, Role: u.Role, NonTeaching: u.NonTeaching, Active: u.Active, Erased: u.Erased,
	}, nil
}
