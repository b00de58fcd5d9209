package rollcall

import (
	"fmt"

	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// Two teachers may contradict each other in one roll call; see [attendance.Dispute]. Unlike a conflict, a dispute is
// stored, so everyone who may take that roll call sees it until one of them decides.

// readDisputes returns the disputes of a roll call. Their forms keep the conflicts that the page shows.
func readDisputes(
	r *page.Request, tx *access.Scope, call register.RollCall, conflicts overruledAnswers,
) (all []Dispute, _ error) {
	if call.Obstacle != "" {
		return nil, nil
	}
	for _, row := range call.Rows {
		if !row.IsDisputed {
			continue
		}
		d, err := readDispute(r, tx, row)
		if err != nil {
			return nil, err
		}
		d.Action = page.URL(r.Expand(Route), conflicts.params(call.Session, nil)...)
		all = append(all, d)
	}
	return all, nil
}

func readDispute(r *page.Request, tx *access.Scope, row register.Row) (Dispute, error) {
	d := Dispute{Name: tx.NameInClass(row.ID, row.Name)}
	sources, err := row.DisputedAnswers(tx)
	if err != nil {
		return d, err
	}
	for _, source := range sources {
		answer, err := AnswerSourceView(tx, source, row.Session.Day)
		if err != nil {
			return d, err
		}
		d.Answers = append(d.Answers, answer)
	}

	for _, answer := range row.Decisions() {
		d.Decisions = append(d.Decisions, Decision{Answer: string(answer), Sends: string(row.Overruling(answer))})
	}
	d.RowForm, err = newRowForm(r, row)
	return d, err
}

// DisputedIn returns the members about whom two teachers disagree, in the roll calls that the caller may take. Each
// link leads to the dispute's card.
func DisputedIn(tx *access.Scope, rolls ...register.Roll) (all []ui.Link) {
	for _, roll := range rolls {
		for i := range roll.Members {
			m := &roll.Members[i]
			if !m.IsDisputed || !schoolday.MayCall(tx, roll) {
				continue
			}
			all = append(all, ui.Link{
				Name: tx.NameInClass(m.ID, m.Name) + " · " + roll.Group.Name,
				Href: fmt.Sprint(schoolday.RollCallPath(roll.Group.ID, m.Session.Day, m.Session.Number),
					"#dispute-", m.ID),
			})
		}
	}
	return all
}
