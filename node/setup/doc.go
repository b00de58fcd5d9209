// Package setup serves the first-run setup pages of a node that has no data yet. It asks how the machine will be
// used, saves the answer with package choices, and hands its listener to the node. [Starting] responds on that
// listener while the node opens its files.
//
// # Setup modes
//
// The first page offers the modes that the variable modes lists. Each mode is a handler for /setup/NAME in its own
// file. A handler receives only requests that carry the secret of the setup link and originate from the setup pages.
// It reads its form, and then calls Server.propose and Server.finish.
//
// # Invariants
//
//   - Viewing a form or changing anything requires the setup link, which contains a 130-bit secret. The first request
//     moves the secret from the URL into a cookie.
//   - Setup completes only once. If two browsers submit it, the second is informed that setup has already finished.
//   - After a crash at any point, the next start either resumes setup with the same link, or runs the node with its
//     complete configuration.
//   - The listener stays open during the handover, so the final page appears as soon as the node is running.
//     [Welcome] serves that page.
//
// # Trade-offs
//
// Setup uses plain HTTP. An untrusted certificate would start the installation with a browser warning, and would
// prove no more than the link does. Behind an HTTPS proxy, the link points to the proxy; see [Proxies].
package setup
