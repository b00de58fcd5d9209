package attendance

// Level is the highest command level that this binary supports.
//
// The command level is the version of the commands in the Raft log, and of the rules that apply them. The leader raises
// it with [SetLevel] once every node supports the new level. Each log entry records its level, so a replay uses the
// rules under which the entry was written.
//
// Every other constant in this file is the lowest level at which a feature is available. For example, a cluster with
// one node on 0.3.0 stays at level 14, below [LessonLevel], so it cannot store lessons yet.
//
// A released level never changes. All features of the next release share the following level.
const Level uint32 = 20

// MinLevel is the level of the previous release.
const MinLevel uint32 = 19

// Levels 2 to 13 were released in 0.2.0. Release 0.1.0 uses level 1.
const (
	// saltLevel adds a salt to each log entry, so that personal data can be erased from hashed events.
	saltLevel = 2
	// PeopleLevel adds identifiers and dated memberships.
	PeopleLevel = 3
	// AccountsLevel adds stored login sessions and temporary passwords.
	AccountsLevel = 4
	// RetentionLevel adds the erasure of users and the daily [Prune].
	RetentionLevel = 5
	// SchoolDayLevel adds schedules, leave notes and corrections ([Fact]), and dates an offline check-in by the
	// client's time.
	SchoolDayLevel = 6
	// DeskLevel adds teachers' duties, such as the front desk, and roll calls, reasons for lateness and
	// Params.NoRequests.
	DeskLevel = 7
	// RecapLevel adds closed months: the stored, signed monthly reports ([Closing]).
	RecapLevel = 8
	// CardLevel adds check-ins by card, and kiosks: browsers with a card reader.
	CardLevel = 9
	// MachineLevel adds attendance machines: fingerprint or face terminals.
	MachineLevel = 10
	// PlaceLevel adds geofences ([Place]), [Evidence] in outcomes, and the expiry of coordinates.
	PlaceLevel = 11
	// PhoneLevel adds the changing codes on a screen at the gate, and the keys with which phones sign check-ins.
	PhoneLevel = 12
	// ClaimLevel makes offline check-ins from phones ([Claim]) expire. A user may have only one undecided arrival and
	// one undecided departure in a block of school hours.
	ClaimLevel = 13
)

// Level 14 was released in 0.3.0.
const (
	// APILevel adds API tokens.
	APILevel = 14
	// ChoiceLevel adds Params.CoordinateDays. Data from below RetentionLevel expires only after an administrator has
	// set that parameter.
	ChoiceLevel = 14
	// CounsellorLevel adds [CounsellorDuty].
	CounsellorLevel = 14
	// DirectionLevel adds CheckIn.BySchedule: the schedule decides whether a scan is an arrival or a departure.
	DirectionLevel = 14
	// GuardianLevel adds guardians.
	GuardianLevel = 14
	// HoursLevel adds [ClassWeek], SpecialDay.Except and Params.CountsFrom.
	HoursLevel = 14
	// ItemLevel adds named values that all nodes share, such as the logo; see [PutItem].
	ItemLevel = 14
	// LeaveLevel adds hours, reasons and an order of precedence to leave notes, and one note for many people.
	LeaveLevel = 14
	// ListsLevel preserves a day's attendance when groups or accounts change on that day. It also archives a deleted
	// group that has a history.
	ListsLevel = 14
	// LongCardLevel adds card numbers of more than 32 bits.
	LongCardLevel = 14
	// MemoryLevel adds the request that a machine resend its log (Upload.Memory), and DecideLines.Shift. It also
	// matches PINs without their leading zeros. A line of the log that was dated in the future when it arrived, and was
	// discarded, can still become a check-in.
	MemoryLevel = 14
	// NoticeLevel adds messages to guardians ([Notice]).
	NoticeLevel = 14
	// PrintedLevel adds the identifier kinds [PrintedCard], [Barcode] and [Ambiguous].
	PrintedLevel = 14
	// SenderLevel adds Command.Sender, so that the state machine can check the login session.
	SenderLevel = 14
	// SequenceLevel adds corrections that change only some parts of a person's attendance; see [Correction].
	SequenceLevel = 14
	// ZoneLevel makes decisions use the current definitions of [Zone.Instant] and [Zone.Start].
	ZoneLevel = 14
)

// Level 15 was released in 0.4.0.
const (
	// AuthorityLevel allows creating or replacing the school's certificate authority. A 0.3.0 node would omit the
	// intermediate certificate from its chain, and offer it to phones in place of the root.
	AuthorityLevel = 15
	// BreakLevel adds Version.Breaks.
	BreakLevel = 15
	// BulletinLevel adds messages such as "your child has arrived" ([Topic]), Note.Announced and a guardian's [Choice]
	// of messages.
	BulletinLevel = 15
	// ByHandLevel records that staff informed the guardians directly: [NoticeTold], and notices without a number.
	ByHandLevel = 15
	// ClockLevel adds time corrections ([PutShift]). Setting the clock back leaves stored dates unchanged.
	ClockLevel = 15
	// JoinGrantLevel guarantees that every node preserves the grant of a join token.
	JoinGrantLevel = 15
	// LessonLevel adds lessons.
	LessonLevel = 15
	// LongDutyLevel allows a duty of more than [MaxDates] days.
	LongDutyLevel = 15
	// MaskLevel masks card numbers and PINs in SQL exports. Below it, nodes can roll back to 0.3.0, whose verification
	// expects the full values.
	MaskLevel = 15
	// NotTakenLevel allows the attendance code [Unknown] in a closed month.
	NotTakenLevel = 15
	// OnceLevel adds Promote.Once.
	OnceLevel = 15
	// OutsideLevel adds CheckIn.FromOutside and Link.Visitor.
	OutsideLevel = 15
	// ReplaceLevel adds [ReplaceSecrets], and prevents an API token from erasing an administrator.
	ReplaceLevel = 15
	// RollLevel adds [PutRoll], and roll calls that are entered afterwards or by name.
	RollLevel = 15
	// SecretLevel makes nodes purge a replaced or deleted secret from their files.
	SecretLevel = 15
	// SpanLevel adds Note.Continuous and Note.Yields.
	SpanLevel = 15
)

// Level 16 was released in 0.5.0.
const (
	// AtSchoolLevel allows restricting check-ins through a tunnel to people at school. An older node accepts them from
	// anywhere.
	AtSchoolLevel = 16
	// BoundedLogLevel guarantees that every node takes snapshots by the number of log entries.
	BoundedLogLevel = 16
	// ClockRunLevel adds [PutClockRun]. A time correction also moves roll calls, lessons, notes and corrections.
	ClockRunLevel = 16
	// DoubtLevel sends a check-in with an unreliable time to a review (CheckIn.InDoubt), in which staff can enter the
	// time (Resolve.At).
	DoubtLevel = 16
	// EndsLevel adds SpecialDay.Ends.
	EndsLevel = 16
	// ExtensionLevel allows extending a login session.
	ExtensionLevel = 16
	// GatewayLevel guarantees that every leader fills placeholders such as {name} in a request to the messaging
	// gateway, and recognises a success by comparing the response with a confirmed trial.
	GatewayLevel = 16
	// KeyLevel adds messages with a one-time link to the guardians' pages: [KeyTopic] and [NoticeUsed].
	KeyLevel = 16
	// MinutesLevel adds the version of the rules ([Edition]), and optionally minutes worked, to a [Closing].
	MinutesLevel = 16
	// NicknameLevel adds PutUser.Nickname.
	NicknameLevel = 16
	// NonTeachingLevel adds PutUser.NonTeaching.
	NonTeachingLevel = 16
	// ObservationLevel stores each teacher's mark about a person as an [Observation].
	ObservationLevel = 16
	// PasswordGuardLevel allows the setting that refuses guessable passwords. An older node accepts such a password,
	// and opens sessions that the other nodes would end.
	PasswordGuardLevel = 16
	// SentHomeLevel adds [SentHomeTopic].
	SentHomeLevel = 16
	// StaffLevel adds [NoStaffItem].
	StaffLevel = 16
	// StandInLevel adds substitute teachers ([StandInDuty]).
	StandInLevel = 16
)

// Level 17 was released in 0.6.0.
const (
	// LeaverLevel keeps [UndoPromotion] from bringing back a pupil who left the school before the promotion.
	LeaverLevel = 17
	// SavedAtLevel adds the time at which a teacher saved a roll call or a lesson, and the [Origin] of an observation.
	SavedAtLevel = 17
)

// Level 18 was released in 0.7.0.
const (
	// EarlierTotalsLevel adds [EarlierTotals].
	EarlierTotalsLevel = 18
	// SecondClassLevel adds Join.KeepsClasses.
	SecondClassLevel = 18
	// FirstCountedLevel adds Closing.FirstCounted.
	FirstCountedLevel = 18
	// LostTimeLevel excludes the time between a backup and its restore ([LostIntervals]) from the age of check-ins,
	// claims and idempotency keys.
	LostTimeLevel = 18
	// LargeClosingLevel allows a [Closing] of more than 100 people.
	LargeClosingLevel = 18
	// BothListsLevel allows a member to be in both RollCall.Missing and RollCall.Present.
	BothListsLevel = 18
	// UnchangedRowLevel makes a time correction keep an absent mark that a later save of the roll call did not change.
	UnchangedRowLevel = 18
)

// Level 19 was released in 0.8.0.
const (
	// MentionLevel adds RollCall.Unmentioned and Lesson.Unmentioned. If a teacher saved a form twice and the clock was
	// wrong for one save, a time correction moves only the marks of the people whom that save mentioned. This rule
	// replaces the rule of [UnchangedRowLevel].
	MentionLevel = 19
	// OldClockLevel makes a time correction of any amount cover a card scan that was dated before a clock step, and
	// received after it.
	OldClockLevel = 19
	// RunsClassLevel adds Cover.RunsClass.
	RunsClassLevel = 19
	// SheetChoiceLevel allows an import with choices for its sheets. An older node would run the job without them.
	SheetChoiceLevel = 19
	// PhotoLevel adds the photos of notes; see [PutPhoto].
	PhotoLevel = 19
)
