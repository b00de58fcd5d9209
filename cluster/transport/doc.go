// Package transport provides authenticated, encrypted TCP connections between hadir nodes.
//
// # Purpose
//
//   - All nodes share a cluster key of 32 random bytes ([Keys]). The gossip key and an Ed25519 certificate authority
//     (CA) are derived from it with HKDF. Each node issues its own leaf certificate at startup.
//   - Each node serves Raft and the node RPC on one TCP port ([Listener]). Both run over mutual TLS 1.3, and ALPN
//     selects the protocol.
//   - Each connection starts with a preamble, in which both sides send their cluster id, epoch, server id, incarnation
//     and generation (see [Peer]). A mismatch closes the connection before any RPC. The refusal carries a numeric code,
//     so the dialler sees the reason instead of "connection reset" ([RefusedError]).
//   - A guest is a new server that does not have the key yet. It authenticates the node by a [Pin], and can reach only
//     the [Config.Guest] handler (guest.go).
//   - [RaftTransport] implements the transport interface of hashicorp/raft. A repeated message, such as a heartbeat,
//     is sent as one byte (repeat.go). For slow disks and links, it extends deadlines (deadline.go) and the leader's
//     lease (lease.go), and keeps candidates from splitting the vote (votes.go). A follower that returns from an outage
//     receives entries at once (backoff.go).
//
// # Non-goals
//
// The Raft configuration and [Config.Admit] determine membership, and the provider of that hook stores the peers'
// generations. Any holder of the cluster key can issue a certificate for any server id, so a malicious node with the
// key is not detected. This package neither retries nor authorizes node RPCs.
//
// # Addresses and server ids
//
// An address does not identify a server: after a disk is wiped, two server ids share one address. hashicorp/raft passes
// only an address to its stream layer, and a table from addresses to ids would have a race in that case.
// [RaftTransport] therefore passes "host:port/id" to the library's connection pool, and the stream layer splits it
// again. Each pooled connection thus belongs to one server id, and a replacement node at the same address does not
// inherit it. Votes are stored in the same form, so two servers at one address cannot both receive a vote.
//
// The combined form is never sent to other nodes: EncodePeer and LocalAddr return a plain host:port. If a later version
// of hashicorp/raft adds an RPC method, that method fails until RaftTransport adds the id to its address.
//
// # Invariants
//
//   - A Raft connection exists only between two admitted nodes with the same cluster id and epoch, and only to the
//     server id that the caller specified.
//   - Raft connections are refused until a RaftTransport exists and [Identity] reports that the node is admitted. This
//     keeps a wiped voter from voting: with its empty configuration, it would grant a vote to any candidate.
//   - Heartbeats change Raft's state only in its main loop; see [RaftTransport.SetHeartbeatHandler].
//   - A former leader stops sending entries and snapshots once it knows of a later term (resign.go).
//   - Abandoned snapshot transfers block Raft's main loop for at most one stallTimeout in total (inbound.go).
//   - A follower accepts entries that begin within the range of its snapshot, regardless of what its log contains in
//     that range (covered.go).
//   - Without a cluster key, nodes listen on and dial only loopback addresses.
//   - A wrong system clock never disconnects a node. Certificates are valid from the year 2000 to 9999, and are
//     verified against a fixed time in that range.
//   - [Listener.Close] returns after all of the listener's goroutines have exited and all connections are closed.
//
// # Key rotation
//
// A key file may contain several keys. The first key issues the certificate and encrypts gossip, and all keys are
// accepted from peers. A rotation takes three rolling restarts:
//
//  1. Append the new key on every node.
//  2. Move the new key to the front on every node.
//  3. Remove the old key on every node.
//
// Each node always has the key that the others use, so Raft, the node RPC and gossip keep working throughout.
//
// # Shutdown
//
// Close the RaftTransport or the Listener before waiting for raft.Shutdown. The reverse order can hang, because Raft
// reads an InstallSnapshot stream in its main loop, and closes its transport only after that loop has exited. A
// follower also cannot vote during that read, so it closes the connection if the sender is silent for stallTimeout.
//
// # Trade-offs
//
//   - The node RPC uses its own protocol (package rpc) instead of HTTP/2. Followers forward small commands
//     individually, and HTTP/2 would add headers, flow control and several goroutines to each command.
//   - The preamble costs one round trip per connection, but connections are long-lived.
//   - Certificates cannot be revoked. To lock out a node, rotate the cluster key.
package transport
