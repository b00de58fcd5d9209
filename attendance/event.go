package attendance

import (
	"maps"
	"slices"
)

// Event describes one decision. Events are numbered 1, 2, 3, … by Seq and have the same bytes
// on every node. They are the audit trail; their numbers are also the cursors of streams and exports.
//
// In this file, a record is an accepted check-in. A review is a check-in that waits until staff accept or reject it. A
// badge is a card or a PIN that a device has read. The replicated clock is the latest time at which a leader has
// proposed a log entry.
type Event struct {
	Seq       uint64
	Index     uint64 // index of the Raft log entry that contains the command
	At        Millis // replicated clock at the decision
	SetBack   Millis // total amount by which the clock had been set back
	Type      EventType
	Principal Principal // sender of the command
	Via       Via       // API token that acted for the sender; zero for none
	Key       string    // idempotency key; "" for none
	Node      string    // the node that received the request
	Detail    Detail    // its type depends on Type
	Salt      Salt      // salts the personal data in Detail; zero for none
}

// Via identifies the API token through which a command was sent.
type Via struct {
	ID   uint64
	Name string
}

// EventType is the type of an event. The numbers are part of stored events: they are append-only.
type EventType uint8

// The event types, each with the type of its detail.
const (
	TapAccepted     EventType = 1  // [Tap] a new record
	TapDuplicate    EventType = 2  // [Tap]
	TapReview       EventType = 3  // [Tap] awaits a review; see OfflineClaim for an offline check-in
	TapRejected     EventType = 4  // [Tap]
	ReviewAccepted  EventType = 5  // [Tap] a new record: a person accepted the review
	ReviewDuplicate EventType = 6  // [Tap] a person accepted the review, but it duplicates a record
	ReviewRejected  EventType = 7  // [Tap]
	ClaimAccepted   EventType = 8  // [Tap] a person accepted the claimed time of an offline check-in
	ClaimRejected   EventType = 9  // [Tap]
	UserCreated     EventType = 10 // [UserChange]
	UserUpdated     EventType = 11 // [UserChange]
	UserDeactivated EventType = 12 // [UserChange]
	PasswordSet     EventType = 13 // [SignInsChange]
	SignInsEnded    EventType = 14 // [SignInsChange]
	GroupCreated    EventType = 15 // [GroupChange]
	GroupUpdated    EventType = 16 // [GroupChange]
	GroupDeleted    EventType = 17 // [GroupChange]
	ParamsSet       EventType = 18 // [ParamsChange]
	ClockSet        EventType = 19 // [ClockChange]
	SecretRotated   EventType = 20 // [SecretChange]
	TokenCreated    EventType = 21 // [TokenChange]
	TokenUpdated    EventType = 22 // [TokenChange]
	TokenRevoked    EventType = 23 // [TokenChange]
	AuditNoted      EventType = 24 // [AuditNote]
	CommandRefused  EventType = 25 // [Refusal] of a command other than a check-in
	MembershipSet   EventType = 26 // [MembershipChange]
	Promoted        EventType = 27 // [Promotion]
	PromotionUndone EventType = 28 // [Promotion]
	SignedOut       EventType = 29 // [SignInEnd]
	UserErased      EventType = 30 // [UserChange]
	FactCreated     EventType = 31 // [Fact]
	FactUpdated     EventType = 32 // [Fact]
	FactDeleted     EventType = 33 // [Fact]
	LocationsErased EventType = 34 // [EventRange] whose coordinates have expired
	RecordWithdrawn EventType = 35 // [Tap] a [TimeCorrection], a copy or an undo withdrew the record Winner
	ActUndone       EventType = 36 // [UndoStep]
)

// String returns the name used in the API and in streams.
func (t EventType) String() string { return nameOf(eventNames, t) }

// EventTypes returns all types in the order of their numbers.
func EventTypes() []EventType { return slices.Sorted(maps.Keys(eventNames)) }

// ParseEventType is the inverse of String.
func ParseEventType(s string) (EventType, bool) { return parseName(eventNames, s) }

// MakesRecord reports whether the event is an attendance record.
func (t EventType) MakesRecord() bool { return t == TapAccepted || t == ReviewAccepted }

// IsDuplicate reports whether the event is a check-in that was too close to a record.
func (t EventType) IsDuplicate() bool { return t == TapDuplicate || t == ReviewDuplicate }

// Counts reports whether the event is a record or a duplicate.
func (t EventType) Counts() bool { return t.MakesRecord() || t.IsDuplicate() }

var eventNames = map[EventType]string{
	TapAccepted: "attendance.accepted", TapDuplicate: "attendance.duplicate", TapReview: "attendance.review",
	TapRejected: "attendance.rejected", ReviewAccepted: "review.accepted", ReviewDuplicate: "review.duplicate",
	ReviewRejected: "review.rejected", ClaimAccepted: "claim.accepted", ClaimRejected: "claim.rejected",
	UserCreated: "user.created", UserUpdated: "user.updated", UserDeactivated: "user.deactivated",
	PasswordSet: "user.password_set", SignInsEnded: "user.sessions_ended", GroupCreated: "group.created",
	GroupUpdated: "group.updated", GroupDeleted: "group.deleted", ParamsSet: "params.set", ClockSet: "clock.set",
	SecretRotated: "secret.rotated", TokenCreated: "token.created", TokenUpdated: "token.updated",
	TokenRevoked: "token.revoked", AuditNoted: "audit.noted", CommandRefused: "command.refused",
	MembershipSet: "group.membership_set", Promoted: "group.promoted", PromotionUndone: "group.promotion_undone",
	SignedOut: "user.signed_out", UserErased: "user.erased",
	FactCreated: "fact.created", FactUpdated: "fact.updated", FactDeleted: "fact.deleted",
	LocationsErased: "locations.erased", RecordWithdrawn: "attendance.withdrawn", ActUndone: "act.undone",
}

// Detail is the content of an event besides its header. The set of implementations is closed.
type Detail interface {
	// canon writes the fields, or reads them. It returns the detail with the values that were read.
	canon(c codec) Detail
}

// Tap is the detail of every event about a check-in, whether or not the check-in was accepted. The name comes from
// tapping a card, but it covers check-ins of every kind.
type Tap struct {
	UserID       uint64     // 0 if the badge has no holder
	Badge        Identifier // zero for none; only the kind remains after an erasure, or if ReviewOf is set
	Kind         Kind       // arrival or departure
	At           Millis     // decision time: the time at which the check-in counts
	Day          Day        // local day of At, in the time zone at the decision
	Minute       uint16     // local minute of that day
	Claim        Millis     // time at which a node received the check-in; see [CheckIn.Claim]
	ProposedAt   Millis     // the leader's wall clock
	Location     Location
	Place        Placement // whether Location lies inside the school's area
	Proof        Proof     // evidence from the user's phone
	ClientTime   Millis    // 0 if the client sent none
	OnlineAt     Millis    // when the sender of an offline check-in was online before its receipt; 0 if unknown
	FromOutside  bool      // the check-in came from the internet
	Offline      bool      // the client stored the check-in at ClientTime, and sent it later
	ClaimTrusted bool      // the receiving node trusts ClientTime, as it does for a card reader's browser
	Recorded     bool      // the check-in waited in a node's queue, because the cluster could not decide it
	WallClock    bool      // Claim is from the receiving node's wall clock, because a restart lost the age
	OwnTime      bool      // At is from ClientTime; never set below SchoolDayLevel, where the receipt counts
	TimeGiven    bool      // the reviewer entered At; overrides OwnTime
	BySchedule   bool      // Kind follows the schedule of the badge's holder, or the school's without a holder
	MayReverse   bool      // a duplicate that counts if it follows a check-in in the other direction
	Reason       Reason    // why the check-in was rejected or needs a review; for a duplicate, Reversal or none

	// CopyOf is set if the event is about a further copy of a check-in, which a node may have received before the copy
	// that was decided first. It is the seq of that first decision.
	CopyOf uint64

	// The following fields describe an existing record, the winner: the record that this check-in duplicates, the
	// record whose offline time staff have accepted or rejected, or the record that is withdrawn.
	Winner      uint64 // id of that record; 0 for none
	Delta       Millis // At minus the time of the record Winner
	FirstSeenAt Millis // FirstSeenAt of the record Winner after this event
	UpdatedAt   Millis // UpdatedAt of the record Winner after this event

	// The following fields are set if the event decides anew about an earlier check-in, as at the end of a review.
	ReviewOf   uint64    // seq of the reviewed event; 0 for none
	ReceivedBy string    // the node that received the check-in
	SentBy     Principal // the sender of the check-in; zero below PlaceLevel
	Note       string    // the reviewer's remark
}

// ByBadge reports whether a device has read a card or a PIN.
func (t Tap) ByBadge() bool { return t.Badge.Kind != 0 }

// IsClaim reports whether the decision time comes from the untrusted clock of a user's phone.
func (t Tap) IsClaim() bool { return t.OwnTime && !t.ClaimTrusted }

// TakesTime reports whether the check-in needs a review because of its time, so that the reviewer may enter a different
// time.
func (t Tap) TakesTime() bool { return t.Reason == ClockSuspect || t.Reason == TooOld }

// LacksTime reports whether the time of receipt was lost in a restart, or lies in the future. At is then only the time
// at which the review was opened.
func (t Tap) LacksTime() bool { return t.Reason == ClockSuspect && t.WallClock && t.Claim > t.At }

// WasOffline reports whether the check-in is marked as offline, or a device delivered it over a minute late.
func (t Tap) WasOffline() bool { return t.Offline || t.OwnTime && t.Claim-t.At > 60_000 }

// UserChange is a user after the change.
type UserChange struct{ User User }

// SignInsChange records that all sign-ins with a lower epoch have ended.
type SignInsChange struct {
	UserID uint64 // 0 for all users
	Epoch  uint64
}

// SignInEnd is the end of one sign-in.
type SignInEnd struct {
	UserID uint64
	ID     SignInID
}

// GroupChange is a group after the change, with the users that were added and removed.
type GroupChange struct {
	Group           Group
	AddedMembers    []uint64
	RemovedMembers  []uint64
	AddedTeachers   []uint64
	RemovedTeachers []uint64
}

// MembershipChange records an accepted Join command. A separate GroupChange event is written when the change takes
// effect.
type MembershipChange struct {
	GroupID    uint64
	Users      []uint64
	AsTeachers bool
	DayRange
}

// ParamsChange is the parameters after the change.
type ParamsChange struct{ Params Params }

// ClockChange is the clock before and after it was set back.
type ClockChange struct{ From, To Millis }

// SecretChange is the rotation of a secret, without its value.
type SecretChange struct {
	Name    string
	ID      uint64
	Dropped bool // the previous value is invalid, too
}

// TokenChange is a device token after the change, without its hash and serial number.
type TokenChange struct {
	ID      uint64
	Name    string
	Groups  []uint64
	Revoked bool
	Scope   TokenScope
	Owner   uint64 // for an API token: its administrator
}

// AuditNote is an entry in the audit trail that describes an action in words.
type AuditNote struct{ Action, Subject, Note string }

// Refusal is the refusal of a command other than a check-in.
type Refusal struct {
	Op      Op
	Reason  Reason
	Subject uint64 // id of the user, group, token, fact or event that the command is about; 0 for none
}

// ReceivedBy returns the node that received the check-in. For a review, e.Node is the node at which
// a person decided.
func (e Event) ReceivedBy() string {
	if tap, ok := e.Detail.(Tap); ok && tap.ReviewOf != 0 {
		return tap.ReceivedBy
	}
	return e.Node
}

// Elapsed returns At as if the clock had never been set back.
func (e Event) Elapsed() Millis { return e.At + e.SetBack }

// DecidesKey reports whether the event is the decision that a retry with the same idempotency key must get. It is false
// for an event without a key, and for the refusal of a different command that reused the key.
func (e Event) DecidesKey() bool {
	var reason Reason
	switch d := e.Detail.(type) {
	case Tap:
		reason = d.Reason
	case Refusal:
		reason = d.Reason
	}
	return e.Key != "" && reason != KeyReused
}

// CheckIn returns what the client sent, if the event is the decision about a check-in.
func (e Event) CheckIn() (body CheckIn, ok bool) {
	tap, ok := e.Detail.(Tap)
	if !ok || tap.ReviewOf != 0 {
		return CheckIn{}, false
	}
	body = CheckIn{Badge: tap.Badge, Kind: tap.Kind, Location: tap.Location, ClientTime: tap.ClientTime, Offline: tap.Offline}
	body.BySchedule = tap.BySchedule
	if !tap.ByBadge() {
		body.UserID = tap.UserID
	}
	return body, true
}

// Record returns the attendance record that the event created; ok is false if it created none.
func (e Event) Record() (r Record, ok bool) {
	tap, isTap := e.Detail.(Tap)
	if !isTap || !e.Type.MakesRecord() {
		return Record{}, false
	}
	r = Record{
		ID: e.Seq, UserID: tap.UserID, Kind: tap.Kind, At: tap.At, FirstSeenAt: tap.At, Location: tap.Location,
		Evidence: e.Evidence(), Node: e.ReceivedBy(), Offline: tap.WasOffline(), ClaimTrusted: tap.ClaimTrusted,
		CreatedAt: e.At, UpdatedAt: e.At,
	}
	if r.Offline {
		r.ClaimedAt = tap.ClientTime
	}
	return r, true
}

// Outcome returns the outcome of the event's command. winner is the stored record that Tap.Winner
// names; it is ignored if the event names none.
func (e Event) Outcome(winner Record) Outcome {
	o := Outcome{Status: DoneStatus, Seq: e.Seq, DecidedAt: e.At}
	switch d := e.Detail.(type) {
	case Tap:
		o.Status, o.Reason, o.At = checkInStatus[e.Type], d.Reason, d.At
		if record, ok := e.Record(); ok {
			o.Record = new(record)
		} else if d.Winner != 0 {
			// The stored record may have changed since, so restore the values that it had after this event.
			winner.ID, winner.FirstSeenAt, winner.UpdatedAt = d.Winner, d.FirstSeenAt, d.UpdatedAt
			winner.At = d.At - d.Delta
			o.Record, o.Delta = new(winner), d.Delta
		}
	case UserChange:
		o.ID = d.User.ID
	case SignInsChange:
		o.ID = d.UserID
	case GroupChange:
		o.ID = d.Group.ID
	case TokenChange:
		o.ID = d.ID
	case Fact:
		o.ID = d.ID
	case SecretChange:
		o.ID = d.ID
	case UndoStep:
		o.ID = d.Act
	case Refusal:
		o.Status, o.Reason, o.ID = RejectedStatus, d.Reason, d.Subject
	}
	return o
}

var checkInStatus = map[EventType]Status{
	TapAccepted: AcceptedStatus, TapDuplicate: DuplicateStatus, TapReview: ReviewStatus, TapRejected: RejectedStatus,
	ReviewAccepted: AcceptedStatus, ReviewDuplicate: DuplicateStatus, ReviewRejected: DoneStatus,
	ClaimAccepted: DoneStatus, ClaimRejected: DoneStatus, RecordWithdrawn: DoneStatus,
}

func (e *Event) canon(c codec) {
	c.version()
	e.header(c)
	e.sender(c)
	c.fields(&e.Key, &e.Node)
	if c.r != nil {
		e.Detail = emptyDetails[e.Type]
		if e.Detail == nil {
			c.r.fail("event type is not known")
			return
		}
	}
	e.Detail = e.Detail.canon(c)
}

// header writes or reads the fields up to Type.
func (e *Event) header(c codec) { c.fields(&e.Seq, &e.Index, &e.At, &e.SetBack, (*uint8)(&e.Type)) }

// viaFlag is set in the stored kind of an event's principal if a Via follows.
const viaFlag = 0x80

// sender writes or reads Principal and Via.
func (e *Event) sender(c codec) {
	p := e.Principal
	if e.Via.ID != 0 {
		p.Kind |= viaFlag
	}
	p.canon(c)
	if p.Kind&viaFlag != 0 {
		c.fields(&e.Via.ID, &e.Via.Name)
		c.requireExtension(e.Via.ID != 0)
	}
	e.Principal = Principal{Kind: p.Kind &^ viaFlag, ID: p.ID}
}

// emptyDetails maps each event type to the zero value of its detail, into which canon decodes.
var emptyDetails = map[EventType]Detail{
	TapAccepted: Tap{}, TapDuplicate: Tap{}, TapReview: Tap{}, TapRejected: Tap{}, ReviewAccepted: Tap{},
	ReviewDuplicate: Tap{}, ReviewRejected: Tap{}, ClaimAccepted: Tap{}, ClaimRejected: Tap{},
	UserCreated: UserChange{}, UserUpdated: UserChange{}, UserDeactivated: UserChange{}, UserErased: UserChange{},
	PasswordSet: SignInsChange{}, SignInsEnded: SignInsChange{},
	GroupCreated: GroupChange{}, GroupUpdated: GroupChange{}, GroupDeleted: GroupChange{},
	ParamsSet: ParamsChange{}, ClockSet: ClockChange{}, SecretRotated: SecretChange{},
	TokenCreated: TokenChange{}, TokenUpdated: TokenChange{}, TokenRevoked: TokenChange{},
	AuditNoted: AuditNote{}, CommandRefused: Refusal{},
	MembershipSet: MembershipChange{}, Promoted: Promotion{}, PromotionUndone: Promotion{}, SignedOut: SignInEnd{},
	FactCreated: Fact{}, FactUpdated: Fact{}, FactDeleted: Fact{}, LocationsErased: EventRange{},
	RecordWithdrawn: Tap{}, ActUndone: UndoStep{},
}

func (t Tap) canon(c codec) Detail {
	minute := uint64(t.Minute)
	c.fields(&t.UserID, (*uint8)(&t.Kind), &t.At, (*int32)(&t.Day), &minute)
	if minute >= 24*60 {
		c.r.fail("minute is out of range")
	}
	t.Minute = uint16(minute)
	// The two times are close to At, so their differences take fewer bytes.
	claim, proposed := t.Claim-t.At, t.ProposedAt-t.At
	c.fields(&claim, &proposed)
	t.Claim, t.ProposedAt = t.At+claim, t.At+proposed
	t.Location.canon(c)
	c.fields(&t.ClientTime)
	// One integer holds the booleans, the kind of badge, and which optional fields follow. When reading, c.flags
	// overwrites the local variables.
	byCard, byPIN := t.Badge.Kind == Card, t.Badge.Kind == MachinePIN
	placed, hasSender, hasProof := t.Place != 0, t.SentBy != Principal{}, t.Proof != Proof{}
	wasOnline, scanned := t.OnlineAt != 0, t.Badge.Kind.IsScanned()
	isCopy := t.CopyOf != 0
	c.flags(&t.Offline, &t.ClaimTrusted, &t.Recorded, &t.WallClock, &t.OwnTime, &byCard, &byPIN, &placed, &hasSender,
		&hasProof, &wasOnline, &t.BySchedule, &scanned, &t.FromOutside, &t.TimeGiven, &t.MayReverse, &isCopy)
	// Each optional field follows only if its flag is set.
	if isCopy {
		c.fields(&t.CopyOf)
		c.requireExtension(t.CopyOf != 0)
	}
	if placed {
		c.fields((*uint8)(&t.Place))
		c.requireExtension(t.Place != 0)
	}
	if hasSender {
		t.SentBy.canon(c)
		c.requireExtension(t.SentBy != Principal{})
	}
	if hasProof {
		t.Proof.canon(c)
	}
	if wasOnline {
		c.fields(&t.OnlineAt)
		c.requireExtension(t.OnlineAt != 0)
	}
	switch {
	// A card and a PIN have a flag each. The kinds of badge that a scanner reads share a flag, and a number follows.
	case byCard && byPIN, scanned && (byCard || byPIN):
		c.r.fail("badge has two kinds")
	case scanned:
		c.fields((*uint8)(&t.Badge.Kind))
		c.requireExtension(t.Badge.Kind.IsScanned())
	case byCard:
		t.Badge.Kind = Card
	case byPIN:
		t.Badge.Kind = MachinePIN
	}
	// The decision comes last, with the existing record and the review that it refers to.
	c.fields((*uint8)(&t.Reason), &t.Winner)
	if t.Winner != 0 {
		c.fields(&t.Delta, &t.FirstSeenAt, &t.UpdatedAt)
	}
	c.fields(&t.ReviewOf)
	if t.ReviewOf != 0 {
		c.fields(&t.ReceivedBy)
		c.personalFields(&t.Note)
	} else if t.ByBadge() {
		c.personalFields(&t.Badge.Value)
	}
	return t
}

// flags writes or reads bools that share one integer, the first as its lowest bit.
func (c codec) flags(flags ...*bool) {
	var bits uint64
	for i, flag := range flags {
		if *flag {
			bits |= 1 << i
		}
	}
	c.fields(&bits)
	if bits >= 1<<len(flags) {
		c.r.fail("flags are not known")
	}
	for i, flag := range flags {
		*flag = bits&(1<<i) != 0
	}
}

func (d UserChange) canon(c codec) Detail {
	d.User.canon(c)
	return d
}

func (d SignInsChange) canon(c codec) Detail {
	c.fields(&d.UserID, &d.Epoch)
	return d
}

func (d SignInEnd) canon(c codec) Detail {
	c.fields(&d.UserID, (*uint64)(&d.ID))
	return d
}

func (d GroupChange) canon(c codec) Detail {
	d.Group.canon(c)
	c.fields(&d.AddedMembers, &d.RemovedMembers, &d.AddedTeachers, &d.RemovedTeachers)
	return d
}

func (d MembershipChange) canon(c codec) Detail {
	c.fields(&d.GroupID, &d.Users, &d.AsTeachers, (*int32)(&d.Since), (*int32)(&d.Until))
	return d
}

func (p Promotion) canon(c codec) Detail {
	c.fields(p.fields()...)
	return p
}

func (d ParamsChange) canon(c codec) Detail {
	d.Params.canon(c)
	return d
}

func (d ClockChange) canon(c codec) Detail {
	c.fields(&d.From, &d.To)
	return d
}

func (d SecretChange) canon(c codec) Detail {
	c.fields(&d.Name, &d.ID, &d.Dropped)
	return d
}

func (d TokenChange) canon(c codec) Detail {
	c.fields(&d.ID)
	c.personalFields(&d.Name)
	c.fields(&d.Groups)
	extended := d.Scope != CheckInScope // a flag, because this layout has no version byte
	c.flags(&d.Revoked, &extended)
	if extended {
		c.fields((*uint8)(&d.Scope))
		c.requireExtension(d.Scope != CheckInScope)
	}
	if d.Scope == APIScope {
		c.fields(&d.Owner)
	}
	return d
}

func (d AuditNote) canon(c codec) Detail {
	c.fields(&d.Action)
	c.personalFields(&d.Subject, &d.Note)
	return d
}

func (d Refusal) canon(c codec) Detail {
	c.fields((*uint8)(&d.Op), (*uint8)(&d.Reason), &d.Subject)
	return d
}
