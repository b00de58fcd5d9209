package attendance

import (
	"cmp"
	"errors"
	"math"
)

// The school sends a message to a guardian's phone when a pupil is absent or late. Each message is replicated as a
// [Notice], a kind of [Fact], so that a new leader knows what was sent.
//
// Its attendance code is the result, such as Absent. A bulletin is a message about anything else, such as "your child
// has arrived".

// NoticeState is the state of a notice. The values are append-only.
type NoticeState uint8

// Notice states.
const (
	NoticeWaiting   NoticeState = 1
	NoticeSending   NoticeState = 2 // a leader may be passing it to the gateway
	NoticeSent      NoticeState = 3
	NoticeFailed    NoticeState = 4 // needs manual action
	NoticeWithdrawn NoticeState = 5 // its cause no longer applies; it is queued again if the cause returns
	NoticeDiscarded NoticeState = 6 // a person chose not to send it
	NoticeExpired   NoticeState = 7
	NoticeTold      NoticeState = 8 // staff informed the guardians directly instead
	NoticeUsed      NoticeState = 9 // the one-time link in the message was used; only for KeyTopic
)

// String returns the name used in the API.
func (s NoticeState) String() string { return nameOf(noticeStateNames, s) }

var noticeStateNames = map[NoticeState]string{
	NoticeWaiting: "waiting", NoticeSending: "sending", NoticeSent: "sent", NoticeFailed: "failed",
	NoticeWithdrawn: "withdrawn", NoticeDiscarded: "discarded", NoticeExpired: "expired", NoticeTold: "told",
	NoticeUsed: "used",
}

// IsOpen reports whether the message is still to be sent.
func (s NoticeState) IsOpen() bool {
	return s == NoticeWaiting || s == NoticeSending || s == NoticeFailed
}

// IsDecided reports whether a person has decided that the message is not sent.
func (s NoticeState) IsDecided() bool { return s == NoticeDiscarded || s == NoticeTold }

// NoticeKey identifies a notice. The state machine stores at most one for each key.
type NoticeKey struct {
	UserID   uint64 // the pupil
	Day      Day
	Session  uint8 // counted from 1
	About    Code  // the attendance code that the original message reports: Absent or Late
	Retracts bool  // this notice retracts the notice with an otherwise equal key
	Phone    PhoneNumber

	// A bulletin has these instead of About and Retracts.
	Topic  Topic
	Number uint64 // id of the leave request, or a daily counter per kind of bulletin and phone
}

// Retraction returns the key of the notice that retracts this one.
func (k NoticeKey) Retraction() NoticeKey {
	k.Retracts = true
	return k
}

// Original returns the key of the notice that this one retracts.
func (k NoticeKey) Original() NoticeKey {
	k.Retracts = false
	return k
}

// Type returns the name used in the API: absent, late, retraction, or the topic of a bulletin.
func (k NoticeKey) Type() string {
	switch {
	case k.IsBulletin():
		return k.Topic.String()
	case k.Retracts:
		return "retraction"
	}
	return k.About.String()
}

// Notice is the stored state of a message to one guardian's phone. It reports a pupil's attendance code in one session,
// or is a bulletin; see [Topic]. Only nodes create notices. The leader sends them through the gateway, an external
// messaging service. A hold keeps a doubtful notice waiting, and a retraction is a second message that corrects a
// notice that was sent.
//
// A notice without a phone number is never sent. It records that staff have followed up an absence, or, as the
// retraction of a lateness, that they have followed up a pupil who is present after all.
type Notice struct {
	NoticeKey
	GroupID uint64 // the class of the pupil on that day
	Code    Code   // the reported code; 0 in a retraction if the pupil has no code
	State   NoticeState

	Due     Millis // when the attendance code first required the message
	Expires Millis
	At      Millis // time of the last decision; 0 in a command

	// Overdue marks a notice that needs manual approval: it was created long after Due, the pupil joined after Due, or
	// it may repeat a retraction from before a restore.
	Overdue  bool
	Released bool // staff have approved sending the message, although it was held back as doubtful

	Tries  uint32 // number of failed attempts
	Unsure uint32 // failed attempts in which the gateway may have accepted the message
	Fault  string // error of the last failed attempt, as a gateway.Fault
}

// A notice is not personal in the sense of [FactKind.IsPersonal]: the pupil does not see its events.
var noticeDescriptor = descriptor{
	name: "notice", empty: Notice{}, changesNoCodes: true, permanent: true,
}

// Kind implements Content.
func (Notice) Kind() FactKind { return NoticeFact }

// Subject implements Content.
func (n Notice) Subject() uint64 { return n.UserID }

// Days implements Content.
func (n Notice) Days() DayRange { return n.Day.Only() }

// NamedGroups implements Content. A notice outlives its class.
func (Notice) NamedGroups() []uint64 { return nil }

// MayHaveArrived reports whether the gateway has accepted the message, or may have accepted it.
func (n Notice) MayHaveArrived() bool {
	return n.State == NoticeSent || n.State == NoticeSending || n.Unsure > 0
}

// MayBecome reports whether a stored notice may change to the state next. NoticeSent may change only to NoticeUsed,
// which is final.
func (n Notice) MayBecome(next NoticeState) bool {
	return n.State != NoticeUsed && (n.State != NoticeSent || next == NoticeUsed)
}

func (n Notice) erase() Content {
	n.Phone = ""
	return n
}

// isPresenceByHand reports whether n records that staff have followed up a pupil who is present after all.
func (n Notice) isPresenceByHand() bool {
	return n.Phone == "" && n.Retracts && n.About == Late && n.Code == Present
}

const maxFault = 32 // bytes

func (n Notice) check() error {
	// A notice needs no phone number if it only records how staff followed up.
	isByHand := n.Phone == "" && n.State.IsDecided() && (n.Type() == Absent.String() || n.isPresenceByHand())
	switch {
	case n.UserID == 0 || n.UserID > math.MaxUint32 || !(n.Phone.isNormal() || isByHand):
		return errors.New("a notice needs a pupil and a phone number")
	case n.At != 0:
		return errors.New("the state machine sets the time of a notice")
	case n.State == NoticeUsed && n.Topic != KeyTopic:
		return errors.New("only a key can be used")
	}
	return cmp.Or(
		CheckDay("date", n.Day), n.checkContent(),
		checkRange("code", n.Code, 0, NoSchool), checkRange("state", n.State, NoticeWaiting, NoticeUsed),
		checkRange("due", n.Due, 0, MaxMillis), checkRange("expires", n.Expires, 0, MaxMillis),
		CheckText("fault", n.Fault, maxFault),
	)
}

func (n Notice) checkContent() error {
	switch {
	case n.IsBulletin() || n.Number != 0:
		return n.checkBulletin()
	case n.About != Absent && n.About != Late, n.Retracts == (n.Code == n.About):
		// An original message has Code equal to About. A retraction has a different Code.
		return errors.New("a notice reports an absence or a lateness, and its retraction another code")
	}
	return checkRange("session", n.Session, 1, MaxSessions)
}

// hasLayout3 reports whether the stored form needs layout 3, which appends the fields of a bulletin.
func (n Notice) hasLayout3() bool { return n.IsBulletin() }

func (n Notice) canonLayout3(c codec) Content {
	c.fields((*uint8)(&n.Topic), &n.Number)
	return n
}

func (n Notice) canon(c codec) Content {
	c.fields(&n.UserID, (*int32)(&n.Day), &n.Session, (*uint8)(&n.About), &n.Retracts)
	c.fields(&n.GroupID, (*uint8)(&n.Code), (*uint8)(&n.State), &n.Due, &n.Expires, &n.At)
	c.fields(&n.Overdue, &n.Released, &n.Tries, &n.Unsure, &n.Fault)
	c.personalFields((*string)(&n.Phone))
	return n
}
