package teaching

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// maxLessons bounds a journal. A class has about 1,000 lessons in a year, and a school of 32 classes 3,000 in a month.
const maxLessons = 5_000

var (
	errTooLarge  = problem.New(problem.CodeManyDays, "Select one teacher, one class, or fewer days.")
	errNoTeacher = problem.NotFound("teacher_id is not the id of a teacher.")
)

// Selection selects the lessons of a journal, and its view.
type Selection struct {
	lessons.List      // without a cursor and a limit
	ByPupil      bool // the sheet of a subject: a row for each pupil, and a column for each lesson
}

// ReadSelection reads the filters of [lessons.ReadList], and the parameters view and substitutes. The days are the
// semester by default.
func ReadSelection(q *input.Query, today attendance.Day) Selection {
	sel := Selection{List: lessons.List{
		Days: recap.ReadDates(q, today), Subject: q.Text("subject"),
		GroupID: q.ID("group_id"), TeacherID: q.ID("teacher_id"), UserID: q.ID("user_id"),
		WithSubstitutes: q.Flag("substitutes"),
	}}

	view := q.Text("view")
	sel.ByPupil = view == "pupils"
	switch {
	case !sel.ByPupil && view != "" && view != "lessons":
		q.Wrong("view", invalid.Choice, "lessons, pupils")
	case sel.ByPupil && sel.GroupID == 0:
		q.Wrong("view", invalid.Requires, "group_id")
	}
	return sel
}

// Filename returns the name of the file in a form.
func (sel Selection) Filename(form sheet.Form) string {
	name := fmt.Sprintf("lessons-%s-%s", sel.Days.Since, sel.Days.Until-1)
	if sel.TeacherID != 0 {
		name += fmt.Sprint("-teacher-", sel.TeacherID)
	}
	if sel.GroupID != 0 {
		name += fmt.Sprint("-group-", sel.GroupID)
	}
	if sel.ByPupil {
		name += "-pupils"
	}
	return name + "." + form.Extension()
}

// Journal is a teaching journal: the list of recorded lessons of a teacher or a class, which is printed and signed. A
// period is a numbered teaching hour of the day, and a mark is one pupil's attendance code in one lesson.
type Journal struct {
	Selection
	Entries   []Entry // by day and start
	Covered   []Entry // lessons that substitutes held for the selected teacher; with ByPupil, they are in Entries
	IsPartial bool    // the caller lacks permission for some lessons that the selection may match

	Coverage attendance.Coverage // the part of the selected days in which the groups' attendance counts

	School string
	Users  map[uint64]attendance.User // the teachers, and the pupils whom the view names
	Groups map[uint64]string
	// Classes contains the class of each pupil on the last day so far. It is nil unless the selection is a club's sheet.
	Classes map[uint64]string

	principals, signers []attendance.User
}

// Entry is a lesson in a journal.
type Entry struct {
	lessons.Marked
	Held      int            // number of periods held, excluding those that an earlier entry has counted
	Counted   []lessons.Mark // the marks, excluding those that count in a simultaneous entry
	EnteredOn attendance.Day // the day on which the lesson was recorded, if after the lesson's day; else 0
	IsInLeave bool           // it was held, although its teacher has approved leave for its time
}

// Held returns the number of periods that were held.
func (j Journal) Held() (periods int) {
	for _, e := range j.Entries {
		periods += e.Held
	}
	return periods
}

// Read returns the journal of a selection, with only the lessons that the caller may read. If the selection names a
// teacher or a group for which the caller has no permission, and no lesson is readable, Read returns an error.
func Read(s *access.Scope, sel Selection) (Journal, error) {
	j := Journal{
		Selection: sel, School: s.Params().School,
		Users: make(map[uint64]attendance.User), Groups: make(map[uint64]string),
	}
	sel.Limit = maxLessons
	all, err := sel.All(s)
	if errors.Is(err, lessons.ErrTooMany) {
		return j, errTooLarge
	}
	if err != nil {
		return j, err
	}

	// Separate the lessons that substitutes held for the selected teacher. The view by pupil keeps them with the
	// others.
	var own, covered []lessons.Marked
	for _, m := range all {
		if sel.ByPupil || cmp.Or(sel.TeacherID, m.TeacherID) == m.TeacherID {
			own = append(own, m)
		} else {
			covered = append(covered, m)
		}
	}
	zone, isOfPupils := s.Params().Zone, sel.GroupID != 0 || sel.UserID != 0
	j.Entries, j.Covered = entriesOf(own, zone, isOfPupils), entriesOf(covered, zone, isOfPupils)

	// Check the caller's permission on the first and the last day so far. If either is missing, lessons may be missing.
	last := max(sel.Days.Since, min(sel.Days.Until-1, s.Today()))
	needOn := func(day attendance.Day) error {
		slot := attendance.Slot{GroupID: sel.GroupID, TeacherID: sel.TeacherID, Day: day}
		return s.NeedLesson(attendance.Lesson{Slot: slot})
	}
	errFirst, errLast := needOn(sel.Days.Since), needOn(last)
	for _, err := range []error{errFirst, errLast} {
		if err != nil && !problem.IsCode(err, problem.CodeForbidden) {
			return j, err
		}
	}
	j.IsPartial = errFirst != nil || errLast != nil
	if errFirst != nil && errLast != nil && len(all) == 0 && sel.GroupID+sel.TeacherID != 0 {
		return j, errLast
	}

	if err := j.readNames(s); err != nil {
		return j, err
	}
	if err := j.readClasses(s, last); err != nil {
		return j, err
	}
	if err := j.readLeave(s); err != nil {
		return j, err
	}
	j.Coverage, err = recap.ReadCoverage(s, sel.Days, slices.Collect(maps.Keys(j.Groups))...)
	if err != nil {
		return j, err
	}
	err = j.readSigners(s, last)
	return j, err
}

// entriesOf returns an entry for each lesson, and counts simultaneous periods and marks only once. all must be sorted
// by day. If isOfPupils is set, it counts the periods that the pupils have had, and otherwise the periods that each
// teacher has held.
//
// For example, a teacher has 7A in periods 3 and 4, and also 7B in periods 4 and 5. She has held three periods. Two
// teachers who share 7A in periods 3 and 4 have held two each, and the class has had two. Only lessons in the state
// LessonHeld count, so a task that pupils do without a teacher adds no period.
func entriesOf(all []lessons.Marked, zone attendance.Zone, isOfPupils bool) []Entry {
	entries, counted := make([]Entry, len(all)), lessons.Counted(all)
	firstOfDay := 0
	for i, m := range all {
		entries[i].Marked, entries[i].Counted = m, counted[m.ID]
		if entered, _ := zone.Day(m.At); entered > m.Day {
			entries[i].EnteredOn = entered
		}
		if m.Day != all[firstOfDay].Day {
			firstOfDay = i
		}

		for period := m.First; period <= m.Last; period++ {
			// A period counts for this entry unless an earlier entry of the day has counted the same period.
			holds := func(x lessons.Marked) bool {
				return x.State == attendance.LessonHeld && x.HasPeriod(period) &&
					(isOfPupils || x.TeacherID == m.TeacherID) && x.Overlaps(m.Slot)
			}
			if holds(m) && !slices.ContainsFunc(all[firstOfDay:i], holds) {
				entries[i].Held++
			}
		}
	}
	return entries
}

// readNames reads the users and the groups that the table names.
func (j *Journal) readNames(s *access.Scope) error {
	users, groups := []uint64{j.TeacherID}, []uint64{j.GroupID}
	for _, e := range slices.Concat(j.Entries, j.Covered) {
		users, groups = append(users, e.TeacherID, e.ForID), append(groups, e.GroupID)
		users = append(users, e.Missing...)
		if j.ByPupil {
			users = append(append(users, e.Present...), e.Late...)
		}
	}

	for _, id := range users {
		if _, isRead := j.Users[id]; isRead || id == 0 {
			continue
		}
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return err
		}
		j.Users[id] = u
	}
	if j.TeacherID != 0 && j.Users[j.TeacherID].Role == attendance.Student {
		return errNoTeacher
	}

	for _, id := range groups {
		if _, isRead := j.Groups[id]; isRead || id == 0 {
			continue
		}
		g, err := s.AnyGroup(id)
		if err != nil {
			return err
		}
		j.Groups[id] = g.Name
	}
	return nil
}

// readClasses sets j.Classes, if the selected group is a club on a day. It needs j.Users.
func (j *Journal) readClasses(s *access.Scope, day attendance.Day) error {
	if !j.ByPupil {
		return nil
	}
	club, err := s.Club(j.GroupID, day)
	if err != nil || !club.Meets() {
		return err
	}

	j.Classes = make(map[uint64]string)
	for id := range j.Users {
		if j.Classes[id], err = lessons.ClassOn(s, id, day); err != nil {
			return err
		}
	}
	return nil
}

// readLeave sets Entry.IsInLeave. It needs j.Users, so readNames must run first.
func (j *Journal) readLeave(s *access.Scope) error {
	teachers := make(map[uint64]attendance.EvalInput)
	for i, e := range j.Entries {
		f, isRead := teachers[e.TeacherID]
		if !isRead {
			var err error
			if f, err = unchecked.Tx(s).ScheduleOf(j.Users[e.TeacherID], j.Days); err != nil {
				return err
			}
			teachers[e.TeacherID] = f
		}

		session, _ := f.SessionOf(e.Slot)
		leave := f.Leave(session)
		// The teacher is away if she has leave for the whole block of school hours, or for every minute of the lesson.
		isAway := leave.Excuse.Code != 0 || leave.Between(e.From, e.Until) == e.Until-e.From
		j.Entries[i].IsInLeave = isAway && e.State == attendance.LessonHeld
	}
	return nil
}

// readSigners reads who signs the journal as of a day: the principal, and the selected teacher. Without a selected
// teacher, the teachers in charge of the selected group sign.
func (j *Journal) readSigners(s *access.Scope, day attendance.Day) (err error) {
	if j.principals, err = recap.SigningPrincipals(unchecked.Tx(s), day); err != nil {
		return err
	}

	ids := []uint64{j.TeacherID}
	if j.TeacherID == 0 {
		people, err := unchecked.Tx(s).PeopleDuring(j.GroupID, day.Only())
		if err != nil {
			return err
		}
		ids = people[store.Responsible]
	}
	for _, id := range ids {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return err
		}
		j.signers = append(j.signers, u)
	}
	return nil
}

// Listed is a teacher or a group in the result of [ReadIndex].
type Listed struct {
	ID            uint64
	Name          string
	Lessons, Held int // Held counts periods
}

// tally contains the totals of an index, by the id of a teacher or a group.
type tally map[uint64]Listed

// add counts the lessons of one day, by group or else by teacher.
func (t tally) add(all []lessons.Marked, zone attendance.Zone, byGroup bool) {
	byID := make(map[uint64][]lessons.Marked)
	for _, m := range all {
		id := m.TeacherID
		if byGroup {
			id = m.GroupID
		}
		byID[id] = append(byID[id], m)
	}
	for id, own := range byID {
		held := Journal{Entries: entriesOf(own, zone, byGroup)}.Held()
		t[id] = Listed{ID: id, Lessons: t[id].Lessons + len(own), Held: t[id].Held + held}
	}
}

// ReadIndex returns the teachers and the groups of the lessons that the caller may read on some days, each by name.
func ReadIndex(s *access.Scope, days attendance.DayRange) (teachers, groups []Listed, _ error) {
	byTeacher, byGroup := make(tally), make(tally)
	for day := days.Since; day < days.Until; day++ { // Only one day's lessons are in memory at a time.
		all, err := lessons.List{Days: day.Only()}.Unmarked(s)
		if err != nil {
			return nil, nil, err
		}
		byTeacher.add(all, s.Params().Zone, false)
		byGroup.add(all, s.Params().Zone, true)
	}

	for id, listed := range byTeacher {
		u, err := unchecked.Tx(s).User(id)
		if err != nil {
			return nil, nil, err
		}
		listed.Name = u.Name
		teachers = append(teachers, listed)
	}
	for id, listed := range byGroup {
		g, err := s.AnyGroup(id)
		if err != nil {
			return nil, nil, err
		}
		listed.Name = g.Name
		groups = append(groups, listed)
	}

	for _, list := range [][]Listed{teachers, groups} {
		slices.SortFunc(list, func(a, b Listed) int { return cmp.Compare(a.ID, b.ID) })
	}
	names.Sort(teachers, func(l Listed) string { return l.Name })
	grade.Sort(groups, func(l Listed) string { return l.Name })
	return teachers, groups, nil
}
