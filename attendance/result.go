package attendance

// This file defines the results of [Evaluate], which computes one person's attendance on one day. A day has up to two
// sessions, such as a morning and an afternoon. Each session gets a [Mark], such as "late by 20 minutes, and left
// early", and the day's marks form a [DayResult].

// Code is a person's attendance code for one session. The values are append-only.
type Code uint8

// Attendance codes.
const (
	Present  Code = 1
	Late     Code = 2
	Sick     Code = 3
	Excused  Code = 4 // away with permission
	OnDuty   Code = 5 // away on school business
	Absent   Code = 6 // away without an excuse
	NotYet   Code = 7 // has not arrived, and the deadline has not passed
	NoSchool Code = 8 // need not attend

	// Unknown means that the person did not check in, but nothing proves an absence, as when the card reader was
	// broken. [Evaluate] never returns it, because it depends on the class. Its callers replace Absent; see [Absence].
	Unknown Code = 9

	// Skipped means that the pupil was at school but missed the lesson. It occurs only in a [LessonMark].
	Skipped Code = 10
)

// IsAttending reports whether the code is Present or Late.
func (c Code) IsAttending() bool { return c == Present || c == Late }

// IsMissing reports whether the person is expected, has no leave, and has not been seen.
func (c Code) IsMissing() bool { return c == NotYet || c == Absent || c == Unknown }

// String returns the name used in the API; "" for the zero value.
func (c Code) String() string { return nameOf(codeNames, c) }

// ParseCode is the inverse of String.
func ParseCode(s string) (Code, bool) { return parseName(codeNames, s) }

var codeNames = map[Code]string{
	0: "", Present: "present", Late: "late", Sick: "sick", Excused: "excused", OnDuty: "on_duty", Absent: "absent",
	NotYet: "not_yet", NoSchool: "no_school", Unknown: "unknown", Skipped: "skipped",
}

// Flags is a bit set of remarks that accompany an attendance code.
type Flags uint16

// Flags of a [Mark].
const (
	LeftEarly           Flags = 1 << iota
	NoCheckOut                // the session closed without a check-out
	CameAlthoughExcused       // the person came despite leave for the whole session
	Offline                   // a time is from a client that had no connection
	Corrected                 // staff have entered a correction
	ClaimPending              // an offline check-in that awaits a review would change the code
	NotInClass                // the person was at school, and missing at the roll call
	OnLeave                   // the person has leave for some hours of the session
	WasSentHome               // being sent home determines the code; replaces OnLeave

	// AwaitsRoll accompanies NotYet in a school without a gate, until a teacher has taken the roll call. Only pages use
	// it, so it has no name.
	AwaitsRoll
)

var flagNames = [...]string{
	"left_early", "no_check_out", "came_although_excused", "offline", "corrected", "claim_pending", "not_in_class",
	"on_leave", "sent_home",
}

// Names returns the names used in the API, never nil.
func (f Flags) Names() []string {
	names := []string{}
	for i, name := range flagNames {
		if f&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Mark is a person's attendance in one session: the code, with its times and flags.
type Mark struct {
	Code              Code
	Remote            RemoteTimes // whether the check-ins may have been sent from outside the school
	Flags             Flags
	Late              Minute // counted from the start, without leave; 0 unless the code is Late
	LeftEarly         Minute // counted to the end, without leave
	Leave             Minute // minutes of the session that part-day leave covers
	ArrivedAt, LeftAt Millis // 0 for none
	NotInClassAt      Millis // time of the roll call; 0 without the flag NotInClass
}

// ShowsUnknown reports whether pages show the mark as "?".
func (m Mark) ShowsUnknown() bool { return m.Code == Unknown || m.Flags&AwaitsRoll != 0 }

// DayResult is one person's attendance on one day, as computed by [Evaluate].
type DayResult struct {
	// Marks contains one mark per session, or a single mark on a day without school. It is empty for a person without a
	// group.
	Marks      []Mark
	NextChange Millis   // when NotYet next becomes Absent; 0 for never
	Pending    []uint64 // event numbers of the unreviewed offline check-ins that would change a code
}
