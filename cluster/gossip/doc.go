// Package gossip discovers other nodes and distributes a small amount of metadata about each node. It is built on
// hashicorp/memberlist.
//
// # Purpose
//
// A new node uses gossip to learn which peers exist, whether they belong to a cluster, and whether they propose the
// same bootstrap set. The metadata also includes each node's HTTP address and version.
//
// # Non-goals
//
// Gossip provides only hints. It does not add or remove voters, route writes, or prove that a node is alive. The leader
// can be missing from the list, and a dead node can remain listed for several seconds. Information from the node RPC is
// always at least as recent. Gossip carries no user data.
//
// # Invariants
//
//   - All traffic is encrypted with a key derived from the cluster key. Without a cluster key (in development), the
//     bind address, the advertised address, the seeds and all members must be on loopback.
//   - A node with another cluster's id is never a member. A node without a cluster id is accepted, so that new nodes
//     can find each other. A new node that sees two clusters does not bridge them, because every node is validated
//     separately, even when member lists are merged.
//   - A member's name is its server id, so a node that returns at a new address is the same member. The new address is
//     accepted once the node has left its old address, or has been considered dead there for reclaimAfter.
//   - memberlist calls this package's hooks under its own lock and from its packet loop. The hooks hold one mutex
//     briefly, never block, and never call back into memberlist.
//   - The seeds are rejoined periodically. memberlist forgets dead nodes and synchronizes only with live nodes, so the
//     two sides of a healed partition would otherwise stay separate. The caller must find any members that no seed
//     leads to, and pass their addresses to [Gossip.Join].
//
// # Trade-offs
//
//   - This package resolves host names itself. memberlist would first send a DNS ANY query over TCP, which many servers
//     are slow to refuse.
//   - memberlist returns pointers into its live state, so the event hooks copy each member.
//   - All clusters use the same packet label, so a packet from another cluster costs a decryption attempt. In return,
//     nodes see each other at every step of a key rotation, regardless of which key is first.
//   - memberlist limits metadata to 512 bytes. [Start] and [Gossip.UpdateMeta] return an error for larger metadata.
package gossip
