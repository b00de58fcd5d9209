// Package serve assembles and runs one node. It injects the real clock, the real random source and the process's exit
// function into the lower layers.
//
// # Startup
//
//  1. The options, key file, time zone, administrator account and certificate are validated before anything is
//     changed. So is the node's name, which must match the data directory. Invalid usage exits with code 2.
//  2. The HTTP and debug listeners are bound, so a port conflict is reported before the data directory is created.
//     Browsers and /readyz now receive a "starting" response, and other requests wait.
//  3. [cluster.Start] opens the data directory, and starts peer RPC, gossip and Raft.
//  4. The node begins to serve requests. /healthz and the cluster page work while it waits for its peers, and /readyz
//     reports when it can get check-ins decided.
//
// # Shutdown
//
// SIGTERM or SIGINT starts a graceful shutdown, which takes at most three seconds. A second signal terminates the
// process immediately.
//
//  1. /readyz fails, and new connections are refused. Stream clients receive close code 4001, which asks them to
//     reconnect to another node.
//  2. In-flight requests get half of the time to finish. The journal of rejected requests is flushed. Exports finish
//     their batch, or are interrupted and rolled back. Jobs, webhooks and the queue stop. Undecided check-ins remain
//     on disk, and the next leader delivers the remaining webhooks.
//  3. [cluster.Node.Shutdown] transfers leadership and closes the files.
//  4. The process exits with code 0, or with code 1 and an error if the shutdown timed out. All files are crash-safe
//     in either case.
//
// HTTP stops before the cluster, because in-flight requests still need decisions. A leader that transferred
// leadership first would have to forward them to another node.
//
// # Halt
//
// If a node cannot trust its disk, log or state, it prints one line on standard error and exits immediately with code
// 1, or with [ExitRetired] if a restart cannot help. It flushes nothing, and the next start recovers as it would after
// a crash.
package serve
