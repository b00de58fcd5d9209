package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// A sign-in is a signed token, which is valid without any stored row. The state stores a sign-in for two reasons: to
// list it among the user's devices, and to reject its token after a sign-out. Extending a sign-in issues a new token
// with the same id and a later expiry.

// signInMargin is how long a sign-in stays stored after it expires. Nodes check tokens by their own clocks, which may
// be behind.
const signInMargin = attendance.DayMillis

// listSignIn adds a sign-in to the user's list, or stores its extension. A sign-in that has ended stays ended.
func (a *applier) listSignIn(b attendance.ListSignIn) (attendance.Reason, error) {
	u, ok, err := a.user(b.UserID)
	if err != nil {
		return attendance.NoReason, err
	}
	if !ok {
		return attendance.UnknownUser, nil
	}
	// A stored sign-in is replaced only by its extension. The row may be from a sign-out that was applied first.
	stored, isStored, err := found(a.SignIn(b.UserID, b.ID))
	if err != nil || isStored && !a.isExtension(attendance.SignIn(b), stored.SignIn) {
		return attendance.NoReason, err
	}
	_, err = a.saveSignIn(u, store.SignIn{SignIn: attendance.SignIn(b), Ended: stored.Ended})
	return attendance.NoReason, err
}

// isExtension reports whether s extends of, another token of the same sign-in: s expires later. Below
// attendance.ExtensionLevel, a stored sign-in never changes its expiry.
func (a *applier) isExtension(s, of attendance.SignIn) bool {
	return a.Meta().Level >= attendance.ExtensionLevel && s.Expires > of.Expires
}

// endSignIn ends a sign-in. If the user then has too many ended sign-ins, it ends all of the user's sign-ins instead,
// which needs no row for each.
func (a *applier) endSignIn(b attendance.EndSignIn) (attendance.Outcome, error) {
	u, ok, err := a.user(b.UserID)
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case !ok:
		return a.refuse(attendance.UnknownUser, b.UserID)
	}

	// The sign-out may carry a token from before an extension. The row must stay until the newest token expires.
	signIn := attendance.SignIn(b)
	stored, isStored, err := found(a.SignIn(b.UserID, b.ID))
	if err != nil {
		return attendance.Outcome{}, err
	}
	// The row of an extension may have been dropped from a full list, so assume the latest possible expiry.
	if !isStored {
		stored.SignIn = signIn
		stored.Expires = a.Meta().Clock + attendance.MaxSignInLife
	}
	if a.isExtension(stored.SignIn, signIn) {
		signIn = stored.SignIn
	}
	ended, err := a.saveSignIn(u, store.SignIn{SignIn: signIn, Ended: true})
	switch {
	case err != nil:
		return attendance.Outcome{}, err
	case ended > attendance.MaxEndedSignIns:
		return a.endSignIns(attendance.SignInsEnded, u.ID, "")
	}
	return a.decide(attendance.SignedOut, attendance.SignInEnd{UserID: u.ID, ID: b.ID})
}

// saveSignIn stores a sign-in. It then deletes the user's sign-ins that are invalid without their row, and the oldest
// listed sign-ins beyond attendance.MaxListedSignIns. It returns the number of ended sign-ins that remain.
func (a *applier) saveSignIn(u attendance.User, signIn store.SignIn) (ended int, err error) {
	if err := a.PutSignIn(signIn); err != nil {
		return 0, err
	}
	all, err := a.SignIns(u.ID)
	if err != nil {
		return 0, err
	}
	m, listed := a.Meta(), 0
	for _, s := range all {
		if s.ID == store.PastSignOuts && a.level >= attendance.SignOutLevel {
			continue
		}
		// A row is needed while its token could be accepted: the token has not expired, and no "sign out everywhere"
		// has ended it.
		needed := !s.Outdated(u, m.SignInEpoch) && m.Clock < s.Expires+signInMargin
		switch {
		case needed && s.Ended:
			ended++
		case needed && listed < attendance.MaxListedSignIns:
			listed++
		default:
			if err := a.dropSignIn(u, s); err != nil {
				return 0, err
			}
		}
	}
	return ended, nil
}

// dropSignIn deletes the row of a sign-in. It adds a sign-out to the user's store.PastSignOuts, because the token may
// only seem to have expired. For example, the clock runs two months ahead, the user signs in, and the clock is set
// back.
func (a *applier) dropSignIn(u attendance.User, s store.SignIn) error {
	if err := a.DeleteSignIn(s); err != nil {
		return err
	}
	if a.level < attendance.SignOutLevel || !s.Ended || s.Outdated(u, a.Meta().SignInEpoch) {
		return nil
	}

	past, _, err := found(a.SignIn(u.ID, store.PastSignOuts))
	if err != nil {
		return err
	}
	return a.PutSignIn(store.SignIn{Ended: true, SignIn: attendance.SignIn{
		UserID: u.ID, ID: store.PastSignOuts, Issued: max(past.Issued, s.Issued), Expires: max(past.Expires, s.Expires),
	}})
}
