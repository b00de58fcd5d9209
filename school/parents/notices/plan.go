package notices

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
)

// This file decides which messages a pupil's guardians need for one day. A plan compares the pupil's attendance codes
// with the stored notices, and returns the notices to create or change. For example, a pupil who is absent at 08:00
// needs a notice for each phone. If the pupil arrives at 08:20, an unsent notice is withdrawn, and a sent one needs a
// retraction: a second message that corrects it.
//
// A notice is the stored state of one message to one phone. A mark is a pupil's attendance in one session: a code with
// its times. An absence without evidence has the code Unknown. The examples use a session from 07:00 to 14:00 with its
// cut-off at 08:00, when missing pupils become absent. A remote check-in is one that may have been sent from outside
// the school.

const (
	second attendance.Millis = 1_000
	minute                   = 60 * second
	hour                     = 60 * minute

	// overdueAfter is the delay after which a new notice waits for a person. If messages are switched on at 12:00, the
	// absences of 08:00 are overdue.
	overdueAfter = hour
	// lease is how long an attempt may still run after its reservation. If a leader reserves a notice at 08:00:30 and
	// dies, the next leader leaves the notice alone until 08:01:00.
	lease = attendance.Millis(gateway.Timeout/1e6) + 10*second
)

// window returns the days whose notices can still change: today and the seven days before it. A teacher may change the
// attendance codes of the same days.
func window(today attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: today - attendance.NoteDaysBack, Until: today + 1}
}

// view reads the attendance codes and notices of pupils from one transaction, as of one time. It is valid as long as
// the transaction.
type view struct {
	*store.ReadTx
	settings  Settings
	now       attendance.Millis
	today     attendance.Day
	registers map[attendance.Day]*store.Register // caches the readers of each day's attendance data
	turnouts  *store.Turnouts                    // distinguishes absent from unknown, by the classmates' check-ins
	confirmed uint64                             // the event by which a restored copy replaced the original; 0 for none
	baseline  *baseline                          // the decisions of an older release; see readBaseline
}

// newView returns a view as of now, or of the replicated clock if that is later. So a leader with a slow clock never
// returns to before a cut-off. If the log has reached 08:00:05 and this node's clock shows 07:59:50, the view is of
// 08:00:05.
func newView(tx *store.ReadTx, settings Settings, now attendance.Millis) *view {
	now = max(now, tx.Meta().Clock)
	today, _ := tx.Params().Zone.Day(now)
	return &view{
		ReadTx: tx, settings: settings, now: now, today: today, registers: make(map[attendance.Day]*store.Register),
		turnouts: tx.Turnouts(today.Only(), now),
	}
}

func (v *view) register(day attendance.Day) (*store.Register, error) {
	if v.registers[day] == nil {
		g, err := v.Register(day.Only())
		if err != nil {
			return nil, err
		}
		v.registers[day] = g
	}
	return v.registers[day], nil
}

// dayCodes contains one person's attendance codes and marks for one day, with the input that they were computed from.
type dayCodes struct {
	user  attendance.User
	day   attendance.Day
	facts attendance.EvalInput // the check-ins, leave and timetable from which attendance.Evaluate computes the marks
	hours []attendance.Hours   // one for each session

	attendance.DayResult // the marks
}

func (v *view) dayCodes(user uint64, day attendance.Day) (l dayCodes, err error) {
	g, err := v.register(day)
	if err != nil {
		return l, err
	}
	if l.user, l.facts, err = g.Read(user); err != nil {
		return l, err
	}
	l.day = day
	if l.DayResult, err = v.turnouts.Evaluate(l.user, l.facts, day); err != nil {
		return l, err
	}
	if len(l.Marks) > 0 {
		l.hours = l.facts.Sessions(day)
	}
	return l, nil
}

func (l dayCodes) isPupil() bool { return l.user.Active && l.user.Role == attendance.Student }

// has reports whether the day has a session, counted from 1.
func (l dayCodes) has(session uint8) bool { return int(session) <= len(l.hours) }

// code returns a session's attendance code as a notice stores it. An unknown code is stored as NotYet, because older
// releases also read notices.
func (l dayCodes) code(session uint8) attendance.Code {
	if code := l.mark(session).Code; code != attendance.Unknown {
		return code
	}
	return attendance.NotYet
}

// isUnknown reports whether a session's attendance code is unknown.
func (l dayCodes) isUnknown(session uint8) bool { return l.mark(session).Code == attendance.Unknown }

// mark returns the mark of a session; zero for a person without attendance codes on the day.
func (l dayCodes) mark(session uint8) attendance.Mark {
	switch {
	case l.has(session):
		return l.Marks[session-1]
	case len(l.Marks) > 0:
		return attendance.Mark{Code: attendance.NoSchool}
	}
	return attendance.Mark{}
}

// atSchool returns l as it would be without the remote check-ins. A message may state only the times of check-ins that
// were made at school.
func (l dayCodes) atSchool() dayCodes {
	if len(l.facts.RemoteCheckIns()) > 0 {
		l.facts = l.facts.WithoutRemote(attendance.In, attendance.Out)
		l.DayResult = attendance.Evaluate(l.facts, l.day, 0)
	}
	return l
}

// reported returns the mark of a session as a message may state it. The time of arrival is that of a check-in at
// school, or 0. While only a remote check-in shows the pupil, the mark is unknown.
func (l dayCodes) reported(session uint8) attendance.Mark {
	if l.mark(session).IsUnconfirmed() {
		return attendance.Mark{Code: attendance.Unknown}
	}
	m := l.mark(session)
	m.ArrivedAt = l.atSchool().mark(session).ArrivedAt
	return m
}

// at returns the instant of a minute of the day.
func (l dayCodes) at(m attendance.Minute) attendance.Millis { return l.facts.Zone.At(l.day, m) }

// class returns the pupil's class on the day, and the oldest one if there are several. For a pupil without a class it
// returns another group, such as a club or a work placement.
func (l dayCodes) class() (class uint64) {
	var classes, others []uint64
	for id := range l.facts.Groups {
		if !l.facts.InAny(l.day, id) {
			continue
		}
		if slices.Contains(l.facts.Departments, id) {
			others = append(others, id)
		} else {
			classes = append(classes, id)
		}
	}
	for _, groups := range [][]uint64{classes, others} {
		if len(groups) > 0 {
			return slices.Min(groups)
		}
	}
	return 0
}

// due returns the time from which the attendance code in a message can be reported.
//
// An absence is due at the cut-off, 08:00. Approved leave from 07:00 to 10:00 moves that to 11:00. It is never due
// while the pupil could still be on time. A lateness is due at the arrival, such as 07:20, and never before the start
// of the session.
func (l dayCodes) due(key attendance.NoticeKey) attendance.Millis {
	h := l.hours[key.Session-1]
	if key.About == attendance.Late {
		return max(l.at(h.Start), l.mark(key.Session).ArrivedAt)
	}
	if h.HasEarlyCutOff() {
		return l.lateFrom(key.Session)
	}
	cutOff := l.at(h.AbsentFrom)
	if then := attendance.Evaluate(l.facts, l.day, cutOff); then.Marks[key.Session-1].Code == attendance.NotYet {
		return then.NextChange // Leave for some hours has moved the cut-off.
	}
	return cutOff
}

// lateFrom returns the time from which the pupil can no longer be on time for a session: 08:11 for a start at 08:00 and
// a tolerance of 10 minutes. Leave postpones it, at most to the end of the session.
func (l dayCodes) lateFrom(session uint8) attendance.Millis {
	h := l.hours[session-1]
	leave := l.facts.Leave(attendance.DatedSession{Day: l.day, Number: session, Hours: h})
	return l.at(min(leave.LateFrom(), h.End))
}

// requests returns the undecided requests for leave that would explain an attendance code. byGuardian selects either
// the requests of guardians or those of all other people.
//
// The request must cover the time at which an absence is due, or for a lateness the start of the session. So a request
// for 07:00 to 09:00 explains the absence of 08:00, and a request for 13:00 to 14:00 does not.
func (l dayCodes) requests(key attendance.NoticeKey, byGuardian bool) (all []attendance.Fact) {
	for _, f := range l.facts.Entered {
		n, ok := f.Content.(attendance.Note)
		if !ok || n.State != attendance.Requested || n.Code == attendance.Late || n.ByGuardian != byGuardian {
			continue
		}
		at := l.at(l.hours[key.Session-1].Start)
		if key.About == attendance.Absent {
			at = l.due(key)
		}
		if l.facts.Spans(n, l.day, key.Session, at) {
			all = append(all, f)
		}
	}
	return all
}

// hasRequest reports whether a person other than a guardian has an open request for leave that would explain an
// attendance code.
func (l dayCodes) hasRequest(key attendance.NoticeKey) bool { return len(l.requests(key, false)) > 0 }

// phonesOf returns the distinct numbers of a pupil's guardians that can receive a message.
func phonesOf(tx *store.ReadTx, pupil uint64) ([]attendance.PhoneNumber, error) {
	all, err := tx.GuardiansOf(pupil)
	if err != nil {
		return nil, err
	}
	return mobileNumbers(all), nil
}

func mobileNumbers(guardians []attendance.Guardian) (phones []attendance.PhoneNumber) {
	for _, g := range guardians {
		if g.Phone.IsMobile() && !slices.Contains(phones, g.Phone) {
			phones = append(phones, g.Phone)
		}
	}
	return phones
}

// plan contains everything that determines the messages about one pupil on one day: the attendance codes, the phones
// and the stored notices. Its methods read no state, and [plan.changes] returns what must be stored.
type plan struct {
	dayCodes
	now      attendance.Millis
	lateness bool // the school also reports late arrivals
	phones   []attendance.PhoneNumber
	notices  []store.Notice
	joined   attendance.Millis // when the pupil last entered a group, if that is recent and known
	recent   []recentChange    // the events of about the last hour that may have changed the codes

	returned    attendance.Millis // when an undo last restored the pupil's account, if that is recent
	isTakenBack bool              // staff have recently deleted one of their entries about the day

	bulletins []store.Notice // the pupil's other messages, such as confirmations of leave, on all days
	confirmed uint64         // as in view
	baseline  baseline
	lost      attendance.LostIntervals // the intervals whose data a restore has lost
}

func (v *view) plan(pupil uint64, day attendance.Day) (plan, error) {
	l, err := v.dayCodes(pupil, day)
	if err != nil {
		return plan{}, err
	}
	p := plan{dayCodes: l, now: v.now, lateness: v.settings.Lateness, confirmed: v.confirmed}
	if p.phones, err = phonesOf(v.ReadTx, pupil); err != nil {
		return plan{}, err
	}
	if p.notices, err = v.NoticesOf(pupil, day); err != nil {
		return plan{}, err
	}
	if p.bulletins, err = v.Bulletins(pupil); err != nil {
		return plan{}, err
	}
	if p.baseline, err = v.readBaseline(); err != nil {
		return plan{}, err
	}
	if p.lost, err = v.LostIntervals(); err != nil {
		return plan{}, err
	}
	return p, nil
}

// find returns the notice with a key; zero for none.
func (p plan) find(key attendance.NoticeKey) store.Notice {
	if i := slices.IndexFunc(p.notices, func(n store.Notice) bool { return n.NoticeKey == key }); i >= 0 {
		return p.notices[i]
	}
	return store.Notice{}
}

// callsFor reports whether the message with a key should be sent, given the pupil's current attendance code.
//
// A remote check-in at 08:20 causes no message until a gate or a teacher has seen the pupil.
func (p plan) callsFor(key attendance.NoticeKey) bool {
	if !slices.Contains(p.phones, key.Phone) { // A removed number may belong to an unrelated person.
		return false
	}
	if p.mark(key.Session).IsUnconfirmed() {
		return false
	}

	if key.Retracts {
		return p.needsRetraction(key)
	}
	return p.needsMessage(key)
}

// needsMessage reports whether an absence or a lateness must be reported to the phone of a key.
func (p plan) needsMessage(key attendance.NoticeKey) bool {
	if !p.isPupil() || p.code(key.Session) != key.About { // An unknown absence is not reported.
		return false
	}
	if key.About != attendance.Absent && !p.lateness { // The school reports only absences.
		return false
	}
	if p.now < p.due(key) {
		return false
	}
	if p.isAskedFor(key) { // The guardian has asked for leave, and so knows.
		return false
	}
	if p.isSettledByHand(key) {
		return false
	}
	if p.find(key.Retraction()).MayHaveArrived() { // A third message would only confuse, so the desk must call.
		return false
	}
	return !p.isCoveredByRetraction(key)
}

// needsRetraction reports whether a message that may have arrived must be corrected, because the attendance code has
// changed. That happens if an absence is reported at 08:00:30, and the pupil arrives at 08:20.
func (p plan) needsRetraction(key attendance.NoticeKey) bool {
	if p.code(key.Session) == key.About { // The message is still right.
		return false
	}
	if p.isUnknown(key.Session) && p.isTooLateForUnknown(key) {
		return false
	}
	if p.isUnknownAfterRestore(key.Session) { // Lost data is not new information about the pupil.
		return false
	}

	original := p.find(key.Original())
	if original.State == attendance.NoticeSending { // That attempt ends first, so that the retraction arrives last.
		return false
	}
	return original.MayHaveArrived() && !p.stands(original)
}

// isTooLateForUnknown reports whether the retraction "we do not know" no longer helps. That is so once the session has
// closed, unless the message rested on an entry that staff have taken back: a wrong roll call that is undone at 20:00
// gets its retraction.
func (p plan) isTooLateForUnknown(key attendance.NoticeKey) bool {
	closes, stored := p.closes(key.Session), p.find(key)
	// The stored retraction outlasts isTakenBack, as when it waits for the morning.
	wasTakenBack := stored.State.IsOpen() && stored.Code == attendance.NotYet && stored.Due > closes
	return p.now > closes && !p.isTakenBack && !wasTakenBack
}

// closes returns the time after which a session accepts no more check-outs, such as 18:00 for a session that ends at
// 14:00.
func (l dayCodes) closes(session uint8) attendance.Millis {
	h := l.hours[session-1]
	return l.at(h.End + h.Closes)
}

// isCoveredByRetraction reports whether a message is needless, because the retraction of another message names the same
// attendance code, or will name it.
//
// An absence is reported at 08:00:30, and the pupil arrives at 08:20. The retraction says "late", so the lateness gets
// no message of its own. If the retraction was sent earlier and said "sick", the lateness does get one.
func (p plan) isCoveredByRetraction(key attendance.NoticeKey) bool {
	other := key
	other.About = attendance.Absent
	if key.About == attendance.Absent {
		other.About = attendance.Late
	}
	retraction := p.find(other.Retraction())
	return p.find(other).MayHaveArrived() && (retraction.State != attendance.NoticeSent || retraction.Code == key.About)
}

// expires returns the time from which a message is too old to be sent.
//
// A message expires at the end of its session, but has at least an hour: the absence of 08:00 expires at 14:00, and the
// late arrival of 13:20 at 14:20. A retraction about a Monday expires at the end of the next Monday.
func (p plan) expires(key attendance.NoticeKey) attendance.Millis {
	if key.Retracts {
		return p.facts.Zone.Start(p.day + attendance.NoteDaysBack + 1)
	}
	return max(p.at(p.hours[key.Session-1].End), p.due(key)+hour)
}

// nextDue returns the next time at which a message may become due without any event; 0 for none. At 07:30 that is 08:00
// for a pupil who is still missing.
func (p plan) nextDue() (next attendance.Millis) {
	for i, h := range p.hours {
		cutOff := p.at(h.AbsentFrom)
		if h.HasEarlyCutOff() {
			cutOff = p.lateFrom(uint8(i + 1))
		}
		for _, at := range []attendance.Millis{p.at(h.Start), cutOff, p.NextChange, p.Marks[i].ArrivedAt} {
			if at > p.now && (next == 0 || at < next) {
				next = at
			}
		}
	}
	return next
}

// changes returns the notices that must be created or replaced.
func (p plan) changes() (changed []store.Notice) {
	// Besides the stored notices, consider a retraction of each, and a message to each phone about each absence or
	// lateness. revised decides which of them are needed.
	all := slices.Clone(p.notices)
	consider := func(key attendance.NoticeKey) {
		if p.find(key).ID == 0 {
			all = append(all, store.Notice{Notice: attendance.Notice{NoticeKey: key}})
		}
	}
	for _, n := range p.notices {
		consider(n.Retraction())
	}
	for i, m := range p.Marks {
		for _, phone := range p.phones {
			if m.Code == attendance.Absent || m.Code == attendance.Late {
				consider(attendance.NoticeKey{
					UserID: p.user.ID, Day: p.day, Session: uint8(i + 1), About: m.Code, Phone: phone,
				})
			}
		}
	}

	for _, n := range all {
		if next := p.revised(n); next != n {
			changed = append(changed, next)
		}
	}
	return changed
}

// revised returns a notice in the state that it should have now: waiting if its message is needed, and otherwise
// expired or withdrawn. A notice that is sent, decided by a person or still within its lease is returned unchanged. A
// notice without a state is not stored yet.
func (p plan) revised(n store.Notice) store.Notice {
	isLeased := n.State == attendance.NoticeSending && p.now < n.At+lease
	if isLeased || n.State == attendance.NoticeSent || n.State.IsDecided() {
		return n
	}
	// A person's decision to send (Released) is void if it comes from a restored backup. After that decision, the old
	// server may have sent the message, or seen the pupil arrive.
	if n.State.IsOpen() && n.Seq < p.confirmed {
		n.Released = false
	}
	if n.State == attendance.NoticeSending { // The lease has ended without a result.
		return afterAttempt(n, &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer})
	}

	isCalledFor := p.callsFor(n.NoticeKey)
	if isCalledFor && (p.now < p.expires(n.NoticeKey) || p.aroseTooLate(n.NoticeKey)) {
		if !n.State.IsOpen() {
			n = p.opened(n)
		}
		n.Code, n.Expires = p.code(n.Session), p.expires(n.NoticeKey)
		if !n.Retracts {
			n.GroupID = p.class()
		}
		return n
	}
	if !n.State.IsOpen() {
		return n
	}

	n.State = attendance.NoticeWithdrawn
	if isCalledFor {
		n.State = attendance.NoticeExpired
	}
	return n
}

// aroseTooLate reports whether a pupil became absent only after the message about it would have expired. Its notice is
// then stored and expires at once, so that the pages show an open item.
//
// For example, a teacher enters Monday's roll call on Thursday. Or a pupil seems to have stayed for the session from
// 13:00 to 16:00, until a gate delivers a check-out from 12:05 at 19:00.
func (p plan) aroseTooLate(key attendance.NoticeKey) bool {
	isKnown := slices.ContainsFunc(p.notices, func(n store.Notice) bool {
		return n.Session == key.Session && n.About == attendance.Absent && n.State != attendance.NoticeWithdrawn
	})
	return key.About == attendance.Absent && !key.Retracts && !isKnown && p.lastChange(key.Session) >= p.expires(key)
}

// opened returns n as a newly opened notice, with its due time. Its state is waiting, or failed if it has used up its
// automatic attempts. A person's earlier decision to send it (Released) is cleared.
//
// A notice is due when its attendance code arose. If a teacher deletes an excuse at 11:00, the absence is due at 11:00,
// and is sent as usual. If a pupil joins a class at 08:20, after its cut-off, the absence is overdue and waits for a
// person.
func (p plan) opened(n store.Notice) store.Notice {
	n.State, n.Released = attendance.NoticeFailed, false
	if !hasUsedItsTries(n) { // Reopening a notice does not grant more attempts.
		n.State, n.Fault = attendance.NoticeWaiting, ""
	}

	if n.Retracts {
		n.Due, n.GroupID = p.now, p.find(n.Original()).GroupID
		n.Overdue = p.mayRepeatRetraction(n.NoticeKey)
		return n
	}
	n.Due = min(max(p.due(n.NoticeKey), p.lastChange(n.Session)), p.now)
	n.Overdue = p.now-n.Due > overdueAfter || p.joined > p.due(n.NoticeKey) || p.wasLockedOut(n.Session)
	return n
}

// wasLockedOut reports whether the gate may have refused the pupil's card in a session, because a wrong departure or a
// wrong card number was undone only after the session had opened.
func (p plan) wasLockedOut(session uint8) bool {
	h := p.hours[session-1]
	return p.returned > p.at(h.Start+h.Opens)
}
