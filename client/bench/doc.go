// Package bench measures a cluster: [Run] how fast it decides check-ins, [Fanout] how fast clients of
// the stream receive them.
//
// Run is a closed loop: each client sends its next check-in after the response to the last one. This
// hides waiting, because no further requests are sent during a slow one. The percentiles are those of
// the measured requests, and lower than those that people would see at a steady rate.
//
// A person is accepted once in five minutes for each kind, so with few people most check-ins of a
// measurement are duplicates. A duplicate costs the cluster as much as an acceptance, one decision in
// the log and one event on every disk, so both count as answered. The result has the number of each.
package bench
