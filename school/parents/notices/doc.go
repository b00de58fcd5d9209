// Package notices sends messages to guardians through the school's WhatsApp or SMS gateway. It manages the texts and
// settings, determines which messages are due, and shows teachers which guardians have not been notified.
//
// The examples in this package use a session that opens at 05:30, starts at 07:00, has its cut-off at 08:00, and ends
// at 14:00. A pupil who is missing at the cut-off is either absent (attendance code A) or unknown; see
// [attendance.Absence].
//
// Typically, a pupil gets an A at 08:00. The leader stores a notice for each guardian's phone, waits 30 seconds for
// check-ins in transit, and sends the message. If the pupil arrives at 08:20, a second message corrects the first.
// Most of the code handles cases in which the A may be wrong.
//
// # Terms
//
//	gateway       the service that delivers messages
//	gate          a kiosk, attendance machine or card reader at which pupils check in
//	link, slip    the secret URL of a pupil's page for guardians; the paper on which it is printed
//	notice        the stored state of one message to one phone, usually about one pupil's code in one session
//	open notice   a notice in the state waiting, sending or failed
//	retraction    a notice that corrects an earlier message
//	hold          a reason to delay a message, usually that a check-in may be in transit
//	release       a person's decision to send a held message, or to retry a failed message
//	reservation   the state "sending", which entitles one leader to one attempt
//	open item     a pupil's session that staff must follow up, as no guardian was notified; see Status.IsOpen
//	bulletin      a notice about another matter, such as an illness; it never causes a hold or an open item
//	passage       a bulletin about an arrival or departure, for guardians who have opted in
//	confirmation  a bulletin that informs a guardian of a leave request made through the link
//	key           in keys.go, a one-time link to the guardians' pages; elsewhere an attendance.NoticeKey
//
// # Files
//
// The [Sender] runs on the leader, and repeats these steps (sender.go):
//
//	upgrade.go          adopt the decisions of an older release
//	watch.go            follow the events, and find the pupils whose attendance codes may have changed
//	plan.go             compare their codes with their notices; put.go proposes the changes
//	hold.go             compute holds from counts.go and gates.go; report.go publishes them to all nodes
//	bulletins.go        collect due bulletins from confirm.go, senthome.go and passage.go
//	keys.go             answer requests for one-time keys
//	night.go, pace.go   schedule the next attempt
//	deliver.go          reserve one notice, send its message, and record the result
//
// These files serve users on any node:
//
//	status.go           whether a pupil's guardians were notified, and whether staff must follow up
//	open.go             the contact statuses and open items that a caller sees, and their index
//	desk.go, answer.go  the teachers' list of notices, and their decisions about notices or a pupil
//	backlog.go          failed notices in the administrator's backlog
//	settings.go         the gateway settings and custom texts; trial.go sends a test message
//	choice.go           a guardian's subscription to passages
//	message.go          the text of each kind of message, built from texts.go and phrases.go
//	question.go         texts that a teacher sends manually
//
// # States
//
//	waiting ⇄ sending → sent
//	   ↑         ↓
//	   └───── failed         a person releases it
//
// A waiting or failed notice becomes "withdrawn" when its reason ends, and "expired" when it is too old. A person can
// mark it as "discarded" or "told". "Held" is never stored; the leader computes it for each waiting notice.
//
// # Invariants
//
//   - The state machine stores one notice per pupil, day, session, type and phone, and updates it by compare-and-set.
//     Two leaders therefore cannot both reserve a notice.
//   - A reservation is committed before each attempt. Before sending, the node recomputes the attendance code with a
//     strong read, and verifies that it is still the leader.
//   - A reservation with a missing or unclear result counts as possibly sent. The message is resent under the same
//     id, or retracted. Automatic retries stop after three such attempts, or after one 2xx response that indicates
//     neither success nor rejection.
//   - Messages go only to a guardian's current phone number. At night, a message is sent only while its session is
//     running. One-time keys are sent at any hour.
//   - The reservation of a notice that was subject to holds proves that no node had a queued check-in. If the first
//     message due at 08:00 is reserved at 08:00:30, and a node fails at 08:01, the other messages due at 08:00 are
//     still sent.
//   - Every A results in a message, a hold or an open item. An A that arises up to seven days after its session gets
//     a notice that expires immediately.
//   - No absence is reported while the pupil could still be on time. If stored hours start at their cut-off of 08:00,
//     with a tolerance of 10 minutes, the absence is due at 08:11.
//   - An unknown absence creates no notice; a teacher is asked for a roll call instead. If an A becomes unknown, its
//     message is retracted only until the session closes, unless staff have taken back the entry that caused it.
//   - A message is retracted only if it may have been delivered. The retraction waits 15 seconds, and then takes
//     priority. It waits longer only at night, or if the clock may have stopped.
//   - A restore alone causes no retraction. A retraction that the old server may already have sent is held until a
//     person decides.
//   - A leave request made through the link suppresses a notice only for phones that were sent its confirmation,
//     because the pupil may know the link. If the confirmation to the father fails at 07:30, he still gets the
//     absence message at 08:00.
//   - A remote check-in never triggers an arrival or departure message; see [attendance.Remoteness].
//   - A passage is retracted if its arrival or departure is taken back before the session closes. If the pupil is
//     then found present, one more retraction says so, unless another message does.
//   - Passages yield to all other notices that are ready. The configured pause after a passage delays only the next
//     passage.
//   - An upgrade alone causes neither a message nor a retraction.
//   - A restored copy neither creates nor sends notices until a person confirms that it replaces the original. The
//     confirmation voids the releases in the backup, and holds the messages of sessions that have already opened.
//   - The settings are stored as one encrypted item, so the gateway token cannot be read from the Raft log or a
//     backup.
//   - Log messages contain notice ids, but no phone numbers or message texts.
//
// # Trade-offs
//
//   - Sending is not atomic with the log. If the gateway's response is lost, a guardian may receive a message twice.
//   - A message is retracted at most once. If a pupil is reported absent at 08:00, corrected to present at 08:20, and
//     to absent again at 09:00, no third message is sent. The front desk must call the guardian. It also gets an open
//     item if the pupil is present after a retraction that said otherwise.
//   - A card reader that uses the API sends no heartbeat. If it sends a check-in at 06:30 and fails at 06:35, it
//     causes no hold until it starts to deliver its backlog.
//   - A guardian's pending leave request suppresses a notice. Any other request only holds the notice, so that the
//     front desk sees it.
//   - Passages are delivered at most once. They are not retried after an unclear response, or if the leader dies
//     after the reservation.
//   - Only one attempt runs at a time, so even a retraction waits for a passage that is already being sent.
//   - An unassigned card causes no hold. Otherwise any card in a wallet could stop all of the day's messages.
//   - The sender reevaluates only the pupils affected by new events. It evaluates the whole school at each cut-off,
//     and after a change to hours, classes or settings.
package notices
