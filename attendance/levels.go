package attendance

// The command level is the version of the commands in the Raft log, and of the rules that apply them. Each log entry
// records its level, and the leader raises the level with [SetLevel]. A released level never changes.
const (
	// Level is the highest command level that this binary supports. All features of the next release share it.
	Level uint32 = 21
	// MinLevel is the level of the previous release. A leader raises a lower level to it before any other command, so
	// only a replay meets older entries.
	MinLevel uint32 = 20
)

// Each of the following constants is the level at which a rule of the state machine changed. An entry of a lower level
// is replayed under the earlier rule. Only the replay and the readers of stored data may use these constants.

// Levels 2 to 13 were released in 0.2.0. Release 0.1.0 uses level 1.
const (
	// saltLevel adds a salt to each log entry, so that personal data can be erased from hashed events.
	saltLevel = 2
	// PeopleLevel adds identifiers and dated memberships.
	PeopleLevel = 3
	// AccountsLevel adds stored sign-ins and temporary passwords.
	AccountsLevel = 4
	// RetentionLevel adds the erasure of users and the daily [Prune].
	RetentionLevel = 5
	// SchoolDayLevel adds schedules, leave notes and corrections ([Fact]), and dates an offline check-in by the
	// client's time.
	SchoolDayLevel = 6
	// PlaceLevel adds geofences ([Place]), the sender of a reviewed check-in, and the expiry of coordinates.
	PlaceLevel = 11
	// ClaimLevel makes offline check-ins from phones ([Claim]) expire. A user may have only one undecided arrival and
	// one undecided departure in a block of school hours.
	ClaimLevel = 13
)

// Level 14 was released in 0.3.0.
const (
	// ChoiceLevel adds Params.CoordinateDays. Data from below RetentionLevel expires only after an administrator has
	// set that parameter.
	ChoiceLevel = 14
	// LeaveLevel adds hours, reasons and an order of precedence to leave notes.
	LeaveLevel = 14
	// ListsLevel preserves a day's attendance when groups or accounts change on that day. It also archives a deleted
	// group that has a history.
	ListsLevel = 14
	// MemoryLevel adds the request that a machine resend its log (Upload.Memory), and matches PINs without their
	// leading zeros. A line of the log that was dated in the future when it arrived, and was discarded, can still
	// become a check-in.
	MemoryLevel = 14
	// ZoneLevel makes decisions use the current definitions of [Zone.Instant] and [Zone.Start].
	ZoneLevel = 14
)

// Level 15 was released in 0.4.0.
const (
	// ClockLevel adds time corrections ([PutTimeCorrection]). Setting the clock back leaves stored dates unchanged.
	ClockLevel = 15
	// ReplaceLevel prevents an API token from erasing an administrator.
	ReplaceLevel = 15
	// SecretLevel makes nodes purge a replaced or deleted secret from their files.
	SecretLevel = 15
)

// Level 16 was released in 0.5.0.
const (
	// ClockRunLevel adds [PutClockRun]. A time correction also moves roll calls, lessons, notes and corrections.
	ClockRunLevel = 16
	// DoubtLevel sends a check-in with an unreliable time to a review (CheckIn.InDoubt). A time correction leaves
	// [LostReceipt] unchanged.
	DoubtLevel = 16
	// ExtensionLevel allows extending a sign-in.
	ExtensionLevel = 16
	// ObservationLevel stores each teacher's mark about a person as an [Observation].
	ObservationLevel = 16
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
	// LostTimeLevel excludes the time between a backup and its restore ([LostIntervals]) from the age of check-ins,
	// claims and idempotency keys.
	LostTimeLevel = 18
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
)

// Level 20 was released in 0.9.0.
const (
	// DisputeLevel adds the flag [Blind] to the observations of a roll call.
	DisputeLevel = 20
	// ReceiptLevel makes a check-in count at the earliest time at which any node received it (Tap.CopyOf). A retry may
	// differ in CheckIn.Offline. Retries and time corrections follow a check-in that was decided again at its own time.
	ReceiptLevel = 20
	// CalendarOrderLevel makes an edited [SpecialDay] keep its precedence; see [Fact.Order].
	CalendarOrderLevel = 20
	// LessonReportLevel lets a lesson retract its [LeaveReport]. A note makes a report redundant only if it covers half
	// of the lesson.
	LessonReportLevel = 20
	// GapLevel adds Note.Gaps.
	GapLevel = 20
	// RequestLevel adds Note.Rest and Note.PartOf. A guardian can withdraw the coming days of an approved request, and
	// a photo turns a refused note back into a request.
	RequestLevel = 20
	// ExpiredPhotoLevel keeps a change of a note from reviving its expired photo; see [Photo.IsExpired].
	ExpiredPhotoLevel = 20
	// EquipmentLevel records when a user first gets a card, a PIN or a password.
	EquipmentLevel = 20
	// SlipLevel records when the printed slip of a guardian's link stops admitting new devices (Link.Expires).
	SlipLevel = 20
	// LastDayLevel adds User.LastDay, which a graduation sets too. Reaching it stores [EarlierLeaversItem].
	LastDayLevel = 20
	// ReversalLevel makes a duplicate count for the person's whereabouts if it follows a check-in in the other
	// direction, or an [Exit] (Tap.MayReverse).
	ReversalLevel = 20
	// ExitLevel makes a card scan a departure after an exit pass, being sent home, or the closure of the school; see
	// [EvalInput.IsLeaving].
	ExitLevel = 20
	// KeepYearsLevel keeps all school years until an administrator has set Params.KeepYears.
	KeepYearsLevel = 20
	// UndoLevel adds [Undo] and Command.Act, and keeps the version of a fact that an update replaces.
	UndoLevel = 20
	// SignOutLevel keeps a summary of a user's expired sign-outs, so that setting the clock back revives no session.
	SignOutLevel = 20
	// ImprintLevel keeps a former [Label] or logo for the revisions that print it.
	ImprintLevel = 20
)

// Level 21 is not released yet.
const (
	// ResumptionLevel makes the undo of a departure continue the groups that the person has on her last day, if they
	// have changed since.
	ResumptionLevel = 21
	// RemovedScanLevel indexes the check-ins with an unknown badge, which may belong to a removed person.
	RemovedScanLevel = 21
)
