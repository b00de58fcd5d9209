package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// An API token lets a program act as the administrator who created it, its owner. This file ensures that a leaked token
// is harmless once it is revoked. For example, a token cannot create another administrator, and it is revoked when its
// owner stops being an administrator.

// admitToken returns the reason to refuse a command that was sent with an API token, or NoReason. It also sets a.via,
// so that the command's events identify the token.
func (a *applier) admitToken() (attendance.Reason, error) {
	if a.APIToken == 0 {
		return attendance.NoReason, nil
	}
	t, ok, err := found(a.Token(a.APIToken))
	if err != nil {
		return attendance.NoReason, err
	}
	// The owner must match, because after a restore the id may belong to another token.
	isOwnersToken := ok && t.Scope == attendance.APIScope && a.sentBy(t.Owner)
	if isOwnersToken {
		a.via = attendance.Via{ID: t.ID, Name: t.Name}
	}

	if a.Body.Op() == attendance.OpCheckIn { // It may have been queued before the revocation.
		return attendance.NoReason, nil
	}
	if !isOwnersToken || t.Revoked {
		return attendance.RevokedToken, nil
	}
	// The owner's last day may have passed before the revocation is stored.
	if owner, _, err := a.user(t.Owner); err != nil || !owner.Active {
		return attendance.RevokedToken, err
	}
	if needs, err := a.needsSignIn(); needs || err != nil {
		return attendance.NeedsSignIn, err
	}
	return attendance.NoReason, nil
}

// needsSignIn reports whether the command is forbidden to an API token. This applies if the command could give the
// token's holder administrator permissions that outlast the token's revocation. It also applies if the command changes
// the account of an administrator, who could be locked out.
func (a *applier) needsSignIn() (bool, error) {
	var user uint64
	switch b := a.Body.(type) {
	case attendance.PutToken:
		return b.Scope == attendance.APIScope, nil
	case attendance.RotateSecret:
		return true, nil
	case attendance.PutUser:
		if b.Role == attendance.Admin {
			return true, nil
		}
		user = b.UserID
	case attendance.BumpSignInEpoch:
		if b.UserID == 0 { // The command signs out all users, including the administrators.
			return true, nil
		}
		user = b.UserID
	case attendance.SetPassword:
		user = b.UserID
	case attendance.DeactivateUser:
		user = b.UserID
	case attendance.RemoveUser:
		user = b.UserID
	case attendance.EndSignIn:
		user = b.UserID
	case attendance.EraseUser:
		// Log entries from before ReplaceLevel allowed it.
		if a.level < attendance.ReplaceLevel {
			return false, nil
		}
		user = b.UserID
	case attendance.ReplaceSecrets:
		return a.includesAdmin(b.Users...)
	default:
		return false, nil
	}
	return a.includesAdmin(user)
}

// includesAdmin reports whether any of the users is an administrator, whether active or not.
func (a *applier) includesAdmin(users ...uint64) (bool, error) {
	for _, id := range users {
		u, _, err := a.user(id)
		// The result is true for an administrator, and false with an error.
		if err != nil || u.Role == attendance.Admin {
			return err == nil, err
		}
	}
	return false, nil
}

// sentByAdmin reports whether the sender is an active administrator.
func (a *applier) sentByAdmin() (bool, error) {
	u, _, err := a.user(a.Principal.ID)
	if err != nil {
		return false, err
	}
	return a.sentBy(u.ID) && u.Active && u.Role == attendance.Admin, nil
}

// endsAPITokens reports whether a change to a user revokes an administrator's role, or ends all of that administrator's
// sign-ins.
func endsAPITokens(old, u attendance.User) bool {
	return old.Role == attendance.Admin && (u.Role != attendance.Admin || u.SignInEpoch != old.SignInEpoch)
}

// revokeAPITokens revokes the valid API tokens of an owner, or of all owners if owner is 0. Each revocation has its own
// event, without an idempotency key. These events precede the event of the command that caused them.
func (a *applier) revokeAPITokens(owner uint64) error {
	for after := uint64(0); ; {
		page, err := a.Tokens(after, store.MaxPage)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, t := range page {
			after = t.ID
			// Skip the tokens of devices, tokens that are already revoked, and those of other owners.
			if t.Scope != attendance.APIScope || t.Revoked || (owner != 0 && t.Owner != owner) {
				continue
			}
			if _, err := a.withoutKey().revokeToken(attendance.RevokeToken{TokenID: t.ID}); err != nil {
				return err
			}
		}
	}
}
