// Package simulation tests the whole core in one process: one, three or five nodes with the real raft, TLS, state
// machine, files and outbox, at their default timeouts. The network is in memory, gossip is a stand-in, and time is
// virtual (testing/synctest), so no bound depends on the speed of the machine. Only the scrub is more frequent than by
// default.
//
// A seed selects two plans with faults (plan_test.go). While clients send check-ins, cards, lines, claims, facts and
// strong reads (workload_test.go), their steps inject faults (faults_test.go), administer the cluster
// (operations_test.go) and force rare states (stories_test.go, addresses_test.go). Each passes a midnight that deletes
// a school year and a day of coordinates.
//
// # Checks
//
//   - While the faults of a minority stay, each other node gets a check-in decided and serves a strong read within
//     30 s. After the faults, all nodes do. No node sees more than 20 leaders in ten seconds.
//   - A leader behind a firewall is replaced within 7 s, if the others can elect one (firewall_test.go).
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
// # People who err
//
// A seed also selects four plans of two or three school days, without faults (erring_test.go). Their acts come in any
// order: a clock is set wrongly, a year is mistyped, clocks stand still in a power cut or overnight, and the time is
// set right by the clocks, a person, a restart or a time source. Meanwhile pupils use kiosks that take their time from
// the nodes, and a teacher takes the roll (people_test.go). The world knows each true time (truth_test.go).
//
// The administrator knows it, too, but can do only what /admin/clock allows (offers_test.go). She declines an offer, or
// accepts it with the true time of its earliest check-in. She moves other check-ins only for the mistakes that may get
// no offer (sitetime_test.go): one that was mended while all nodes were off, one that began before an upgrade, and one
// that another mistake has followed before her answer. Clocks that stand still several times are one mistake.
//
//   - No check-in moves, unless she accepts an offer or a time source has answered.
//   - One answer is right for all that an offer moves, and the true answer is not refused.
//   - In the end each check-in counts within 11 minutes of its true time, or waits in review. Each letter is that of
//     the true times, and past days and planned lists are unchanged.
//   - After a clock is set right by up to two hours, the nodes decide without further help.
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
//   - No code of an older release runs. One node of three stays away until its upgrade, and so keeps the others at the
//     command level of that release. That covers the old rules of the state machine, but not an old leader, its probes
//     or its files. Package tests/system has those. Before the upgrade no roll is taken, and no power cut comes within
//     a second of a check-in.
//   - Idle minutes and nights are skipped: all clocks move ahead at once, and no timer fires for that time.
//   - A minute that a mended clock has passed twice has right and wrong check-ins, which "Move other check-ins" cannot
//     separate. Their times and letters are not judged. Nor are the letters of a pupil who waits in review.
//   - After the nodes have gone from one wrong time to another, no device with a different time is used: neither a
//     kiosk that still has the first one, nor a terminal that is right. A node cannot know which clock it has. In a
//     doubt that follows a wrong time, no device with a clock is used. A kiosk keeps no wrong time over a restart that
//     mends it.
//   - The HTTP API and Redis are absent. Votes are written without passing the simulated disk.
//   - Virtual time stands still while a goroutine waits for a mutex. A lock that is held while its holder waits for the
//     disk, the network or a timer must be a channel. Otherwise the test ends with the stacks of all goroutines.
package simulation
