package access

import (
	"context"
	"errors"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// A node authorizes a request from its own state, which may be stale. For example, an administrator loses that role on
// one node, and sends a change to another node a moment later. So each command carries the caller's sign-in, called the
// sender, and the state machine checks it again. An action without a command calls [Caller.Confirm] instead.

// Sender returns the sign-in that authorizes the caller. It is zero for a device or an API token.
func (c *Caller) Sender() attendance.Sender {
	if c.Child != 0 {
		return attendance.Sender{SignIn: c.claims.ID, Secret: c.secret}
	}
	if !c.HasSignIn() {
		return attendance.Sender{}
	}
	return attendance.Sender{
		Role: c.User.Role, SignIn: c.claims.ID, Epoch: c.claims.Epoch, Global: c.claims.Global, Secret: c.secret,
	}
}

// ErrNoPermission is the cause of the problems of a caller who lacks a valid sign-in or token, or the role. No further
// change of that caller can succeed.
var ErrNoPermission = errors.New("caller has no permissions")

// checkSignIn returns a problem if the caller's sign-in is invalid in tx. It uses the state machine's own check.
func (c *Caller) checkSignIn(tx *store.ReadTx) error {
	if !c.HasSignIn() {
		return nil
	}
	reason, err := fsm.CheckSender(tx, c.User.ID, c.Sender())
	if err != nil || reason == attendance.NoReason {
		return err
	}
	return problemOf(reason)
}

// Confirm uses a strong read to check that the caller still has the route's permissions. Call it before an action that
// proposes no command.
func (c *Caller) Confirm(ctx context.Context) error {
	_, err := c.Read(ctx, Strong, func(*Scope) error { return nil })
	return err
}

// ConfirmIfLed is like [Caller.Confirm], but returns nil if the cluster has no leader. It is for actions that must also
// work during an outage, when only this node's state can authorize the caller.
func (c *Caller) ConfirmIfLed(ctx context.Context) error {
	if err := c.Confirm(ctx); !errors.Is(err, cluster.ErrNoLeader) {
		return err
	}
	return nil
}

// senderOf returns the Sender for a change. It is zero for a device or an API token, which the state machine checks
// by the command's principal.
func (c *Caller) senderOf(body attendance.Body) attendance.Sender {
	end, isEnd := body.(attendance.EndSignIn)
	if c.Child == 0 && isEnd && c.IsCurrent(end.UserID, end.ID) { // Ending one's own sign-in needs no permissions.
		return attendance.Sender{}
	}
	return c.Sender()
}
