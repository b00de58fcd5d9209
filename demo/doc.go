// Package demo runs a demonstration cluster on the local machine. It consists of real node processes, a load balancer
// (package balancer), a sample school (package sample), and controls that kill and freeze nodes. A simulated school
// morning sends check-ins, and shows that no check-in is lost.
//
// # Components
//
//   - supervisor (run.go) starts and stops everything. It leaves no process running when it exits.
//   - layout holds the ports and directories of the nodes. It is saved in the demo's directory, because Raft
//     remembers the addresses of its members, and a restart must reuse the same ports.
//   - roster adds and removes nodes while the demo runs. The layout records each change before it begins, so a restart
//     of the demo finishes it.
//   - control serves the nodes' requests to kill, freeze, thaw or start a node. It listens on loopback, and requires
//     a token, which only the nodes and the --info file get. A request may arrive through the node that it kills, so
//     control responds first and acts shortly afterwards.
//   - routes serves the demo's own routes, and passes other requests to the load balancer. The demo's routes work
//     even when all nodes are down, because admins caches who is an administrator. Browsers then receive outagePage.
//   - cuts cuts nodes off from the other nodes, with the faults of package faults.
//   - pupilPhone opens the check-in page as the sample pupil, in a second sign-in of the same browser.
//   - audience gives each phone in the room its own sample pupil. Its optional listener is the only one that other
//     machines can reach, and audienceRoutes passes on only the requests of the check-in page.
//   - services manages the SQL exports and Redis. Passwords are passed to the nodes in files.
//   - [Morning] sends check-ins through the load balancer, and retries each under its idempotency key until it is
//     decided. It measures how long decisions pause after a fault. It compares the nodes' state with the decisions
//     after each fault, after each recovery, and at the end (compare.go).
//   - gateway receives the messages to guardians, and displays them on a page instead of sending them.
//   - crowd schedules the check-ins: each person has one turn in seven minutes, and none leaves before school begins.
//   - ledger reserves pupils for the check-ins that the presenter sends from a page (pupils.go). The crowd skips them.
//   - senders chooses the source of each check-in: the gate, or a phone with the person's own sign-in and a location.
//
// # Routes
//
// These routes are for administrators. The demo process serves those below /demo.
//
//   - POST /api/v1/demo/day/start sets today's hours without a morning. It needs a quorum.
//   - GET /demo/morning returns the [Report]. POST /demo/morning/start and /stop start and end a morning.
//   - POST /demo/nodes/n2,n1/kill, /freeze, /thaw and /start act on the nodes in this order. If a node is unknown (404)
//     or in the wrong state (409 not_now), nothing is done. In containers, they need the buttons service.
//   - GET /demo/servers returns servers, can_add and removable. POST /demo/servers and DELETE /demo/servers/n4 begin to
//     add or remove a server. A refusal is 409 with too_many, too_few, no_quorum, busy, or fixed in containers.
//   - GET /demo/cuts lists the nodes that are cut off. PUT and DELETE /demo/cuts/n3 cut a node off and reconnect it. A
//     cut gets 409 not_now if the node is down, frozen, joining, leaving or alone.
//   - POST /demo/pupils?count=30 reserves 1 to 100 pupils whose check-ins will not be duplicates. It returns 409
//     not_now if too few are free.
//   - GET /demo/audience returns the audience's link, and the counts phones, accepted and duplicate.
//
// # In containers
//
// Under Compose, the container engine runs the nodes, and nginx is the load balancer. [RunCompose] replaces the
// supervisor, and reuses control, routes, cuts, Morning and gateway.
//
//   - watcher probes a node. The demo detects all faults by probing, so it needs no access to the container engine.
//   - containers tracks the states that the watchers report, and forwards actions to the buttons service.
//   - [RunButtons] implements that service. It is optional, and runs in a separate container because it needs the
//     engine's socket.
package demo
