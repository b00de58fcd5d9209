package lesson

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/ui"
)

// This file fills the form in which a teacher records a lesson: its subject, topic and periods, and a row with an
// answer (present, late, sick and so on) for each pupil. save.go processes the submitted form.
//
// A period is a numbered slot of the timetable, such as period 3 from 08:30 to 09:15. A draft (lessons.Draft) is a
// stored or proposed lesson with its pupils' rows. If a substitute teaches, ForID is the replaced teacher.

// NewRoute and Route are the routes of the form for a new lesson and for a stored lesson.
const (
	NewRoute = "/lessons/new"
	Route    = "/lessons/{id}"

	// taskOnly is the form's value for a lesson in which the class only got a task, and attendance was not taken.
	taskOnly = "task_only"
)

func lessonPath(id uint64) string { return fmt.Sprint("/lessons/", id) }

// NewPath returns the URL of the form for a lesson that has at least a group and a day.
func NewPath(l attendance.Lesson) string {
	params := []string{"group_id", fmt.Sprint(l.GroupID), "date", l.Day.String(), "subject", l.Title}
	if l.TeacherID != 0 {
		params = append(params, "teacher_id", fmt.Sprint(l.TeacherID))
	}
	if l.ForID != 0 {
		params = append(params, "for_id", fmt.Sprint(l.ForID))
	}

	switch {
	case l.HasPeriods:
		params = append(params, "first", fmt.Sprint(l.First), "last", fmt.Sprint(l.Last))
	case l.Until != 0:
		params = append(params, "from", l.From.String(), "until", l.Until.String())
	}
	return page.URL(NewRoute, params...)
}

func (s *Pages) lessonRoutes() []auth.Route {
	params := []string{"group_id", "teacher_id", "for_id", "date", "first", "last", "from", "until", "subject"}
	fresh := page.New(s.Site, page.TodayTab.Key, readLesson, params...)
	stored := page.New(s.Site, page.TodayTab.Key, readLesson)
	self, class := access.Staff.About(access.Self), access.Staff.About(access.OneGroup)
	create := rollcall.Resendable(rollcall.NewLessonKind, saveLesson)
	change := rollcall.Resendable(rollcall.ChangedLessonKind, saveLesson)
	return []auth.Route{
		page.Get(NewRoute, self, fresh.Show).FromHome(),
		page.Post(NewRoute, self, fresh.Form(create)).WithBody(rollcall.MaxForm).FromHome(),
		page.Get(Route, class, stored.Show).FromHome(),
		page.Post(Route, class, stored.Form(change)).WithBody(rollcall.MaxForm).FromHome(),
		page.Post(Route+"/delete", class, stored.Form(rollcall.Resendable(rollcall.DeletedLessonKind, deleteLesson))).
			FromHome(),
	}
}

// askedLesson returns the id of the stored lesson in the request's path. If the path has no id, it returns the new
// lesson that the query describes.
func askedLesson(r *page.Request) (id uint64, l attendance.Lesson, err error) {
	if r.Var("id") != "" {
		id, err = r.PathID()
		return id, l, err
	}

	q := r.Params
	l.GroupID, l.TeacherID = q.ID("group_id"), q.ID("teacher_id")
	l.ForID = q.ID("for_id")
	if !q.Has("group_id") {
		q.Wrong("group_id", invalid.Missing)
	}
	l.Day, _ = q.Day("date")
	l.From, l.Until = queryMinute(q, "from"), queryMinute(q, "until")
	l.Title, l.HasPeriods = q.Text("subject"), q.Has("first")
	l.First = uint8(q.Number("first", 0, attendance.MaxPeriod, 0))
	l.Last = uint8(q.Number("last", uint64(l.First), attendance.MaxPeriod, uint64(l.First)))
	return 0, l, q.Done()
}

// queryMinute returns a time of day, or 0.
func queryMinute(q *input.Query, name string) attendance.Minute {
	m, ok := attendance.ParseMinute(cmp.Or(q.Text(name), "00:00"))
	if !ok || m > attendance.DayMinutes {
		q.Wrong(name, invalid.NotMinute)
	}
	return m
}

// readLesson reads the form of a lesson. A submitted form keeps its input. It may have met a conflict: the same lesson
// was stored or changed after the form was opened. It then becomes a form that edits the stored lesson; see
// mergeLesson.
func readLesson(r *page.Request, d *Lesson) error {
	r.ReadRanges("kept")         // Accept this parameter, which only the phone's JavaScript needs.
	left := r.ReadRanges("left") // pupils who have left the group, so the last save skipped them
	id, asked, err := askedLesson(r)
	if err != nil {
		return err
	}
	asked = withSentTimes(asked, d.Values)
	hasConflict := d.Form.Problem == attendance.FactChanged.String()
	if id == 0 && d.Existing != 0 {
		id, hasConflict = d.Existing, true
	}

	return r.ReadState(func(tx *access.Scope) error {
		if !tx.HasLessons() { // Only meetings need no bell times, and they have their own form.
			return access.ErrLessonsOff
		}
		draft, err := readDraft(tx, id, asked)
		if err != nil {
			return err
		}

		// The version identifies the lesson even after a backup is restored, when its id may differ.
		version, err := resend.LessonVersion(tx, draft.Seq)
		if err != nil {
			return err
		}

		r.Days = draft.Day.Only()
		stored := lessonValues(draft)
		stored.Set("version", version)
		switch {
		case d.Values == nil:
			d.Values, d.Existing = stored, draft.Existing
		case hasConflict:
			d.HasMet, d.StoredTopic = true, draft.Topic
			mergeLesson(d.Values, stored)
		}
		describeLesson(draft, d)
		d.IsToday = schoolday.IsForToday(d.Values, draft.Day == tx.Today())
		addLessonSeats(tx, draft, d)
		if err := markLessonConflicts(tx, draft, d); err != nil {
			return err
		}
		if d.Skipped, err = rollcall.ReadSkippedRows(tx, draft.GroupID, draft.Day, left); err != nil {
			return err
		}
		return readLessonTeachers(tx, draft, d)
	})
}

func readDraft(tx *access.Scope, id uint64, l attendance.Lesson) (lessons.Draft, error) {
	if id != 0 {
		return lessons.ReadDraft(tx, id)
	}
	return lessons.NewDraft(tx, l)
}

// lessonValues returns the form fields of a draft, except the pupils' rows. The times stay empty if they follow from
// the periods.
func lessonValues(draft lessons.Draft) url.Values {
	v := url.Values{
		"seq": {fmt.Sprint(draft.Seq)}, "subject": {draft.Title}, "topic": {draft.Topic},
		"state": {draft.State.String()}, "teacher_id": {fmt.Sprint(draft.TeacherID)},
	}
	if draft.ForID != 0 {
		v.Set("for_id", fmt.Sprint(draft.ForID))
	}
	if draft.State == attendance.LessonTask && !draft.HasPupils {
		v.Set("state", taskOnly)
	}

	if draft.HasPeriods {
		v.Set("first_period", fmt.Sprint(draft.First))
	}
	if draft.Last != draft.First {
		v.Set("last_period", fmt.Sprint(draft.Last))
	}
	from, until, ok := draft.Periods.Times(draft.First, draft.Last)
	if !draft.HasPeriods || !ok || from != draft.From || until != draft.Until {
		v.Set("lesson_from", draft.From.String())
		v.Set("lesson_until", draft.Until.OnClock().String())
	}
	return v
}

// mergeLesson turns a submitted form into a change of a stored lesson, and keeps what the teacher has entered. The
// stored values fill an empty topic, an empty replaced teacher (for_id), and each row that the teacher has not changed.
func mergeLesson(sent, stored url.Values) {
	sent.Set("seq", stored.Get("seq"))
	sent.Set("version", stored.Get("version"))
	for _, field := range []string{"topic", "for_id"} {
		sent.Set(field, cmp.Or(sent.Get(field), stored.Get(field)))
	}

	// A pupil's row has the fields was (the answer shown at first), pick (the box "present") and why (any other
	// answer).
	for _, id := range rollcall.RowsOf(sent) {
		if rollcall.IsAsShown(sent, id) {
			sent.Del("why." + id)
			sent.Del("pick." + id)
		}
		sent.Del("was." + id)
	}
}

// describeLesson fills d, except for the pupils' rows and the teachers.
func describeLesson(draft lessons.Draft, d *Lesson) {
	d.ID, d.Action = draft.ID, lessonPath(draft.ID)
	if draft.ID == 0 {
		d.Action = NewPath(draft.Lesson)
	}
	d.GroupName, d.Day = draft.GroupName, draft.Day.Time()
	d.Date, d.OffersAll = draft.Day.String(), draft.OffersAll()
	d.Subjects, d.LastTopic = draft.Subjects, draft.LastTopic

	periods := make(map[uint8]Period)
	if draft.HasPeriods { // The timetable may no longer contain the lesson's periods.
		periods[draft.First], periods[draft.Last] = Period{Number: draft.First}, Period{Number: draft.Last}
	}
	for _, p := range draft.Periods {
		from, until := page.WallTime(p.From), page.WallTime(p.Until)
		periods[p.Number] = Period{Number: p.Number, HasTimes: true, From: from, Until: until}
	}
	for _, number := range slices.Sorted(maps.Keys(periods)) {
		d.Periods = append(d.Periods, periods[number])
	}
}

// addLessonSeats adds a row (a rollcall.Seat) for each pupil. A submitted row keeps its answer. The button "Whole
// class" gives the pupils who are marked as not taking part the default answer of a new lesson.
func addLessonSeats(tx *access.Scope, draft lessons.Draft, d *Lesson) {
	ticksAll := d.Values.Has("all") && d.OffersAll
	for _, seat := range draft.Rows {
		id := fmt.Sprint(seat.ID)
		seat.Name = tx.NameInClass(seat.ID, seat.Name)
		row := lessonSeat(seat)
		row.Seen = rollcall.SeenView(tx, seat.Seen)
		// Tell the teacher if only a check-in from outside the school shows that the pupil has come.
		if seat.Session.Remote.IsUnconfirmed {
			row.Member, row.HasEvidence = schoolday.MemberView(tx, seat.Name, seat.Session), true
		}
		answer := cmp.Or(rollcall.SentAnswer(d.Values, id), formAnswers[seat.Answer])
		if d.Values.Has("was." + id) {
			row.Was = d.Values.Get("was." + id)
		}
		if answer == rollcall.NotPart && d.Values.Has("whole") {
			answer = formAnswers[seat.AsPart()]
		}
		d.LeftOut += schoolday.OneIf(answer == rollcall.NotPart)
		if seat.AsPart() == lessons.Present {
			d.Inside = append(d.Inside, seat.ID)
		}

		// The button "all are present" checks only the missing pupils about whom nothing is known.
		isMissing := answer == "" || answer == string(ui.Absent)
		row.IsTicked = answer == string(ui.Present) || (ticksAll && isMissing && row.IsUnknown)
		if slices.Contains(row.Whys, answer) {
			row.Why = answer
		}
		d.Seats = append(d.Seats, row)
	}
	d.IsStarted = draft.HasPupils || rollcall.IsStarted(d.RollForm)
}

// lessonSeat returns the row of a pupil without its answer. It offers the answers sick and excused only if the pupil
// has no leave yet. A pending request that the teacher cannot take back is shown like leave.
func lessonSeat(seat lessons.Row) rollcall.Seat {
	row := rollcall.Seat{
		ID: seat.ID, Member: ui.Member{Name: seat.Name, Code: ui.Code(seat.SessionCode.String())},
		Was: formAnswers[seat.Answer], Why: string(ui.Absent), AbsentAs: ui.Code(seat.Mark.Code.String()),
		Whys:      []string{string(ui.Absent), string(ui.Late), rollcall.NotPart},
		IsUnknown: seat.Expected == attendance.ExpectUnknown,
	}
	if seat.Requested != 0 {
		row.Request, row.IsAwaited = seat.Requested.String(), true
	}
	if seat.Requested != 0 && seat.Answer != lessons.Sick && seat.Answer != lessons.Excused {
		row.AbsentAs = ui.Code(row.Request)
	}
	if !row.AbsentAs.IsLeave() {
		row.Whys = slices.Insert(row.Whys, 0, string(ui.Sick), string(ui.Excused))
	}
	row.HasEvidence = row.Code.IsLeave() || row.Code == ui.Absent
	return row
}

// readLessonTeachers reads the teachers whom the form offers as the replaced teacher. A caller who may enter lessons
// for others, such as the front desk, also chooses from them who has taught.
func readLessonTeachers(tx *access.Scope, draft lessons.Draft, d *Lesson) (err error) {
	if d.ChoosesTeacher, err = lessons.MayEnterForOthers(tx, draft.GroupID, draft.Day); err != nil {
		return err
	}
	if d.TeacherName, err = page.NamesOf(tx)(draft.TeacherID); err != nil {
		return err
	}

	teachers, err := lessons.Teachers(tx, draft.Lesson)
	if err != nil {
		return err
	}
	for _, teacher := range teachers {
		if d.ChoosesTeacher || teacher.ID != draft.TeacherID {
			d.Teachers = append(d.Teachers, ui.Choice{ID: teacher.ID, Name: teacher.Name})
		}
	}
	return nil
}
