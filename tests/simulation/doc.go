// Package simulation tests the whole core in one process: one, three or five nodes with the real raft, TLS, state
// machine, files and outbox, at their default timeouts. The network is in memory, gossip is a stand-in, and time is
// virtual (testing/synctest), so no bound depends on the speed of the machine. Only the scrub is more frequent than by
// default.
//
// A seed selects two plans (plan_test.go). While clients send check-ins, cards, lines, claims, facts and strong reads
// (workload_test.go), its steps inject faults (faults_test.go), administer the cluster (operations_test.go) and force
// rare states (stories_test.go, addresses_test.go). Every run passes a midnight that deletes a school year and a day of
// coordinates.
//
// # Checks
//
//   - While the faults of a minority stay, each other node gets a check-in decided and serves a strong read within
//     30 s. After the faults, all nodes do. No node sees more than 20 leaders in ten seconds.
//   - Whatever the clocks show (clocks_test.go), the letters of past days and the planned lists stay, and each
//     check-in counts within minutes of its true time in the end.
//   - What was acknowledged has exactly one event, and every response matches it. What failed for certain has none.
//   - Records are a window apart, and each duplicate is within the window of one.
//   - Decisions and strong reads are linearizable.
//   - A dismissed administrator changes nothing.
//   - A flipped bit is repaired, and reaches no other node.
//   - In the end all states are equal, and no file has an erased name.
//   - A node halts only for a fault of its own disk, for its removal, or for hashicorp/raft#696.
//
// # How repeatable a seed is
//
// The plan is always the same. The order of goroutines and the random timeouts of raft are not, so each run of a seed
// has other leaders and another history. A failure that a story forces returns in most runs; one that needs a race may
// take hundreds. The log of the failed run is therefore saved.
//
// # Limits
//
//   - A crash returns each file to its last commit. Torn sectors are tested in package raftlog.
//   - Bits flip only in snapshots and in the events of state.db. Packages store and cluster test other places.
//   - The HTTP API and Redis are absent. Votes are written without passing the simulated disk.
//   - Virtual time stands still while a goroutine waits for a mutex. A lock that is held while its holder waits for the
//     disk, the network or a timer must be a channel. Otherwise the test ends with the stacks of all goroutines.
package simulation
