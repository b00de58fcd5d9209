// Package queue stores check-ins that the cluster cannot decide immediately, and submits them later.
//
// When no quorum is available, a node writes the check-in to its outbox, a queue on its own disk. It syncs the write
// and responds "queued". Once the node is fresh again, meaning that a leader has recently confirmed that its state is
// up to date, [Queue.Run] drains the outbox. It proposes the entries in order, each with its original idempotency key
// and its age. The state machine decides them like any other check-in.
//
// # Where a check-in goes
//
// [Queue.CheckIn] uses the first rule that matches. It waits at most [Config.Budget], 2.5 s by default, for a decision.
//
//	condition                                 action
//	the cluster time is unknown               queue it and return, at the cost of one sync
//	freshness was not confirmed for 2 s       queue it and return, at the cost of one sync
//	its key is already waiting in the outbox  wait for the decision on the existing entry
//	the same user has a waiting entry         queue it behind that entry, and wait for its decision
//	otherwise                                 propose it
//
//	result of the proposal                    action
//	a decision                                return the decision
//	no leader in time, or unknown outcome     queue it with the same key and its original time of receipt
//	overloaded, closing, disk low or invalid  return the error; nothing is queued
//
// If the node already has a decision for the key, it returns that decision. It queues the check-in as well only if it
// received the request before that decision, as a node does that was frozen in between.
//
// For these rules, a node counts as fresh for two seconds after it starts or learns of a new leader, and while it
// only lags behind a leader that responds ([cluster.Freshness.Lags]). A node that has been removed from its cluster
// queues no further check-ins, but still drains its outbox.
//
// # Invariants
//
//   - The response "queued" is returned only after the check-in is on disk.
//   - An entry is removed from the outbox in the transaction that records its decision. If the node crashes before
//     that, it proposes the entry again with the same key, and the state machine returns the original decision.
//   - Entries are proposed in order, with at most 64 in flight and at most one per user. A node therefore never
//     reorders one person's check-ins.
//   - An entry is proposed with its age. For example, a check-in that is received at 06:55 and proposed at 07:20 is 25
//     minutes old, and counts as 06:55. The age is measured with the boot clock, which includes sleep and survives a
//     process restart. After a reboot, the entry uses its wall-clock time of receipt, and is flagged accordingly. If
//     that clock was behind the replicated clock, or conflicted with the clocks of other nodes, the age is unknown and
//     the check-in needs a manual review.
//   - Every node proposes its own copy of a check-in, even if another node's copy is decided already. The state machine
//     uses the earliest receipt. An outbox that takes over an earlier copy from another node queues that copy, too.
//   - An entry that can never be decided is marked as failed, with the reason, and is recorded in the audit trail. It
//     does not delay other entries.
//
// # Trade-offs
//
//   - A member drains its outbox only while it is fresh. An earlier attempt would sometimes succeed, but a partitioned
//     node would permanently have 64 proposals waiting.
//   - Nodes do not ask each other for earlier copies of a check-in, because that would delay every decision. A resent
//     check-in may therefore count at its second receipt until the first node has drained its outbox.
//   - While a check-in is queued, a different request with the same key is refused immediately. That refusal is
//     recorded only in this node's journal.
package queue
