// Package gossip finds the other nodes and distributes a small description of each one, with
// hashicorp/memberlist.
//
// # Purpose
//
// A fresh node learns from gossip which peers exist, whether they belong to a cluster, and whether they were
// started with the same bootstrap set. The cluster page learns the HTTP address and the version of each node.
//
// # Non-goals
//
// Gossip is a hint. It adds and removes no voters, routes no writes, and proves no node alive: the leader can be
// missing here, and a dead node can be listed for several seconds. What node RPC returns is always at least as new.
// Gossip carries no user data.
//
// # Invariants
//
//   - All traffic is encrypted with a key derived from the cluster key. Without a cluster key (development) the
//     bind and advertise addresses, the seeds and the members must be on loopback.
//   - A node with the id of another cluster is never a member. A node without a cluster id is accepted, so that
//     fresh nodes find each other. A fresh node between two clusters does not connect them: each node is checked
//     separately, also in a merged state.
//   - A member's name is its server id, so a node that returns under a new address is the same member. It is
//     accepted once it has left the old address, or that is known to be dead (reclaimAfter).
//   - memberlist calls the hooks under its own lock and in its packet loop. They take one short mutex, never block
//     and never call memberlist.
//   - memberlist forgets dead nodes and synchronises only with living ones, so two halves of a healed partition
//     would stay separate. The seeds are therefore joined again periodically. Members that no seed leads to are
//     found by the owner, which calls Join.
//
// # Trade-offs
//
//   - Host names are resolved here. memberlist would first send a DNS ANY query over TCP, which many servers refuse
//     slowly.
//   - memberlist returns pointers into its live state, so this package copies each member in the event hooks.
//   - The label on packets is the same for all clusters, so a packet of another cluster costs an attempt to decrypt
//     it. In return the nodes of a cluster see each other in every step of a key rotation, whichever key is first.
//   - memberlist limits descriptions to 512 bytes. Start and UpdateMeta return an error for a larger one.
package gossip
