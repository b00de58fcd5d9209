package attendance

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// This file defines the commands that create, change and remove users and groups, and validates them.

// CalledName returns the name to address the user by: the nickname, or else the name without the academic degrees
// after its first comma. "Dewi Lestari, S.Pd." becomes "Dewi Lestari".
func (u User) CalledName() string {
	name, _, _ := strings.Cut(u.Name, ",")
	return cmp.Or(u.Nickname, name, u.Name)
}

// IsActiveOn reports whether the user may sign in and check in on a day. With Tuesday as the last day, a card scan from
// Tuesday counts even if it arrives on Thursday. A user who was deactivated by hand is active on no day.
func (u User) IsActiveOn(day Day) bool {
	if u.LastDay == 0 {
		return u.Active
	}
	return day <= u.LastDay
}

// PlannedLastDay returns the last day of the user, even while the account is deactivated by hand; 0 for none.
func (u User) PlannedLastDay() Day { return cmp.Or(u.LastDay, u.HeldLastDay) }

// withActive returns the user after an activation or a deactivation by hand. The last day is held in between.
func (u User) withActive(isActive bool) User {
	u.Active = isActive
	if isActive {
		u.LastDay, u.HeldLastDay = u.HeldLastDay, 0
	} else {
		u.LastDay, u.HeldLastDay = 0, u.LastDay
	}
	return u
}

// Outlasts reports whether b is a move that lasts beyond a pupil's last day, which is 0 for none. A move to a class
// then cancels that last day.
func (b Join) Outlasts(lastDay Day) bool {
	return lastDay != 0 && !b.AsTeachers && !b.KeepsClasses && !b.IsEmpty() && b.Until > lastDay+1
}

// IsAdmin reports whether the user is an active administrator with a name to sign in with.
func (u User) IsAdmin() bool {
	return u.ID != 0 && u.Active && u.Role == Admin && u.SignInName() != ""
}

// PutUser creates (UserID 0) or changes a user. A change keeps the fields that are zero, so that
// two concurrent changes both take effect.
type PutUser struct {
	UserID       uint64
	Name         string
	Email        string
	Role         Role
	Active       *bool // nil keeps the value, or creates an inactive user
	PasswordHash string
	Sex          Sex
	Identifiers  []Identifier // identifiers to set, sorted by kind; an empty value removes one
	NonTeaching  *bool        // staff who enter no lessons; cleared for any role other than Teacher
	Nickname     *string      // "" removes it
	// LastDay plans the end of an active account, and 0 cancels that. With a deactivation, it is the day to hold.
	LastDay *Day
	// ActiveSince backdates an activation: the account counts as active on this day and all later days. 0 for today.
	ActiveSince Day
}

// SetIdentifier adds the change of an identifier to the command. An empty value removes the identifier.
func (b *PutUser) SetIdentifier(id Identifier) {
	if id.Kind == Email && id.Value != "" {
		b.Email = id.Value // Unlike Identifiers, this field is also understood by the first release.
		return
	}
	b.Identifiers = append(b.Identifiers, id)
	slices.SortFunc(b.Identifiers, func(x, y Identifier) int { return cmp.Compare(x.Kind, y.Kind) })
}

// Apply returns the user with the fields that the command sets.
func (b PutUser) Apply(u User) User {
	u.Name = cmp.Or(b.Name, u.Name)
	u.Email = cmp.Or(b.Email, u.Email)
	u.Role = cmp.Or(b.Role, u.Role)
	u.Sex = cmp.Or(b.Sex, u.Sex)
	if b.Active != nil && *b.Active != u.Active {
		u = u.withActive(*b.Active)
	}
	if b.LastDay != nil && u.Active {
		u.LastDay = *b.LastDay
	} else if b.IsDeparture() {
		u.HeldLastDay = *b.LastDay
	}
	if b.NonTeaching != nil {
		u.NonTeaching = *b.NonTeaching
	}
	u.NonTeaching = u.NonTeaching && u.Role == Teacher
	if b.Nickname != nil {
		u.Nickname = *b.Nickname
	}

	for _, id := range b.Identifiers {
		// A printed card's code must be removed before a new code is set. Otherwise, if two administrators printed
		// cards at the same time, the second would invalidate the first one's cards.
		if id.Kind == PrintedCard && id.Value != "" && u.PrintedCard != "" {
			continue
		}
		*u.identifier(id.Kind) = id.Value
	}
	return u
}

// IsDeparture reports whether the command deactivates the user, and replaces the planned last day at the same time.
func (b PutUser) IsDeparture() bool { return b.LastDay != nil && b.Active != nil && !*b.Active }

// IsEmpty reports whether the command sets nothing.
func (b PutUser) IsEmpty() bool {
	return b.Name == "" && b.Email == "" && b.Role == 0 && b.Active == nil && b.PasswordHash == "" && !b.extended()
}

// extended reports whether the command sets a field that the first release lacked.
func (b PutUser) extended() bool {
	return b.Sex != 0 || len(b.Identifiers) > 0 || b.NonTeaching != nil || b.Nickname != nil ||
		b.LastDay != nil || b.ActiveSince != 0
}

// EarlierLeaversItem is the name of the [Item] that lists, as JSON, the ids of the users who may have left below
// [LastDayLevel]. A departure then ended only the memberships, and left the account active. The item exists until an
// administrator has settled those accounts.
const EarlierLeaversItem = "earlier-leavers"

// DeactivateUser is the command that revokes a user's permissions and sign-ins. Existing records are kept.
type DeactivateUser struct{ UserID uint64 }

// EraseUser is the command that permanently deletes a deactivated user's personal data, including the data in past
// events. Records and memberships are kept under the user's id.
type EraseUser struct{ UserID uint64 }

// SetPassword replaces the password and ends the user's sessions. A password that another user sets, here or by
// PutUser, is temporary.
type SetPassword struct {
	UserID       uint64
	PasswordHash string
}

// PutGroup creates (GroupID 0) or changes a group. A change keeps Name and Kind if they are zero. The command lists
// only the members and teachers to add and remove, because a full list might not fit in a command. The changes take
// effect today.
type PutGroup struct {
	GroupID        uint64
	Name           string
	Kind           GroupKind
	AddMembers     []uint64
	RemoveMembers  []uint64
	AddTeachers    []uint64
	RemoveTeachers []uint64
}

// DeleteGroup deletes a group with its memberships. Its users stay. From the command level ListsLevel on, a group with
// a history is archived instead, and keeps the memberships before today.
type DeleteGroup struct{ GroupID uint64 }

func (b PutUser) check() error {
	create := b.UserID == 0
	switch {
	case (create || b.Role != 0) && (b.Role < Student || b.Role > Admin):
		return invalid.New("role", invalid.Unknown)
	case len(b.PasswordHash) > MaxHash || !printable(b.PasswordHash):
		return errors.New("password hash is malformed")
	case b.Sex > Female:
		return invalid.New("sex", invalid.Unknown)
	case b.LastDay != nil && (*b.LastDay < 0 || *b.LastDay >= Forever):
		return invalid.New("last_day", invalid.OutOfRange)
	case b.ActiveSince < 0 || b.ActiveSince >= Forever:
		return invalid.New("since", invalid.OutOfRange)
	case b.ActiveSince != 0 && (b.Active == nil || !*b.Active):
		return invalid.New("since", invalid.Requires, "active")
	}
	for i, id := range b.Identifiers {
		// Email to PrintedCard are the kinds that a user can have.
		if id.Kind < Email || id.Kind > PrintedCard || (i > 0 && id.Kind <= b.Identifiers[i-1].Kind) {
			return errors.New("kinds of identifiers need to be known, ascending and different")
		}
		if err := id.check(); err != nil && id.Value != "" {
			return err
		}
	}
	if b.Nickname != nil && *b.Nickname != "" {
		if err := checkName("nickname", *b.Nickname); err != nil {
			return err
		}
	}
	if b.Email != "" {
		if err := CheckEmail(b.Email); err != nil {
			return err
		}
	}
	if create || b.Name != "" {
		return CheckName(b.Name)
	}
	return nil
}

func (b EraseUser) check() error { return need("user id", b.UserID) }

func (b DeactivateUser) check() error { return need("user id", b.UserID) }

func (b SetPassword) check() error {
	if b.PasswordHash == "" || len(b.PasswordHash) > MaxHash || !printable(b.PasswordHash) {
		return errors.New("password hash is malformed")
	}
	return need("user id", b.UserID)
}

func (b PutGroup) check() error {
	create := b.GroupID == 0
	if (create || b.Kind != 0) && b.Kind != Class && b.Kind != Department {
		return invalid.New("kind", invalid.Unknown)
	}
	for _, ids := range [][]uint64{b.AddMembers, b.RemoveMembers, b.AddTeachers, b.RemoveTeachers} {
		if err := checkIDs(ids); err != nil {
			return err
		}
	}
	if create || b.Name != "" {
		return CheckName(b.Name)
	}
	return nil
}

func (b DeleteGroup) check() error { return need("group id", b.GroupID) }
