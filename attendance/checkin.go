package attendance

import (
	"errors"
	"hash/crc32"
	"strconv"
)

// LostReceipt is the value of CheckIn.ReceivedAt with which clusters below DoubtLevel stored that the time of receipt
// is unreliable. The value lies in the future, so such a check-in waits for a review by staff.
const LostReceipt = MaxMillis

// CheckIn is the command that records an arrival or a departure.
//
// A claim is an offline check-in whose time comes from the user's phone; see [Claim]. A gate code is a changing code on
// a screen at the school gate, which shows that the user was there. The outbox is the queue in which a node stores
// check-ins while the cluster cannot decide them.
type CheckIn struct {
	UserID       uint64
	Badge        Identifier // a card or PIN read by a device, instead of UserID; the state machine finds its holder
	Kind         Kind
	BySchedule   bool // for a badge: the holder's schedule determines the direction; Kind is an estimate
	Location     Location
	ClientTime   Millis // evidence only, unless HasOwnTime; 0 if the client sent none
	Offline      bool   // the client stored the check-in at ClientTime and sent it later
	ClaimTrusted bool   // the receiving node trusts ClientTime, as it does for a kiosk

	// The receiving node sets the following evidence. It is excluded from the body hash, because it may differ in a
	// retry.
	Place    Placement // whether Location lies inside the school's area
	GateCode bool      // the user's own check-in included a fresh gate code
	Phone    PhoneID   // the phone that signed the user's own check-in
	// For a claim, Session is the interval around ClientTime that belongs to the same block of school hours; see
	// [EvalInput.SessionSpan]. It is zero if unknown.
	Session  Span
	OnlineAt Millis // for a claim: when its sender was online between ClientTime and receipt; 0 if unknown

	FromOutside bool // the check-in came from the internet, through a tunnel

	// The following fields describe the time of receipt. They are excluded from the body hash, because a retry has a
	// different age.
	Age        Millis // monotonic time from receipt to proposal
	WallClock  bool   // a restart of the node lost the age: ReceivedAt is used instead
	ReceivedAt Millis // wall clock of the receiving node
	InDoubt    bool   // ReceivedAt may be wrong, so the check-in needs a review unless HasOwnTime
	Recorded   bool   // the check-in was queued in an outbox, and the client got the response "recorded"
}

// HasOwnTime reports whether the check-in counts at ClientTime instead of its receipt.
func (b CheckIn) HasOwnTime() bool { return b.Offline || b.ClaimTrusted }

// hasProof reports whether the check-in has evidence from the user's phone: a gate code or a signature.
func (b CheckIn) hasProof() bool { return b.GateCode || b.Phone != 0 }

// describesClaim reports whether a field is set that only a claim may have.
func (b CheckIn) describesClaim() bool { return b.Session != Span{} || b.OnlineAt != 0 }

// ByBadge reports whether the check-in has a badge instead of a user.
func (b CheckIn) ByBadge() bool { return b.Badge.Kind != 0 }

// Subject returns a number that groups check-ins by user or, for a check-in by badge, by badge. Two badges may map to
// the same number. It returns 0 if the check-in has neither a user nor a badge.
func (b CheckIn) Subject() uint64 {
	if !b.ByBadge() {
		return b.UserID
	}
	number, err := strconv.ParseUint(b.Badge.Value, 10, 32)
	if err != nil { // a PIN with letters
		number = uint64(crc32.ChecksumIEEE([]byte(b.Badge.Value)))
	}
	// The top bit keeps the numbers of badges apart from user ids.
	return 1<<63 | number
}

func (b CheckIn) check() error {
	switch {
	case (b.UserID != 0) == b.ByBadge():
		return errors.New("needs either a user id or a badge")
	case b.Badge != Identifier{} && (!b.Badge.Kind.IsBadge() || b.Badge.check() != nil):
		return errors.New("badge is malformed")
	case b.Kind != In && b.Kind != Out:
		return errors.New("type is neither in nor out")
	case b.BySchedule && !b.ByBadge():
		return errors.New("only a badge can follow the schedule")
	case !inRange(b.ClientTime) || !inRange(b.Age) || !inRange(b.ReceivedAt),
		!inRange(b.Session.From) || !inRange(b.Session.Until) || !inRange(b.OnlineAt):
		return errors.New("a time is out of range")
	case b.describesClaim() && !b.Offline:
		return errors.New("only an offline check-in can have a session or a time online")
	case b.WallClock && b.Age != 0, !b.WallClock && (b.ReceivedAt != 0 || b.InDoubt):
		// The time of receipt comes either from Age or, with WallClock, from ReceivedAt and InDoubt.
		return errors.New("needs either an age or a time of receipt, not both")
	case b.ClaimTrusted && !b.Offline && !b.ByBadge(), b.HasOwnTime() && b.ClientTime == 0:
		return errors.New("an offline check-in needs a client time, and only its claim or that of a badge can be trusted")
	case b.Place > Uncertain, b.Place != 0 && !b.Location.Known:
		// Uncertain is the highest Placement.
		return errors.New("placement is not known, or lacks a location")
	}
	return b.Location.check()
}

func (l Location) check() error {
	if !l.Known {
		if l.LatE7 != 0 || l.LonE7 != 0 || l.AccuracyCM != 0 {
			return errors.New("an unknown location has no coordinates")
		}
		if l.Error > LocationTimeout {
			return errors.New("location error is not known")
		}
		return nil
	}
	switch {
	case l.Error != NoLocationError:
		return errors.New("a known location has no error")
	case l.AccuracyCM > MaxAccuracyCM:
		return errors.New("accuracy is out of range")
	}
	return l.Point().check()
}

// Resolve is the command that accepts or rejects a check-in that awaits a review.
type Resolve struct {
	Seq    uint64 // number of the event that opened the review
	Accept bool
	Note   string // the reviewer's remark
	At     Millis // replaces a doubtful time (see [Tap.TakesTime]) of the accepted check-in; 0 keeps the time
}

func (b Resolve) check() error {
	if b.Seq == 0 {
		return errors.New("seq of the review is missing")
	}
	if !inRange(b.At) || b.At != 0 && !b.Accept {
		return errors.New("time is out of range, or is that of a rejection")
	}
	return CheckText("note", b.Note, MaxNote)
}
