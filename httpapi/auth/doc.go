// Package auth decides who a caller is and what they may do.
//
// # Invariants
//
//   - Each route is one row of the route table, with who may use it (Access). That is
//     checked before the handler runs, and again in the read transaction that returns
//     data about a person (Scope), because rights may change in between.
//   - A handler of a route about people that does not consult its scope can neither send
//     a response nor propose a command.
//   - Callers are kept in memory until a user, device token, secret or session epoch changes or a session ends,
//     so a lost right has no effect on any request after the change.
//   - This node may be behind, so its state alone permits no change other than a check-in. From SenderLevel the
//     command names the session, and the state machine checks it. Below, a strong read precedes each command. Duties,
//     groups and actions without a command are checked after a strong read at every level.
//   - A duty widens a scope only for the days that a handler names (ToView, ToChange). It ends at midnight by the
//     clock of the node, also without a quorum.
//   - Signing in needs no quorum: everything is read from this node's state. Before a node with a leader refuses a
//     password, a token or a serial number, it catches up once.
//   - A caller's reads show the writes that this node has answered, or are stale. A request waits for them once: a
//     GET before it is admitted, a check-in or an upload never, any other at its first read.
//   - Failed sign-ins limit only their own source, and there only the accounts that they name.
//   - An API token is its owner to every handler, and each command names it. It opens no page. The state machine
//     refuses the changes with which it could outlive its revocation, also those of its jobs.
//   - A pairing code yields one secret, and authenticates no request itself.
//   - Passwords, tokens and keys are never logged.
//
// # Trade-offs
//
//   - Sessions are signed texts that every node can check. Signing out replicates the id of one, and a new epoch
//     ends all sessions of a user. The list of sessions is filled in the background, and may lack some.
//   - Only the pages insist that a temporary password is changed. To refuse API requests would protect nothing:
//     every holder of the password can change it.
//   - A new browser looks like an attacker at the same address. Guessing is therefore slowed down for each account,
//     and an address is never blocked as a whole.
//   - Each node counts for itself, so three nodes allow three times as much.
//   - A device token names no person: its holder may check in everyone in its groups or, with
//     the scope display, see their counts. That of a kiosk needs a card, and reveals a short name for it. That of a
//     gate screen reads the screen's key. A token allows nothing else.
//   - A pairing code is short enough to guess, so each node limits all attempts together. A
//     flood of attempts can therefore delay a pairing, but never a sign-in.
package auth
