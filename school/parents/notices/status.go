package notices

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/store"
)

// This file answers a teacher's question: do the parents know that this pupil is absent? It summarises the notices,
// which are the stored messages to each phone, as one status for each session. A status that staff must follow up is an
// open item. A hold is a reason to delay a message, such as an offline card reader, and a retraction is a message that
// corrects an earlier one.

// Status states whether a pupil's parents were notified. The values appear in the API.
type Status string

// The statuses that need no person.
const (
	StatusSent      Status = "sent"      // handed to the gateway
	StatusByHand    Status = "told"      // a person has told the parents
	StatusDiscarded Status = "discarded" // a person has decided that no message is sent
	StatusAsked     Status = "asked"     // a guardian has asked for leave, so the parents know
	StatusWaiting   Status = "waiting"   // the message waits for its turn
	StatusNotTaken  Status = "not_taken" // the absence is unknown; package untaken asks for a roll call
)

// The statuses of an open item.
const (
	StatusHeld      Status = "held"      // a hold delays the message
	StatusStuck     Status = "stuck"     // the gateway fails, and the sender keeps trying
	StatusFailed    Status = "failed"    // the sender has given up
	StatusExpired   Status = "expired"   // the session has ended without a message
	StatusRetracted Status = "retracted" // the retraction is wrong by now: the pupil is absent again, or present
	StatusNoNumber  Status = "no_number" // no guardian has a mobile number
)

// IsOpen reports whether the status needs a person.
func (s Status) IsOpen() bool {
	switch s {
	case StatusHeld, StatusStuck, StatusFailed, StatusExpired, StatusRetracted, StatusNoNumber:
		return true
	default:
		return false
	}
}

// PupilSession identifies one sign-in of one pupil.
type PupilSession struct {
	UserID  uint64
	Day     attendance.Day
	Session uint8 // counted from 1
}

// byHand returns the key of the notice, without a phone, that records a person's decision for all phones of the pupil.
func (m PupilSession) byHand() attendance.NoticeKey {
	return attendance.NoticeKey{UserID: m.UserID, Day: m.Day, Session: m.Session, About: attendance.Absent}
}

// presenceByHand is like byHand, for a pupil who is present after all. Its key is that of a retracted lateness, which
// neither suppresses nor outdates a later message about an absence.
func (m PupilSession) presenceByHand() attendance.NoticeKey {
	key := m.byHand().Retraction()
	key.About = attendance.Late
	return key
}

// ContactStatus states whether the parents were notified about one session of a pupil, and which messages have yet to
// be sent.
type ContactStatus struct {
	PupilSession
	Status       Status
	Pupil, Class string // names
	GroupID      uint64
	IsReadOnly   bool // the caller, such as the principal, may see it but not act on it
	IsPresent    bool // the status is StatusRetracted because the pupil is present

	// ToldAt is when the gateway took a message about the absence, or a person told the parents; 0 for neither. It may
	// be set in an open item: the father's message left at 08:05, and the mother's number is wrong.
	ToldAt attendance.Millis
	// IsOnlyAccepted reports that ToldAt is the time of a message, and that the current gateway is the WhatsApp Cloud
	// API. Its response shows only that it has accepted a message, not that the message was delivered.
	IsOnlyAccepted bool
	// Unsent are the messages that the attendance code requires and that are not sent yet. The most urgent one is
	// first.
	Unsent []store.Notice
	Holds  []Hold // set by [ContactStatuses.ApplyHolds]
}

// Message returns the most urgent one of the unsent messages. Without one, it returns a notice about the absence or the
// presence that has no state.
func (t ContactStatus) Message() attendance.Notice {
	if t.IsPresent {
		return attendance.Notice{NoticeKey: t.presenceByHand(), Code: attendance.Present}
	}
	if len(t.Unsent) == 0 {
		return attendance.Notice{NoticeKey: t.byHand(), Code: attendance.Absent}
	}
	return t.Unsent[0].Notice
}

// MaySend reports whether a person can have a message sent: a failed one, or a held one while messages are switched on.
func (t ContactStatus) MaySend() bool {
	isOff := slices.ContainsFunc(t.Holds, func(h Hold) bool { return h.Reason == Off })
	return t.Status == StatusFailed || (t.Status == StatusHeld && !isOff)
}

// WasEnteredLate reports whether no message was sent because the absence was entered after the message's deadline. For
// example, a teacher enters Monday's roll call on Thursday.
func (t ContactStatus) WasEnteredLate() bool {
	n := t.Message()
	return n.State == attendance.NoticeExpired && !n.Retracts && n.Due >= n.Expires
}

// DoubtsNumber reports whether a person should check the guardian's number: there is none, or it may have caused a
// failure.
func (t ContactStatus) DoubtsNumber() bool {
	ofNumber := []gateway.Fault{gateway.WrongNumber, gateway.Unclear, gateway.Other}
	return t.Status == StatusNoNumber || slices.Contains(ofNumber, gateway.Fault(t.Message().Fault))
}

// ContactStatuses are ordered by day, the latest first, and then by pupil and session.
type ContactStatuses []ContactStatus

// Open returns the statuses that need a person, and on which the caller may act.
func (all ContactStatuses) Open() ContactStatuses {
	return slices.DeleteFunc(slices.Clone(all), func(t ContactStatus) bool {
		return !t.Status.IsOpen() || t.IsReadOnly
	})
}

// NeedHolds reports whether a message is waiting, so that the caller must fetch the leader's report for ApplyHolds.
func (all ContactStatuses) NeedHolds() bool { return slices.ContainsFunc(all, ContactStatus.waits) }

func (t ContactStatus) waits() bool {
	return len(t.Unsent) > 0 && (t.Status == StatusWaiting || t.Status == StatusStuck)
}

// ApplyHolds adds the holds in the leader's report to the statuses whose messages wait, and marks them as held or
// stuck. The report is from [Sender.LeadersReport], and may be nil.
func (all ContactStatuses) ApplyHolds(report *Report) {
	holdsOf := report.holdsLookup()
	for i := range all {
		t := &all[i]
		if !t.waits() {
			continue
		}

		for _, n := range t.Unsent {
			isListed := func(h Hold) bool { return slices.Contains(t.Holds, h) }
			t.Holds = append(t.Holds, slices.DeleteFunc(slices.Clone(holdsOf(n)), isListed)...)
		}
		switch {
		case len(t.Holds) > 0:
			t.Status = StatusHeld
		case report != nil && report.IsFailing:
			t.Status = StatusStuck
		}
	}
}

// contactStatuses returns the status of each session of a pupil's day that has an absence or an unsent message. It
// checks no permissions.
func (v *view) contactStatuses(p plan) (all ContactStatuses, err error) {
	for session := uint8(1); session <= attendance.MaxSessions && p.isPupil(); session++ {
		t := p.contactStatus(session, v.settings.Enabled)
		if t.Status == "" {
			continue
		}

		if t.ToldAt != 0 && v.settings.Gateway.IsCloudAPI() {
			last, _ := p.lastTold(session)
			t.IsOnlyAccepted = last == StatusSent
		}
		if t.Class, err = className(v.ReadTx, t.GroupID); err != nil {
			return nil, err
		}
		all = append(all, t)
	}
	return all, nil
}

// contactStatus returns whether the parents were told about a session. Its Status is empty if there is nothing to
// report.
//
// An absence is held at 08:00, and expires at 14:00. It stays open on the next days, until the teacher enters a sick
// note, corrects the number, discards the message, or records that she has told the parents.
func (p plan) contactStatus(session uint8, isEnabled bool) ContactStatus {
	t := ContactStatus{PupilSession: PupilSession{p.user.ID, p.day, session}, Pupil: p.user.Name, GroupID: p.class()}
	t.Unsent = p.unsent(session)

	var told Status
	if p.code(session) == attendance.Absent {
		told, t.ToldAt = p.lastTold(session)
	}

	// The most urgent unsent message decides. Without one, the last message or decision does.
	switch first := t.Message(); {
	case first.State == attendance.NoticeFailed:
		t.Status = StatusFailed
	case first.State == attendance.NoticeExpired:
		t.Status = StatusExpired
	case first.Fault != "":
		t.Status = StatusStuck
	case first.State.IsOpen():
		t.Status = StatusWaiting
	case told != "":
		t.Status = told
	case p.isPresenceUntold(session):
		t.Status, t.IsPresent = StatusRetracted, true
	case p.isUnknown(session) && isEnabled:
		t.Status = StatusNotTaken
	case p.mark(session).Code == attendance.Absent && isEnabled:
		t.Status = p.untold(t.byHand())
	}
	return t
}

// untold returns the status of an absence for which no notice is stored.
func (p plan) untold(key attendance.NoticeKey) Status {
	switch {
	case p.isAskedFor(key):
		return StatusAsked
	case len(p.phones) == 0:
		return StatusNoNumber
	case p.now >= p.expires(key): // No sender ran in time.
		return StatusExpired
	}
	return StatusWaiting // The sender creates the message at its next step.
}

// urgency lists the states of unsent messages, the most urgent one first.
var urgency = []attendance.NoticeState{
	attendance.NoticeFailed, attendance.NoticeExpired, attendance.NoticeWaiting, attendance.NoticeSending,
}

// unsent returns the unsent messages about a session that the attendance code still requires, the most urgent one
// first.
func (p plan) unsent(session uint8) (all []store.Notice) {
	for _, n := range p.notices {
		n = asOf(n, p.now)
		if n.Session == session && slices.Contains(urgency, n.State) && p.callsFor(n.NoticeKey) {
			all = append(all, n)
		}
	}

	slices.SortStableFunc(all, func(a, b store.Notice) int {
		return cmp.Compare(slices.Index(urgency, a.State), slices.Index(urgency, b.State))
	})
	return all
}

// lastTold returns the outcome of the last message or decision about an absence, and when the guardians were told of
// it. Numbers that were removed since do not count. The status is empty if nothing was sent or decided.
//
// The absence is sent at 08:00:30. The teacher marks the pupil sick by mistake at 08:10, and undoes that at 08:11. The
// retraction has been sent by then, so the status is StatusRetracted until a person decides.
func (p plan) lastTold(session uint8) (Status, attendance.Millis) {
	// Find the latest notice of three kinds: a person's decision, a sent message that says "absent" (right), and a
	// retraction that names another code (wrong).
	var decided, right, wrong store.Notice
	keepLater := func(kept *store.Notice, n store.Notice) {
		if n.Seq > kept.Seq {
			*kept = n
		}
	}

	for _, n := range p.notices {
		isCurrent := n.Phone == "" || slices.Contains(p.phones, n.Phone)
		if n.Session != session || !isCurrent {
			continue
		}

		switch {
		case n.Code != attendance.Absent:
			if n.Retracts && (n.MayHaveArrived() || n.State == attendance.NoticeTold) {
				keepLater(&wrong, n)
			}
		case n.State == attendance.NoticeSent:
			keepLater(&right, n)
		case n.State.IsDecided():
			keepLater(&decided, n)
		}
	}

	// The retraction of a lateness does not undo a later message about the absence.
	isUndone := wrong.ID != 0 && (wrong.About == attendance.Absent || wrong.Seq > right.Seq)
	switch {
	case isUndone && wrong.Seq > decided.Seq:
		return StatusRetracted, 0
	case right.ID != 0 && !isUndone:
		return StatusSent, right.At
	case decided.State == attendance.NoticeTold:
		return StatusByHand, decided.At
	case decided.ID != 0:
		return StatusDiscarded, 0
	}
	return "", 0
}

// isPresenceUntold reports whether a pupil is present or late, while the last word to one of the phones says otherwise,
// and no message can follow.
//
// A lateness is reported at 07:20 because of another pupil's card, and retracted at 07:30: "not recorded as present".
// The teacher marks the pupil present at 07:40. The status is then StatusRetracted until a person decides.
func (p plan) isPresenceUntold(session uint8) bool {
	if !p.reported(session).Code.IsAttending() {
		return false
	}
	return slices.ContainsFunc(p.phones, func(phone attendance.PhoneNumber) bool {
		var last store.Notice
		isRetracted := false
		for _, n := range p.notices {
			isWord := n.MayHaveArrived() || n.State.IsDecided()
			if n.Session != session || !isWord || n.Phone != phone && n.Phone != "" {
				continue
			}
			isRetracted = isRetracted || n.Retracts
			if n.Seq > last.Seq {
				last = n
			}
		}

		isWrong := isRetracted && !last.Code.IsAttending() && last.State != attendance.NoticeDiscarded
		return isWrong && !slices.ContainsFunc(p.bulletinsTo(phone), func(n store.Notice) bool {
			// A later message about an arrival or a departure has brought the news.
			return isPassage(n) && n.Day == p.day && n.Session == session && n.Seq > last.Seq && n.MayHaveArrived()
		})
	})
}
