// Package setup is the small server that runs before a node has data. It asks what the machine is for, stores the
// answer with package choices, and hands its port to the node. [Starting] answers there while a node opens its files.
//
// # Ways
//
// The first page lists the ways of [ways]. Each is a handler of /setup/NAME in its own file. It gets only requests that
// hold the link and come from these pages, reads its form, and ends with [Server.propose] and [Server.finish].
//
// # Invariants
//
//   - Only the holder of the link sees a form or changes anything. The secret has 130 bits. The first request moves it
//     from the URL into a cookie.
//   - A setup ends once. Of two browsers, the second learns that it came too late.
//   - After a crash at any point, the next start runs the setup with the same link, or the node with all choices.
//   - The port stays open until the node serves it, so the last page appears when the node is up. [Welcome] serves it.
//
// # Trade-offs
//
// The setup speaks plain HTTP. A certificate that no browser knows would begin the installation with a warning, and
// would not prove more than the link does. Behind a proxy with HTTPS, the link leads there: see [Front].
package setup
