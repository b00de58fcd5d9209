// Package https manages the TLS certificates of a node that has no certificate file, and redirects HTTP to HTTPS.
//
// # The school's certificate authority
//
// The first node creates the certificate authority (CA), and stores it as an encrypted item, which is a named value in
// the replicated state. All nodes therefore share the CA, and a restore recovers it. Each node issues a certificate for
// its own names and addresses, and renews it when they change or when a third of its lifetime remains. The node saves
// the certificate in its data directory, because a browser's security exception applies to one specific certificate.
//
// An administrator can replace the CA. Each node picks up the new CA when it next reads the items.
//
// # A public domain
//
// The domain's certificate is also a replicated item, and is served to clients that request that name. All other
// clients receive the node's own certificate, so a broken domain cannot lock administrators out.
//
// Before ordering a certificate, a node acquires a lease by a compare-and-set on [domain.OrderItem]. The lease
// expires in case the node dies. Failed orders are retried with a backoff that respects the rate limits of public
// CAs. A cluster that was restored from a backup neither orders certificates nor changes DNS records until an
// administrator confirms the restore, because the original may still run.
//
// # Trade-offs
//
//   - The main listener never sends Strict-Transport-Security. The header would block /certificate, and prevent users
//     from continuing past a browser's certificate warning.
//   - Redirects are temporary, because a browser must be able to reach the plain HTTP setup pages after a machine is
//     reset.
//   - Ports 80 and 443 are opened only for a domain, because other software on a school's PC often needs them.
//   - If another process has bound a port on some addresses, the node listens on the remaining addresses; see [Open].
//   - A node behind a proxy keeps its certificates, because the proxy and the command-line tools may connect with
//     TLS.
package https
