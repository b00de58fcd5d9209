// Command peers compares hadir with other systems, which take turns at the same work on this machine:
//
//   - checkins: check-ins per second, compared with etcd transactions
//   - cost: the CPU time of a check-in. The systems run at once, so the ratio of two is steady enough for tuning.
//   - stream: the latency of events to 1 000 clients of one node, compared with a bare WebSocket server
//   - idle: the CPU time and traffic of a cluster without requests, compared with etcd
//   - failover: the longest gap between decisions after the leader is killed, compared with etcd
//   - freeze: the same gap after the leader stops responding, as in a power cut
//
// `make bench-peers` runs checkins, stream and idle, and PEERS="…" replaces its arguments.
//
// These measurements compare hadir with etcd on slow hardware, which package slow imitates on Linux:
//
//   - failover-30ms, failover-100ms, failover-300ms: the time from the leader's kill to the first decision, when each
//     sync takes that much longer. A round ends with "no decision" after 30 s.
//   - slow-link: five minutes with a round trip of 300 ms between the nodes
//   - lossy-link: the same, with 1 % of the packets lost in each direction
//   - slow-leader: one minute with 700 ms per sync on the node that leads at the start
//   - checkins-10ms: throughput, latency and syncs per write with 10 ms per sync
//   - busy: 1 500 check-ins in 150 s, beside 40 CPU-bound processes
//
// Each condition begins suddenly in a healthy cluster. Except in checkins-10ms, a steady load sends ten writes per
// second to the running nodes in turn. A write is sent once, and fails unless its response contains a decision, so a
// queued check-in has failed. The links require root or user namespaces. Concurrent runs use separate ports.
//
// To compare with an earlier release, name its binary and list it first:
//
//	make bench-peers PEERS="-hadir old=/path/to/hadir -systems old,hadir,etcd failover freeze checkins idle"
//
// Each system runs three processes with fsync enabled, except the bare server, which is one process and stores nothing.
// Each check-in is for a different person. In each round, every system is measured once, with an empty state. A
// machine's speed changes within minutes, so ratios are computed within each round, and their median is reported.
//
// The command is a separate module, so that hadir does not depend on etcd.
package main
