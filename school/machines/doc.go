// Package machines processes uploads from wall-mounted attendance machines. Package zkteco implements their protocol.
//
// A machine is stored as a device token whose credential is its serial number, sent from a confirmed address. It
// uploads lines, and resends them until an upload succeeds. A line is one check-in, with a local time and a PIN: the
// number under which the machine knows the person.
//
// The server stores the machine's upload cursor, called the stamp. After a restart, old firmware resends everything
// after the stamp. The server requests a machine's memory, which is its entire log, when the machine is new, after a
// restore, and on demand (memory.go).
//
// # Handling a line
//
// Doubtful lines are collected in the machine's bundle, where they await an administrator's decision. A job executes
// that decision, which may correct the times from a wrong clock. The first matching condition applies:
//
//	condition                                                     action
//	it first arrived future-dated, and now arrives at that time   check it in; see areReal
//	it is already decided, or in the bundle                       drop it
//	its time is unreadable, too old, or in the future             add it to the bundle
//	the machine was caught up after its time; see backlog.go      add it to the bundle, as misdated
//	it is from an earlier day, and its PIN has no valid holder    add it to the bundle
//	otherwise                                                     check it in at its own time
//
// # Invariants
//
//   - An upload succeeds only after every line is decided, in the bundle, or in the on-disk outbox.
//   - Processing stops when the request ends. Stored lines are kept, so a retry continues from there.
//   - The stamp is stored last, and only while this node's outbox is empty.
//   - A line's idempotency key depends only on the machine, PIN and time, so any line can be resent to any node. A
//     time correction preserves the key, and a PIN with different leading zeros resolves to the same key.
//   - The progress of a memory request is replicated, so any node can serve any of its steps.
//   - A decision about a bundle includes a cutoff time, and covers only the lines that had arrived by then.
//   - A request from an unknown machine or an unconfirmed address changes no replicated state, and is never
//     acknowledged. It is tracked in a bounded in-memory list.
//
// # Trade-offs
//
//   - A slow clock is detected only after the machine has polled without a backlog.
//   - Bundles are written and decided in small sequential commands, so that they do not block live check-ins.
package machines
