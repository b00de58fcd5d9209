package rollcall

import (
	"maps"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
)

// A conflict arises when another entry overrules an answer in a roll call. For example, a teacher marks a pupil absent
// on an offline phone, and the front desk enters a sick note before the phone sends the form. The page then shows both
// answers, and lets the teacher choose.

// readConflicts returns a conflict, with the teacher's answer and the stored answer, for each overruled row.
func readConflicts(
	r *page.Request, tx *access.Scope, call register.RollCall, overruled overruledAnswers,
) (all []Conflict, _ error) {
	path := r.Expand(Route)
	action := page.URL(path, overruled.params(call.Session, nil)...)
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
		c.KeepHref = page.URL(path, append(rest.params(call.Session, nil), "did", "called")...)
		if call.Obstacle == "" {
			c.Action, c.Overruling = action, string(row.Overruling(own.answer))
		}
		all = append(all, c)
	}
	return all, nil
}

// readConflict describes both sides of one conflict: who entered the stored answer, and the teacher's own answer.
func readConflict(r *page.Request, tx *access.Scope, row register.Row, own overruledAnswer) (Conflict, error) {
	c := Conflict{Name: tx.NameInClass(row.ID, row.Name), Stored: string(row.StoredAnswer())}
	source, err := row.Source(tx, r.Principal())
	if err != nil {
		return c, err
	}
	if c.Other, err = AnswerSourceView(tx, source, row.Session.Day); err != nil {
		return c, err
	}

	if own.answer != register.Unknown {
		source = register.Source{Kind: register.Recorded, Answer: own.answer, By: r.Principal(), At: own.at}
		if c.Own, err = AnswerSourceView(tx, source, row.Session.Day); err != nil {
			return c, err
		}
	}
	c.RowForm, err = newRowForm(r, row)
	return c, err
}

// newRowForm returns the fields of a roll call with a single row. The form needs its own idempotency key, because a
// draft of the whole roll call may use the page's key.
func newRowForm(r *page.Request, row register.Row) (RowForm, error) {
	key, err := r.NewKey()
	return RowForm{
		Key: key, ID: row.ID, Date: row.Session.Day.String(), Session: row.Session.Number,
		Was: string(row.Answer), Evidence: string(row.Evidence()),
	}, err
}

// AnswerSourceView describes who gave an answer about day, and when.
func AnswerSourceView(tx *access.Scope, source register.Source, day attendance.Day) (_ AnswerSource, err error) {
	savedOn, _ := tx.Params().Zone.Day(source.At)
	shown := AnswerSource{
		Kind: string(source.Kind), Answer: string(source.Answer), At: page.Zone(tx.Params().Zone).Local(source.At),
		IsSameDay: savedOn == day, ByGuardian: source.By.Kind == attendance.GuardianPrincipal,
	}
	if source.By.Kind == attendance.UserPrincipal {
		shown.IsOwn = source.By.ID == tx.Viewer.ID
		shown.By, err = page.NamesOf(tx)(source.By.ID)
	}
	return shown, err
}
