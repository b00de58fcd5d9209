package attendance

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance/invalid"
)

// Limits of lessons.
const (
	MaxLessons      = 40  // of a group on one day
	MaxLessonPupils = 200 // in the three lists together
	MaxPeriod       = 20  // the highest number of a period; the lowest is 0
	MaxSubject      = 40  // characters
	MaxTopic        = 300 // characters
)

// LessonState is what became of a lesson. The values are append-only.
type LessonState uint8

// The states.
const (
	LessonHeld      LessonState = 1
	LessonTask      LessonState = 2 // the class was left with work
	LessonCancelled LessonState = 3 // it has no pupils
)

// String returns the name used in the API.
func (s LessonState) String() string { return nameOf(lessonStateNames, s) }

var lessonStateNames = map[LessonState]string{LessonHeld: "held", LessonTask: "task", LessonCancelled: "cancelled"}

// Slot is who teaches which group, and when.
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

// Lesson is a teacher's entry about a lesson or an activity, such as a prayer. It refers to no timetable. Letters read
// its observations, and never the lesson. [JudgeLesson] computes the marks of its pupils.
type Lesson struct {
	Slot
	HasPeriods  bool  // an activity has none
	First, Last uint8 // the numbers of its periods
	Title       string
	Topic       string
	State       LessonState
	ForID       uint64 // the teacher who was replaced; 0 for none
	At          Millis // when the teacher first saved it; 0 in a command means the time of the decision

	// The lists are ascending and disjoint. A pupil in none of them is not part of the lesson.
	Present, Late, Missing []uint64

	// Reports are ascending by user. Only a command has them: the state machine stores them as requests for leave.
	Reports []LeaveReport

	// Observations are only in a command, too. The receiving node sets them.
	Observations ObservationChanges
}

// LeaveReport is a teacher's statement that a missing pupil is sick or excused.
type LeaveReport struct {
	UserID uint64
	Code   Code // Sick or Excused

	// The receiving node sets these.
	Session  uint8 // of the pupil, as in [JudgeInput.SessionOf]
	InNight  bool  // that session began on the day before the lesson
	AtSchool bool  // the pupil has come on the day of that session
}

// day returns the day of the report's session. For a lesson on Tuesday at 01:00 during Monday's night, it is Monday.
func (r LeaveReport) day(s Slot) Day {
	if r.InNight {
		return s.Day - 1
	}
	return s.Day
}

var lessonDescriptor = descriptor{name: "lesson", empty: Lesson{}, level: LessonLevel, keepsLetters: true}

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

// HasPeriod reports whether the period with a number is one of the lesson.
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

// Without returns the lesson without some pupils and their reports.
func (l Lesson) Without(users []uint64) Lesson {
	l.Present, l.Late = Minus(l.Present, users), Minus(l.Late, users)
	l.Missing = Minus(l.Missing, users)
	l.Reports = slices.DeleteFunc(slices.Clone(l.Reports), func(r LeaveReport) bool {
		return slices.Contains(users, r.UserID)
	})
	return l
}

// Observation returns what the lesson has seen of a pupil at a look.
func (l Lesson) Observation(user uint64, look Look) Observation {
	o := look.Observation(user, l.GroupID, l.Listed(user))
	if o.Saw == Absent {
		hours := l.within(look.Session.Day)
		o.From, o.Until = hours.from, hours.until
	}
	return o
}

// Listed returns Present, Late or Absent for the list that has a user, and 0 for none.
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

// Request returns the request for leave that a report becomes. It is for the whole day, unless the pupil has come: a
// pupil who came at 06:55 and lies in the sick room from 08:45 to 10:15 gets a request for those hours.
func (l Lesson) Request(r LeaveReport) Note {
	day := r.day(l.Slot)
	n := Note{UserID: r.UserID, Dates: Dates{day, day}, Code: r.Code, State: Requested, Text: l.Title}
	if r.AtSchool {
		hours := l.within(day)
		n.From, n.Until = Bound{true, hours.from}, Bound{true, min(hours.until, 2*DayMinutes-1)}
	}
	return n
}

// IsKnownFrom reports whether a note makes the request of a report needless: the note has the session and the hours of
// the lesson, and waits, is approved, or was refused with the same letter.
func (l Lesson) IsKnownFrom(n Note, r LeaveReport) bool {
	day := r.day(l.Slot)
	hours := l.within(day)
	part, ok := n.In(DatedSession{Day: day, Number: r.Session, Hours: Hours{End: max(hours.until, DayMinutes)}})
	if !ok || n.Code == Late || n.State == Withdrawn || (n.State == Refused && n.Code != r.Code) {
		return false
	}
	return part.hours().overlaps(hours)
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
	if err := cmp.Or(checkIDs(l.Present), checkIDs(l.Late), checkIDs(l.Missing)); err != nil {
		return err
	}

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
	}
	return nil
}

func (l Lesson) checkReports() error {
	var users []uint64
	for _, r := range l.Reports {
		if l.Listed(r.UserID) != Absent || (r.Code != Sick && r.Code != Excused) {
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

// DecodeSlot and WasAttended depend on the order of these fields.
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

func (l Lesson) level() uint32 {
	if l.At != 0 || l.hasLayout4() {
		return SavedAtLevel
	}
	if l.hasLayout3() {
		return ObservationLevel
	}
	return LessonLevel
}

func (l Lesson) chosen() Content {
	l.At, l.Observations = 0, ObservationChanges{}
	l.Reports = slices.Clone(l.Reports)
	for i, r := range l.Reports {
		l.Reports[i] = LeaveReport{UserID: r.UserID, Code: r.Code}
	}
	return l
}

// DecodeSlot reads only the slot from the stored form of a lesson's fact. It allocates nothing, so that a reader can
// pass over the lessons of a year.
func DecodeSlot(b []byte) (Slot, error) {
	r := Reader{b: b}
	s := r.slot()
	return s, r.err
}

func (r *Reader) slot() Slot {
	r.Version(1)
	r.Uint() // id
	r.Uint() // seq
	if FactKind(r.Uint8()) != LessonFact {
		r.fail("fact is not a lesson")
	}
	return Slot{r.Uint(), r.Uint(), Day(r.Int32()), Minute(r.Int32()), Minute(r.Int32())}
}

// WasAttended reports whether the stored form of a lesson's fact has one of some users as present or late. Like
// DecodeSlot, it allocates nothing.
func WasAttended(b []byte, users []uint64) (bool, error) {
	r := Reader{b: b}
	r.slot()
	r.Bool() // periods
	r.Uint() // first
	r.Uint() // last
	r.take() // title
	r.take() // topic
	r.Uint() // state
	r.Uint() // replaced teacher
	r.Int()  // time

	for range 2 { // The lists are Present and Late.
		for n := r.Uint(); n > 0 && r.err == nil; n-- {
			if slices.Contains(users, r.Uint()) {
				return true, nil
			}
		}
	}
	return false, r.err
}
