package fsm

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// This file checks that the sender of a command is still signed in when the command is applied. For example, an
// administrator deactivates a teacher while the teacher's command waits in a queue. Every node then refuses that
// command.

// admit returns the reason why the command's sender may not send it, or NoReason. The receiving node has checked the
// sender too, but a sign-in or a token may have been revoked since.
func (a *applier) admit() (attendance.Reason, error) {
	if a.Principal.Kind == attendance.GuardianPrincipal {
		return a.admitGuardian()
	}
	// Sender is set only for a command from a sign-in.
	if a.Sender != (attendance.Sender{}) {
		return CheckSender(a.ReadTx, a.Principal.ID, a.Sender)
	}
	return a.admitToken()
}

// CheckSender checks a user's sign-in against the state. It returns SignInEnded or RoleChanged if the sign-in's
// commands must be refused, and NoReason otherwise.
func CheckSender(tx *store.ReadTx, user uint64, s attendance.Sender) (attendance.Reason, error) {
	u, _, err := found(tx.User(user))
	if err != nil {
		return attendance.NoReason, err
	}
	stored, _, err := found(tx.SignIn(user, s.SignIn))
	if err != nil {
		return attendance.NoReason, err
	}
	secret, _, err := found(tx.Secret(attendance.SignInSecret))
	if err != nil {
		return attendance.NoReason, err
	}

	// An epoch is a counter that rises to end all sign-ins of one user (Epoch) or of all users (Global). A sign-in also
	// ends if its user is deactivated, if it is signed out, or if the secret that signed it is replaced.
	outdated := attendance.SignIn{Epoch: s.Epoch, Global: s.Global}.Outdated(u, tx.Meta().SignInEpoch)
	switch {
	case !u.Active, outdated, stored.Ended, s.Secret != secret.ID:
		return attendance.SignInEnded, nil
	case u.Role != s.Role:
		return attendance.RoleChanged, nil
	}
	return attendance.NoReason, nil
}

// refuseSender refuses a command for the reason that admit returned. If the sender's access was revoked, the
// idempotency key stays unused, so that the user can retry from a valid sign-in.
func (a *applier) refuseSender(reason attendance.Reason) (attendance.Outcome, error) {
	switch {
	case a.Body.Op().Quiet(): // The operation has no decision event.
		return a.quiet(reason, nil)
	case reason.IsRevocation():
		return a.withoutKey().refuse(reason, 0)
	}
	return a.refuse(reason, 0)
}
