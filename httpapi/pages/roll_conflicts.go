package pages

import (
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/lessons"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// A conflict arises when another entry overrules an answer in a roll call. For example, a teacher marks a pupil absent
// on an offline phone, and the front desk enters a sick note before the phone sends the form. The page then shows both
// answers, and lets the teacher choose.

// readConflicts returns a conflict, with the teacher's answer and the stored answer, for each overruled row.
func readConflicts(
	r *request, tx *access.Scope, call register.RollCall, overruled overruledAnswers,
) (all []ui.Conflict, _ error) {
	path := r.expand(rollCallRoute)
	action := address(path, overruled.params(call.Session, nil)...)
	for _, row := range call.Rows {
		own, ok := overruled[row.ID]
		if !ok || row.Session.Number == 0 { // The number 0 means that the member has no school at that time.
			continue
		}
		c, err := readConflict(r, tx, row, own)
		if err != nil {
			return nil, err
		}

		// The teacher has two choices. The link KeepHref keeps the stored answer: it only reloads the page without this
		// conflict. The form at Action saves her own answer again, unless an obstacle prevents saving.
		rest := maps.Clone(overruled)
		delete(rest, row.ID)
		c.KeepHref = address(path, append(rest.params(call.Session, nil), "did", "called")...)
		if call.Obstacle == "" {
			c.Action, c.Overruling = action, string(row.Overruling(own.answer))
		}
		all = append(all, c)
	}
	return all, nil
}

// readConflict describes both sides of one conflict: who entered the stored answer, and the teacher's own answer.
func readConflict(r *request, tx *access.Scope, row register.Row, own overruledAnswer) (ui.Conflict, error) {
	c := ui.Conflict{Name: tx.NameInClass(row.ID, row.Name), Stored: string(row.StoredAnswer())}
	source, err := row.Source(tx.ReadTx, r.Principal())
	if err != nil {
		return c, err
	}
	if c.Other, err = uiAnswerSource(tx, source, row.Session.Day); err != nil {
		return c, err
	}

	if own.answer != register.Unknown {
		source = register.Source{Kind: register.Recorded, Answer: own.answer, By: r.Principal(), At: own.at}
		if c.Own, err = uiAnswerSource(tx, source, row.Session.Day); err != nil {
			return c, err
		}
	}
	c.RowForm, err = newRowForm(r, row)
	return c, err
}

// newRowForm returns the fields of a roll call with a single row. The form needs its own idempotency key, because a
// draft of the whole roll call may use the page's key.
func newRowForm(r *request, row register.Row) (ui.RowForm, error) {
	key, err := r.NewKey()
	return ui.RowForm{
		Key: key, ID: row.ID, Date: row.Session.Day.String(), Session: row.Session.Number,
		Was: string(row.Answer), Evidence: string(row.Evidence()),
	}, err
}

// markLessonConflicts handles a submitted form that conflicts with a stored lesson. It adds the stored answer to each
// row that differs from it, and moves those rows to the top. d.Seats must be in the order of draft.Rows.
func markLessonConflicts(tx *access.Scope, draft lessons.Draft, d *ui.Lesson) error {
	if !d.HasMet || !draft.HasPupils {
		return nil
	}
	source, err := register.ReadSource(tx.ReadTx, attendance.Fact{Seq: draft.Seq, Content: draft.Lesson}, "")
	if err != nil {
		return err
	}
	saved, err := uiAnswerSource(tx, source, draft.Day)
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
	slices.SortStableFunc(d.Seats, func(a, b ui.Seat) int {
		return oneIf(b.Other.Kind != "") - oneIf(a.Other.Kind != "")
	})
	return nil
}

// uiAnswerSource describes who gave an answer about day, and when.
func uiAnswerSource(tx *access.Scope, source register.Source, day attendance.Day) (_ ui.AnswerSource, err error) {
	savedOn, _ := tx.Params().Zone.Day(source.At)
	shown := ui.AnswerSource{
		Kind: string(source.Kind), Answer: string(source.Answer), At: siteZone(tx.Params().Zone).local(source.At),
		IsSameDay: savedOn == day, ByGuardian: source.By.Kind == attendance.GuardianPrincipal,
	}
	if source.By.Kind == attendance.UserPrincipal {
		shown.IsOwn = source.By.ID == tx.Viewer.ID
		shown.By, err = namesOf(tx.ReadTx)(source.By.ID)
	}
	return shown, err
}
