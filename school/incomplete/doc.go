// Package incomplete answers whether check-ins may be missing from what this node shows, and why.
//
// A check-in that was answered with "queued" is in no letter until it is decided. Pages, files and responses with
// letters take the [Doubts] before they read, and report the reasons for the days that they show. The reasons of
// [Monitor] apply to all days. A pending time correction applies only to the days in the [ShiftIndex].
//
// # Invariants
//
//   - An answer asks no other node, no disk and no Redis. It uses what the probes between the nodes have brought.
//   - A healthy cluster has no reason at any load: it decides check-ins without a queue.
//   - A reason ends only when this node has applied everything that was decided while it held.
//   - Only members count. A node that was removed is not away.
//
// # Trade-offs
//
//   - A node is away or behind after two seconds. The queue of another node is known within a second.
//   - A node that is away counts even if its queue was empty: it may be cut off, and still take check-ins.
//   - Redis counts only while it answers, because it is optional.
//   - Check-ins that a phone, a kiosk or a machine has yet to send are unknown to the cluster.
package incomplete
