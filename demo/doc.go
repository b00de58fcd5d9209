// Package demo runs a cluster on this machine: real node processes, a load balancer (package front),
// a school (package sample), controls to kill and freeze nodes, and a school morning that sends check-ins and
// shows that none is lost.
//
//   - supervisor (run.go) starts and stops everything. No process is left when it ends.
//   - layout has the ports and directories of the nodes. It is stored in the demo's directory, so that
//     a second start uses the same ports: raft remembers the addresses of its members.
//   - control receives requests from the nodes to kill, freeze, thaw and start nodes, on loopback
//     and with a token that only the nodes have. A request may pass through the node that it
//     kills, so control responds first and acts a moment later.
//   - routes puts the demo's own routes before the load balancer. They work while no node runs, because
//     admins remembers the administrators. outagePage is what a browser gets then.
//   - services are the SQL exports and Redis. Passwords reach the nodes in files.
//   - Morning sends check-ins through the load balancer, and repeats each under its key until it is
//     decided. It measures the gap after a fault. After each fault and return of a node, and at the
//     end, it compares the nodes with the decisions (compare.go).
//   - gateway takes the messages to guardians, and shows them on a page.
//   - crowd chooses who checks in when: everyone arrives within three minutes, then everyone leaves.
//   - senders chooses how: at the gate, or by phone with the person's own session and a location.
//
// # In containers
//
// Under Compose, the container engine runs the nodes, and nginx is the load balancer. [RunCompose] replaces the
// supervisor, and serves the same control, routes, morning and gateway.
//
//   - watcher probes a node. The demo learns of all faults in this way, so it needs no access to the engine.
//   - containers keeps the states that the watchers report, and passes actions on to the buttons service.
//   - [RunButtons] is that service. It is optional and runs in its own container, because it needs the engine's socket.
package demo
