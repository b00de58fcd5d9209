package facts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// A teacher records each lesson with its topic and the pupils who were present, late or missing. This file reads,
// checks and stores such a lesson. The command also carries reports, which are the teacher's statements that a missing
// pupil is sick or excused, and observations, which record whom the teacher saw and so affect the day's attendance.
//
// A seq is the version of a stored lesson.

// lessons has no Collection or Permissions, because lessons have their own API routes. Package lessons reads them.
var lessons = Kind{
	Of:           attendance.LessonFact,
	read:         readLesson,
	check:        checkLesson,
	checksAdmins: true,
}

// LessonLead is how long before its start a lesson with pupils can be entered.
const LessonLead attendance.Minute = 15

var errClubReport = problem.Forbidden(problem.RuleOwnMembers,
	"A club's meeting requests no leave. List the pupil in missing.")

var lessonStates = []attendance.LessonState{attendance.LessonHeld, attendance.LessonTask, attendance.LessonCancelled}

// PutLesson creates or changes a lesson from a body. If the body of a change has the field seq, the change is refused
// unless the lesson still has that seq. Saving a lesson with pupils can also count as evidence that the caller is at
// work; see [ObserveCaller].
func PutLesson(
	ctx context.Context, c *access.Caller, key string, id uint64, in *input.Body, form LessonForm,
) (attendance.Fact, error) {
	old, err := base(ctx, c, key, Ref{attendance.LessonFact, id})
	if err != nil {
		return attendance.Fact{}, err
	}

	seq := old.Seq
	if id != 0 { // A higher seq could name a later version than the one that is authorized.
		seq = min(cmp.Or(in.ID("seq"), seq), seq)
	}
	content, err := lessons.readBody(in, old.Content, c.User.ID)
	if err != nil {
		return attendance.Fact{}, err
	}
	l := as[attendance.Lesson](content)
	if err := l.Check(); err != nil {
		return attendance.Fact{}, problem.Of(err)
	}
	if form.SkipsLeavers {
		if l, err = skipLeavers(ctx, c, key, as[attendance.Lesson](old.Content), l); err != nil {
			return attendance.Fact{}, err
		}
	}

	put := attendance.PutFact{ID: id, Seq: seq, Content: l}
	return decideWith(ctx, c, key, old, put, func(s *access.Scope) (attendance.Body, error) {
		lesson, err := completeLesson(s, old, l, form)
		if err != nil {
			return nil, err
		}
		if len(lesson.Pupils()) > 0 {
			err = ObserveCaller(s, &lesson.Observations, lesson.Slot, form.TakenAt)
		}
		return attendance.PutFact{ID: id, Seq: seq, Content: lesson}, err
	})
}

func readLesson(r reader, old attendance.Content) attendance.Content {
	l := as[attendance.Lesson](old)
	l.At = 0 // The time of saving is not an input. See completeLesson.
	l.GroupID = cmp.Or(r.ID("group_id"), l.GroupID)
	r.Require("group_id", l.GroupID != 0)
	l.TeacherID = cmp.Or(r.ID("teacher_id"), l.TeacherID, r.caller)
	// for_id is the teacher whom a substitute replaces.
	if id, ok := r.Int("for_id", 0, input.MaxID); ok {
		l.ForID = uint64(id)
	}

	r.requireIfNew("date", r.day("date", &l.Day))
	r.requireIfNew("from", parse(r, &l.From, attendance.ParseMinute, invalid.New("from", invalid.NotMinute)))
	r.requireIfNew("until", parse(r, &l.Until, attendance.ParseMinute, invalid.New("until", invalid.NotMinute)))
	r.periods(&l)

	r.line("subject", &l.Title)
	r.line("topic", &l.Topic)
	l.State = cmp.Or(l.State, attendance.LessonHeld)
	choice(r, "state", &l.State, lessonStates)
	r.pupils(&l)
	return l
}

// periods reads the fields first and last, the numbers of the lesson's timetable periods. first without last means a
// single period. The flag activity marks a lesson outside the timetable, and clears the periods.
func (r reader) periods(l *attendance.Lesson) {
	if first, ok := r.Int("first", 0, attendance.MaxPeriod); ok {
		l.HasPeriods = true
		l.First, l.Last = uint8(first), uint8(first)
	} else if r.Flag("activity") {
		l.HasPeriods = false
		l.First, l.Last = 0, 0
	}

	if last, ok := r.Int("last", 0, attendance.MaxPeriod); ok {
		l.Last = uint8(last)
		r.Require("first", l.HasPeriods)
	}
}

// line reads a text, and replaces each run of spaces and line breaks by one space.
func (r reader) line(field string, to *string) {
	if s, ok := r.Text(field, 2*attendance.MaxTopic*utf8.UTFMax); ok {
		*to = strings.Join(strings.Fields(s), " ")
	}
}

// pupils reads the lists present, late, missing, sick and excused. A list in the body replaces the stored list. A list
// that the body omits is kept, minus the pupils whom the body names elsewhere. Sick and excused pupils are added to
// Missing, and each gets a leave report. Pupils whom the body does not name go into Unmentioned.
func (r reader) pupils(l *attendance.Lesson) {
	sick, _ := r.IDs("sick", attendance.MaxLessonPupils)
	excused, _ := r.IDs("excused", attendance.MaxLessonPupils)
	reported := attendance.Union(sick, excused)
	if len(reported) < len(sick)+len(excused) {
		r.Wrong("excused", invalid.Overlap, "sick")
	}

	// named collects the pupils whom the body lists, and kept the stored lists that it omits.
	named := reported
	var kept []*[]uint64
	for i, list := range []*[]uint64{&l.Present, &l.Late, &l.Missing} {
		if ids, ok := r.IDs([]string{"present", "late", "missing"}[i], attendance.MaxLessonPupils); ok {
			*list, named = ids, attendance.Union(named, ids)
		} else {
			kept = append(kept, list)
		}
	}
	for _, list := range kept {
		*list = attendance.Minus(*list, named)
	}

	l.Missing = attendance.Union(l.Missing, reported)
	l.Unmentioned = attendance.Minus(l.Pupils(), named)
	for _, user := range reported {
		report := attendance.LeaveReport{UserID: user, Code: attendance.Excused}
		if slices.Contains(sick, user) {
			report.Code = attendance.Sick
		}
		l.Reports = append(l.Reports, report)
	}
}

// checkLesson checks only the permission, so that a lesson that a wrong clock has dated ahead can still be deleted.
func checkLesson(s *access.Scope, c attendance.Content) error {
	l := as[attendance.Lesson](c)
	// For a caller who sees everyone, the unknown group is left to the later checks.
	if _, err := s.AnyGroup(l.GroupID); errors.Is(err, store.ErrNotFound) && !s.Everyone() {
		return refusal(attendance.UnknownGroup)
	}

	l.Day = min(l.Day, s.Today())
	return s.NeedToEnterLesson(l)
}

// completeLesson checks the time and the people of a lesson, and adds its time, reports and observations.
func completeLesson(
	s *access.Scope, old attendance.Fact, l attendance.Lesson, form LessonForm,
) (attendance.Lesson, error) {
	before := as[attendance.Lesson](old.Content)
	err := cmp.Or(
		checkBegun(s, l), form.checkMonth(s, l), checkPupils(s, before, l),
		checkTeacher(s, "teacher_id", before.TeacherID, l.TeacherID), checkTeacher(s, "for_id", before.ForID, l.ForID),
	)
	if err != nil {
		return l, err
	}
	if l.Reports, err = completeReports(s, old.ID, l, form); err != nil {
		return l, err
	}

	if form.TakenAt != 0 {
		l.At = form.savedAt(s, l.Slot, 0)
	}
	if l.Day != before.Day { // A new date applies to all pupils.
		l.Unmentioned = nil
	}
	l.Observations, err = observeLesson(s, old, l, form)
	return l, err
}

// completeReports returns the reports of lesson id with two additions for each pupil: the session (period of school
// hours) that contains the lesson, and whether the pupil had come to school when the form was saved. It also adds the
// form's retractions.
func completeReports(
	s *access.Scope, id uint64, l attendance.Lesson, form LessonForm,
) ([]attendance.LeaveReport, error) {
	register, err := unchecked.Tx(s).Register(l.Days())
	if err != nil {
		return nil, err
	}

	reports := slices.Clone(l.Reports)
	for i := range reports {
		report := &reports[i]
		_, f, err := register.Read(report.UserID)
		if err != nil {
			return nil, err
		}
		if f, err = form.rewind(s, l.Slot, report.UserID, f); err != nil {
			return nil, err
		}

		f.Observations = f.Observations.WithoutTicksOf(id) // The report takes back the lesson's own present mark.
		session, _ := f.SessionOf(l.Slot)
		if !l.HasPeriods && f.IsOnlyClub(session.Day, l.GroupID) {
			if err := checkClubReport(s, *report, session.Day); err != nil {
				return nil, err
			}
		}
		report.Session, report.InNight = session.Number, session.Day < l.Day
		// The pupil had come if the form showed that, or if the day's computed attendance does.
		report.AtSchool = form.Shown[report.UserID] == attendance.ExpectInside ||
			slices.ContainsFunc(attendance.Evaluate(f, session.Day, s.Now()).Marks, hasCome)
	}

	for _, user := range l.Missing {
		if slices.Contains(form.Retracted, user) {
			reports = append(reports, attendance.LeaveReport{UserID: user, Code: attendance.Absent})
		}
	}
	slices.SortFunc(reports, func(a, b attendance.LeaveReport) int { return cmp.Compare(a.UserID, b.UserID) })
	return reports, nil
}

// checkClubReport returns a problem unless the caller could also request the leave of a report as a note. The
// permission to enter a club's meeting does not extend to the school day.
func checkClubReport(s *access.Scope, report attendance.LeaveReport, day attendance.Day) error {
	dates := attendance.Dates{First: day, Last: day}
	request := attendance.Note{UserID: report.UserID, Dates: dates, Code: report.Code, State: attendance.Requested}
	err := CheckPermission(s, nil, request)
	if problem.IsCode(err, problem.CodeForbidden) {
		return errClubReport
	}
	return err
}

func hasCome(m attendance.Mark) bool {
	return m.Code.IsAttending()
}

// checkBegun refuses a lesson in the future. A lesson at 08:45 can be entered with pupils from 08:30 on. Without
// pupils, for example when it is cancelled, it can be entered all day.
func checkBegun(s *access.Scope, l attendance.Lesson) error {
	switch {
	case l.Day > s.Today():
		return problem.InvalidField("date", invalid.NotBegun)
	case len(l.Pupils()) > 0 && s.Now() < s.Params().Zone.At(l.Day, l.From-LessonLead):
		return problem.InvalidField("from", invalid.NotBegun)
	}
	return nil
}

// checkTeacher returns a problem if a field changes from before to an id that does not belong to a staff member.
func checkTeacher(s *access.Scope, field string, before, id uint64) error {
	if id == before || id == 0 {
		return nil
	}

	u, err := unchecked.Tx(s).User(id)
	switch {
	case errors.Is(err, store.ErrNotFound) || u.Erased:
		return problem.InvalidField(field, invalid.NoUser, id)
	case err == nil && u.Role == attendance.Student:
		return problem.InvalidField(field, invalid.Student, id)
	}
	return err
}

// addedPupils returns the pupils of l who are not in before, or all pupils if the group or the day has changed. Only
// these need to be checked: a pupil who is already listed may stay even after leaving the group.
func addedPupils(before, l attendance.Lesson) []uint64 {
	if before.GroupID != l.GroupID || before.Day != l.Day {
		return l.Pupils()
	}
	return attendance.Minus(l.Pupils(), before.Pupils())
}

// checkPupils returns a problem unless each added user of a lesson is a pupil of its group on its day.
func checkPupils(s *access.Scope, before, l attendance.Lesson) error {
	members, err := unchecked.Tx(s).MembersDuring(l.GroupID, l.Days())
	if err != nil {
		return err
	}

	for _, id := range addedPupils(before, l) {
		// u stays zero for a user who is not a member, and so fails the test below.
		var u attendance.User
		if slices.Contains(members, id) {
			if u, err = unchecked.Tx(s).User(id); err != nil {
				return err
			}
		}
		if u.Role != attendance.Student || u.Erased {
			field := map[attendance.Code]string{attendance.Present: "present", attendance.Late: "late"}[l.Listed(id)]
			return problem.InvalidField(cmp.Or(field, "missing"), invalid.NotInGroup, id)
		}
	}
	return nil
}
