package rollcall

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/resend"
	"github.com/hadir-school/hadir/ui"
)

// Teachers' phones keep their saved forms, and resend them if restoring a backup has lost them; see resend.go.
// An id in such a form may then be missing, or belong to another object. This file checks and adapts each kind of form.
// f.origin describes the state from which the form was rendered.
//
// A pupil's row has the fields was.ID (the answer shown at first), pick.ID (the box "present") and why.ID (any other
// answer). report_ID names a guardian's leave request that the row showed.

// The kinds of forms that phones keep.
var (
	rollCallKind      = formKind{adapt: adaptRollCall}
	arrivalKind       = formKind{adapt: adaptArrival}
	NewLessonKind     = formKind{adapt: adaptNewLesson}
	ChangedLessonKind = formKind{adapt: adaptStoredLesson}
	DeletedLessonKind = formKind{adapt: adaptStoredLesson, act: "delete"}
)

// skipLostPupils removes the rows of the pupils whom the restore has lost. It returns resend.ErrLost if that leaves no
// row, because a roll call without rows would mark the whole class absent.
func (f *keptForm) skipLostPupils(tx *access.Scope) error {
	rows := RowsOf(f.Values)
	slices.Sort(rows)
	for _, row := range rows {
		id, err := strconv.ParseUint(row, 10, 63)
		if err != nil {
			return invalid.New("marks", invalid.BadItem)
		}
		isSame, err := f.origin.HasUser(tx, id)
		if err != nil {
			return err
		}
		if isSame {
			continue
		}

		f.skipped = append(f.skipped, row)
		for _, prefix := range []string{"was.", "pick.", "why.", "all.", "report_"} {
			f.Values.Del(prefix + row)
		}
	}

	if len(rows) > 0 && len(f.skipped) == len(rows) {
		return resend.ErrLost
	}
	return nil
}

// checkUsers returns resend.ErrLost unless the id in each field still belongs to the user whom the form showed.
func (f *keptForm) checkUsers(tx *access.Scope, fields ...string) error {
	for _, field := range fields {
		id, err := f.Number(field, 63)
		if err != nil {
			return err
		}
		if err := f.origin.CheckUsers(tx, id); err != nil {
			return err
		}
	}
	return nil
}

// adaptRollCall checks that the group still exists, and adapts each row.
func adaptRollCall(r *page.Request, tx *access.Scope, f *keptForm) error {
	group, errGroup := r.PathID()
	sent, err := sentAnswers(f.Values)
	if err := cmp.Or(errGroup, err); err != nil {
		return err
	}
	if err := f.origin.CheckGroup(tx, group); err != nil {
		return err
	}

	sent.GroupID = group
	call, err := sent.Read(tx)
	if problem.IsCode(err, problem.CodeForbidden) { // A former substitute may save what she can no longer read.
		return nil
	}
	if err != nil {
		return err
	}
	for _, row := range call.Rows {
		if err := f.adaptRow(tx, row); err != nil {
			return err
		}
	}
	return nil
}

// adaptRow handles a row that relied on data which the restore has lost. It removes the reference to a guardian's lost
// leave request. If the teacher left the row unchanged, and the check-in or note behind it is lost, what the row showed
// becomes the teacher's own answer; see [register.Row.Restate]. For example, a pupil who was shown as checked in is
// marked present.
func (f *keptForm) adaptRow(tx *access.Scope, row register.Row) error {
	id := fmt.Sprint(row.ID)
	hasReport, err := f.origin.HasRequest(tx, sentReport(f.Values, id), row.ID)
	if err != nil {
		return err
	}
	if !hasReport {
		f.Values.Del("report_" + id)
	}

	answer := row.Restate(openedRow(f.Values, id))
	if answer == register.Unknown || !IsAsShown(f.Values, id) {
		return nil
	}
	f.Values.Set("was."+id, string(register.Unknown))
	if answer != register.Present {
		f.Values.Del("pick." + id)
		f.Values.Set("why."+id, string(answer))
	}
	return nil
}

// adaptArrival checks the form of the button that records one pupil's arrival after the roll call.
func adaptArrival(r *page.Request, tx *access.Scope, f *keptForm) error {
	group, err := r.PathID()
	if err != nil {
		return err
	}
	return cmp.Or(f.origin.CheckGroup(tx, group), f.checkUsers(tx, "user_id"))
}

func adaptNewLesson(r *page.Request, tx *access.Scope, f *keptForm) error {
	return cmp.Or(f.origin.CheckGroup(tx, r.Params.ID("group_id")), f.checkUsers(tx, "teacher_id", "for_id"))
}

// adaptStoredLesson rewrites a form that changes or deletes a lesson, so that it has the lesson's id and seq in the
// restored state.
func adaptStoredLesson(r *page.Request, tx *access.Scope, f *keptForm) error {
	day, err := page.ReadDay(f.Values, "date")
	if err != nil {
		return err
	}
	lesson, err := resend.FindLesson(tx, day, f.Get("version"))
	if err != nil {
		return err
	}

	r.SetVar("id", fmt.Sprint(lesson.ID))
	f.Values.Set("seq", fmt.Sprint(lesson.Seq))
	return f.checkUsers(tx, "teacher_id", "for_id")
}

// RowsOf returns the ids of the pupils whom a form has shown.
func RowsOf(v url.Values) (ids []string) {
	for name := range v {
		if id, ok := strings.CutPrefix(name, "was."); ok {
			ids = append(ids, id)
		}
	}
	return ids
}

// SentAnswer returns the answer in the row of a pupil; "" if the form has none.
func SentAnswer(v url.Values, id string) string {
	if v.Has("pick." + id) {
		return string(ui.Present)
	}
	return v.Get("why." + id)
}

// IsAsShown reports whether the teacher has left the row of a pupil as her form has shown it.
func IsAsShown(v url.Values, id string) bool {
	return SentAnswer(v, id) == cmp.Or(v.Get("was."+id), string(ui.Absent))
}
