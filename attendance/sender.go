package attendance

import "errors"

// Sender is the sign-in under which a node authorized a command. That node's state may be stale: the user may just have
// been signed out. The state machine therefore checks the sign-in again. An epoch is a counter that is raised to end
// all earlier sign-ins.
//
// The sender is excluded from [Command.BodyHash], because a retry may come from another sign-in. For a guardian, only
// SignIn (see [Link.SignIn]) and Secret are set.
type Sender struct {
	Role   Role
	SignIn SignInID `json:"Session"` // nodes exchange jobs as JSON, with this name
	Epoch  uint64   // epoch of the user's sign-ins
	Global uint64   // epoch of all sign-ins
	Secret uint64   // id of the secret that signs the tokens of sign-ins
}

// checkSender returns an error if c.Sender does not fit the command's principal or operation.
func (c Command) checkSender() error {
	switch {
	case c.Principal.Kind == GuardianPrincipal:
		return c.checkGuardian()
	case c.Sender == Sender{}:
		return nil
	case c.Sender.Role < Student || c.Sender.Role > Admin:
		return errors.New("role of the sender is not known")
	case c.Principal.Kind != UserPrincipal || c.APIToken != 0:
		return errors.New("only a user without an API token has a session")
	case c.Body.Op() == OpCheckIn:
		return errors.New("a check-in does not depend on a session")
	}
	return nil
}
