package attendance

// Code is the letter of a person for one session. The values are append-only.
type Code uint8

// The codes.
const (
	Present  Code = 1
	Late     Code = 2
	Sick     Code = 3
	Excused  Code = 4
	OnDuty   Code = 5
	Absent   Code = 6
	NotYet   Code = 7
	NoSchool Code = 8

	// Unknown stands in Letters for an absence with the flag NotTaken. No Mark has it as its code.
	Unknown Code = 9

	// Skipped is only a mark in a lesson: the pupil was at school, and missing. See [JudgeLesson].
	Skipped Code = 10
)

// Judged returns the code that Judge has for a letter: Absent for Unknown. The API and SQL show that one.
func (c Code) Judged() Code {
	if c == Unknown {
		return Absent
	}
	return c
}

// String returns the name used in the API; "" for the zero value.
func (c Code) String() string { return nameOf(codeNames, c) }

// ParseCode is the inverse of String.
func ParseCode(s string) (Code, bool) { return parseName(codeNames, s) }

var codeNames = map[Code]string{
	0: "", Present: "present", Late: "late", Sick: "sick", Excused: "excused", OnDuty: "on_duty", Absent: "absent",
	NotYet: "not_yet", NoSchool: "no_school", Unknown: "not_taken", Skipped: "skipped",
}

// Flags is a set of remarks beside a letter.
type Flags uint16

// The flags.
const (
	LeftEarly  Flags = 1 << iota
	NoCheckOut       // the session has closed
	CameAlthoughExcused
	Offline // a time is from a client that had no connection
	Corrected
	ClaimPending // a claim would change the letter, and waits for a person
	NotInClass   // the person was at school, and missing at the roll call
	OnLeave      // the person has leave for some hours of the session
	WasSentHome  // in place of OnLeave, if that decides the letter
	NotTaken     // the absence is unknown; see Absence. It depends on the class, so Judge never sets it
)

var flagNames = [...]string{
	"left_early", "no_check_out", "came_although_excused", "offline", "corrected", "claim_pending", "not_in_class",
	"on_leave", "sent_home", "not_taken",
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

// Mark is the result for one session.
type Mark struct {
	Code              Code
	Remote            RemoteTimes
	Flags             Flags
	Late              Minute // counted from the start, without leave; 0 unless the code is Late
	LeftEarly         Minute // counted to the end, without leave
	Leave             Minute // of the session, by notes with hours
	ArrivedAt, LeftAt Millis // 0 for none
	NotInClassAt      Millis // time of the roll call; 0 without the flag NotInClass
}

// Letter returns the code that is shown and counted: Unknown for an absence in a session that is not taken.
func (m Mark) Letter() Code {
	if m.Code == Absent && m.Flags&NotTaken != 0 {
		return Unknown
	}
	return m.Code
}

// Verdict is the result for one person and day.
type Verdict struct {
	// Marks has one for each session, a single one on a day without school, and none for a person without a group.
	Marks      []Mark
	NextChange Millis   // when NotYet next becomes Absent; 0 for never
	Pending    []uint64 // seqs of the claims that would change a letter
}
