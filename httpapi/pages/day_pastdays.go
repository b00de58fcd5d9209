package pages

import (
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// confirmation returns the changes of past days that the sender of the form has accepted.
func (f *form) confirmation() classlist.Confirmation {
	c := classlist.Confirmation{Since: f.text(announcedField)}
	for name := range f.values {
		if month, ok := strings.CutPrefix(name, closedPrefix); ok && f.text(name) != "" {
			c.Months = append(c.Months, month)
		}
	}
	return c
}

// askAboutPast returns nil if a change may be saved. Otherwise it returns a page that shows which past days and closed
// months would change. That page sends the form again with a confirmation, or leads back to a path.
func askAboutPast(r *request, in *form, back string, change people.ListChange) (next, error) {
	impact, err := people.Preview(r.Context(), r.Caller, change)
	if err != nil {
		return nil, problem.NotDone(in.key, err)
	}
	if in.confirmation().Covers(impact) {
		return nil, nil
	}

	d := ui.PastQuestion{Action: r.HTTP.URL.RequestURI(), Back: back, NeedsPassword: in.text("password") != ""}
	if d.Past, err = uiPastChanges(impact); err != nil {
		return nil, err
	}
	d.Fields = maps.Clone(in.values)
	maps.DeleteFunc(d.Fields, func(name string, _ []string) bool { return isPassword(name) || isConfirmation(name) })
	return newPage[ui.PastQuestion](r.site, "admin", nil).with(http.StatusOK, d), nil
}

func uiPastChanges(impact classlist.Impact) (ui.PastChanges, error) {
	out := ui.PastChanges{Since: impact.Since()}
	for _, p := range impact.People {
		first, err := attendance.ParseDay(p.First)
		if err != nil {
			return ui.PastChanges{}, err
		}
		last, err := attendance.ParseDay(p.Last)
		if err != nil {
			return ui.PastChanges{}, err
		}
		out.People = append(out.People, ui.PastDays{
			Name: p.Name, Login: p.Login, Dates: ui.Dates{First: first.Time(), Last: last.Time()},
			Added: p.Added, Removed: p.Removed, Moved: p.Moved, Leaves: p.Leaves, Joins: p.Joins,
		})
	}

	for _, m := range impact.Closed {
		days, ok := attendance.ParseMonth(m.Month)
		if !ok {
			return ui.PastChanges{}, fmt.Errorf("invalid month %q", m.Month)
		}
		month := ui.ChangedMonth{Field: closedPrefix + m.Month, Month: days.Since.Time()}
		for _, g := range m.Groups {
			month.Groups = append(month.Groups, g.Name)
		}
		out.Closed, out.FirstOpen = append(out.Closed, month), days.Until.Time()
	}
	return out, nil
}
