package attendance

// The state machine answers each command with an [Outcome]. A refusal is an outcome, not an error: for example, a
// second scan of a card within five minutes has DuplicateStatus.
//
// A record is an accepted check-in, and a review is a check-in that waits for a decision by staff. The floor is the
// time below which records may have been deleted. The outbox is a node's queue for check-ins that the cluster cannot
// decide yet. A badge is a card or a PIN. A claim is an offline check-in from a phone. A [Fact] is stored data such as
// a schedule or a leave note, and a seq is the sequence number of an event.

// Status is the kind of a decision. The values are append-only.
type Status uint8

// Decision statuses.
const (
	AcceptedStatus  Status = 1 // a new record
	DuplicateStatus Status = 2 // less than Params.Window away from an existing record
	ReviewStatus    Status = 3 // needs a manual review
	RejectedStatus  Status = 4 // refused for Reason
	DoneStatus      Status = 5 // a command other than a check-in took effect
	SkippedStatus   Status = 6 // the entry was already applied, and no caller awaits the outcome
)

// String returns the name used in the API.
func (s Status) String() string { return nameOf(statusNames, s) }

var statusNames = map[Status]string{
	AcceptedStatus: "accepted", DuplicateStatus: "duplicate", ReviewStatus: "review", RejectedStatus: "rejected",
	DoneStatus: "done", SkippedStatus: "skipped",
}

// Reason is the reason why a command was not simply accepted. The numbers are part of stored
// events: they are append-only.
type Reason uint8

// Reasons for a review or a refusal.
const (
	NoReason        Reason = 0
	TooOld          Reason = 1 // review: older than Params.Deferral, or near the floor
	ClockSuspect    Reason = 2 // review: a future or unreliable time; refusal: an invalid Resolve.At
	UnknownUser     Reason = 3 // rejected; review if it waited in an outbox
	InactiveUser    Reason = 4 // rejected; review if it waited in an outbox
	KeyReused       Reason = 5 // same key, different body
	EmailTaken      Reason = 6 // another user has the address
	LastAdmin       Reason = 7 // no administrator would remain
	UnknownGroup    Reason = 8
	NotATeacher     Reason = 9  // responsible teachers have the role teacher or admin
	GroupFull       Reason = 10 // MaxGroupMembers or MaxGroupTeachers
	UnknownToken    Reason = 11
	TokenTaken      Reason = 12 // another token has the hash
	ClockNotBehind  Reason = 13 // SetClock only sets the clock back
	LevelFalls      Reason = 14 // SetLevel only raises the level
	UnknownReview   Reason = 15 // no open review has that seq
	FloorFalls      Reason = 16 // Prune only raises the floor
	TooRecent       Reason = 17 // Prune would delete data that the duplicate rule still needs
	NotExported     Reason = 18 // Prune would delete what an export target still needs
	TooMany         Reason = 19 // limit on export targets, secrets, facts, claims or a machine's lines
	UnknownSeq      Reason = 20 // no event has that seq, or its chain hash is no longer stored
	GroupNotEmpty   Reason = 21 // more than MaxDeletedMembers: remove the members first
	IdentifierTaken Reason = 22 // another user has the identifier
	NoMembers       Reason = 23 // Promote would move no user
	NoPromotion     Reason = 24 // the group has no promotion to undo
	ActiveUser      Reason = 25 // EraseUser needs a deactivated user
	ErasedUser      Reason = 26 // an erased user cannot be changed
	OfflineClaim    Reason = 27 // review: a [Claim]; see [EvalInput.NeedsPerson]
	UnknownFact     Reason = 28
	FactChanged     Reason = 29 // another command has changed the fact or item first
	UnknownSchedule Reason = 30
	ScheduleInUse   Reason = 31 // an assignment refers to the schedule
	OwnCase         Reason = 32 // users cannot decide about themselves
	UnknownCard     Reason = 33 // review: the badge has no holder
	OtherGroup      Reason = 34 // review: the holder of the badge is outside the groups of the device
	ClaimExpired    Reason = 35 // rejected: see [Params.ClaimExpired]
	ClaimExists     Reason = 36 // rejected: those school hours have an undecided claim of that kind
	RevokedToken    Reason = 37 // the API token of the command is not valid
	NeedsSignIn     Reason = 38 // an API token cannot make this change
	SignInEnded     Reason = 39 // the [Sender] is deactivated or signed out
	RoleChanged     Reason = 40 // the [Sender] has another role
	LessonExists    Reason = 41 // overlaps a lesson of the same teacher and group; Outcome.ID is that lesson
	PhotoExists     Reason = 42 // the note already has a photo
	PhotoTooLate    Reason = 43 // the time for which the note's photo would be kept is over
	TooManyPhotos   Reason = 44 // MaxFamilyPhotos, MaxStaffPhotos or MaxPhotoUploads
	PhotosFull      Reason = 45 // MaxSchoolPhotoBytes
	Reversal        Reason = 46 // duplicate: it follows a check-in in the other direction, and so counts
)

// IsRevocation reports whether the command was refused because its sender's permissions ended after a node had
// authorized it.
func (r Reason) IsRevocation() bool {
	return r == RevokedToken || r == SignInEnded || r == RoleChanged
}

// String returns the name used in the API.
func (r Reason) String() string { return nameOf(reasonNames, r) }

var reasonNames = map[Reason]string{
	NoReason: "", TooOld: "too_old", ClockSuspect: "clock_suspect", UnknownUser: "unknown_user",
	InactiveUser: "inactive_user", KeyReused: "key_reused", EmailTaken: "email_taken", LastAdmin: "last_admin",
	UnknownGroup: "unknown_group", NotATeacher: "not_a_teacher", GroupFull: "group_full", UnknownToken: "unknown_token",
	TokenTaken: "token_taken", ClockNotBehind: "clock_not_behind", LevelFalls: "level_falls",
	UnknownReview: "unknown_review", FloorFalls: "floor_falls", TooRecent: "too_recent", NotExported: "not_exported",
	TooMany: "too_many", UnknownSeq: "unknown_seq", GroupNotEmpty: "group_not_empty",
	IdentifierTaken: "identifier_taken", NoMembers: "no_members", NoPromotion: "no_promotion",
	ActiveUser: "active_user", ErasedUser: "erased_user", OfflineClaim: "offline_claim", UnknownFact: "unknown_fact",
	FactChanged: "fact_changed", UnknownSchedule: "unknown_schedule", ScheduleInUse: "schedule_in_use", OwnCase: "own_case",
	UnknownCard: "unknown_card", OtherGroup: "other_group", ClaimExpired: "claim_expired", ClaimExists: "claim_exists",
	RevokedToken: "revoked_token", NeedsSignIn: "needs_session", SignInEnded: "session_ended",
	RoleChanged: "role_changed", LessonExists: "lesson_exists", PhotoExists: "photo_exists",
	PhotoTooLate: "photo_too_late", TooManyPhotos: "too_many_photos", PhotosFull: "photos_full", Reversal: "reversal",
}

// Limits of replicated collections that a single command reads.
const (
	MaxGroupMembers  = 5_000
	MaxGroupTeachers = 200
	// MaxDeletedMembers is the maximum size of a group that is deleted: one entry may delete many
	// groups, and every node applies it at once.
	MaxDeletedMembers = 200
	MaxTargets        = 16 // export targets
	MaxSecrets        = 8

	MaxFacts    = 5_000 // facts about one user
	MaxRequests = 50    // with this many recent and future facts, a user cannot add their own
	MaxClaims   = 8     // claims without a session, per user and day; further claims need a review
)

// Outcome is the result of one command. It depends only on stored events, so a retry with the same key has the same
// outcome on every node. Only an earlier copy of a check-in (Tap.CopyOf) changes that outcome.
type Outcome struct {
	Status    Status
	Reason    Reason
	Seq       uint64  // seq of the decision event; 0 if the operation has none
	ID        uint64  // id of the user, group, token, fact or act that was created or changed
	DecidedAt Millis  // replicated clock at the decision
	At        Millis  // decision time of a check-in
	Record    *Record // accepted: the new record; duplicate: the existing one
	Delta     Millis  // duplicate: At minus the time of Record; negative if it was earlier
	Replayed  bool    // decided earlier under the same key
}

// IsStale reports whether the command was refused because its [Basis] has changed. No event records that refusal.
func (o Outcome) IsStale() bool { return o.Reason == FactChanged && o.Seq == 0 }

// IsRepeat reports whether a check-in is a duplicate that leaves the person's whereabouts unchanged.
func (o Outcome) IsRepeat() bool { return o.Status == DuplicateStatus && o.Reason != Reversal }

// Encode returns the canonical form, which the leader sends to the node that received the request.
func (o Outcome) Encode() []byte { return encode(o.canon) }

// canon writes or reads the outcome. The later layouts add the evidence of the record: version 2 the place and the
// sender, version 3 the proof from the phone, and version 4 FromOutside.
func (o *Outcome) canon(c codec) {
	hasEvidence := func() bool { return o.Record != nil && o.Record.Evidence != Evidence{} }
	version := c.layout(hasEvidence(), hasEvidence() && o.Record.Evidence.Proof != Proof{},
		hasEvidence() && o.Record.Evidence.FromOutside)
	c.fields((*uint8)(&o.Status), (*uint8)(&o.Reason), &o.Seq, &o.ID, &o.DecidedAt, &o.At, &o.Delta, &o.Replayed)
	hasRecord := o.Record != nil
	c.fields(&hasRecord)
	if hasRecord {
		if c.r != nil {
			o.Record = new(Record)
		}
		o.Record.canon(c, version)
	}
	if version > 1 {
		c.requireExtension(hasEvidence())
	}
}

// DecodeOutcome reads what Encode wrote.
func DecodeOutcome(b []byte) (Outcome, error) { return decode(b, (*Outcome).canon) }

// canon writes or reads the record within an outcome whose layout has the given version.
func (r *Record) canon(c codec, version uint64) {
	c.fields(&r.ID, &r.UserID, (*uint8)(&r.Kind), &r.At, &r.FirstSeenAt)
	r.Location.canon(c)
	c.fields(&r.Node, &r.Offline, &r.ClaimedAt, &r.ClaimTrusted, &r.CreatedAt, &r.UpdatedAt)
	if version > 1 {
		c.fields((*uint8)(&r.Evidence.Place))
		r.Evidence.By.canon(c)
	}
	switch p := &r.Evidence.Proof; version {
	case 3:
		p.canon(c)
	case 4: // The proof may be empty here.
		p.canonFields(c)
		c.fields(&r.Evidence.FromOutside)
		c.requireExtension(r.Evidence.FromOutside)
	}
}
