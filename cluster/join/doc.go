// Package join lets a new server obtain the cluster key in exchange for a single-use join token.
//
// # The exchange
//
// A [Token] contains the addresses of some members, the fingerprint (pin) of the cluster's certificate authority (CA),
// and a random secret. The new server, called the guest, opens the ports that it will use and connects to a member's
// peer port over TLS 1.3 ([Redeem]). It sends the secret only after the member has authenticated itself with a
// certificate from the pinned CA. The member ([Host]) then takes these steps:
//
//  1. It looks up the secret.
//  2. It connects back to the guest's ports, so that a firewall is detected before the token is consumed.
//  3. It marks the token as used in the replicated state.
//  4. It responds with the cluster key, an unused node name, and the members' gossip addresses.
//
// The new server stores the response, and then joins like any other node that has the key.
//
// # Invariants
//
//   - The key is sent only after the use of the token is committed.
//   - A used token is bound to one claim, a random value that the new server stores on its disk. If the response is
//     lost, that server can repeat its request at any member until the token expires. A server with a different claim
//     gets [ErrUsed].
//   - Errors never contain a token, a claim or a key.
package join
