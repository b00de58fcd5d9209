// Package notices decides which messages guardians get, and sends them through the school's gateway.
//
// A notice is a fact in the log. The [Sender] runs on the leader: it compares letters with the stored notices
// (plan.go), examines the hold (hold.go), and passes one message at a time to the gateway (deliver.go). The front desk
// reads the notices, and releases or discards them (desk.go).
//
// The gateway and the texts of messages are one sealed item (settings.go), so the token of the gateway is readable
// neither in the log nor in a backup.
//
// # States
//
//	waiting ⇄ sending → sent
//	   ↑         ↓
//	   └───── failed         a person releases it
//
// A notice that waits or has failed becomes withdrawn when its reason ends, expired when its session ends, and
// discarded by a person. "Held" is no stored state: it is the leader's latest judgement of a waiting notice.
//
// # Invariants
//
//   - The state machine stores one notice for each pupil, day, session, type and phone, and changes it only from the
//     version that the proposer has read. So two leaders cannot both reserve a message.
//   - A message is reserved in the log before each attempt. Between the two, a strong read judges the letter
//     again, and the node checks that it still leads.
//   - A reservation without a result counts as perhaps sent. The message is repeated under the same id, or retracted.
//   - A reservation that has passed the hold proves that all queues were empty. A node that leaves later holds no message
//     that was due before it.
//   - A retraction follows only a message that may have arrived, has no hold, and goes first after 15 seconds.
//   - A restored copy neither creates nor sends notices. Its confirmation ends the releases of the backup, and holds
//     the sessions that have opened.
//   - Logs have the ids of notices, and neither phone numbers nor texts.
//
// # Trade-offs
//
//   - The gateway cannot take part in a decision. If its response is lost, a guardian may get a message twice.
//   - Each message is retracted at most once, and is not repeated if the letter then returns. The desk must call.
//   - A reader that uses the API has no heartbeat. If it fails after its first request of a session, it holds nothing
//     until it delivers its backlog.
//   - A guardian's open request for leave prevents a notice. Any other request only holds it, so the desk sees it.
//   - A card without a holder holds nothing, because any card in a wallet would stop all messages of the day.
//   - The sender follows the events, and judges only the pupils whom they concern. It judges the whole school at
//     each cut-off, and after a change of hours, classes or settings.
package notices
