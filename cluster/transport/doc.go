// Package transport connects hadir nodes over TCP.
//
// # Purpose
//
//   - One cluster key (32 random bytes) is the identity of a cluster: HKDF derives the gossip key and
//     an Ed25519 CA from it, and each node issues its own leaf certificate when it starts ([Keys]).
//   - One TCP listener per node serves Raft and the node RPC. ALPN inside mutual TLS 1.3 selects the
//     protocol, so neither sends a byte in clear text ([Listener]).
//   - Each connection starts with a preamble in which both sides send cluster id, epoch, server id,
//     incarnation and generation. A mismatch ends the connection before any RPC, with a numeric code, so
//     that the dialler gets the reason instead of "connection reset" ([RefusedError]).
//   - A guest has no key yet. It verifies the node by a [Pin], and reaches only [Config.Guest] (guest.go).
//   - [RaftTransport] is the transport of hashicorp/raft.
//
// # Non-goals
//
// The raft configuration and [Config.Admit] decide who is a member. The owner of that hook stores
// generations. Any holder of the cluster key can issue a certificate for any server id, so a node that has
// the key and lies is not detected. Node RPCs are not retried or authorised here.
//
// # Invariants
//
//   - A Raft connection exists only between two admitted nodes of the same cluster id and epoch, and only to
//     the server id that the caller named. The Raft port stays closed until a RaftTransport exists and
//     [Identity] reports admitted: a node with an empty configuration grants any vote, so a wiped voter must
//     not vote.
//   - An address does not identify a server. hashicorp/raft passes only an address to a stream layer, so
//     [RaftTransport] joins address and server id ("host:port/id") before the library's connection pool, and
//     the stream layer splits them again. Pooled connections therefore belong to one server id, and a replaced
//     node at an old address does not inherit them. An RPC method that a later raft version adds fails until
//     it is routed here, because its address has no id. The joined form stays inside the process: EncodePeer
//     and LocalAddr return plain host:port. A table from address to id would have a race when two ids share
//     one address, as after a disk was wiped. A vote is stored in the joined form, so those two cannot both get it.
//   - Heartbeats run through raft's main loop, see [RaftTransport.SetHeartbeatHandler].
//   - A former leader sends nothing once it knows a later term (resign.go).
//   - Abandoned snapshot transfers hold raft's main loop for one stallTimeout, however many there are (inbound.go).
//   - A follower accepts entries that begin within its snapshot, whatever its log has there (covered.go).
//   - Without a cluster key, nodes listen on and dial loopback addresses only.
//   - A wrong wall clock does not disconnect a node: certificates are valid from 2000 to 9999 and are verified
//     at a fixed time in between.
//   - [Listener.Close] returns after all goroutines of the listener have ended and all connections are closed.
//
// # Key rotation
//
// A key file may hold several keys. The first one issues the certificate and encrypts gossip; all are
// accepted. Rotate in three rolling restarts: append the new key on every node, move it to the front on every
// node, remove the old one on every node. Between two successive steps each node holds the key that the others
// use, so raft, node RPC and gossip keep working.
//
// # Shutdown
//
// Close the RaftTransport (or the Listener) before waiting for raft.Shutdown: raft reads an InstallSnapshot
// stream in its main loop and closes its transport only after that loop has ended, so the other order can hang.
// A follower that receives a snapshot closes the connection when the sender is silent for
// stallTimeout, because its main loop cannot vote until then.
//
// # Trade-offs
//
//   - Node RPC has a protocol of its own (package rpc) instead of HTTP/2: followers send small commands one by
//     one, and HTTP/2 has headers, flow control and several goroutines for each of them.
//   - The preamble costs one round trip per connection. Connections are long-lived.
//   - A certificate cannot be revoked. Rotate the key to lock out a node that has it.
package transport
