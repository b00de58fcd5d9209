// Package auth finds the caller of an HTTP request: sign-in, cookies, tickets and limits. Package access has the
// rights, and the commands that list and end sessions.
//
// # Invariants
//
//   - Each route is one row of the route table, with who may use it (access.Access). That is
//     checked before the handler runs, and again in the read transaction that returns
//     data about a person (access.Scope), because rights may change in between.
//   - Signing in needs no quorum: everything is read from this node's state. Before a node with a leader refuses a
//     password, a token or a serial number, it catches up once.
//   - Failed sign-ins limit only their own source, and there only the accounts that they name.
//   - The listener decides which routes and accounts are open (web.Request.IsOutside). The exposure decides the limits
//     on wrong passwords and digits, and whether a guessable password counts (home.MayBeStranger).
//   - Passwords, tokens and keys are never logged.
//
// # Trade-offs
//
//   - Only the pages insist that a temporary or guessable password is changed. To refuse API requests would protect
//     nothing: every holder of the password can change it.
//   - A new browser looks like an attacker at the same address. Guessing is therefore slowed down for each account,
//     and an address is never blocked as a whole.
//   - Each node counts for itself, so three nodes allow three times as much.
//   - A pairing code is short enough to guess, so each node limits all attempts together. A
//     flood of attempts can therefore delay a pairing, but never a sign-in.
package auth
