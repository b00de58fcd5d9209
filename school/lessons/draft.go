package lessons

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// lookBack is the number of days in which a draft finds earlier lessons. It spans the holidays between two semesters.
const lookBack = 60

// Answer is what a teacher says about a pupil. The values are the names of the lists in the API.
type Answer string

// The answers.
const (
	Unknown Answer = "" // only in a draft: nothing is known, so the teacher has to answer
	Present Answer = "present"
	Late    Answer = "late"
	Missing Answer = "missing"
	Sick    Answer = "sick"    // missing, with a request to the homeroom teacher
	Excused Answer = "excused" // likewise
	NotPart Answer = "not_part"
)

var listAnswers = map[attendance.Code]Answer{
	attendance.Present: Present, attendance.Late: Late, attendance.Absent: Missing, 0: NotPart,
}

// Draft is what the form of a lesson shows.
type Draft struct {
	ID, Seq           uint64 // 0 for a new lesson
	attendance.Lesson        // without the lists
	GroupName         string
	Seats             []Seat // by name
	HasPupils         bool   // the stored lesson lists some

	Periods   Periods  // of the group on that day
	Subjects  []string // of earlier lessons: the teacher's in this group, the teacher's others, the group's others
	LastTopic string   // of the teacher's last lesson with this group and subject, if the caller may read it
	Existing  uint64   // the id of another lesson that has the slot already; 0 for none
}

// OffersAll reports whether the form has the button "all are present".
func (d Draft) OffersAll() bool {
	var rows attendance.Rows
	for _, seat := range d.Seats {
		if seat.Answer != NotPart {
			rows.Add(seat.Expected, false)
		}
	}
	return rows.IsMostlyUnknown()
}

// Seat is a pupil on the form.
type Seat struct {
	ID     uint64
	Name   string
	Letter attendance.Code       // of the session; Unknown if that is not taken
	Mark   attendance.LessonMark // that the pupil has if missing
	Answer Answer

	Expected attendance.Expectation // ExpectAway for a row that the stored lesson has
	Seen     register.Seen          // by another teacher
}

// NewDraft returns the form of a new lesson, or a problem unless the caller may enter it. l needs a group, and may have
// all but the lists. The defaults are the caller, today, the period that runs or comes next, and the subject of the
// teacher's last lesson with the group.
//
// The pupils are those of the teacher's last lesson with that group and subject, and the members who have joined since.
// The other members are NotPart. Those at school are Present. No absence is copied from another lesson.
func NewDraft(s *access.Scope, l attendance.Lesson) (Draft, error) {
	l.TeacherID, l.Day = cmp.Or(l.TeacherID, s.Viewer.ID), cmp.Or(l.Day, s.Today())
	l.State = cmp.Or(l.State, attendance.LessonHeld)
	return readDraft(s, Marked{Lesson: l})
}

// ReadDraft returns the form of a stored lesson, or a problem unless the caller may change it.
func ReadDraft(s *access.Scope, id uint64) (Draft, error) {
	f, err := s.Fact(attendance.LessonFact, id)
	if err != nil {
		return Draft{}, err
	}
	return readDraft(s, unmarked(f))
}

func readDraft(s *access.Scope, m Marked) (Draft, error) {
	if err := s.NeedToEnterLesson(m.Slot); err != nil {
		return Draft{}, err
	}
	group, errGroup := s.AnyGroup(m.GroupID)
	periods, err := PeriodsOn(s.ReadTx, m.GroupID, m.Day)
	if err := cmp.Or(errGroup, err); err != nil {
		return Draft{}, err
	}

	d := Draft{ID: m.ID, Seq: m.Seq, Lesson: m.Lesson, GroupName: group.Name, Periods: periods}
	d.HasPupils = len(m.Pupils()) > 0
	d.Present, d.Late = nil, nil
	d.Missing = nil
	if d.Until == 0 {
		d.fillTimes(s)
	}

	last, err := d.readEarlier(s)
	if err != nil {
		return Draft{}, err
	}
	if err := d.readSeats(s, m, last); err != nil {
		return Draft{}, err
	}
	return d, nil
}

// fillTimes sets the times of the periods. Without periods, it takes the first that has not ended, or else the last.
// On a day without bells, it takes the hour that runs.
func (d *Draft) fillTimes(s *access.Scope) {
	_, minute := s.Params().Zone.Day(s.Now())
	now := attendance.Minute(minute)
	if !d.HasPeriods && len(d.Periods) > 0 {
		i := slices.IndexFunc(d.Periods, func(p Period) bool { return now < p.Until || d.Day != s.Today() })
		if i < 0 {
			i = len(d.Periods) - 1
		}
		d.HasPeriods = true
		d.First, d.Last = d.Periods[i].Number, d.Periods[i].Number
	}

	from, until, ok := d.Periods.Times(d.First, d.Last)
	if !ok || !d.HasPeriods {
		from, until = now/60*60, now/60*60+60
	}
	d.From, d.Until = from, until
}

// readEarlier sets what follows from other lessons. It returns the teacher's last lesson with that group and subject
// that has pupils; zero for none.
func (d *Draft) readEarlier(s *access.Scope) (last attendance.Lesson, _ error) {
	days := attendance.Period{Since: d.Day - lookBack, Until: d.Day + 1}
	earlier, _, err := List{Days: days}.read(s, func(slot attendance.Slot) bool {
		return slot.TeacherID == d.TeacherID || slot.GroupID == d.GroupID
	})
	sees, errSees := s.SeesLessons()
	if err := cmp.Or(err, errSees); err != nil {
		return last, err
	}

	var here, elsewhere, ofOthers []string
	for _, m := range slices.Backward(earlier) {
		switch {
		case m.ID == d.ID:
		case m.TeacherID != d.TeacherID:
			ofOthers = append(ofOthers, m.Title)
		case m.GroupID != d.GroupID:
			elsewhere = append(elsewhere, m.Title)
		default:
			here = append(here, m.Title)
			d.Title = cmp.Or(d.Title, m.Title)
			if m.Repeats(d.Slot) {
				d.Existing = m.ID
			}

			isBefore := m.Day < d.Day || m.From < d.From
			if isBefore && strings.EqualFold(m.Title, d.Title) && m.State != attendance.LessonCancelled {
				if sees(m.Slot) {
					d.LastTopic = cmp.Or(d.LastTopic, m.Topic)
				}
				if last.GroupID == 0 && len(m.Pupils()) > 0 {
					last = m.Lesson
				}
			}
		}
	}

	for _, title := range slices.Concat(here, elsewhere, ofOthers) {
		if !slices.ContainsFunc(d.Subjects, func(known string) bool { return strings.EqualFold(known, title) }) {
			d.Subjects = append(d.Subjects, title)
		}
	}
	return last, nil
}

// readSeats reads the pupils of the group on that day, and those of the stored lesson. stored has no pupils if the
// lesson is new, and last has none if there is no earlier one.
func (d *Draft) readSeats(s *access.Scope, stored Marked, last attendance.Lesson) error {
	members, errMembers := s.MembersDuring(d.GroupID, d.Days())
	former, err := s.MembersDuring(last.GroupID, last.Days())
	if err := cmp.Or(errMembers, err); err != nil {
		return err
	}
	listed, leftOut := stored.Pupils(), attendance.Minus(former, last.Pupils())

	marker, allMissing := NewMarker(s, d.Lesson.Days()), d.Lesson
	allMissing.At = s.Now()
	for _, id := range attendance.Union(members, listed) {
		p, err := marker.read(id, d.Day)
		if err != nil {
			return err
		}
		isMember := p.Role == attendance.Student && !p.Erased && p.facts.InAny(d.Day, d.GroupID)
		if isMember || slices.Contains(listed, id) {
			allMissing.Missing = append(allMissing.Missing, id)
		}
	}

	marks, err := marker.Marks(allMissing, allMissing.Missing)
	if err != nil {
		return err
	}
	for _, mark := range marks {
		p := marker.pupils[mark.UserID]
		ofDay, err := marker.sessionMark(p, d.Slot)
		if err != nil {
			return err
		}

		seat := Seat{ID: p.ID, Name: p.Name, Letter: ofDay.Letter(), Mark: mark.LessonMark}
		if err := seat.expect(s, p.facts, d.Slot, stored); err != nil {
			return err
		}
		switch {
		case len(listed) > 0:
			seat.Answer, seat.Expected = listAnswers[stored.Listed(p.ID)], attendance.ExpectAway
		case slices.Contains(leftOut, p.ID):
			seat.Answer = NotPart
		default:
			seat.Answer = expectedAnswers[seat.Expected]
		}
		d.Seats = append(d.Seats, seat)
	}
	names.Sort(d.Seats, func(seat Seat) string { return seat.Name })
	return nil
}

// expectedAnswers has the answers with which the seats of a new lesson begin.
var expectedAnswers = map[attendance.Expectation]Answer{
	attendance.ExpectUnknown: Unknown, attendance.ExpectInside: Present, attendance.ExpectAway: Missing,
}

// expect sets what is known about the pupil. Outside a session, as for a prayer at 18:00, that is only leave.
func (seat *Seat) expect(s *access.Scope, f attendance.Facts, slot attendance.Slot, stored Marked) (err error) {
	look, isDuring := f.LookAtLesson(slot, s.Now())
	if !isDuring {
		if attendance.Sick <= seat.Mark.Code && seat.Mark.Code <= attendance.OnDuty {
			seat.Expected = attendance.ExpectAway
		}
		return nil
	}

	seat.Expected = f.Expect(look)
	seat.Seen, err = register.SeenByOthers(s.ReadTx, f, look, stored.hasObserved)
	return err
}
