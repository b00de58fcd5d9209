// Command peers compares hadir with other systems on the same work, in turns on this machine:
//
//   - checkins: check-ins per second beside transactions of etcd
//   - stream: how fast 1 000 clients of one node get events, beside a bare WebSocket server
//   - failover: how long nothing is decided after the leader was killed, beside etcd
//   - freeze: the same after the leader fell silent, as a machine does in a power cut
//
// `make bench-peers` runs the first two, and PEERS="…" replaces its arguments.
//
// Each system has three processes with fsync on, except for the bare server, which has one and keeps
// nothing. Each check-in is another person's. In each round every system is measured once, with an
// empty state. The speed of a machine changes within minutes, so only figures of one round are
// compared: a ratio is the median of those of the rounds.
//
// The program is a module of its own, because hadir does not depend on etcd.
package main
