// Package incomplete reports whether check-ins may be missing from this node's data, and why.
//
// While the cluster cannot decide check-ins, as without a leader, nodes keep them in a queue. A queued check-in affects
// no attendance code until it is decided, so a pupil may wrongly appear absent. Code that shows attendance codes
// therefore obtains the [Doubts] before it reads, and reports the reasons that apply to the days shown. The reasons
// from [Monitor] apply to all days. A pending time correction, which would move the records that a wrong clock has
// dated, applies only to the days in the [TimeCorrectionIndex].
//
// # Invariants
//
//   - Querying the Monitor involves no network, disk or Redis access. It uses the results of the probes between
//     nodes.
//   - A healthy cluster reports no reason under any load, because it decides check-ins without queueing them.
//   - A reason is cleared only after this node has applied everything that was decided while the reason held.
//   - Only current members count. A removed node is not reported as unreachable.
//
// # Trade-offs
//
//   - An unreachable or lagging node is detected after two seconds. Another node's queue is known within one second.
//   - An unreachable node counts even if its queue was empty, because a partitioned node may still queue check-ins.
//   - Redis is optional, so it is considered only while it responds.
//   - The cluster cannot know about check-ins that a phone, kiosk or attendance machine has not sent yet.
package incomplete
