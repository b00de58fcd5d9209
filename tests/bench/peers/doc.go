// Command peers compares hadir with other systems, which take turns at the same work on this machine:
//
//   - checkins: check-ins per second, compared with etcd transactions
//   - stream: the latency of events to 1 000 clients of one node, compared with a bare WebSocket server
//   - idle: the CPU time and traffic of a cluster without requests, compared with etcd
//   - failover: the longest gap between decisions after the leader is killed, compared with etcd
//   - freeze: the same gap after the leader stops responding, as in a power cut
//
// `make bench-peers` runs the first three, and PEERS="…" replaces its arguments.
//
// Each system runs three processes with fsync enabled, except the bare server, which is one process and stores nothing.
// Each check-in is for a different person. In each round, every system is measured once, with an empty state. A
// machine's speed changes within minutes, so ratios are computed within each round, and their median is reported.
//
// The command is a separate module, so that hadir does not depend on etcd.
package main
