// Package bench measures the performance of a cluster. [Run] measures how fast the cluster decides check-ins, and
// [Fanout] measures how fast stream clients receive them.
//
// Run generates closed-loop load: each client waits for a response before it sends its next check-in. A slow response
// therefore reduces the load (coordinated omission), and the reported latency percentiles are lower than users would
// see at a constant request rate.
//
// The cluster accepts one check-in per person and type in five minutes, so a run with few people produces mostly
// duplicates. A duplicate costs as much as an accepted check-in: one decision in the log and one event on every disk.
// Both count as answered, and the result reports the two counts separately.
package bench
