// Package cluster is one node of the cluster: it founds or joins the Raft group, submits commands
// to the leader, and serves reads with their age.
//
// # A command
//
// [Node.Propose] runs on any node. The leader packs waiting commands into log entries (batch.go:
// up to 256 commands or 128 KiB, two entries in flight, no timer), stamps each entry with the time of
// the site and each check-in with its age, and returns what the state machine decided. A follower sends
// each command to the leader at once, over the node RPC (forward.go, package rpc), one hop, with what is left of
// the deadline: commands wait and are packed only at the leader. The retry table in propose.go decides what is
// retried after a failure.
//
// The decision is final when a majority has the entry in its log, so the caller gets it as soon as
// the state machine has applied the entry. Each node writes check-ins to state.db once in 50 ms
// (replica.go), and a reader who needs them waits for that. After a crash, raft applies the rest again.
//
// # Reads
//
// A read is local. Its result names the raft index that it shows, and the time up to which it is
// proven to be complete (read.go): every 250 ms a node asks the leader for a read index, and is as
// fresh as the question when it has applied that index. MinIndex lets a client read its own writes
// on any node; Strong is linearizable. Two waits end after 250 ms and leave the read to go on (catchup.go):
// AwaitAcknowledged for the decisions that this node has returned, and CatchUp for those of all nodes.
//
// # Members
//
// A server id is a name and the incarnation of a disk. Fresh nodes with the same command line find
// each other by gossip and found a cluster when all expected ones announce the same set of servers
// (founding.go). The cluster's id is the hash of that set, so a node with an emptied disk, or of
// another cluster on the same network, cannot enter by mistake. node.db has the set that a founder
// agreed to, so that it can continue after a power cut, and whether the node was a member: a voter
// that has lost its log has lost its votes, and must not found again under the same id. Gossip only
// hints at addresses. It adds, removes and routes nothing.
//
// Of two processes on copies of one data directory, the one that started last is the server. The
// others cut the connections of the older one and refuse it, which stops it.
//
// # New addresses
//
// Raft's configuration keeps the address at which a server was admitted. node.db has the one at which it was last seen
// (addresses.go). A member calls both for each member that gossip does not list (search.go). The two that meet exchange
// their addresses, and join their gossip. So servers find each other while a known address leads to any of them. When
// none does, a person names a host ([Node.Find]). Only members meet, and only those of one cluster and epoch: a meeting
// founds nothing and admits no server. A running node follows its machine to a new address with [Node.Move].
//
// # Joining and leaving
//
// A fresh node that sees a cluster applies for admission (admission.go) over the node RPC, which
// proves its server id; nodes that do not lead name the leader. The leader checks that it can reach
// the node and adds it as a non-voter. Only then does the node open its raft port, so a server that
// is in no configuration never votes.
//
// A node without the key gets it for a token first (guests.go, package join).
//
// A name that comes back with another incarnation has lost its disk. The leader removes the old
// server first, if it is really gone and a majority of the other voters answers: no two servers have
// the same name. The two changes are two entries, and every step can be repeated.
//
// raft-autopilot promotes a non-voter that keeps up for the stabilisation time (autopilot.go), unless
// it was started as a permanent read replica. It removes no server: a server leaves when its node
// returns under a new id, or when a person removes it (removal.go). A removed server learns of it
// from a leader that has just proven its leadership, has that leader decide what it has queued, and
// stops. Its data stays.
//
// A paired server gets its vote only if that leaves an odd number of voters (promotion.go): alone when the number is
// even, or else directly before or after a second one. Raft changes one server at a time, so the number is even for one
// commit. A failure in that moment can stop decisions until the server is back; the next leader completes the pair.
//
// A server that was removed, or that is an old copy, is retired: a marker in its data directory
// prevents every later start.
//
// Only the leader changes the configuration, one change at a time, each checked and made under one
// lock (membership.go). The check is outdated only if the node loses and regains leadership in between.
//
// # Backup, restore, recovery
//
// A backup is the state of one node at one index. A restore makes it the state of a cluster that was
// just founded (restore.go): the leader checks it, makes it a state of its cluster in a separate file,
// becomes the only voter, and passes it to raft, so that no two nodes ever have different histories. A
// recovery makes the last survivor a cluster of one, while it is stopped (package offline).
//
// Two epochs distinguish histories and members. That of the state identifies its history, for watchers
// and exports; a restore and a recovery raise it. That of the membership is in node.db and in every
// preamble; only a recovery raises it, and servers of different epochs refuse each other.
//
// After a migration of state.db a node postpones its snapshots, so that an older program can rebuild the state
// (wayback.go, package offline).
//
// # Failover
//
// Raft replaces a leader whose heartbeats are missing for half a second, and the followers make it look at that time
// (silence.go). When its process has ended, the first follower that sees it starts an election at once (failover.go).
// This affects only when an election begins: who may win it is up to raft.
//
// Raft keeps a leader that sends heartbeats and decides nothing. So a leader whose work has stood still for five
// seconds resigns, whatever the cause, if another voter answers whose disk does not hang (stall.go). A commit of
// state.db is progress, and so is a follower that catches up; a purge works in short transactions between those
// commits. A node whose disk hangs stands for election only after the others have failed to elect a leader. Its
// process continues, and reports the stall. A leader also resigns, once, if a voter has not caught up for ten seconds
// without receiving a snapshot: its own link may be the cause.
//
// Raft also keeps a leader that accepts no connections, although the followers cannot forward to it. Each node notes
// whether its traffic with a peer flows in one direction only (contacts.go). A node that a majority cannot connect to
// resigns and stays out of elections, while another voter has two-way contact with a majority (reach.go). This needs
// no messages besides the probes.
//
// # Damage
//
// Each node reads its whole state.db slowly, and compares its state hash with the others' while the cluster is idle
// (scrub.go). Snapshots, backups and the state machine may find damage first. A damaged node takes no snapshots, leaves
// leadership to a healthy voter, and applies entries for as long as it can. It reads a checked copy from another member
// (statecopy.go), brings that up to date from its own log, and replaces state.db (repair.go).
//
// # Monitoring
//
// The members probe each other every 500 ms (probe.go). The response has what Status, autopilot, the
// time and the command level need, and small published states (peerstate.go). Changed reports
// when any of it has changed. A node whose disk is nearly full transfers leadership and refuses
// commands (disk.go). A snapshot is taken when the log is large or has many entries (snapshots.go), before a start
// with an older program's log (start.go), and after an erasure or the deletion of a school year (retention.go). One
// that cannot be read is written again from state.db, by a running node and at a start (snapshotdamage.go). A follower
// refuses one that it has no room to unpack (snapshotroom.go).
//
// A node that runs but refuses this one, for its version, key, cluster or epoch, is logged and shown by Status
// (refusals.go). Status also shows the connections that are blocked in one direction.
//
// # Invariants
//
//   - Only after ErrUnknown may a command have been decided. It is retried under the same key, or not
//     at all.
//   - An entry is stamped with the time of the site (package siteclock), so no clock causes an election. While that
//     time is in doubt nothing is proposed, and after a start or a step only what stores it (offers.go).
//   - Until a new cluster is set up, only the commands of its setup move the replicated clock (genesis.go).
//   - A leader stops nodes with another history only with the consent of a majority.
//   - A server that was a member and has no log does not start.
//   - Futures of raft are waited for in one function, which returns when raft ends: raft forgets some.
//   - A caller that waits for the leader's response gives up when the leader changes.
//   - A leader serves strong reads only after the barrier of its term, and when a majority of the voters
//     has confirmed that term in response to a question that was sent after the read began (leadercheck.go).
//   - A server without a log is at most a non-voter. It gets a vote after node.db records that it may not
//     lose its log.
//   - A change of the configuration never removes the majority: the remaining voters must have one that
//     answers.
//   - A node with a log is never admitted: a removed server does not come back, but its name may, on a new
//     disk.
//   - A data directory that was refused as an old copy is not started again: each start raises its
//     generation, and would make it the newest in the end.
//   - Autopilot's changes are checked again under the lock that all changes take.
//   - A command level is proposed only when all servers, voters or not, have recently reported that they
//     support it, and never above this program's own.
//   - The leader loop of one term has ended before that of the next begins.
//   - Every goroutine that Start began has ended when Shutdown returns, except those that wait for a future
//     that raft forgot.
//
// # Trade-offs
//
//   - A leader with a full disk transfers leadership although its process goes on. hashicorp/raft#696 may then
//     block it later; a watchdog stops the process in that case.
//   - A removed server stops its process instead of serving reads: its state would get older for ever, and
//     nobody would notice.
//   - While a wiped voter is replaced, the group has one voter less than before. That is no more fragile than
//     with a dead one, and needs no third change.
package cluster
