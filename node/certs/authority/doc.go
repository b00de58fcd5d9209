// Package authority creates a private certificate authority (CA), and issues TLS certificates for a site on a local
// network.
//
// Browsers allow geolocation and service workers only on secure origins, but public CAs do not issue certificates for
// local names. The school therefore runs its own CA, which is installed once on each phone. A site with a public name
// should use a public CA instead.
//
// [Write] implements hadir dev-cert, and does not renew certificates. [School] is the CA of nodes that were
// configured through the setup pages. Package https replicates that CA, and renews the nodes' certificates.
//
// # Invariants
//
//   - Critical name constraints restrict the CA to the names that it was created for, their subdomains, and private
//     IP addresses. A stolen key cannot be used to impersonate other sites.
//   - Android ignores name constraints on an installed root. The root therefore signs one constrained intermediate,
//     and the root's key is never stored. Servers send the intermediate with their certificate. A CA created by hadir
//     0.3.0 or earlier signs with its root, and remains supported.
//   - Write reuses an existing CA and never replaces it, because phones already trust it. It returns an error for a
//     name outside the CA's constraints.
//   - Every file is written atomically with mode 0600. This includes certificates, so their owner decides who else
//     may read them.
//   - Keys are ECDSA P-256, which every browser supports.
package authority
