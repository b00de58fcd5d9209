package lesson

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file saves the form in which a teacher records a lesson and its attendance. A period is a numbered slot of the
// timetable. If a substitute teaches, ForID is the replaced teacher.
//
// In that form, each pupil's row has three fields. For the pupil with id 42, was.42 is the answer that the form showed
// when it was opened, pick.42 is the checkbox for "present", and why.42 is the answer that applies if that box is
// unchecked.

// formAnswers maps the answers of a lesson to the values that the rows of a roll call form use.
var formAnswers = map[lessons.Answer]string{
	lessons.Present: string(ui.Present), lessons.Late: string(ui.Late), lessons.Missing: string(ui.Absent),
	lessons.Sick: string(ui.Sick), lessons.Excused: string(ui.Excused), lessons.NotPart: rollcall.NotPart,
}

// lessonFields maps the field names in a validation error to the form's field names, where they differ.
var lessonFields = map[string]string{
	"first": "first_period", "last": "last_period", "from": "lesson_from", "until": "lesson_until",
	"present": "marks", "late": "marks", "missing": "marks",
}

// withSentTimes returns a new lesson with the periods and the times of a form, as far as they can be read.
func withSentTimes(l attendance.Lesson, v url.Values) attendance.Lesson {
	if first, err := strconv.ParseUint(v.Get("first_period"), 10, 8); err == nil && first <= attendance.MaxPeriod {
		l.HasPeriods = true
		l.First, l.Last = uint8(first), uint8(first)
		l.From, l.Until = 0, 0
	}
	if last, err := strconv.ParseUint(v.Get("last_period"), 10, 8); err == nil && last <= attendance.MaxPeriod {
		l.Last = max(l.First, uint8(last))
	}

	if at, err := strconv.ParseUint(v.Get("taken_at"), 10, schoolday.DeviceTimeBits); err == nil {
		l.At = attendance.Millis(at)
	}

	from, hasFrom := attendance.ParseTypedMinute(v.Get("lesson_from"))
	until, hasUntil := attendance.ParseTypedMinute(v.Get("lesson_until"))
	until = cmp.Or(until, attendance.DayMinutes) // A field for times has 00:00 for the end of the day.
	if !hasFrom || !hasUntil || from >= until || until > attendance.DayMinutes {
		return l
	}
	l.From, l.Until = from, until
	if v.Get("first_period") == "" { // an activity
		l.HasPeriods = false
		l.First, l.Last = 0, 0
	}
	return l
}

// followSubject updates the subject of a new lesson after the user has chosen another replaced teacher, and reports
// whether the subject has changed. A substitute's form opens with the substitute's own subject, but the lesson probably
// has the replaced teacher's subject. A subject that the user has typed stays.
func followSubject(r *page.Request, v url.Values, e lessons.Entry) (hasChanged bool, _ error) {
	id, shown, err := askedLesson(r)
	if err != nil || id != 0 || e.ForID == shown.ForID || e.Subject != shown.Title {
		return false, err
	}
	sent := withSentTimes(shown, v)
	sent.ForID, sent.Title = e.ForID, ""

	draft, err := newDraft(r, sent)
	if err != nil || draft.Title == "" || strings.EqualFold(draft.Title, e.Subject) {
		return false, err
	}
	v.Set("subject", draft.Title)
	return true, nil
}

func newDraft(r *page.Request, l attendance.Lesson) (draft lessons.Draft, err error) {
	_, err = r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		draft, err = lessons.NewDraft(tx, l)
		return err
	})
	return draft, err
}

// followTimes compares the untouched rows of a new lesson with those of a new form, if the teacher has chosen another
// start or another replaced teacher. It changes no answer, and returns the rows that would open differently.
//
// For example, a form for yesterday opens with period 1, in which a latecomer is not marked present. If the teacher
// chooses period 5, she must see that before the pupil counts as having skipped it.
func followTimes(r *page.Request, v url.Values, e lessons.Entry) (refill rollcall.Refill, _ error) {
	id, shown, err := askedLesson(r)
	if err != nil || id != 0 || len(e.Answers) == 0 {
		return refill, err
	}
	sent := withSentTimes(shown, v)
	sent.ForID, sent.Title = e.ForID, v.Get("subject")
	hasMoved := sent.First != shown.First || sent.From != shown.From || sent.HasPeriods != shown.HasPeriods
	if !hasMoved && sent.ForID == shown.ForID {
		return refill, nil
	}

	draft, err := newDraft(r, sent)
	if err != nil {
		return refill, err
	}

	fields := make(url.Values)
	for _, seat := range draft.Rows {
		row := strconv.FormatUint(seat.ID, 10)
		if !v.Has("was."+row) || !rollcall.IsAsShown(v, row) {
			continue // The form lacks this pupil, or the teacher has answered for her.
		}
		joinsOrLeaves := (v.Get("was."+row) == rollcall.NotPart) != (seat.Answer == lessons.NotPart)
		if !hasMoved && !joinsOrLeaves {
			continue // Only the replaced teacher has changed, which does not concern this pupil.
		}

		v.Set("was."+row, formAnswers[seat.Answer])
		// After school, every row without leave opens blank. That is no reason to doubt a tick.
		isInformed := seat.IsInSession || seat.Answer != lessons.Unknown
		if joinsOrLeaves || (isInformed && !rollcall.IsAsShown(v, row)) {
			refill.Names = append(refill.Names, seat.Name)
			addOpeningFields(fields, row, seat.Answer)
		}
	}
	refill.Fields = fields.Encode()
	return refill, nil
}

// addOpeningFields adds the fields with which a new form opens the row of a pupil: present, missing, unknown or not
// part of the lesson. An unchecked box is "".
func addOpeningFields(fields url.Values, id string, answer lessons.Answer) {
	fields.Set("pick."+id, "")
	fields.Set("why."+id, string(ui.Absent))
	if answer == lessons.NotPart {
		fields.Set("why."+id, rollcall.NotPart)
	}
	if answer == lessons.Present {
		fields.Set("pick."+id, "on")
	}
}

// refillRows sets the rows of a form to the encoded fields of a [rollcall.Refill].
func refillRows(v url.Values, encoded string) error {
	fields, err := url.ParseQuery(encoded)
	if err != nil {
		return invalid.New("marks", invalid.BadItem)
	}
	for _, id := range rollcall.RowsOf(v) {
		if !fields.Has("why." + id) {
			continue
		}
		v.Set("why."+id, fields.Get("why."+id))
		v.Del("pick." + id)
		if fields.Get("pick."+id) != "" {
			v.Set("pick."+id, "on")
		}
	}
	return nil
}

// sentLesson reads the form for the lesson of a request.
func sentLesson(r *page.Request, in *page.Form) (e lessons.Entry, _ error) {
	id, asked, errAsked := askedLesson(r)
	seq, errSeq := in.Number("seq", 63)
	teacher, errTeacher := in.Number("teacher_id", 63)
	takenAt, errTaken := in.Number("taken_at", schoolday.DeviceTimeBits)
	replaced, err := in.Number("for_id", 63)
	if err := cmp.Or(errAsked, errSeq, errTeacher, errTaken, err); err != nil {
		return e, err
	}

	e = lessons.Entry{
		ID: id, Seq: seq, GroupID: asked.GroupID, TeacherID: teacher, ForID: replaced, Date: in.Get("date"),
		First: in.Get("first_period"), From: in.Get("lesson_from"), Until: in.Get("lesson_until"),
		Subject: in.Get("subject"), Topic: in.Get("topic"), State: in.Get("state"),
	}
	e.TakenAt = attendance.Millis(takenAt)
	if e.First != "" {
		e.Last = in.Get("last_period")
	}
	if e.Until == "00:00" { // A field for times cannot hold the end of the day.
		e.Until = attendance.DayMinutes.String()
	}

	// A lesson in which the class only got a task, or which was cancelled, has no attendance.
	switch e.State {
	case taskOnly:
		e.State = attendance.LessonTask.String()
	case attendance.LessonCancelled.String():
	default:
		e.Answers, err = sentLessonAnswers(in.Values)
	}
	return e, err
}

// sentLessonAnswers returns the answer of each row, by pupil.
func sentLessonAnswers(v url.Values) (map[uint64]lessons.Answer, error) {
	answers := make(map[uint64]lessons.Answer)
	for _, id := range rollcall.RowsOf(v) {
		user, err := strconv.ParseUint(id, 10, 63)
		if err != nil {
			return nil, invalid.New("marks", invalid.BadItem)
		}
		for answer, spelled := range formAnswers {
			if spelled == rollcall.SentAnswer(v, id) {
				answers[user] = answer
			}
		}
		if answers[user] == lessons.Unknown {
			return nil, invalid.New("marks", invalid.BadItem)
		}
	}
	return answers, nil
}

// adaptLesson puts into d what follows from another start or another replaced teacher: a new subject, and the rows that
// would open differently.
func adaptLesson(r *page.Request, e lessons.Entry, d *Lesson) (err error) {
	if d.NewSubject, err = followSubject(r, d.Values, e); err != nil {
		return err
	}
	d.Refill, err = followTimes(r, d.Values, e)
	return err
}

// askAboutLesson puts into d the questions that the teacher must confirm: whether so many pupils are really absent,
// whether the date is right although her phone has another, and whether the lesson was outside school hours. An
// activity (a lesson without periods) never asks about absences, because they change no attendance code.
func askAboutLesson(r *page.Request, in *page.Form, e lessons.Entry, d *Lesson) (err error) {
	isActivity := e.First == ""
	d.MissesMany = !isActivity && shownRows(d.Values, e).MissesMany()
	if d.DeviceDay, err = otherDayOfLesson(r, in); err != nil {
		return err
	}
	d.Outside, err = outsideHours(r, e)
	return err
}

// saveLesson saves the form with the ticks that the teacher sees, or returns it unsaved in two cases. The buttons "all
// are present", "whole class" and "refill" only check its boxes, as in a roll call. A form that raises a question
// returns with it, until the teacher confirms with the button "anyway".
func saveLesson(r *page.Request, in *page.Form, d *Lesson) (page.Next, error) {
	e, err := sentLesson(r, in)
	if err != nil {
		return nil, err
	}

	isConfirmed := in.Values.Has("anyway")
	if !isConfirmed {
		if err := adaptLesson(r, e, d); err != nil {
			return nil, err
		}
	}
	if in.Values.Has("all") || in.Values.Has("whole") || in.Values.Has("refill") {
		// The teacher will see the resulting form, so it follows the chosen periods without a question.
		fields := cmp.Or(in.Values.Get("refill"), d.Refill.Fields)
		d.NewSubject, d.Refill = false, rollcall.Refill{}
		return page.Stay(http.StatusOK), refillRows(d.Values, fields)
	}

	if !isConfirmed {
		if err := askAboutLesson(r, in, e, d); err != nil {
			return nil, err
		}
	}
	if d.Asks() {
		return page.Stay(http.StatusOK), nil
	}

	if err := describeRows(d.Values, &e); err != nil {
		return nil, err
	}
	saved, err := lessons.Save(r.Context(), r.Caller, in.Key, e)
	if err != nil {
		return nil, explainLesson(err, d)
	}
	// If some pupils' rows were not saved, return to the lesson, which names them.
	if skipped := e.Skipped(saved.Lesson); len(skipped) > 0 {
		return page.Done(lessonPath(saved.ID), "lesson_saved", rollcall.KeptParams(nil, skipped)...).
			Naming(page.Details{Key: in.Key}), nil
	}
	return afterLesson(saved.Day, "lesson_saved").Naming(page.Details{Key: in.Key}), nil
}

// shownExpectations maps the answer that a new lesson's row showed at first to what was then known about the pupil.
var shownExpectations = map[string]attendance.Expectation{
	"": attendance.ExpectUnknown, string(ui.Present): attendance.ExpectInside, string(ui.Absent): attendance.ExpectAway,
}

// describeRows sets e.Shown to what the rows of a new lesson showed at first, and e.Retracted to the rows that showed a
// report. It also sets e.ChangedAt from the fields changed_ID, which contain the time at which the teacher changed a
// row while the form waited on her phone.
func describeRows(v url.Values, e *lessons.Entry) error {
	e.Shown, e.ChangedAt = make(map[uint64]attendance.Expectation), make(map[uint64]attendance.Millis)
	for user, answer := range e.Answers {
		id := strconv.FormatUint(user, 10)
		at, err := strconv.ParseUint(cmp.Or(v.Get("changed_"+id), "0"), 10, schoolday.DeviceTimeBits)
		if err != nil {
			return invalid.New("marks", invalid.BadItem)
		}
		e.ChangedAt[user] = attendance.Millis(at)
		was := v.Get("was." + id)
		if shown, ok := shownExpectations[was]; ok && e.ID == 0 {
			e.Shown[user] = shown
		}
		if answer == lessons.Missing && (was == string(ui.Sick) || was == string(ui.Excused)) {
			e.Retracted = append(e.Retracted, user)
		}
	}
	return nil
}

// otherDayOfLesson returns the browser's time if the form is meant for today, but the browser's date is not the
// lesson's. Otherwise it returns the zero time.
func otherDayOfLesson(r *page.Request, in *page.Form) (time.Time, error) {
	if !schoolday.IsForToday(in.Values, false) {
		return time.Time{}, nil
	}
	day, errDay := page.ReadDay(in.Values, "date")
	zone, err := page.ReadZone(r.Request)
	if err := cmp.Or(errDay, err); err != nil {
		return time.Time{}, err
	}
	return schoolday.OtherDeviceDay(in, attendance.Zone(zone), day, 0)
}

// shownRows counts the rows of a lesson as its form has shown them, which may be hours ago on a phone without a signal.
// The count only distinguishes the rows that opened without an answer, so all others are passed as ExpectAway.
func shownRows(v url.Values, e lessons.Entry) (rows attendance.Rows) {
	for user, answer := range e.Answers {
		expected := attendance.ExpectUnknown
		if was := v.Get("was." + strconv.FormatUint(user, 10)); was != "" && was != rollcall.NotPart {
			expected = attendance.ExpectAway
		}
		if answer != lessons.NotPart {
			rows.Add(expected, answer == lessons.Missing)
		}
	}
	return rows
}

// explainLesson translates the field names in err to those of the form. It also records in d whether the lesson already
// exists, or has not begun yet.
func explainLesson(err error, d *Lesson) error {
	p := problem.Of(err)
	d.Existing = p.Lesson
	if len(p.Fields) == 0 {
		return err
	}

	fields := slices.Clone(p.Fields)
	for i, f := range fields {
		fields[i].Name = cmp.Or(lessonFields[f.Name], f.Name)
		if f.Code == invalid.NotBegun {
			d.IsEarly, fields[i].Name = true, ""
		}
	}
	return problem.InvalidBody(fields...)
}

func deleteLesson(r *page.Request, in *page.Form, _ *Lesson) (page.Next, error) {
	id, errID := r.PathID()
	day, err := page.ReadDay(in.Values, "date")
	if err := cmp.Or(errID, err); err != nil {
		return nil, err
	}
	key := in.KeyFor("delete")
	return afterLesson(day, "lesson_deleted").Naming(page.Details{Key: key}), lessons.Delete(r.Context(), r.Caller,
		key, id)
}

// afterLesson redirects to the caller's lessons of a day. For today, that is the start page of most teachers.
func afterLesson(day attendance.Day, what string) page.Next {
	return func(r *page.Request) error {
		ofDay := []string{"date", day.String()}
		then := page.Done(paths.Teaching, what, ofDay...)
		_, err := r.Read(r.Latest(), func(tx *access.Scope) error {
			work, err := page.WorkOf(tx, r.User, tx.Now())
			if err != nil {
				return err
			}
			// work[0] is the teacher's start page.
			if r.Kind() == access.Teacher && work[0] == page.TodayTab && day == tx.Today() {
				then = page.Done(paths.First, what)
			}
			return nil
		})
		if err != nil {
			return err
		}
		return then(r)
	}
}

// outsideHours returns the confirmation question for a lesson that lies outside school hours, and otherwise nil.
func outsideHours(r *page.Request, e lessons.Entry) (*rollcall.Outside, error) {
	found, err := lessons.FindOutside(r.Context(), r.Caller, e)
	if err != nil || found == nil {
		return nil, err
	}
	lesson := schoolday.Extent{Start: page.WallTime(found.From), End: page.WallTime(found.Until)}
	return &rollcall.Outside{Lesson: lesson, Sessions: schoolday.HoursView(found.Sessions)}, nil
}
