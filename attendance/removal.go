package attendance

import "github.com/hadir-school/hadir/attendance/pb"

// RemoveUser is the command that removes a person who was entered by mistake. She loses her account, her identifiers,
// and her memberships outside closed months. Her check-ins, the facts about her and her events stay stored.
//
// The decision is a [UserDeactivated] event whose user has Removed set. Removing a removed user changes nothing.
type RemoveUser struct{ UserID uint64 }

// Op implements Body.
func (RemoveUser) Op() Op { return OpRemoveUser }

func (b RemoveUser) check() error  { return need("user id", b.UserID) }
func (b RemoveUser) canon(c codec) { c.fields(&b.UserID) }
func (b RemoveUser) wire() message { return &pb.RemoveUser{UserId: b.UserID} }

// Remove returns the user as removed. She keeps her name and her numbers, which closed months print.
func (u User) Remove(now Millis) User {
	u.Removed, u.Active = true, false
	u.LastDay, u.HeldLastDay = 0, 0
	u.SignInEpoch++
	u.UpdatedAt = now
	return u
}
