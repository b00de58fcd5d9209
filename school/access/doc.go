// Package access decides who a caller is and what they may do.
//
// A [Caller] is the only way from a use case to the cluster. It reads through a [Scope], which has its rights in that
// state, and it names itself in each command that it proposes.
//
// # Rights
//
// One table, in rights.go, has the rights of each capacity: whom a caller reaches, on which days, and for which action.
// A use case names its action and its days, as in [Scope.ToView], and gets a scope with the sum of the rights that fit.
// A new capacity needs a constant, a row, and a line in Caller.capacities that says to whom it applies.
//
// # Invariants
//
//   - A handler of a route about people that does not consult its scope can neither send
//     a response nor propose a command.
//   - Callers are kept in memory until a user, device token, secret or session epoch changes or a session ends,
//     so a lost right has no effect on any request after the change.
//   - This node may be behind, so its state alone permits no change other than a check-in. From SenderLevel the
//     command names the session, and the state machine checks it. Below, a strong read precedes each command. Duties,
//     groups and actions without a command are checked after a strong read at every level.
//   - Sees and Need are about people, and follow the lists in effect. Whatever belongs to a day needs DaysOf, which
//     follows the groups of that day.
//   - A duty widens a scope only for the days that a handler names (ToView, ToChange). It ends at midnight, or with
//     the night of its day, by the clock of the node, also without a quorum.
//   - A caller's reads show the writes that this node has answered, or are stale. A request waits for them once: a
//     GET before it is admitted, a check-in or an upload never, any other at its first read.
//   - An API token is its owner to every handler, and each command names it. It opens no page. The state machine
//     refuses the changes with which it could outlive its revocation, also those of its jobs.
//   - A guardian is admitted only to the routes of the own child's page. Each read checks the session again, and so
//     does the state machine.
//   - A pairing code yields one secret, and authenticates no request itself.
//
// # Trade-offs
//
//   - Sessions are signed texts that every node can check. Signing out replicates the id of one, and a new epoch
//     ends all sessions of a user. The list of sessions is filled in the background, and may lack some.
//   - A device token names no person: its holder may check in everyone in its groups or, with
//     the scope display, see their counts. That of a kiosk needs a card, and reveals a short name for it. That of a
//     gate screen reads the screen's key. A token allows nothing else.
package access
