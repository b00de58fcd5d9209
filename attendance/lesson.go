package attendance

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Besides the daily attendance at the gate, a teacher can record each lesson: its subject, its topic, and who was
// present, late or missing. A lesson is stored as a [Fact].
//
// A period is a numbered hour of the timetable. An [Observation] is a teacher's mark about one pupil, and can change
// the pupil's attendance code, such as late, for the session.

// Limits of lessons.
const (
	MaxLessons      = 40         // per group and day
	MaxLessonPupils = MaxMissing // in Present, Late and Missing together; as many as in a roll call
	MaxPeriod       = 20         // the highest number of a period; the lowest is 0
	MaxSubject      = 40         // characters
	MaxTopic        = 300        // characters
)

// maxSmallLesson is the number of pupils that a lesson may list within the usual size of a command.
const maxSmallLesson = 200

// LessonState specifies whether a lesson took place. The values are append-only.
type LessonState uint8

// Lesson states.
const (
	LessonHeld      LessonState = 1
	LessonTask      LessonState = 2 // the class was given work to do on its own
	LessonCancelled LessonState = 3 // the lesson lists no pupils
)

// String returns the name used in the API.
func (s LessonState) String() string { return nameOf(lessonStateNames, s) }

var lessonStateNames = map[LessonState]string{LessonHeld: "held", LessonTask: "task", LessonCancelled: "cancelled"}

// Slot is the teacher, group and time of a lesson.
type Slot struct {
	GroupID, TeacherID uint64
	Day                Day
	From, Until        Minute // on the wall clock, within the day
}

// Overlaps reports whether two slots share a minute. 08:00–08:45 and 08:45–09:30 share none.
func (s Slot) Overlaps(other Slot) bool {
	return s.Day == other.Day && s.From < other.Until && other.From < s.Until
}

// Repeats reports whether two slots have the same teacher and group, and overlap. Only one of them can be stored.
func (s Slot) Repeats(other Slot) bool {
	return s.GroupID == other.GroupID && s.TeacherID == other.TeacherID && s.Overlaps(other)
}

// Lesson is a teacher's entry for a lesson or an activity, such as a prayer. It is independent of any timetable. A
// lesson affects attendance codes only through its observations. [EvaluateLesson] computes each pupil's lesson
// attendance.
type Lesson struct {
	Slot
	HasPeriods  bool   // false for an activity
	First, Last uint8  // the numbers of its periods
	Title       string // the subject that is taught, such as mathematics
	Topic       string
	State       LessonState
	ForID       uint64 // the teacher who was replaced; 0 for none
	At          Millis // when the teacher first saved it; 0 in a command means the time of the decision

	// The lists are ascending and disjoint. A pupil in none of them is not part of the lesson.
	Present, Late, Missing []uint64

	// Reports is ascending by user, and set only in a command. The state machine stores each report as a leave request.
	Reports []LeaveReport

	// Observations lists the observations that saving the lesson adds and deletes. It is set only in a command, by the
	// receiving node.
	Observations ObservationChanges

	// Unmentioned lists the pupils whom an update through the API did not name, ascending. They stay in Present, Late
	// or Missing from an earlier save. If the server's clock was wrong, a time correction ([TimeCorrection]) may move
	// this update to another day, and then leaves those pupils behind. The receiving node sets the field.
	Unmentioned []uint64
}

// LeaveReport is a teacher's statement that a missing pupil is sick or excused. With the code Absent, the teacher takes
// that statement back; see [LeaveReport.IsRetraction].
type LeaveReport struct {
	UserID uint64
	Code   Code // Sick, Excused or Absent

	// The receiving node sets these.
	Session  uint8 // the pupil's session; see [EvalInput.SessionOf]
	InNight  bool  // that session began on the day before the lesson
	AtSchool bool  // the pupil came to school on the day of that session
}

// IsRetraction reports whether the report only withdraws the lesson's pending request. The receiving node adds such a
// report when a teacher changes a row from sick or excused to missing.
func (r LeaveReport) IsRetraction() bool { return r.Code == Absent }

// day returns the day of the report's session. For a lesson on Tuesday at 01:00 during Monday's night, it is Monday.
func (r LeaveReport) day(s Slot) Day {
	if r.InNight {
		return s.Day - 1
	}
	return s.Day
}

var lessonDescriptor = descriptor{name: "lesson", empty: Lesson{}, changesNoCodes: true}

// Kind implements Content.
func (Lesson) Kind() FactKind { return LessonFact }

// Subject implements Content. The subject that is taught is the Title.
func (Lesson) Subject() uint64 { return 0 }

// Days implements Content.
func (l Lesson) Days() DayRange { return l.Day.Only() }

// NamedGroups implements Content.
func (l Lesson) NamedGroups() []uint64 { return []uint64{l.GroupID} }

// Group implements GroupContent.
func (l Lesson) Group() uint64 { return l.GroupID }

// HasPeriod reports whether the lesson includes the numbered period.
func (l Lesson) HasPeriod(number uint8) bool {
	return l.HasPeriods && l.First <= number && number <= l.Last
}

// Periods returns the periods as people write them, such as "3–4"; "" for an activity.
func (l Lesson) Periods() string {
	switch {
	case !l.HasPeriods:
		return ""
	case l.First == l.Last:
		return fmt.Sprint(l.First)
	}
	return fmt.Sprintf("%d–%d", l.First, l.Last)
}

// Pupils returns the users of all three lists, ascending.
func (l Lesson) Pupils() []uint64 { return Union(l.Present, Union(l.Late, l.Missing)) }

// isLarge reports whether the lesson needs a larger command, as the meeting of a large dormitory does.
func (l Lesson) isLarge() bool { return len(l.Present)+len(l.Late)+len(l.Missing) > maxSmallLesson }

// Without returns a copy of the lesson without the given pupils and their reports.
func (l Lesson) Without(users []uint64) Lesson {
	l.Present, l.Late = Minus(l.Present, users), Minus(l.Late, users)
	l.Missing = Minus(l.Missing, users)
	l.Reports = slices.DeleteFunc(slices.Clone(l.Reports), func(r LeaveReport) bool {
		return slices.Contains(users, r.UserID)
	})
	return l
}

// Observation returns the observation that the lesson records for a pupil. look is the moment at which the teacher took
// attendance. An absent mark also keeps the hours of the lesson.
func (l Lesson) Observation(user uint64, look Look) Observation {
	o := look.Observation(user, l.GroupID, l.Listed(user))
	if o.Saw == Absent {
		hours := l.within(look.Session.Day)
		o.From, o.Until = hours.from, hours.until
	}
	return o
}

// Listed returns Present, Late or Absent, depending on which list contains the user, or 0 if the user is not listed.
func (l Lesson) Listed(user uint64) Code {
	switch {
	case slices.Contains(l.Present, user):
		return Present
	case slices.Contains(l.Late, user):
		return Late
	case slices.Contains(l.Missing, user):
		return Absent
	}
	return 0
}

// Request converts a report to a leave request. The request covers the whole day, or only the lesson if the pupil has
// come to school. For example, a pupil who arrived at 06:55 and spends the lesson from 08:45 to 10:15 in the sick room
// gets a request for those hours.
func (l Lesson) Request(r LeaveReport) Note {
	day := r.day(l.Slot)
	n := Note{UserID: r.UserID, Dates: Dates{day, day}, Code: r.Code, State: Requested, Text: l.Title}
	if r.AtSchool {
		hours := l.within(day)
		n.From, n.Until = Bound{true, hours.from}, Bound{true, min(hours.until, 2*DayMinutes-1)}
	}
	return n
}

// HasRequested reports whether n is a pending request exactly as [Lesson.Request] makes it for a missing pupil.
func (l Lesson) HasRequested(n Note) bool {
	return l.Listed(n.UserID) == Absent && n == l.Request(l.ReportOf(n))
}

// ReportOf is the inverse of [Lesson.Request]. It returns the report from which the lesson would have made n.
func (l Lesson) ReportOf(n Note) LeaveReport {
	return LeaveReport{UserID: n.UserID, Code: n.Code, InNight: n.First < l.Day, AtSchool: n.HasHours()}
}

// IsKnownFrom reports whether n makes a leave request for r redundant at a command level. That is the case if n applies
// to the session, covers half of the lesson, and is pending, approved, or refused with the same code. Leave until 09:00
// does not excuse a lesson from 08:45 to 10:15, so that lesson needs its own request.
func (l Lesson) IsKnownFrom(level uint32, n Note, r LeaveReport) bool {
	day := r.day(l.Slot)
	hours := l.within(day)
	part, ok := n.In(DatedSession{Day: day, Number: r.Session, Hours: Hours{End: max(hours.until, DayMinutes)}})
	// A note with the code Late only explains a late arrival, and is no leave.
	if !ok || n.Code == Late || n.State == Withdrawn || (n.State == Refused && n.Code != r.Code) {
		return false
	}
	if level < LessonReportLevel {
		return part.hours().overlaps(hours)
	}
	return coversHalf([]excusal{{part, part.hours()}}, hours)
}

// Check returns an invalid.Field for the first field that is not valid.
func (l Lesson) Check() error {
	switch {
	case l.GroupID == 0:
		return invalid.New("group_id", invalid.Missing)
	case l.TeacherID == 0:
		return invalid.New("teacher_id", invalid.Missing)
	case l.ForID == l.TeacherID:
		return invalid.New("for_id", invalid.Conflict, "teacher_id")
	case l.Title == "":
		return invalid.New("subject", invalid.Missing)
	}
	return cmp.Or(
		CheckDay("date", l.Day), l.checkPeriods(),
		checkRange("from", l.From, 0, DayMinutes-1), checkRange("until", l.Until, l.From+1, DayMinutes),
		checkCharacters("subject", l.Title, MaxSubject), checkCharacters("topic", l.Topic, MaxTopic),
		checkRange("state", l.State, LessonHeld, LessonCancelled), l.checkLists(), l.checkReports(),
	)
}

func (l Lesson) check() error {
	return cmp.Or(l.Check(), checkRange("taken_at", l.At, 0, MaxMillis), l.Observations.check())
}

func (l Lesson) checkPeriods() error {
	if !l.HasPeriods && (l.First != 0 || l.Last != 0) {
		return invalid.New("last", invalid.Requires, "first")
	}
	return cmp.Or(checkRange("first", l.First, 0, MaxPeriod), checkRange("last", l.Last, l.First, MaxPeriod))
}

func (l Lesson) checkLists() error {
	err := cmp.Or(checkIDs(l.Present), checkIDs(l.Late), checkIDs(l.Missing), checkIDs(l.Unmentioned))
	if err != nil {
		return err
	}

	// A union that is shorter than its lists together means that a pupil is in two of them.
	there, all := len(Union(l.Present, l.Late)), len(l.Pupils())
	switch {
	case there < len(l.Present)+len(l.Late):
		return invalid.New("late", invalid.Overlap, "present")
	case all < there+len(l.Missing):
		return invalid.New("missing", invalid.Overlap, "present, late")
	case all > MaxLessonPupils:
		return invalid.New("present", invalid.TooMany, MaxLessonPupils)
	case all > 0 && l.State == LessonCancelled:
		return invalid.New("state", invalid.Conflict, "present, late, missing")
	case all == 0 && l.State == LessonHeld:
		return invalid.New("present", invalid.Missing)
	case len(Minus(l.Unmentioned, l.Pupils())) > 0:
		return errors.New("an unmentioned pupil is not listed")
	}
	return nil
}

func (l Lesson) checkReports() error {
	var users []uint64
	for _, r := range l.Reports {
		if l.Listed(r.UserID) != Absent || (r.Code != Sick && r.Code != Excused && !r.IsRetraction()) {
			return errors.New("a report needs a missing pupil who is sick or excused")
		}
		users = append(users, r.UserID)
	}
	return checkIDs(users)
}

// checkCharacters validates a text against a limit in characters, so that a topic in Arabic may be as long as any
// other.
func checkCharacters(field, s string, limit int) error {
	if utf8.RuneCountInString(s) > limit {
		return invalid.New(field, invalid.ManyCharacters, limit)
	}
	return CheckText(field, s, limit*utf8.UTFMax)
}

// canon writes or reads the fields of the stored form. DecodeSlot, IsLessonOf and WasAttended depend on their order.
// Fields that were added later are appended in the layouts 3 to 5, each with a pair of methods below.
func (l Lesson) canon(c codec) Content {
	c.fields(&l.GroupID, &l.TeacherID, (*int32)(&l.Day), (*int32)(&l.From), (*int32)(&l.Until))
	c.fields(&l.HasPeriods, &l.First, &l.Last, &l.Title, &l.Topic, (*uint8)(&l.State), &l.ForID, &l.At)
	c.fields(&l.Present, &l.Late, &l.Missing)
	items(c, &l.Reports, MaxLessonPupils, func(r *LeaveReport, c codec) {
		c.fields(&r.UserID, (*uint8)(&r.Code), &r.Session, &r.InNight, &r.AtSchool)
	})
	return l
}

func (l Lesson) hasLayout3() bool { return !l.Observations.IsZero() }

func (l Lesson) canonLayout3(c codec) Content {
	l.Observations.fields(c)
	return l
}

func (l Lesson) hasLayout4() bool { return l.Observations.hasOrigins() }

func (l Lesson) canonLayout4(c codec) Content {
	l.Observations.origins(c)
	return l
}

func (l Lesson) hasLayout5() bool { return len(l.Unmentioned) > 0 }

func (l Lesson) canonLayout5(c codec) Content {
	c.fields(&l.Unmentioned)
	return l
}

// chosen returns the lesson without the fields that the receiving node sets, so that a retry has the same
// [Command.BodyHash].
func (l Lesson) chosen() Content {
	l.At, l.Observations = 0, ObservationChanges{}
	l.Unmentioned = nil
	l = l.withoutRetractions()
	for i, r := range l.Reports {
		l.Reports[i] = LeaveReport{UserID: r.UserID, Code: r.Code}
	}
	return l
}

// withoutRetractions returns the lesson with a copy of its reports that lacks the retractions.
func (l Lesson) withoutRetractions() Lesson {
	l.Reports = slices.DeleteFunc(slices.Clone(l.Reports), LeaveReport.IsRetraction)
	return l
}

// DecodeSlot reads only the slot from an encoded lesson fact. It does not allocate, so scanning a year of lessons is
// cheap.
func DecodeSlot(b []byte) (Slot, error) {
	r := Reader{b: b}
	s := r.slot()
	return s, r.err
}

// slot reads an encoded lesson fact up to the end of its Slot.
func (r *Reader) slot() Slot {
	r.Version(5) // Every layout begins with the same fields.
	r.Uint()     // id
	r.Uint()     // seq
	if FactKind(r.Uint8()) != LessonFact {
		r.fail("fact is not a lesson")
	}
	return Slot{r.Uint(), r.Uint(), Day(r.Int32()), Minute(r.Int32()), Minute(r.Int32())}
}

// forID reads the fields that follow the slot, up to Lesson.ForID, and returns that id.
func (r *Reader) forID() uint64 {
	r.Bool() // periods
	r.Uint() // first
	r.Uint() // last
	r.take() // title
	r.take() // topic
	r.Uint() // state
	return r.Uint()
}

// IsLessonOf reports whether an encoded lesson fact was held by a teacher, or by a substitute for that teacher. It does
// not allocate.
func IsLessonOf(b []byte, teacher uint64) (bool, error) {
	r := Reader{b: b}
	isOwn := r.slot().TeacherID == teacher || r.forID() == teacher
	return isOwn, r.err
}

// WasAttended reports whether an encoded lesson fact lists any of the users as present or late. It does not allocate.
func WasAttended(b []byte, users []uint64) (bool, error) {
	// A listed id occurs in the bytes, because an integer has only one encoding. A search for the bytes is much faster
	// than decoding, and rules out nearly all lessons of other classes.
	occurs := func(user uint64) bool {
		var id [binary.MaxVarintLen64]byte
		return bytes.Contains(b, binary.AppendUvarint(id[:0], user))
	}
	if !slices.ContainsFunc(users, occurs) {
		return false, nil
	}

	r := Reader{b: b}
	r.slot()
	r.forID()
	r.Int() // time

	for range 2 { // The lists are Present and Late.
		for n := r.Uint(); n > 0 && r.err == nil; n-- {
			if slices.Contains(users, r.Uint()) {
				return true, nil
			}
		}
	}
	return false, r.err
}
