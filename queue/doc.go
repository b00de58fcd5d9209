// Package queue records check-ins that cannot be decided now, and gets them decided later.
//
// A check-in that no quorum can decide is written to this node's outbox, synced, and answered "queued". When
// the node is fresh again, the drain proposes the entries in their order, each under its first key and with its
// age. The state machine decides them like any other check-in.
//
// # Where a check-in goes
//
//	condition                                      action
//	this node has its decision, and would record   return the decision
//	its key waits in the outbox                    record nothing; wait for its decision, within the budget
//	another entry of its user waits                record behind it; wait for its decision, within the budget
//	the time is in doubt                           record at once
//	no proof of freshness for 2 s                  record at once: the answer costs one sync
//	else                                           propose, within the budget of 2.5 s; then, by the result:
//	  a decision                                   return it
//	  no leader in time, or an unknown outcome     record under the same key, with the time of the first receipt
//	  overloaded, shutting down, disk low, invalid return the error; nothing was recorded
//
// A node that has just started counts as fresh for two seconds. A node that was removed from its cluster records
// nothing more, and gets its entries decided.
//
// # Invariants
//
//   - "Queued" is returned only for a check-in that is on a disk.
//   - An entry leaves the outbox in the transaction that records its decision. After a crash before that it is
//     proposed again under the same key, and the state machine returns the first decision.
//   - Entries are proposed in their order, at most 64 at a time, and those of one user one at a time: this node
//     never reorders the check-ins of a person.
//   - An entry is proposed with its age: by the boot clock while the machine runs, which counts sleep and survives a
//     restart of the process; by the wall clock of its receipt, and marked as such, after a restart of the machine.
//     If that clock was behind the stored time, the age is unknown, and a person decides.
//   - An entry that can never be decided is marked as failed with the reason, recorded in the audit trail, and delays
//     no other entry.
//
// # Trade-offs
//
//   - The drain proposes only while the node is fresh. It could sometimes succeed earlier, but a node that is cut off
//     would always have 64 proposals waiting.
//   - A client that sends a queued key again to another node gets a decision there, with the time of that receipt. The
//     entry in the outbox then gets the same decision.
//   - A key that belongs to another request is refused at once while its first request waits. That refusal is only in
//     the journal of this node.
package queue
