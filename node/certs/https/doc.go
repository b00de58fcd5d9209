// Package https provides the certificates of a node that was set up, and moves plain HTTP to HTTPS.
//
// # The school's own authority
//
// The first node creates it as a sealed item, so all nodes have the same one, and a restore brings it back. Each node
// signs a certificate for its own names and addresses, again when they change or a third of its life is left. It keeps
// that in its data directory, because a browser remembers an exception for one certificate.
//
// An administrator can replace the authority. Each node finds the new one when it next reads the items. An authority
// is created or replaced only from [attendance.AuthorityLevel] on, when no node can go back to 0.3.0.
//
// # A domain
//
// Its certificate is an item, too, and is served to clients that ask for that name. All other clients get the node's
// own, so a domain that fails locks no administrator out. A node orders only after it has set [domain.OrderItem] by
// compare and set. That lock ends by itself, in case the node dies. Failed orders are repeated with growing pauses,
// which stay within the limits of public authorities. A restored copy orders nothing, and changes no DNS record.
//
// # Trade-offs
//
//   - No response has Strict-Transport-Security. It would close /certificate, and the way past a browser's warning.
//   - Redirects are temporary: a browser must reach the plain setup of a machine that starts anew.
//   - The ports 80 and 443 are opened only for a domain. A school's PC often has another program that needs them.
//   - A port that another program has on some addresses is served on the others: see [Open].
//   - Behind a proxy the node still has its certificates, because the proxy and the commands may connect with TLS.
package https
