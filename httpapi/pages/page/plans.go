package page

import (
	"cmp"
	"strings"

	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// PlanTexts returns a sentence for each plan, such as "Ani moves to VII B on 1 Feb 2027". Names are read without a
// permission check.
func PlanTexts(tx structure.Reader, lang ui.Lang, plans []people.Plan) (all []string, _ error) {
	for _, p := range plans {
		text, err := planText(tx, lang, p)
		if err != nil {
			return nil, err
		}
		all = append(all, text)
	}
	return all, nil
}

func planText(tx structure.Reader, lang ui.Lang, p people.Plan) (string, error) {
	seat := cmp.Or(p.To, p.From)
	name, err := NamesOf(tx)(seat.User)
	if err != nil {
		return "", err
	}
	if p.IsLastDay() {
		return lang.Text("plan.last_day", name, lang.Date((p.Day - 1).Time())), nil
	}
	g, err := tx.AnyGroup(seat.Group)
	if err != nil {
		return "", err
	}

	key := "plan.move"
	switch {
	case p.To.User == 0:
		key = "plan.removal"
	case seat.Part == store.Responsible:
		key = "plan.teacher"
	case p.From.User == 0:
		key = "plan.entry"
	}
	return lang.Text(key, name, g.Name, lang.Date(p.Day.Time())), nil
}

// plansText returns the text with a key around a list of plans, or "" if there are none.
func plansText(tx structure.Reader, lang ui.Lang, key string, plans []people.Plan) (string, error) {
	all, err := PlanTexts(tx, lang, plans)
	if err != nil || len(all) == 0 {
		return "", err
	}
	return lang.Text(key, strings.Join(all, "; ")), nil
}
