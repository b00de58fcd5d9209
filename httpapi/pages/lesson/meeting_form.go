package lesson

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the form in which a club or a dormitory records a meeting: a date, two times, and a box for each
// member. A meeting is stored as a lesson without periods, and its form sends the same fields as a lesson's form; see
// save.go. Saving stores exactly the boxes that the teacher sees.

func meetingPath(id uint64) string { return fmt.Sprint("/meetings/", id) }

// newMeetingPath returns the URL of the form for a group's current meeting.
func newMeetingPath(group uint64) string {
	return page.URL(paths.NewMeeting, "group_id", fmt.Sprint(group))
}

func (s *Pages) meetingRoutes() []auth.Route {
	fresh := page.New(s.Site, page.TodayTab.Key, readMeetingForm, "group_id", "date", "from", "until")
	stored := page.New(s.Site, page.TodayTab.Key, readMeetingForm)
	report := page.New(s.Site, "recap", ReadMeetings, "date")
	self, group := access.Staff.About(access.Self), access.Staff.About(access.OneGroup)
	create := rollcall.Resendable(rollcall.NewLessonKind, saveMeeting)
	change := rollcall.Resendable(rollcall.ChangedLessonKind, saveMeeting)
	return []auth.Route{
		page.Get(paths.NewMeeting, self, fresh.Show).FromHome(),
		page.Post(paths.NewMeeting, self, fresh.Form(create)).WithBody(rollcall.MaxForm).FromHome(),
		page.Get(paths.Meeting, group, stored.Show).FromHome(),
		page.Post(paths.Meeting, group, stored.Form(change)).WithBody(rollcall.MaxForm).FromHome(),
		page.Post(paths.Meeting+"/delete", group,
			stored.Form(rollcall.Resendable(rollcall.DeletedLessonKind, deleteMeeting))).FromHome(),
		page.Get(paths.Meetings, group, report.Show).FromHome(),
	}
}

// readMeetingForm reads a meeting. A submitted form keeps its input. If the meeting was stored or changed after
// the form was opened, the form returns as a change of that meeting. Anything but a club's meeting opens as a lesson.
func readMeetingForm(r *page.Request, d *Meeting) error {
	r.ReadRanges("kept")         // Accept this parameter, which only the phone's JavaScript needs.
	left := r.ReadRanges("left") // pupils who were not in the group on that day, so the last save skipped them
	id, asked, err := askedLesson(r)
	if err != nil {
		return err
	}
	d.HasMet = d.Existing != 0 || d.Form.Problem == attendance.FactChanged.String()

	var lessonURL string
	err = r.ReadState(func(tx *access.Scope) error {
		draft, err := readMeetingDraft(tx, cmp.Or(d.Existing, id), asked)
		if err != nil {
			return err
		}
		club, err := tx.Club(draft.GroupID, draft.Day)
		if err != nil {
			return err
		}
		// Without bell times there is no form for lessons, so this form also changes the activities of other groups.
		isMeeting := lessons.IsMeeting(draft.Lesson) && (club.Meets() || (draft.ID != 0 && !tx.HasLessons()))
		if r.HTTP.Method != http.MethodPost && !isMeeting {
			lessonURL = lessonPath(draft.ID)
			if draft.ID == 0 {
				lessonURL = NewPath(draft.Lesson)
			}
			return nil
		}

		r.Days = draft.Day.Only()
		if d.Skipped, err = rollcall.ReadSkippedRows(tx, draft.GroupID, draft.Day, left); err != nil {
			return err
		}
		if err := addMeetingMembers(tx, draft, club.Members, d); err != nil {
			return err
		}
		return describeMeeting(tx, draft, d)
	})
	if err != nil || lessonURL == "" {
		return err
	}
	return r.Redirect(lessonURL)
}

// readMeetingDraft returns the stored meeting with an id, or else the new meeting l. Without times, that is the group's
// current meeting.
func readMeetingDraft(tx *access.Scope, id uint64, l attendance.Lesson) (lessons.Draft, error) {
	if id == 0 && l.Until == 0 {
		current, err := lessons.CurrentMeeting(tx, l.GroupID)
		if err != nil {
			return lessons.Draft{}, err
		}
		if l.Day == 0 || l.Day == current.Day {
			id = current.ID
		}
		l.From, l.Until = current.From, current.Until
	}
	return readDraft(tx, id, l)
}

// describeMeeting fills d, except for the members.
func describeMeeting(tx *access.Scope, draft lessons.Draft, d *Meeting) error {
	d.ID, d.Action = draft.ID, meetingPath(draft.ID)
	if draft.ID == 0 {
		// A phone keeps one form for each URL, so the URL distinguishes two meetings of a day.
		d.Action = page.URL(paths.NewMeeting, "group_id", fmt.Sprint(draft.GroupID), "date",
			draft.Day.String(),
			"from", draft.From.String(), "until", draft.Until.String())
		draft.Title = lessons.MeetingTitle(draft.GroupName)
	}
	d.GroupID, d.GroupName = draft.GroupID, draft.GroupName
	d.Day, d.Date = draft.Day.Time(), draft.Day.String()
	d.Today, d.IsToday = tx.Today().String(), draft.Day == tx.Today()

	version, err := resend.LessonVersion(tx, draft.Seq)
	if err != nil {
		return err
	}
	stored := lessonValues(draft)
	stored.Set("date", d.Date)
	stored.Set("version", version)
	if d.Values == nil {
		d.Values = stored
	}
	if d.HasMet {
		for _, field := range []string{"seq", "version", "subject", "topic", "for_id"} {
			d.Values.Set(field, stored.Get(field))
		}
	}

	ofDay, err := lessons.List{Days: draft.Days(), GroupID: draft.GroupID}.Unmarked(tx)
	if err != nil {
		return err
	}
	for _, m := range ofDay {
		if m.ID != draft.ID {
			d.Others = append(d.Others, meetingLine(tx, m))
		}
	}
	return nil
}

// addMeetingMembers adds a row for each member, and for each other pupil whom a stored meeting lists. In a new meeting,
// everyone is marked present, except the pupils who have leave or are absent from school. A submitted row keeps its
// box. The rows are sorted by class.
func addMeetingMembers(tx *access.Scope, draft lessons.Draft, members []uint64, d *Meeting) error {
	for _, pupil := range draft.Rows {
		isListed := draft.ID != 0 && pupil.Answer != lessons.NotPart
		if !isListed && !slices.Contains(members, pupil.ID) {
			continue
		}

		class, err := lessons.ClassOn(tx, pupil.ID, draft.Day)
		if err != nil {
			return err
		}
		row := MeetingMember{ID: pupil.ID, Name: tx.NameInClass(pupil.ID, pupil.Name), Class: class}
		row.Why = string(ui.Absent)
		if code := ui.Code(pupil.Mark.Code.String()); code.IsLeave() {
			row.Away = code
		} else if pupil.SessionCode == attendance.Absent {
			row.Away = ui.Absent
		}

		row.IsTicked = row.Away == ""
		if draft.ID != 0 {
			row.Was = formAnswers[pupil.Answer]
			row.IsTicked = pupil.Answer == lessons.Present || pupil.Answer == lessons.Late
		}
		if row.Was == rollcall.NotPart { // The pupil has joined since, and has not missed the meeting.
			row.Why = rollcall.NotPart
		}
		if d.Values.Has(fmt.Sprint("was.", pupil.ID)) {
			row.IsTicked = d.IsPicked(pupil.ID)
		}
		d.Members = append(d.Members, row)
	}
	grade.Sort(d.Members, func(m MeetingMember) string { return m.Class })
	return nil
}

// saveMeeting saves the form, and leads to the group's report.
func saveMeeting(r *page.Request, in *page.Form, d *Meeting) (page.Next, error) {
	e, err := sentLesson(r, in)
	if err != nil {
		return nil, err
	}
	keepLateness(in.Values, e.Answers)
	saved, err := lessons.Save(r.Context(), r.Caller, in.Key, e)
	if err != nil {
		return nil, explainLesson(err, &d.Lesson)
	}

	then := page.Done(meetingsPath(saved.GroupID), "meeting_saved", "date", saved.Day.String())
	// If some pupils' rows were not saved, return to the meeting, which names them.
	if skipped := e.Skipped(saved.Lesson); len(skipped) > 0 {
		then = page.Done(meetingPath(saved.ID), "meeting_saved", rollcall.KeptParams(nil, skipped)...)
	}
	hours := []attendance.Minute{saved.From, saved.Until}
	return then.Naming(page.Details{Group: saved.GroupID, Days: saved.Days(), Times: hours}), nil
}

// keepLateness restores the answer Late of each pupil whose box is still checked. The form cannot show that answer, but
// a lesson's form or the API may have stored it.
func keepLateness(v url.Values, answers map[uint64]lessons.Answer) {
	for user, answer := range answers {
		if answer == lessons.Present && v.Get(fmt.Sprint("was.", user)) == string(ui.Late) {
			answers[user] = lessons.Late
		}
	}
}

func deleteMeeting(r *page.Request, in *page.Form, _ *Meeting) (page.Next, error) {
	id, errID := r.PathID()
	group, errGroup := in.Number("group_id", 63)
	day, err := page.ReadDay(in.Values, "date")
	if err := cmp.Or(errID, errGroup, err); err != nil {
		return nil, err
	}
	then := page.Done(meetingsPath(group), "meeting_deleted", "date", day.String())
	key := in.KeyFor("delete")
	return then.Naming(page.Details{Key: key}), lessons.Delete(r.Context(), r.Caller, key, id)
}
