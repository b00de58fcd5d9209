// Package gates determines when a gate was out of service. A gate is a device at which people check in: a kiosk, an
// attendance machine, or a card reader that uses the API.
//
// Pupils walk past a gate that has no power, so their missing check-ins prove nothing. The [Watcher] runs on the
// leader, and stores each such failure as an [attendance.Outage], which turns those absences from A into "?". It has
// two sources: [Contacts] knows when each gate has called any node, and [Usage] knows who checks in where.
//
// The examples use a session that opens at 05:30 and starts at 07:00. An arrival is late from 07:11.
//
//	the gate                                                      outage
//	records arrivals until 06:50, and is then silent              yes, for the groups that use it
//	returns at 08:30, and shows that it was only offline          deleted, once it has delivered its check-ins
//	has a wrong clock, so that its lines wait for a person        yes, until they are accepted
//	is switched off at 07:30                                      no
//	is switched on at 06:15, before most of its users come        no
//	is dark when most of its users came on the previous day       yes, for their groups
//	keeps calling, but those who usually come then are missing    yes, for the groups that use it
//	is a spare that had no arrivals on the previous school day    no
//
// # Invariants
//
//   - An outage is deleted only on evidence that the gate has worked. Losing a node's memory of the gate deletes none.
//   - A gate's silence begins with a request that some node remembers. An upgrade therefore causes no outage.
//   - While a node does not respond, the gate may have called that node. No outage is then deleted, and none is added
//     after its session's "absent from" time.
//
// # Trade-offs
//
//   - A silence of up to two minutes goes unnoticed.
//   - An idle gate goes unnoticed on its first day, and if fewer than four people are missing because of it.
//   - A reader that uses the API calls only when it has a check-in, so only its idleness is noticed.
//   - A machine has lost power if it repeats its handshake after a silence. Otherwise it was only offline.
package gates
