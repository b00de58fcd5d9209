// Package notices sends messages to guardians, through the school's gateway for WhatsApp or SMS. It has their texts and
// settings, decides which ones are due, and shows teachers whose parents have not been told.
//
// In the normal case a pupil is missing at 08:00 and so gets the letter A. The leader stores a notice for each phone of
// the guardians, waits 30 seconds for check-ins that are on their way, and sends the message. If the pupil comes at
// 08:20, a second message corrects the first. Most of the code is about the cases in which the A may be wrong.
//
// The examples in this package have a session that opens at 05:30, starts at 07:00, has its cut-off at 08:00 and ends
// at 14:00. A pupil who is missing at the cut-off has A, or an unknown absence; see [attendance.Absence].
//
// # Terms
//
//	gateway      the service that sends the messages
//	gate         a kiosk, an attendance machine or a card reader at which pupils check in
//	link, slip   the secret address at which guardians see a pupil and request leave; the paper that has it
//	notice       the stored state of one message to one phone; most are about one pupil's letter in one session
//	open notice  one that is waiting, sending or failed
//	retraction   a notice that corrects an earlier message
//	hold         a reason to delay a message, mostly because a check-in may still be on its way
//	release      a person's decision to send a message despite its holds, or again after a failure
//	reservation  the state "sending", which gives one leader the right to one attempt
//	open item    a pupil's session that needs a person, because the parents were not told; see [Status.IsOpen]
//	bulletin     a notice about something other than a letter, such as an illness; it has no hold and no open item
//	passage      an arrival or a departure, which a bulletin reports to the guardians who have chosen that
//	confirmation a bulletin that tells a guardian that leave was requested through the link
//	key          in keys.go, a link that opens the guardians' pages once; elsewhere an [attendance.NoticeKey]
//
// # Parts
//
// The [Sender] runs on the leader, and repeats these steps (sender.go):
//
//	upgrade.go          adopt the decisions of an older release
//	watch.go            follow the events, and find the pupils whose letters may have changed
//	plan.go             compare their letters with their notices; put.go proposes the changes
//	hold.go             find the holds, from counts.go, gates.go and usage.go; report.go publishes them to all nodes
//	bulletins.go        find the bulletins that are due: those of confirm.go, senthome.go and passage.go
//	keys.go             answer the requests for a key, which opens the guardians' pages without a slip
//	night.go, pace.go   find the time of the next attempt
//	deliver.go          reserve one notice, pass its message to the gateway, and record the result
//
// The other files serve people, on any node:
//
//	status.go           whether the parents of a pupil were told, and whether that needs a person
//	open.go             the contact statuses and the open items of a caller, with their index
//	desk.go, answer.go  teachers list notices, and decide about some of them or about one pupil
//	backlog.go          failed notices appear in the administrator's list of what waits
//	settings.go         the gateway and the school's own texts; trial.go tries the gateway
//	choice.go           a guardian starts or stops the passages
//	message.go          the message of each kind, from texts.go and phrases.go
//
// # States
//
//	waiting ⇄ sending → sent
//	   ↑         ↓
//	   └───── failed         a person releases it
//
// A notice that waits or has failed becomes withdrawn when its reason ends, expired when it is too old, and discarded
// or told by a person. "Held" is never stored: it is the leader's latest judgement of a waiting notice.
//
// # Invariants
//
//   - The state machine stores one notice for each pupil, day, session, type and phone, and changes it only from the
//     version that the proposer has read. So two leaders cannot both reserve a notice.
//   - A notice is reserved in the log before each attempt. Between reservation and attempt, a strong read judges the
//     letter again, and the node checks that it still leads.
//   - A reservation without a result, or with an unclear one, counts as perhaps sent. The message is repeated under the
//     same id, or retracted. After three such attempts, or one 2xx response that shows neither a success nor a
//     refusal, only a person starts another.
//   - A message goes only to a number that a guardian has now, and at night only while its session is running. A key
//     is also sent at night.
//   - Reserving a notice that had to pass the holds proves that no node had a check-in in its queue. If the first
//     message of 08:00 is reserved at 08:00:30 and a node fails at 08:01, the other messages of 08:00 are still sent.
//   - Each A has a message, a hold or an open item. An A that arises after its session gets a notice that is expired
//     at once, for up to seven days.
//   - An unknown absence has no notice: a teacher is asked for the roll. If an A becomes unknown, its message is
//     retracted only until the session closes.
//   - A retraction follows only a message that may have arrived. It waits 15 seconds, and then goes first.
//     It waits longer only for the morning, and for a clock that may have stood still.
//   - A restore alone causes no retraction. A retraction that the old server may have sent is held for a person.
//   - A request from the link prevents a notice only for a phone that was sent its confirmation.
//   - No message reports an arrival or a departure from a remote check-in; see [attendance.Remoteness].
//   - A passage waits while another notice is ready. The school's pause after a passage delays only the next passage.
//   - An upgrade alone causes neither a message nor a retraction.
//   - A restored copy neither creates nor sends notices. When a person confirms that it is now the school, the releases
//     in the backup become void, and the messages of the sessions that have opened by then are held.
//   - The settings are one encrypted item, so the token of the gateway is readable neither in the log nor in a backup.
//   - Logs have the ids of notices, and neither phone numbers nor texts.
//
// # Trade-offs
//
//   - The gateway cannot take part in a decision. If its response is lost, a guardian may get a message twice.
//   - Each message is retracted at most once. If a pupil is reported at 08:00, corrected to present at 08:20 and to
//     absent again at 09:00, the guardian gets no third message. The desk must call.
//   - A reader that uses the API has no heartbeat. If it sends a check-in at 06:30 and fails at 06:35, it causes no
//     hold until it begins to deliver its backlog.
//   - A guardian's open request for leave prevents a notice. Any other request only holds the notice, so the desk sees
//     it.
//   - A passage is lost rather than repeated: after an unclear response, and if its leader dies after the reservation.
//   - One attempt runs at a time. A retraction that arises during the attempt of a passage waits for its end.
//   - An unassigned card causes no hold. Otherwise any card in a wallet could stop all messages of the day.
//   - The sender judges only the pupils whom the new events concern. It judges the whole school at each cut-off, and
//     after a change of hours, classes or settings.
package notices
