// Package simulation tests a whole cluster in one process, under injected faults and operator mistakes.
//
// It runs one, three or five nodes with the real Raft, TLS, state machine, files and outbox. All timeouts are at
// their defaults, but the background corruption scan (scrub) runs more often. The network is in memory, gossip is
// faked, and time is virtual (testing/synctest), so no time limit depends on the machine's speed.
//
// A seed selects two fault plans (plan_test.go). Clients send check-ins, card scans, machine uploads, offline
// check-ins, facts and strong reads (workload_test.go). Meanwhile, the plan injects faults (faults_test.go),
// administers the cluster (operations_test.go), and forces rare states (stories_test.go, addresses_test.go). Each
// plan crosses a midnight at which retention deletes a school year and one day of coordinates.
//
// # Checks
//
//   - While a minority of nodes is faulty, every other node gets a check-in decided and serves a strong read within
//     30 s. After the faults end, this holds for all nodes. No node sees more than 20 leaders in ten seconds.
//   - A leader behind a firewall is replaced within 7 s, if the other nodes can elect a leader (firewall_test.go).
//   - A further plan slows all disks or links (slow_test.go). The cluster keeps its leader, and a connected majority
//     replaces that leader after a failure.
//   - Wrong clocks (clocks_test.go) change neither past attendance codes nor planned class lists. Every check-in is
//     eventually dated within minutes of its true time.
//   - Every acknowledged command produces exactly one event, which matches every response. A command that definitely
//     failed produces no event.
//   - Records are at least one duplicate window apart, and every duplicate lies within a record's window.
//   - Decisions and strong reads are linearizable.
//   - A dismissed administrator cannot change anything.
//   - A flipped bit is repaired, and never spreads to another node.
//   - At the end, all nodes' states are equal, and no file contains an erased name.
//   - A node halts only after a fault of its own disk, after its removal, or because of hashicorp/raft#696.
//
// # Human error
//
// A seed also selects four plans of two or three school days without injected faults (erring_test.go). Their steps
// occur in any order: a clock is set wrongly, a year is mistyped, or clocks stop during a power cut or overnight. The
// time is then corrected by the clocks, a person, a restart or a time source. Meanwhile, pupils use kiosks that get
// their time from the nodes, and a teacher takes roll calls (people_test.go). The simulation tracks the true time of
// everything (truth_test.go).
//
// The simulated administrator also knows the true times, but can do only what /admin/clock allows (offers_test.go).
// She rejects a proposed time correction, or accepts it with the true time of its earliest check-in. She moves other
// check-ins only after mistakes for which hadir may propose no correction (sitetime_test.go): a mistake that was
// fixed while all nodes were off, or was followed by another mistake before she responded.
// Repeated clock stops count as one mistake.
//
// These plans check that:
//
//   - A check-in moves only if she accepts a proposed correction, or a time source has responded.
//   - A single answer is correct for all data in a proposed correction, and hadir accepts the true answer.
//   - At the end, every check-in is dated within 11 minutes of its true time, or awaits review. Attendance codes
//     match the true times, and past days and planned class lists are unchanged.
//   - After a clock is corrected by up to two hours, the nodes resume deciding without intervention.
//
// # Reproducibility
//
// A seed determines the plan, but not goroutine scheduling or Raft's random timeouts. Leaders and histories therefore
// differ between runs of one seed. A failure that a scripted step forces recurs in most runs, but a race may take
// hundreds of runs, so the log of a failed run is saved.
//
// # Limits
//
//   - A crash reverts each file to its last commit. Package raftlog tests torn sectors.
//   - Bits flip only in snapshots and in the events in state.db. Packages store and cluster test other locations.
//   - No code from older releases runs. Instead, one of three nodes stays down until its upgrade, which holds the
//     other nodes at the command level of the previous release. tests/system covers an old leader and its files.
//   - Idle minutes and nights are skipped. All clocks jump forward together, and no timers fire for the skipped time.
//   - A clock that is set back passes some minutes twice. "Move other check-ins" cannot separate the correct from the
//     misdated check-ins in those minutes, so their times and attendance codes are not checked. The codes of a pupil
//     who awaits review are not checked either.
//   - A node cannot determine which clock a device follows. After the nodes go from one wrong time to another, the
//     plans therefore avoid devices with a different time, such as a kiosk with the first wrong time or a terminal
//     with the true time. While the nodes doubt the time after a wrong time, the plans use no device with a clock. A
//     kiosk never keeps a wrong time across a restart that corrects it.
//   - The HTTP API and Redis are not covered. The simulated disk can delay terms and votes, but not fail them.
//   - Virtual time stops while a goroutine waits for a mutex. A lock that is held while waiting for the disk, the
//     network or a timer must therefore be a channel. Otherwise the test aborts with a dump of all goroutines.
package simulation
