package fsm

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file decides the commands that manage users, their passwords and sign-ins, groups, and the tokens of devices and
// API clients. Each handler either refuses its command and changes nothing, or stores the change with an event
// (a.decide).

// user returns a user; ok is false if there is none.
func (a *applier) user(id uint64) (u attendance.User, ok bool, err error) { return found(a.User(id)) }

// changeableUser returns a user, or a reason to refuse the command if the user is unknown or erased. It first stores
// the end of an account whose last day has passed, so that the change starts from what is stored.
func (a *applier) changeableUser(id uint64) (attendance.User, attendance.Reason, error) {
	if err := a.settleAccount(id); err != nil {
		return attendance.User{}, attendance.NoReason, err
	}
	u, ok, err := a.user(id)
	if err != nil {
		return attendance.User{}, attendance.NoReason, err
	}
	switch {
	case !ok:
		return u, attendance.UnknownUser, nil
	case u.Erased:
		return u, attendance.ErasedUser, nil
	}
	return u, attendance.NoReason, nil
}

// found wraps the result of a lookup. It reports whether the value exists, and does not treat store.ErrNotFound as an
// error.
func found[T any](v T, err error) (T, bool, error) {
	if errors.Is(err, store.ErrNotFound) {
		return v, false, nil
	}
	return v, err == nil, err
}

func (a *applier) deactivateUser(b attendance.DeactivateUser) (attendance.Outcome, error) {
	return a.putUser(attendance.PutUser{UserID: b.UserID, Active: new(false)}, attendance.UserDeactivated)
}

// putUser creates or changes a user. typ is the event type for a change; a new user always gets UserCreated.
func (a *applier) putUser(b attendance.PutUser, typ attendance.EventType) (attendance.Outcome, error) {
	now := a.Meta().Clock
	old := attendance.User{CreatedAt: now}
	if b.UserID == 0 {
		typ = attendance.UserCreated
	} else {
		u, reason, err := a.changeableAccount(b.UserID)
		if err != nil || reason != attendance.NoReason {
			return a.refuseOrFail(reason, b.UserID, err)
		}
		old = u
	}
	u := old
	if b.Active != nil && u.HeldLastDay < a.today() { // An activation after that day is a return to the school.
		u.HeldLastDay = 0
	}
	u = b.Apply(u)
	u.UpdatedAt, u.Active = now, u.IsActiveOn(a.today())

	// No other user may have the same email or identifier, an administrator must remain, and a pupil cannot teach.
	teaches, errTeaches := a.Teaches(u.ID)
	losesLastAdmin, err := a.LosesLastAdmin(old, u)
	if err := errors.Join(errTeaches, err); err != nil {
		return attendance.Outcome{}, err
	}
	switch taken := a.Taken(u); {
	case taken == attendance.Email:
		return a.refuse(attendance.EmailTaken, b.UserID)
	case taken != 0:
		return a.refuse(attendance.IdentifierTaken, b.UserID)
	case losesLastAdmin:
		return a.refuse(attendance.LastAdmin, b.UserID)
	case teaches && u.Role == attendance.Student:
		return a.refuse(attendance.NotATeacher, b.UserID)
	}

	// Raising the epoch invalidates all existing sign-ins of the user.
	if endsSignIns(old, u, b.PasswordHash) {
		u.SignInEpoch++
	}
	if b.UserID == 0 {
		a.SetMeta(func(m *store.Meta) {
			u.ID = m.NextUser
			m.NextUser++
			m.Users++
		})
	}
	if err := a.saveUser(u, old); err != nil {
		return attendance.Outcome{}, err
	}
	if err := errors.Join(a.backdateReturn(u, b.ActiveSince), a.savePassword(u, b.PasswordHash)); err != nil {
		return attendance.Outcome{}, err
	}
	if b.IsDeparture() && old.Active {
		typ = attendance.UserDeactivated
	}
	out, err := a.decide(typ, attendance.UserChange{User: u})
	if err == nil {
		// A card that was just assigned may already have been scanned today. Those check-ins are accepted.
		err = a.acceptBadges(u, old)
	}
	return out, err
}

// endsSignIns reports whether a change ends the sign-ins of an existing user: it sets a password or deactivates the
// user.
func endsSignIns(old, u attendance.User, passwordHash string) bool {
	return old.ID != 0 && (passwordHash != "" || (old.Active && !u.Active))
}

// saveUser stores a user, updates the numbers of users and administrators, and revokes the API tokens that the change
// ends.
func (a *applier) saveUser(u, old attendance.User) error {
	if err := a.touch(u.ID); err != nil {
		return err
	}
	if a.level >= attendance.ImprintLevel && old.ID != 0 && !u.Erased && u.Label() != old.Label() {
		if err := a.KeepLabel(old); err != nil {
			return err
		}
	}
	if endsAPITokens(old, u) {
		if err := a.revokeAPITokens(u.ID); err != nil {
			return err
		}
	}
	a.SetMeta(func(m *store.Meta) {
		if old.IsAdmin() {
			m.Admins--
		}
		if u.IsAdmin() {
			m.Admins++
		}
		if old.Removed {
			m.Users++
		}
		if u.Removed {
			m.Users--
		}
	})
	return errors.Join(
		a.recordAccount(u, old), a.saveInactiveDays(u, old), a.saveEquipment(u.ID, old, u.HasBadge()),
		a.PutUser(u, old),
	)
}

// saveEquipment stores when a user was first able to check in, before a change overwrites the evidence of that. old is
// the user before the change, and equips reports whether the user has a card, a PIN or a password afterwards.
func (a *applier) saveEquipment(user uint64, old attendance.User, equips bool) error {
	if a.level < attendance.EquipmentLevel {
		return nil
	}

	since := a.EquippedSince(old)
	if since != attendance.MaxMillis {
		return a.PutEquippedSince(user, since)
	}
	if equips {
		return a.PutEquippedSince(user, a.Meta().Clock)
	}
	return nil
}

// saveInactiveDays stores the days on which a user was deactivated, because those days get no attendance code.
func (a *applier) saveInactiveDays(u, old attendance.User) error {
	// Only a user who was inactive until this change has new days to store.
	if old.ID == 0 || old.Active || a.level < attendance.SchoolDayLevel {
		return nil
	}
	days, err := a.InactiveDays(old)
	if err != nil {
		return err
	}
	if u.Active {
		days = days.Without(a.today().Onwards())
	}
	return a.PutInactiveDays(u.ID, days)
}

// savePassword stores a password hash, unless it is empty. A password that another user sets is temporary.
func (a *applier) savePassword(u attendance.User, hash string) error {
	if hash == "" {
		return nil
	}
	byOther := a.Principal.Kind == attendance.UserPrincipal && a.Principal.ID != u.ID
	return errors.Join(
		a.saveEquipment(u.ID, u, true), a.PutPasswordHash(u.ID, hash),
		a.SetTemporaryPassword(u.ID, byOther && a.level >= attendance.AccountsLevel),
	)
}

// bumpSignInEpoch signs a user out on all devices, by raising the epoch that a valid sign-in must have. If b.UserID is
// 0, it signs out all users, and revokes all API tokens.
func (a *applier) bumpSignInEpoch(b attendance.BumpSignInEpoch) (attendance.Outcome, error) {
	if b.UserID == 0 {
		if err := a.revokeAPITokens(0); err != nil {
			return attendance.Outcome{}, err
		}
		var epoch uint64
		a.SetMeta(func(m *store.Meta) {
			m.SignInEpoch++
			epoch = m.SignInEpoch
		})
		return a.decide(attendance.SignInsEnded, attendance.SignInsChange{Epoch: epoch})
	}
	return a.endSignIns(attendance.SignInsEnded, b.UserID, "")
}

func (a *applier) setPassword(b attendance.SetPassword) (attendance.Outcome, error) {
	return a.endSignIns(attendance.PasswordSet, b.UserID, b.PasswordHash)
}

// endSignIns ends the sign-ins of a user. It also replaces the password if there is a new one.
func (a *applier) endSignIns(typ attendance.EventType, id uint64, passwordHash string) (attendance.Outcome, error) {
	old, reason, err := a.changeableAccount(id)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, id, err)
	}
	if err := a.savePassword(old, passwordHash); err != nil {
		return attendance.Outcome{}, err
	}
	// If another person signs the user out, the user's phone may be lost or replaced. Forget the known phones.
	if typ == attendance.SignInsEnded && !a.sentBy(id) {
		if err := a.PutPhones(id, attendance.Phones{}); err != nil {
			return attendance.Outcome{}, err
		}
	}
	u := old
	u.SignInEpoch++
	u.UpdatedAt = a.Meta().Clock
	if err := a.saveUser(u, old); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(typ, attendance.SignInsChange{UserID: id, Epoch: u.SignInEpoch})
}

// putGroup creates or changes a group, such as a class. Its members and teachers change from today on.
func (a *applier) putGroup(b attendance.PutGroup) (attendance.Outcome, error) {
	now := a.Meta().Clock
	typ := attendance.GroupUpdated
	g := attendance.Group{ID: a.Meta().NextGroup, CreatedAt: now}
	if b.GroupID == 0 {
		typ = attendance.GroupCreated
	} else {
		old, ok, err := found(a.Group(b.GroupID))
		if err != nil {
			return attendance.Outcome{}, err
		}
		if !ok {
			return a.refuse(attendance.UnknownGroup, b.GroupID)
		}
		g = old
	}
	// Everything is checked before anything is written: a refusal must change nothing.
	for i, id := range slices.Concat(b.AddMembers, b.AddTeachers) {
		u, ok, err := a.user(id)
		switch {
		case err != nil:
			return attendance.Outcome{}, err
		case !ok:
			return a.refuse(attendance.UnknownUser, id)
		case u.Role == attendance.Student && i >= len(b.AddMembers): // The ids after AddMembers are teachers.
			return a.refuse(attendance.NotATeacher, id)
		}
	}
	var change attendance.GroupChange
	change.AddedMembers, change.RemovedMembers = a.changes(b.GroupID, store.Member, b.AddMembers, b.RemoveMembers)
	change.AddedTeachers, change.RemovedTeachers = a.changes(b.GroupID, store.Responsible, b.AddTeachers, b.RemoveTeachers)
	// If more people leave than join, the unsigned difference wraps around, and the sum is still correct.
	g.Members += uint64(len(change.AddedMembers)) - uint64(len(change.RemovedMembers))
	g.Teachers += uint64(len(change.AddedTeachers)) - uint64(len(change.RemovedTeachers))
	if g.Members > attendance.MaxGroupMembers || g.Teachers > attendance.MaxGroupTeachers {
		return a.refuse(attendance.GroupFull, b.GroupID)
	}
	g.Name = cmp.Or(b.Name, g.Name)
	g.Kind = cmp.Or(b.Kind, g.Kind)
	g.UpdatedAt = now
	change.Group = g
	return a.decideGroup(typ, change)
}

// decideGroup stores a change of a group that takes effect today. It refuses the change if the group would be too large
// once its future members have joined.
func (a *applier) decideGroup(typ attendance.EventType, change attendance.GroupChange) (attendance.Outcome, error) {
	memberships, err := a.datedToday(change)
	if err != nil {
		return attendance.Outcome{}, err
	}
	reason, subject, err := a.putMemberships(memberships, undated)
	switch {
	case err != nil || reason != attendance.NoReason:
		return a.refuseOrFail(reason, subject, err)
	case typ == attendance.GroupCreated:
		a.SetMeta(func(m *store.Meta) {
			m.NextGroup++
			m.Groups++
		})
	}
	if err := errors.Join(a.recordKind(change.Group), a.saveGroup(change)); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(typ, change)
}

// changes returns the users in add who are not yet in the group, and the users in remove who are in it. A user in both
// lists counts only as removed. All lists are ascending.
func (a *applier) changes(group uint64, part store.Part, add, remove []uint64) (joining, leaving []uint64) {
	for _, id := range add {
		if _, removed := slices.BinarySearch(remove, id); !removed && !a.Belongs(group, part, id) {
			joining = append(joining, id)
		}
	}
	for _, id := range remove {
		if a.Belongs(group, part, id) {
			leaving = append(leaving, id)
		}
	}
	return joining, leaving
}

// groupStep contains the users who join or leave a group in one role (store.Part).
type groupStep struct {
	part  store.Part
	users []uint64
	joins bool
}

// stepsOf returns the steps of a change. Those who leave come first, to make room.
func stepsOf(c attendance.GroupChange) []groupStep {
	return []groupStep{
		{store.Member, c.RemovedMembers, false}, {store.Responsible, c.RemovedTeachers, false},
		{store.Member, c.AddedMembers, true}, {store.Responsible, c.AddedTeachers, true},
	}
}

// saveGroup stores a group and the memberships that are in effect after a change.
func (a *applier) saveGroup(c attendance.GroupChange) error {
	if err := a.PutGroup(c.Group); err != nil {
		return err
	}
	for _, step := range stepsOf(c) {
		do := a.Leave
		if step.joins {
			do = a.Join
		}
		for _, id := range step.users {
			if err := do(c.Group.ID, step.part, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// deleteGroup deletes a group. A large group must be emptied first, which bounds the work of one log entry.
func (a *applier) deleteGroup(b attendance.DeleteGroup) (attendance.Outcome, error) {
	if a.level >= attendance.ListsLevel {
		if err := a.beginDay(); err != nil {
			return attendance.Outcome{}, err
		}
	}
	g, ok, err := found(a.Group(b.GroupID))
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case !ok:
		return a.refuse(attendance.UnknownGroup, b.GroupID)
	case g.Members+g.Teachers > attendance.MaxDeletedMembers:
		return a.refuse(attendance.GroupNotEmpty, b.GroupID)
	}
	if err := a.removeGroup(g); err != nil {
		return attendance.Outcome{}, err
	}
	a.SetMeta(func(m *store.Meta) { m.Groups-- })
	return a.decide(attendance.GroupDeleted, attendance.GroupChange{Group: g})
}

// putToken creates or updates a token. Its scope is the kind of client: for example, a kiosk, an attendance machine
// such as a fingerprint reader, or an API client. Only the hash of its secret is stored.
func (a *applier) putToken(b attendance.PutToken) (attendance.Outcome, error) {
	now := a.Meta().Clock
	typ := attendance.TokenUpdated
	var old attendance.Token
	token := b.NewToken(now)
	if b.TokenID == 0 {
		// Remember how far the clock was set back so far, so that setting it back again cannot extend a pairing code.
		token.SetBack = a.Meta().SetBack
		if b.Scope == attendance.MachineScope {
			// Events derive their salts from their seqs, which start at 1, so this salt differs from all of theirs.
			token.Salt = a.salt.Of(0)
		}
		if b.Scope == attendance.APIScope {
			// An API token acts as its creator, who must be an administrator.
			if admin, err := a.sentByAdmin(); err != nil || !admin {
				return a.refuseOrFail(attendance.NeedsSignIn, 0, err)
			}
			token.Owner = a.Principal.ID
		}
		typ = attendance.TokenCreated
	} else {
		t, ok, err := found(a.Token(b.TokenID))
		if err != nil {
			return attendance.Outcome{}, err
		}
		// Revoked tokens and API tokens cannot be changed.
		if !ok || t.Revoked || t.Scope == attendance.APIScope {
			return a.refuse(attendance.UnknownToken, b.TokenID)
		}
		// A new hash for such a device means that it exchanges its pairing code for a secret.
		if t.Scope.NeedsPairing() && len(b.Hash) > 0 {
			return a.pair(t, [32]byte(b.Hash))
		}
		old, token = t, t
	}

	// The groups that the token is limited to must exist, and no other token may have the same hash.
	for _, id := range b.Groups {
		if _, ok, err := found(a.Group(id)); err != nil {
			return attendance.Outcome{}, err
		} else if !ok {
			return a.refuse(attendance.UnknownGroup, id)
		}
	}
	if len(b.Hash) > 0 {
		token.Hash = [32]byte(b.Hash)
		switch holder, taken, err := found(a.TokenByHash(token.Hash)); {
		case err != nil:
			return attendance.Outcome{}, err
		case holder.Revoked && token.ID == 0 && token.Serial != "" && token.Serial == holder.Serial:
			// A revoked machine is added again. It keeps its id, and so its upload cursor and its uploaded check-ins.
			token.ID, token.Salt = holder.ID, holder.Salt
		case taken && holder.ID != b.TokenID:
			return a.refuse(attendance.TokenTaken, b.TokenID)
		}
	}
	token.Name, token.Groups, token.UpdatedAt = b.Name, b.Groups, now
	if token.ID == 0 {
		a.SetMeta(func(m *store.Meta) {
			token.ID = m.NextToken
			m.NextToken++
		})
	}
	if b.TokenID == 0 {
		// A new attendance machine is asked to send its full log.
		if err := a.wantMemory(token); err != nil {
			return attendance.Outcome{}, err
		}
	}
	return a.saveToken(typ, token, old)
}

// pair completes the pairing of a device. It replaces the hash of the token's pairing code with the hash of the
// device's own secret.
func (a *applier) pair(old attendance.Token, hash [32]byte) (attendance.Outcome, error) {
	m := a.Meta()
	_, taken, err := found(a.TokenByHash(hash))
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case !old.CanPair(m.Clock, m.SetBack):
		return a.refuse(attendance.UnknownToken, old.ID)
	case taken:
		return a.refuse(attendance.TokenTaken, old.ID)
	}
	token := old
	token.Hash, token.UpdatedAt = hash, m.Clock
	token.PairBy = 0
	return a.saveToken(attendance.TokenUpdated, token, old)
}

func (a *applier) revokeToken(b attendance.RevokeToken) (attendance.Outcome, error) {
	old, ok, err := found(a.Token(b.TokenID))
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case !ok:
		return a.refuse(attendance.UnknownToken, b.TokenID)
	}
	token := old
	token.Revoked, token.UpdatedAt = true, a.Meta().Clock
	return a.saveToken(attendance.TokenRevoked, token, old)
}

func (a *applier) saveToken(typ attendance.EventType, token, old attendance.Token) (attendance.Outcome, error) {
	if err := a.PutToken(token, old); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(typ, attendance.TokenChange{
		ID: token.ID, Name: token.Name, Groups: token.Groups, Revoked: token.Revoked, Scope: token.Scope,
		Owner: token.Owner,
	})
}
