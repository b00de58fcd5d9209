// Package auth authenticates HTTP requests. It handles sign-in, cookies, tickets and rate limits. Package access
// defines permissions, and lists and revokes sign-ins.
//
// A node has two listeners for people. The ordinary listener serves the school's network. The outside listener receives
// requests from the internet through a tunnel. "Outside" always refers to that listener, and a visitor is one of its
// clients. A server may also be public, so that the internet reaches its ordinary listener directly.
//
// # Invariants
//
//   - Each route is a row in the route table, and declares who may use it ([access.Access]). Permissions are checked
//     before the handler runs. Because they may change in the meantime, they are checked again in the read
//     transaction that returns personal data ([access.Scope]).
//   - Signing in reads only the local state, so it works without a quorum. Before rejecting a password, a token or a
//     serial number, a node that has a leader catches up once. For example, a password that was just set through
//     another node works immediately.
//   - Failed sign-ins throttle only the source that sent them, and only for the accounts that it tried.
//   - The listener that received a request determines which routes and accounts are available
//     (web.Request.IsOutside). The server's exposure to the internet determines the limits on wrong passwords and
//     phone number digits, and whether a guessable password is accepted ([home.MayBeStranger]).
//   - The only credential that a page's JavaScript can read is its failover token, which opens only the routes with
//     [Route.Failover].
//   - Passwords, tokens and keys are never logged.
//
// # Trade-offs
//
//   - Only the web pages force a user to change a temporary or guessable password. Rejecting API requests would add
//     no protection, because any client that knows the password can change it.
//   - A new browser cannot be distinguished from an attacker at the same IP address. Password guessing is therefore
//     throttled per account, and an address is never blocked entirely.
//   - Rate limits are per node, so three nodes allow three times as many attempts.
//   - A pairing code is short enough to guess, so each node applies one limit to all pairing attempts. A flood of
//     attempts can delay a pairing, but never a sign-in.
package auth
