// Package access determines who a caller is and what the caller may do.
//
// A use case, such as saving a roll call, accesses the cluster only through a [Caller]. The caller reads through a
// [Scope], which combines a consistent view of the state with the caller's permissions. Every command that it proposes
// carries its identity.
//
// # Terms
//
//   - A group is a class or a department. A club or an elective is also a department. Its head has the group, but
//     none of its pupils: a list of a group's members must check each of them.
//   - A duty gives a teacher extra permissions on certain days: as the front desk, the principal, the counsellor, or a
//     stand-in for another teacher's class.
//   - A night is a session that is open across midnight.
//   - A strong read asks the leader, and so reflects every command that was decided before it.
//
// # Permissions
//
// A capacity is a source of permissions, such as front desk duty. The table in permissions.go defines the people, days
// and actions that each capacity covers. A use case states its action and days, as in [Scope.ToView], and receives a
// scope with the union of the matching permissions. To add a capacity, add a constant, a table row, and a line in
// Caller.capacities that determines who holds it.
//
// # Invariants
//
//   - A scope does not offer the store. A handler reads the structure of the school from it, and gets personal data
//     only from functions that check the scope. Only the packages of school can import internal/unchecked, which
//     returns the transaction.
//   - On a route that concerns people, a handler must consult its scope before it can respond or propose a command.
//   - Callers are cached until a user, device token, secret or session epoch changes, or a session ends. A revoked
//     permission therefore applies to no later request.
//   - The local state may be stale, so it alone authorizes only check-ins. Other commands carry the session, and the
//     state machine validates it. Duties, groups, and actions without a command are checked after a strong read.
//   - [Scope.Sees] and [Scope.Need] authorize access to people, based on current memberships. Data about a day
//     requires [Scope.DaysOf], which uses the memberships of that day. For example, if a pupil moves from 7A to 7B on
//     Wednesday, the teacher of 7A still sees the days up to Tuesday.
//   - A duty widens a scope only for the days that a handler passes to ToView or ToChange. It expires at midnight, or
//     when that day's overnight session ends. Expiry uses the node's clock, and needs no quorum.
//   - A read either reflects all writes that this node has acknowledged, or is marked as stale. A request waits for
//     those writes at most once: a GET waits before admission, check-ins and uploads never wait, and other requests
//     wait at their first read.
//   - Handlers treat an API token as its owner, and each command records the token. A token cannot open pages. The
//     state machine rejects changes that would let a token's access outlast its revocation, even from the token's
//     jobs.
//   - A guardian may use only the routes of their own child's page. Each read revalidates the session, as does the
//     state machine.
//   - A pairing code can be exchanged for one secret. The code itself authenticates no request.
//
// # Trade-offs
//
//   - Sessions are signed tokens that any node can verify. Signing out replicates the session's id, and a new session
//     epoch ends all of a user's sessions. The session list is updated in the background, and may be incomplete.
//   - A device token identifies no person. Its holder may check in any member of its groups or, with the "display"
//     scope, view their totals. A kiosk token requires a card, and reveals the cardholder's short name. A gate screen
//     token reads the screen's key. Device tokens permit nothing else.
package access
