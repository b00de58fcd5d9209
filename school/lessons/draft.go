package lessons

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/register"
)

// This file prefills the form in which a teacher records a lesson, so that the usual case needs only a confirmation. At
// 08:50, the form suggests the current period and last week's subject, and shows the pupils who have checked in as
// present.
//
// A course is what one teacher, its owner, teaches to a group in one subject; it includes the lessons of substitutes.

// Answer is the mark that a teacher enters for a pupil. The values are the names of the lists in the API.
type Answer string

// The answers.
const (
	Unknown Answer = "" // only in a draft: nothing is known, so the teacher has to answer
	Present Answer = "present"
	Late    Answer = "late"
	Missing Answer = "missing"
	Sick    Answer = "sick"     // missing, with a request to the homeroom teacher
	Excused Answer = "excused"  // missing, with a request like that for Sick
	NotPart Answer = "not_part" // the pupil is in the group, but does not take part in this lesson
)

// listAnswers maps the code under which a stored lesson lists a pupil to the answer on the form.
var listAnswers = map[attendance.Code]Answer{
	attendance.Present: Present, attendance.Late: Late, attendance.Absent: Missing,
}

// reportAnswers maps the code of a stored lesson's pending request to the answer that made it.
var reportAnswers = map[attendance.Code]Answer{attendance.Sick: Sick, attendance.Excused: Excused}

// Draft contains the data that a lesson's form shows.
type Draft struct {
	ID, Seq           uint64 // 0 for a new lesson
	attendance.Lesson        // without the lists of pupils
	GroupName         string
	Rows              []Row // by name
	HasPupils         bool  // the stored lesson lists at least one pupil

	Periods Periods // the group's periods on that day
	// Subjects lists suggestions from earlier lessons: first the teacher's in this group, then the teacher's in other
	// groups, and then those of the group's other teachers.
	Subjects  []string
	LastTopic string // topic of the course's last lesson, if the caller may read it
	Existing  uint64 // id of a stored lesson with the same teacher and group at that time; 0 for none
}

// OffersAll reports whether the form shows the button "all are present". It does so if nothing is known about most of
// the pupils who take part, or about most of the whole class.
func (d Draft) OffersAll() bool {
	var rows, class attendance.Rows
	for _, row := range d.Rows {
		class.Add(row.Expected, false)
		if row.Answer != NotPart {
			rows.Add(row.Expected, false)
		}
	}
	return rows.IsMostlyUnknown() || class.IsMostlyUnknown()
}

// Row is one pupil on the form.
type Row struct {
	ID          uint64
	Name        string
	SessionCode attendance.Code       // the pupil's attendance code in the session; Unknown if not taken
	Mark        attendance.LessonMark // the mark that the pupil gets if the teacher answers Missing
	Answer      Answer

	// Requested is the code of a pending request that would excuse the pupil from the lesson, or 0. If the stored
	// lesson has made that request, Answer is Sick or Excused.
	Requested attendance.Code
	// IsInSession reports whether the lesson lies in the pupil's school hours. Otherwise only leave is known.
	IsInSession bool

	// Expected is whether the pupil is known to be at school, known to be away, or neither. It is always ExpectAway if
	// the stored lesson lists the pupil.
	Expected attendance.Expectation
	Seen     register.Seen   // what another teacher has marked
	Session  attendance.Mark // the pupil's mark in the session that contains the lesson
}

// NewDraft returns the form of a new lesson, or a problem unless the caller may enter it. l must name a group, and must
// list no pupils. Its other fields are optional. The defaults are the caller, today, and the current or next period.
// The default subject is that of the teacher's last lesson with the group on that weekday and time, or else at any
// time.
//
// The lesson continues the course of its teacher, or of the teacher whom a substitute replaces. Members who are not in
// that course are NotPart, and those who are known to be at school are Present. No absence is copied from another
// lesson. If l.At is set, the rows show what was known at that time.
func NewDraft(s *access.Scope, l attendance.Lesson) (Draft, error) {
	l.TeacherID, l.Day = cmp.Or(l.TeacherID, s.Viewer.ID), cmp.Or(l.Day, s.Today())
	l.State = cmp.Or(l.State, attendance.LessonHeld)
	return readDraft(s, Marked{Lesson: l})
}

// ReadDraft returns the form of a stored lesson, or a problem unless the caller may change it.
func ReadDraft(s *access.Scope, id uint64) (Draft, error) {
	f, err := unchecked.Tx(s).Fact(attendance.LessonFact, id)
	if err != nil {
		return Draft{}, err
	}
	return readDraft(s, unmarked(f))
}

// readDraft returns the form of a lesson, which is new if m.ID is 0.
func readDraft(s *access.Scope, m Marked) (Draft, error) {
	if err := s.NeedToEnterLesson(m.Lesson); err != nil {
		return Draft{}, err
	}
	group, errGroup := s.AnyGroup(m.GroupID)
	periods, err := PeriodsOn(unchecked.Tx(s), m.GroupID, m.Day)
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

	course, err := d.readEarlier(s)
	if err != nil {
		return Draft{}, err
	}
	if err := d.readRows(s, m, course); err != nil {
		return Draft{}, err
	}
	return d, nil
}

// fillTimes sets From and Until from the draft's periods. If the draft names no period, it first chooses one: today the
// first that has not ended, or else the last, and on another day the first. Without bell times for the periods, it uses
// the current full hour.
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

// readEarlier fills in the parts of the draft that come from other lessons. It returns the earlier lessons of the
// course that have pupils, the latest first.
func (d *Draft) readEarlier(s *access.Scope) (course []attendance.Lesson, _ error) {
	days := attendance.DayRange{Since: d.Day - lookBack, Until: d.Day + 1}
	ofGroup, _, errGroup := List{Days: days, GroupID: d.GroupID}.read(s, anyLesson)
	ofTeacher, _, errTeacher := List{Days: days, TeacherID: d.TeacherID}.read(s, anyLesson)
	sees, err := s.SeesLessons()
	if err := cmp.Or(errGroup, errTeacher, err); err != nil {
		return nil, err
	}

	// Find the group's lessons by the same owner, the latest first. If there are none, use those that this teacher has
	// held in the group for another teacher.
	var ofOwner, asSubstitute []attendance.Lesson
	for _, m := range slices.Backward(ofGroup) {
		if m.ID == d.ID {
			continue
		}
		if m.Repeats(d.Slot) {
			d.Existing = m.ID
		}
		if ownerOf(m.Lesson) == ownerOf(d.Lesson) {
			ofOwner = append(ofOwner, m.Lesson)
			d.addSubject(m.Title)
		} else if m.TeacherID == d.TeacherID {
			asSubstitute = append(asSubstitute, m.Lesson)
		}
	}
	if len(ofOwner) == 0 {
		ofOwner = asSubstitute
	}
	// Offer the other subjects too, and choose the default. The owner's own lessons take precedence.
	for _, m := range slices.Backward(slices.Concat(ofGroup, ofTeacher)) {
		d.addSubject(m.Title)
	}
	byOwner := slices.DeleteFunc(slices.Clone(ofOwner), func(l attendance.Lesson) bool { return !isByOwner(l) })
	d.Title = cmp.Or(d.Title, usualTitle(byOwner, d.Lesson), usualTitle(ofOwner, d.Lesson))

	// The course consists of the earlier lessons in that subject that were not cancelled.
	for _, l := range ofOwner {
		isBefore := l.Day < d.Day || l.From < d.From
		if !isBefore || !strings.EqualFold(l.Title, d.Title) || l.State == attendance.LessonCancelled {
			continue
		}
		if sees(l) {
			d.LastTopic = cmp.Or(d.LastTopic, l.Topic)
		}
		if len(l.Pupils()) > 0 {
			course = append(course, l)
		}
	}
	return course, nil
}

// addSubject adds a subject to those that the form offers, unless it is already among them. The comparison ignores
// case.
func (d *Draft) addSubject(title string) {
	if !slices.ContainsFunc(d.Subjects, func(known string) bool { return strings.EqualFold(known, title) }) {
		d.Subjects = append(d.Subjects, title)
	}
}

// readRows reads the pupils of the group on that day, and those of the stored lesson. stored has no pupils if the
// lesson is new.
func (d *Draft) readRows(s *access.Scope, stored Marked, course []attendance.Lesson) error {
	members, errMembers := unchecked.Tx(s).MembersDuring(d.GroupID, d.Days())
	notPart, err := leftOut(s, d.Lesson, course)
	if err := cmp.Or(errMembers, err); err != nil {
		return err
	}

	marker, listed := NewMarker(s, d.Lesson.Days()), stored.Pupils()
	marker.expects = true
	var ids []uint64
	for _, id := range attendance.Union(members, listed) {
		p, err := marker.read(id, d.Day)
		if err != nil {
			return err
		}
		isMember := p.Role == attendance.Student && !p.Erased && p.facts.InAny(d.Day, d.GroupID)
		if isMember || slices.Contains(listed, id) {
			ids = append(ids, id)
		}
	}
	others, err := marker.attended(attendance.Lesson{Slot: d.Slot, Missing: ids}, ids)
	if err != nil {
		return err
	}

	for _, id := range ids {
		row, err := d.readRow(s, marker, marker.pupils[id], stored, others)
		if err != nil {
			return err
		}
		switch {
		case stored.Listed(id) != 0:
			row.Answer, row.Expected = cmp.Or(row.Answer, listAnswers[stored.Listed(id)]), attendance.ExpectAway
		case len(listed) > 0 || slices.Contains(notPart, id): // A stored lesson omits those who took no part.
			row.Answer = NotPart
		default:
			row.Answer = row.AsPart()
		}
		d.Rows = append(d.Rows, row)
	}
	names.Sort(d.Rows, func(row Row) string { return row.Name })
	return nil
}

// readRow returns what is known about a pupil. It sets Answer only for the stored lesson's pending request. others
// contains the day's other lessons in which the pupil may have been.
func (d *Draft) readRow(
	s *access.Scope, marker *Marker, p pupil, stored Marked, others []attendance.Lesson,
) (Row, error) {
	ofDay, err := marker.sessionMark(p, d.Slot)
	if err != nil {
		return Row{}, err
	}
	row := Row{ID: p.ID, Name: p.Name, SessionCode: ofDay.Code, Session: ofDay}

	// The form shows what the answer Missing would mean, such as sick or truant. A pupil whom the lesson already lists
	// as missing keeps her mark. Any other would be missed now, and would lose this lesson's present mark.
	missed, unticked := stored.Lesson, p
	if stored.Listed(p.ID) != attendance.Absent {
		missed = d.Lesson
		missed.Missing, missed.At = []uint64{p.ID}, s.Now()
		unticked.facts.Observations = p.facts.Observations.WithoutTicksOf(stored.ID)
	}
	if row.Mark, err = marker.evaluate(unticked, missed, others); err != nil {
		return Row{}, err
	}

	if row.Mark.Code == attendance.Skipped || row.Mark.Code == attendance.Absent {
		code, isOwn := p.facts.RequestedFor(missed)
		row.Requested = code
		if isOwn && stored.Listed(p.ID) == attendance.Absent {
			row.Answer = reportAnswers[code]
		}
	}
	err = row.expect(s, p.facts, d.Slot, stored)
	return row, err
}

// expectedAnswers has the answer that a row of a new lesson shows at first, by what is known about the pupil.
var expectedAnswers = map[attendance.Expectation]Answer{
	attendance.ExpectUnknown: Unknown, attendance.ExpectInside: Present, attendance.ExpectAway: Missing,
}

// AsPart returns the answer that the row shows at first if the pupil takes part in a new lesson.
func (row *Row) AsPart() Answer { return expectedAnswers[row.Expected] }

// expect sets row.Expected, row.IsInSession and row.Seen from what is known about the pupil. Outside a session, as for
// a prayer at 18:00, it considers only the pupil's leave.
func (row *Row) expect(s *access.Scope, f attendance.EvalInput, slot attendance.Slot, stored Marked) (err error) {
	at := s.Now()
	if stored.ID == 0 && stored.At != 0 {
		at = min(at, stored.At)
	}
	look, isDuring := f.LookAtLesson(slot, at)
	if !isDuring {
		// The codes from Sick to OnDuty are the kinds of leave.
		if attendance.Sick <= row.Mark.Code && row.Mark.Code <= attendance.OnDuty {
			row.Expected = attendance.ExpectAway
		}
		return nil
	}

	row.Expected, row.IsInSession = f.Expect(look), true
	row.Seen, err = register.SeenByOthers(unchecked.Tx(s), f, look, stored.hasObserved)
	return err
}
