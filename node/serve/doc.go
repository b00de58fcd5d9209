// Package serve runs one node. It uses the real clock, the real random source and the exit of the
// process; the packages below receive them.
//
// # Start
//
//  1. Everything that can be wrong is checked before anything is changed: options, key file, time zone,
//     administrator, certificate. Wrong usage exits with code 2.
//  2. The HTTP and debug addresses are bound, so that a taken port is reported before the data directory
//     is created. From here on, browsers and /readyz get the answer "starting". Other requests wait.
//  3. cluster.Start opens the data directory and starts peer RPC, gossip and raft.
//  4. The node takes the requests: /healthz and the cluster page work while the node waits for the others, and
//     /readyz reports when it can decide.
//
// # Shutdown
//
// A shutdown on SIGTERM or SIGINT takes three seconds at most. A second signal ends the process at once.
//
//  1. /readyz fails, new connections are refused, and stream clients are told to reconnect to another
//     node (close code 4001).
//  2. Current requests have half of the time to finish. The journal of refused requests is written.
//     Exports finish their batch, or are interrupted and rolled back. Jobs, webhooks and the queue stop;
//     undecided check-ins stay on the disk, and the next leader delivers the remaining webhooks.
//  3. cluster.Node.Shutdown transfers leadership and closes the files.
//  4. The exit code is 0, or 1 with an error if the time was not enough. All files are crash-safe.
//
// HTTP stops before the cluster, because current requests still need decisions. A leader that transferred
// leadership first would send them to another node.
//
// # Halt
//
// A node whose disk, log or state cannot be trusted prints one line on standard error and exits with code
// 1 at once. It flushes nothing: the next start recovers from exactly that.
package serve
