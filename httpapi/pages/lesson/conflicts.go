package lesson

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/register"
)

// markLessonConflicts handles a submitted form that conflicts with a stored lesson. It adds the stored answer to each
// row that differs from it, and moves those rows to the top. d.Seats must be in the order of draft.Rows.
func markLessonConflicts(tx *access.Scope, draft lessons.Draft, d *Lesson) error {
	if !d.HasMet || !draft.HasPupils {
		return nil
	}
	source, err := register.ReadSource(tx, attendance.Fact{Seq: draft.Seq, Content: draft.Lesson}, "")
	if err != nil {
		return err
	}
	saved, err := rollcall.AnswerSourceView(tx, source, draft.Day)
	if err != nil {
		return err
	}

	for i, row := range draft.Rows {
		saved.Answer = formAnswers[row.Answer]
		if saved.Answer == "" || saved.Answer == d.Seats[i].Answer() {
			continue
		}
		if row.Answer == lessons.Missing { // The pupil may be sick, or in another lesson.
			saved.Answer = string(register.Away)
		}
		d.Seats[i].Other = saved
	}
	slices.SortStableFunc(d.Seats, func(a, b rollcall.Seat) int {
		return schoolday.OneIf(b.Other.Kind != "") - schoolday.OneIf(a.Other.Kind != "")
	})
	return nil
}
