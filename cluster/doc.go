// Package cluster implements one node of a hadir cluster. A [Node] bootstraps or joins the Raft group, submits commands
// to the leader, and serves reads together with a bound on their staleness.
//
// # Terms
//
//   - A command is a change to the replicated state, such as a check-in: a person's arrival or departure.
//   - A command is decided when it is committed and the state machine has computed its outcome.
//   - The command level is the version of the command format that the whole cluster uses.
//   - An incarnation is a random number that identifies one data directory. A server id consists of the node's name and
//     its incarnation, so a node with a wiped disk is a different server.
//   - The generation counts the starts of a node from one data directory.
//   - The cluster time is the time that all nodes use instead of their system clocks (package siteclock). The
//     replicated clock is the latest timestamp that a leader has written to the log. A step is a jump of the time.
//   - state.db stores the replicated state, and node.db stores the data that belongs to one node only.
//   - A probe is the status request that members send each other.
//   - A purge overwrites the traces of deleted personal data in a node's files.
//
// # Writes
//
// [Node.Propose] may be called on any node. The leader batches waiting commands into log entries of up to 256 commands
// or 128 KiB (batch.go). At most two entries are in flight, and there is no batching timer. The leader stamps each
// entry with the cluster time and each check-in with its age, and returns the state machine's decision.
//
// A follower neither queues nor batches commands. It forwards each command to the leader immediately, in a single hop,
// with the remaining deadline (forward.go, package rpc). propose.go defines which failures are retried.
//
// A decision is final once a majority has stored the entry in its log, so Propose returns as soon as the state machine
// has applied the entry. Each node flushes check-ins to state.db within about 50 ms (replica.go), and a read that needs
// them waits for the flush. After a crash, Raft applies the unflushed entries again. The leader syncs its log while
// the followers sync theirs (package raftlog), so a check-in waits for only one sync.
//
// # Reads
//
// Every read is served from the local state. It returns the Raft index of that state, and the time up to which the
// state is known to be complete (read.go). To establish that time, a node requests a read index from the leader every
// 250 ms. For example, a node sends a request at 07:00:00 and receives index 40. Once it has applied entry 40, its
// state contains every write that was acknowledged before 07:00:00.
//
// [Read.MinIndex] lets a client read its own writes on any node, and a [Strong] read is linearizable. Two best-effort
// waits time out after 250 ms, after which the caller may read anyway (catchup.go). AwaitAcknowledged waits for the
// decisions that this node has returned, and [Node.CatchUp] waits for the decisions that any node has returned.
//
// # Bootstrap and identity
//
// New nodes with the same command line discover each other by gossip. They bootstrap ("found") a cluster when all
// expected nodes announce the same set of server ids (founding.go). The cluster id is a hash of that set, so neither a
// wiped node nor a node of another cluster on the same network can take part by mistake. Gossip only supplies address
// hints. It never changes the membership or routes a request.
//
// node.db stores the set that a node has agreed to, so that the bootstrap can resume after a power failure. It also
// records whether the node has been a member. A voter that has lost its log has forgotten its votes, and must not
// bootstrap again under the same id.
//
// A member cannot change its name, because the cluster would take the new server id for a removed server. The caller of
// [Start] therefore checks the name first (package offline).
//
// If two processes run on copies of one data directory, the process with the higher generation wins. The other members
// close their connections to the older process and refuse new connections, which makes that process stop. A copy's own
// start raises its generation, so an outdated copy is detected only if the original has started again since the copy
// was made.
//
// If a majority returns to such copies, it can decide other commands than a node that kept its disk. The nodes detect
// that contradiction, refuse each other and keep their states (history.go).
//
// # Address changes
//
// The Raft configuration keeps the address at which a server was admitted, and node.db stores the address at which it
// was last seen (addresses.go). When gossip does not list a member, the other members dial both addresses (search.go).
// Two members that connect exchange their current addresses and merge their gossip lists. The servers therefore find
// each other as long as a known address leads to any of them. Otherwise an operator supplies a host ([Node.Find]).
//
// This exchange is limited to members of the same cluster and epoch. It never bootstraps a cluster or admits a server.
// When the address of a running node's machine changes, [Node.Move] announces the new address.
//
// # Joining and leaving
//
// A new node without the cluster key first exchanges a join token for the key (guests.go, package join).
//
// A new node that discovers a cluster requests admission over the node RPC, which authenticates its server id
// (admission.go). A follower redirects it to the leader. The leader checks that it can reach the node, and adds it as a
// non-voter. Only then does the node accept Raft connections, so a server outside the configuration never votes.
//
// Server names are unique, so a known name with a new incarnation belongs to a node that has lost its disk. The leader
// first removes the old server, provided that it is unreachable and that a majority of the other voters responds. The
// removal and the addition are separate log entries, and every step can be retried.
//
// raft-autopilot promotes a non-voter that has kept up for [Config.Stabilization], unless it is a permanent read
// replica (autopilot.go). Autopilot never removes a server. A server is removed only when its node returns under a new
// id, or at an operator's request (removal.go). The server learns of its removal from a leader that has just verified
// its leadership. It forwards its queued check-ins to that leader and then stops, leaving its data on disk.
//
// A server with [Config.Paired] is promoted only if the number of voters ends up odd (promotion.go). For example, in a
// cluster with one voter, the second server remains a non-voter until a third is ready, and then both are promoted.
// With two voters, a third server is promoted alone. Raft changes one server at a time, so the number of voters is even
// for one commit. A failure at that moment can block writes until the failed server returns. The next leader then
// completes the pair.
//
// A server is retired when it has been removed, or when it runs on an outdated copy of its data directory. A marker
// file in the directory then prevents it from starting again.
//
// Only the leader changes the configuration. It validates and makes one change at a time, under a single lock
// (membership.go). The validation can be outdated only if the node loses and regains leadership before the change.
//
// # Backup, restore and recovery
//
// A backup is the state of one node at one index. A restore loads a backup into a newly bootstrapped cluster
// (restore.go). The leader verifies the backup, and rewrites it for the new cluster in a separate file. It makes itself
// the only voter before it passes the file to Raft, so that the histories of two nodes cannot diverge. A recovery turns
// the last surviving node into a single-node cluster while that node is stopped (package offline).
//
// There are two epochs. The history epoch is part of the state, and lets event subscribers and exports detect that the
// history was replaced. Both a restore and a recovery increase it. The membership epoch is stored in node.db and sent
// in every connection preamble. Only a recovery increases it, and servers with different membership epochs refuse each
// other.
//
// # Upgrades
//
// This release runs in one cluster only with itself and with the previous release (outdated.go). The leader raises the
// command level to that of the previous release before any other command, and to its own once all members support it
// (level.go). In between, [Node.Propose] refuses a command with a new feature, or drops its optional new fields.
//
// # Failover
//
// Raft replaces a leader after half a second without heartbeats, and the followers make Raft check that timeout as soon
// as it expires (silence.go). If the leader's process has exited, the follower with the best log starts an election
// immediately (failover.go). These mechanisms affect only when an election starts. Raft alone determines who may win.
//
// Each node measures the disks and links of the cluster (slow.go). Where they are slow, it lengthens its timeouts and
// its lease, and each failed round doubles the election timeout (timeouts.go). A leader whose disk is slow transfers
// leadership if another voter is much faster.
//
// Raft would keep a leader that sends heartbeats but decides nothing. A leader therefore resigns after five seconds
// without progress, whatever the cause, if another voter with a responsive disk is reachable (stall.go). A commit to
// state.db counts as progress, and so does a follower that is catching up. A purge of deleted data runs in short
// transactions between those commits. A node whose disk hangs keeps running and reports the stall, but becomes a
// candidate only after the other nodes have failed to elect a leader. A leader also resigns, once, if a voter has been
// stalled for ten seconds and is not receiving a snapshot, because the leader's own network link may be the cause.
//
// Raft would also keep a leader that accepts no connections, although the followers cannot forward commands to it. Each
// node therefore tracks whether its traffic with a peer flows in only one direction (contacts.go). If a majority cannot
// connect to a node, the node resigns and stays out of elections, as long as another voter has two-way contact with a
// majority (reach.go). The regular probes carry all the information that this needs.
//
// # Data corruption
//
// Each node slowly scans its whole state.db, and compares its state hash with the other nodes while the cluster is idle
// (scrub.go). A snapshot, a backup or the state machine may detect corruption earlier. A damaged node stops taking
// snapshots, transfers leadership to a healthy voter, and applies entries for as long as it can. It downloads a
// verified copy of the state from another member (statecopy.go), updates the copy from its own log, and replaces
// state.db (repair.go).
//
// # Snapshots
//
// A node takes a snapshot when its log is large or has many entries (snapshots.go), and after an erasure or the
// deletion of a school year (retention.go). An unreadable snapshot is rewritten from state.db, either at startup or
// while the node runs (snapshotdamage.go). Every snapshot waits until the disk has room for it (snapshotroom.go), and
// the files of a failed snapshot are removed at once (snapshotcleanup.go).
//
// # Monitoring
//
// The members probe each other every 500 ms (probe.go). The responses supply the data for [Node.Status], autopilot, the
// cluster time and the command level. They also carry small values that nodes publish (peerstate.go). [Node.Changed]
// signals changes of leadership, membership, reachability and published values. A node whose disk is nearly full
// transfers leadership and refuses commands (disk.go).
//
// If a running peer refuses this node because of its version, key, cluster or epoch, the node logs the refusal and
// reports it in its status (refusals.go). The status also lists connections that are blocked in one direction.
//
// # Invariants
//
//   - [ErrUnknown] is the only error after which a command may have been decided. Such a command is retried only with
//     the same idempotency key.
//   - Entries are stamped with the cluster time, so a wrong system clock never causes an election. Nothing is proposed
//     while that time is unknown. After a start or a clock step, the leader records that event before it accepts
//     ordinary commands (offers.go).
//   - Until a new cluster is initialized, only its setup commands advance the replicated clock (genesis.go).
//   - A leader halts nodes with a divergent history only after a majority has confirmed the leader's history.
//   - A former member that has lost its log refuses to start.
//   - Raft abandons some futures at shutdown. All futures are therefore awaited in one function, which also returns
//     when Raft stops.
//   - A caller stops waiting for the leader's response when the leader changes.
//   - A leader serves a strong read only after it has applied the barrier of its term. A majority of the voters must
//     also confirm that term, in response to a request that was sent after the read began (leadercheck.go).
//   - A server without a log is never a voter. It is promoted only after node.db records that it must have a log.
//   - A voter is removed only if a majority of the remaining voters is reachable. For example, if n3 is down in a
//     cluster of three, n3 can be removed but n2 cannot.
//   - A node that already has a log is never admitted. A removed server cannot return, but its name can be reused with
//     an empty data directory.
//   - A data directory that was refused as an outdated copy never starts again. Each start increases the generation, so
//     repeated starts would eventually make the copy appear to be the newest.
//   - Autopilot's changes are validated again under the lock that guards all configuration changes.
//   - The command level never falls, even in a restore. The leader raises it above attendance.MinLevel only if all
//     other servers, including non-voters, have recently reported that they support the new level.
//   - The leader loop of one term ends before the loop of the next term begins.
//   - When [Node.Shutdown] returns, all goroutines of the node have exited, except those that wait for a future that
//     Raft has abandoned.
//
// # Trade-offs
//
//   - A leader with a full disk transfers leadership but keeps running. hashicorp/raft#696 may block it when it next
//     leads, in which case a watchdog stops the process.
//   - A removed server exits instead of serving reads, because its state would silently become more and more stale.
//   - While a wiped voter is being replaced, the group has one voter fewer. This is no more fragile than a group with a
//     dead voter, and it avoids a third configuration change.
package cluster
