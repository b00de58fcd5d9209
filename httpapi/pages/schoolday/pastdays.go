package schoolday

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/ui"
)

// Some changes rewrite past attendance. For example, adding a pupil to a class from last Monday makes the pupil absent
// on the days since then. This file shows those effects, and asks the user to confirm them.

// Confirmation returns the changes of past days that the sender of the form has accepted.
func Confirmation(f *page.Form) classlist.Confirmation {
	c := classlist.Confirmation{Since: f.Get(page.AnnouncedField)}
	for name := range f.Values {
		if month, ok := strings.CutPrefix(name, page.ClosedPrefix); ok && f.Get(name) != "" {
			c.Months = append(c.Months, month)
		}
	}
	return c
}

// AskingAboutPast wraps an action so that it saves a change of past days only after the user has confirmed it. Until
// then it shows the question. back is the path of that page's link back, and may contain route variables such as {id}.
func AskingAboutPast[T any](back string, act page.Action[T]) page.Action[T] {
	return func(r *page.Request, in *page.Form, d *T) (page.Next, error) {
		r.Confirmation = new(Confirmation(in))
		then, err := act(r, in, d)
		if refusal, ok := errors.AsType[classlist.UnconfirmedError](err); ok {
			return pastQuestion(r, in, cmp.Or(page.IfLocal(in.Get("return")), r.Expand(back)), refusal.Impact)
		}
		return then, err
	}
}

// pastQuestion returns a page that shows which past days and closed months (those whose reports are final) would
// change. That page sends the form again with a confirmation, or leads back to a path.
func pastQuestion(r *page.Request, in *page.Form, back string, impact classlist.Impact) (page.Next, error) {
	past, err := PastChangesView(impact)
	if err != nil {
		return nil, err
	}

	d := PastQuestion{
		Past: past, Entered: enteredDates(in), Action: r.HTTP.URL.RequestURI(), Back: back,
		Fields: maps.Clone(in.Values), NeedsPassword: in.Get("password") != "",
	}
	maps.DeleteFunc(d.Fields, func(name string, _ []string) bool {
		return input.IsPassword(name) || page.IsConfirmation(name)
	})
	return page.New[PastQuestion](r.Site, r.Nav, nil).ShowWith(http.StatusOK, d), nil
}

// enteredDates returns the days in the form's date fields, or zero if it has none. The question spells them out,
// because a browser may read 01/02 as 2 January.
func enteredDates(f *page.Form) ui.Dates {
	text := cmp.Or(f.Get("first"), f.Get("since"), f.Get("usual_from"), f.Get(page.CountsField))
	first, err := attendance.ParseDay(text)
	if err != nil {
		return ui.Dates{}
	}
	last, err := attendance.ParseDay(cmp.Or(f.Get("last"), f.Get("through")))
	if err != nil {
		last = first
	}
	return DatesView(attendance.Dates{First: first, Last: last})
}

// PastChangesView converts the effects of a change for display: the school's days, each affected person's days, and the
// closed months, each of which the user must confirm in a field of its own.
func PastChangesView(impact classlist.Impact) (PastChanges, error) {
	school := impact.School
	out := PastChanges{Since: impact.Since(), School: PastSchoolDays{
		Dates: DatesView(school.Dates), Days: school.Days, Recorded: school.Recorded, People: school.People,
	}}
	for _, p := range impact.People {
		first, err := attendance.ParseDay(p.First)
		if err != nil {
			return PastChanges{}, err
		}
		last, err := attendance.ParseDay(p.Last)
		if err != nil {
			return PastChanges{}, err
		}
		out.People = append(out.People, PastDays{
			Name: p.Name, Login: p.Login, Dates: ui.Dates{First: first.Time(), Last: last.Time()},
			Added: p.Added, Removed: p.Removed, Moved: p.Moved, Leaves: p.Leaves, Joins: p.Joins,
		})
	}
	out.People, out.More = page.ShortenQueue(out.People, func(p PastDays) page.ListEntry {
		return page.ListEntry{
			Class: page.ChangeOf(strings.Join(p.Leaves, ", "), strings.Join(p.Joins, ", ")), Name: p.Name,
		}
	})

	for _, m := range impact.Closed {
		days, ok := attendance.ParseMonth(m.Month)
		if !ok {
			return PastChanges{}, fmt.Errorf("invalid month %q", m.Month)
		}
		month := ChangedMonth{Field: page.ClosedPrefix + m.Month, Month: days.Since.Time()}
		for _, g := range m.Groups {
			month.Groups = append(month.Groups, g.Name)
		}
		out.Closed, out.FirstOpen = append(out.Closed, month), days.Until.Time()
	}
	return out, nil
}
