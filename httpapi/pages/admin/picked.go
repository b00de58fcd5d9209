package admin

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the actions on people who are selected in the list of people: move them to a class, record that
// they leave or return, remove them, or print their cards or guardians' links. Each action responds with a page,
// because a redirect would have to put all ids into the URL.

// pickedPeople returns the ids of the selected people.
func pickedPeople(f *page.Form) ([]uint64, error) {
	ids := slices.Compact(f.PickedIDs())
	if len(ids) == 0 || len(ids) > people.MaxCommandIDs {
		return nil, problem.InvalidField("selection", invalid.Range, 1, people.MaxCommandIDs)
	}
	return ids, nil
}

// actOnPicked runs the action that the field "do" names. Printing creates the missing cards or links, and keeps the
// existing ones. The action "classed" prints cards that show the class, and "slips" prints the guardians' links on
// slips of paper.
func (s *Pages) actOnPicked(r *page.Request, in *page.Form, _ *People) (page.Next, error) {
	ids, err := pickedPeople(in)
	if err != nil {
		return nil, err
	}

	sel := people.Selection{Picked: ids}
	switch act := in.Get("do"); act {
	case "move":
		return s.movePage().ShowWith(http.StatusOK, MovePage{Picked: devices.Picked{IDs: ids}}), nil
	case "leave":
		return s.leaversPage().ShowWith(http.StatusOK, LeaversPage{Picked: devices.Picked{IDs: ids}}), nil
	case "return":
		return s.returnsPage().ShowWith(http.StatusOK, ReturnsPage{Picked: devices.Picked{IDs: ids}}), nil
	case "remove":
		return s.removalPage().ShowWith(http.StatusOK, RemovalPage{Picked: devices.Picked{IDs: ids}}), nil
	case "cards", "classed":
		p := page.New(s.Site, "admin", func(r *page.Request, d *devices.PrintedCards) error {
			return cmp.Or(devices.FillCards(r, sel, d), readSelected(r, people.PickActive, &d.Picked))
		}, peopleParams...)
		d := devices.PrintedCards{Picked: devices.Picked{IDs: ids}, WithClass: act == "classed"}
		return p.ShowWith(http.StatusOK, d), people.IssueCards(r.Context(), r.Caller, s.Auth.Rand, ids)
	case "slips":
		p := page.New(s.Site, "admin", func(r *page.Request, d *family.GuardianLinks) error {
			return cmp.Or(s.FamilyPages.FillLinks(r, sel, d), readSelected(r, people.PickPupils, &d.Picked))
		}, peopleParams...)
		d := family.GuardianLinks{Picked: devices.Picked{IDs: ids}}
		return p.ShowWith(http.StatusOK, d), people.IssueLinks(r.Context(), r.Caller, s.Rand, ids)
	}
	return nil, problem.InvalidField("do", invalid.Choice, "move, leave, return, remove, cards, classed, slips")
}

// readSelected reads the people with the ids in d.IDs into d. pick decides who is included, and who is skipped.
func readSelected(r *page.Request, pick func(*access.Scope, []uint64) (people.Picked, error), d *devices.Picked) error {
	return r.ReadState(func(tx *access.Scope) error {
		picked, err := pick(tx, d.IDs)
		if err != nil {
			return err
		}
		schoolday.LabelNumberless(tx, picked.Users)
		setPicked(r, picked, d)
		return nil
	})
}

// setPicked shows the included and the skipped people in d, with links that keep the list's filters.
func setPicked(r *page.Request, picked people.Picked, d *devices.Picked) {
	d.List, d.Action = filtered(r, paths.People), filtered(r, paths.Selection)
	for _, u := range picked.Users {
		d.People = append(d.People, page.PersonView(u))
	}
	names.Sort(d.People, func(p ui.Person) string { return p.Name })
	for _, u := range picked.Skipped {
		d.Skipped = append(d.Skipped, devices.SkippedPerson{ID: u.ID, Name: u.Name, Why: string(u.Why)})
	}
}

func (s *Pages) movePage() page.Page[MovePage] {
	return page.New(s.Site, "admin", readMove, peopleParams...)
}

// readMove reads the form that asks for the class, unless the page has the result.
func readMove(r *page.Request, d *MovePage) error {
	if d.Class != "" {
		return nil
	}
	if err := readSelected(r, people.PickPupils, &d.Picked); err != nil {
		return err
	}
	d.Action = filtered(r, paths.Move)
	return r.ReadState(func(tx *access.Scope) (err error) {
		d.Classes, err = classChoices(tx, d.Values.Get("class"))
		return err
	})
}

// askingAboutPicked is like schoolday.AskingAboutPast, with a question that links back to the filtered list.
func askingAboutPicked[T any](act page.Action[T]) page.Action[T] {
	return func(r *page.Request, in *page.Form, d *T) (page.Next, error) {
		return schoolday.AskingAboutPast(filtered(r, paths.People), act)(r, in, d)
	}
}

func movePicked(r *page.Request, in *page.Form, d *MovePage) (page.Next, error) {
	ids, err := pickedPeople(in)
	if err != nil {
		return nil, err
	}
	d.Picked.IDs = ids
	move := people.ReadMove(in.Body)
	in.Require("class", move.Class != 0)
	if err := cmp.Or(r.Params.Done(), in.Done()); err != nil {
		return nil, err
	}

	move.Users = ids
	moved, err := people.MovePupils(r.Context(), r.Caller, in.KeyFor("move"), move)
	if err != nil {
		return nil, err
	}
	d.Class, d.On = moved.Class.Name, moved.On.Time()
	setPicked(r, moved.Picked, &d.Picked)
	for _, u := range moved.Unplanned {
		d.Unplanned = append(d.Unplanned, page.PersonView(u))
	}
	return page.Stay(http.StatusOK), nil
}

func (s *Pages) leaversPage() page.Page[LeaversPage] {
	return page.New(s.Site, "admin", readLeavers, peopleParams...)
}

// readLeavers reads the form that asks for the last day, unless the page has the result.
func readLeavers(r *page.Request, d *LeaversPage) error {
	if !d.Saved.IsZero() {
		return readLeaversUndo(r, d)
	}
	d.Action = filtered(r, paths.Leavers)
	return r.ReadState(func(tx *access.Scope) error {
		leavers, err := people.PickLeavers(tx, d.Picked.IDs)
		if err != nil {
			return err
		}
		schoolday.LabelNumberless(tx, leavers.Users)
		setPicked(r, leavers, &d.Picked)
		d.LastDay = cmp.Or(d.Values.Get("last_day"), tx.Today().String())
		return nil
	})
}

// readLeaversUndo reads the button that undoes the departures that were just saved, and the plans that they cancelled.
func readLeaversUndo(r *page.Request, d *LeaversPage) error {
	if len(d.Picked.People) == 0 {
		return nil
	}
	return r.ReadState(func(tx *access.Scope) (err error) {
		if d.Undo, _, err = ReadDepartureUndo(tx, d.Picked.People[0].ID); err != nil {
			return err
		}
		d.Undo.Return = d.Picked.List
		d.Cancelled, err = page.PlanTexts(tx, page.LangOf(r.Request), d.cancelled)
		return err
	})
}

func departPicked(r *page.Request, in *page.Form, d *LeaversPage) (page.Next, error) {
	ids, err := pickedPeople(in)
	if err != nil {
		return nil, err
	}
	d.Picked.IDs = ids
	lastDay, err := page.ReadDay(in.Values, "last_day")
	if err != nil {
		return nil, err
	}
	if err := r.Params.Done(); err != nil {
		return nil, err
	}

	all := people.Departures{Users: ids, LastDay: lastDay}
	leavers, departed, err := people.DepartAll(r.Context(), r.Caller, in.KeyFor("leave"), all)
	if err != nil {
		return nil, err
	}
	d.Saved, d.AreDeactivated = lastDay.Time(), departed.IsDeactivated
	d.cancelled = departed.Cancelled
	setPicked(r, leavers, &d.Picked)
	return page.Stay(http.StatusOK), nil
}

func (s *Pages) returnsPage() page.Page[ReturnsPage] {
	return page.New(s.Site, "admin", readReturns, peopleParams...)
}

// readReturns reads the form that asks for the day of the return, unless the page has the result.
func readReturns(r *page.Request, d *ReturnsPage) error {
	if !d.Saved.IsZero() {
		return nil
	}
	if err := readSelected(r, people.PickReturning, &d.Picked); err != nil {
		return err
	}
	d.Action = filtered(r, paths.Returns)
	return r.ReadState(func(tx *access.Scope) error {
		d.Since = cmp.Or(d.Values.Get("since"), tx.Today().String())
		return nil
	})
}

func readmitPicked(r *page.Request, in *page.Form, d *ReturnsPage) (page.Next, error) {
	ids, err := pickedPeople(in)
	if err != nil {
		return nil, err
	}
	d.Picked.IDs = ids
	since, err := page.ReadDay(in.Values, "since")
	if err := cmp.Or(err, r.Params.Done()); err != nil {
		return nil, err
	}

	all := people.Returns{Users: ids, Since: since}
	returned, err := people.ReadmitAll(r.Context(), r.Caller, in.KeyFor("return"), all)
	if err != nil {
		return nil, err
	}
	for i := range returned.Users {
		returned.Users[i].Active = true
	}
	d.Saved = since.Time()
	setPicked(r, returned, &d.Picked)
	return page.Stay(http.StatusOK), nil
}
