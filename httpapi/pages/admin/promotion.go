package admin

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/bulk"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the Promotion page. At the end of a school year, a promotion moves the pupils of each class to a
// target class, such as VII A to VIII A, except those who repeat the year. It covers the pupils who are in the class
// when it is saved. A stray is a pupil who joins or leaves the class after that, and so needs a separate decision.
//
// A pupil normally moves up only once a year. If VII A moves to VIII A on 12 July, and VIII A to IX A on 13 July, the
// pupils who came from VII A stay in VIII A. The checkbox "again" (the field Again) moves them up a second time.

func (s *Pages) promotionRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readPromotion, ui.ExpandField)
	return []auth.Route{
		page.Get(paths.Promotion, access.Admins, page.ShowAfter(p, yearChanged)),
		page.Post(paths.Promotion, access.Admins, p.Form(schoolday.AskingAboutPast(paths.Promotion, promote))),
		page.Post(paths.Promotion+"/undo", access.Admins,
			p.Form(schoolday.AskingAboutPast(paths.Promotion, undoPromotion))),
		page.Post(paths.Promotion+"/strays", access.Admins,
			p.Form(schoolday.AskingAboutPast(paths.Promotion, settleStrays))),
	}
}

// GroupsView converts groups for the administrator's pages, and keeps their order.
func GroupsView(groups []attendance.Group) (all []AdminGroup) {
	for _, g := range groups {
		all = append(all, uiGroup(g))
	}
	return all
}

// readPromotion fills in the Promotion page. If a form was just sent, d already contains its values.
func readPromotion(r *page.Request, d *Promotion) error {
	// An error without a field name means that the user has selected nothing.
	if slices.Contains(d.Form.Wrong, "") {
		d.Form.Problem = "nothing_picked"
	}
	// After a promotion, the success message links to the import of new pupils. If the administrator is working through
	// a checklist, AddNextStep may later replace this link with the checklist's next step.
	if strings.HasPrefix(d.Form.Done, "promoted") {
		d.Form.NextStep = &ui.Step{Key: newPupilsStep.key, Href: newPupilsStep.path}
	}

	lists := r.ReadLongLists(paths.Promotion)
	return r.ReadState(func(tx *access.Scope) error {
		change, err := people.ReadYearChange(tx)
		if err != nil {
			return err
		}

		d.Classes = GroupsView(change.Classes)
		names := make(map[uint64]string)
		for _, g := range change.Classes {
			names[g.ID] = g.Name
		}
		for _, p := range change.Recent {
			d.Recent = append(d.Recent, Promoted{
				ID: p.From, From: names[p.From], To: names[p.To], On: p.On.Time(), Pupils: len(p.Users),
			})
		}
		grade.Sort(d.Recent, func(p Promoted) string { return p.From })
		describe := func(s Stray) page.ListEntry { return page.ListEntry{Class: s.From, Name: s.Name} }
		d.Strays, d.MoreStrays = page.Shorten(lists, "strays", uiStrays(tx, change.Strays), describe)
		for _, s := range change.Strays {
			if s.Repeats {
				name := tx.NameInClass(s.ID, s.Name)
				d.Repeaters = append(d.Repeaters, Stray{ID: s.ID, Name: name, From: s.From.Name})
			}
		}

		// d.Targets is nil unless the page shows a promotion form that the user has sent. A new form contains the rest
		// of an interrupted promotion, or else the targets that the class names suggest.
		if d.Targets == nil && len(change.Unfinished.Targets) > 0 {
			return offerUnfinished(tx, change.Unfinished, d)
		}
		if d.Targets == nil {
			// The year's promotion is done if some class was promoted, and no class with pupils still has a suggested
			// target.
			d.IsDone = len(change.Recent) > 0 && !slices.ContainsFunc(change.Classes, func(g attendance.Group) bool {
				_, isDue := change.Suggested[g.ID]
				return isDue && g.Members > 0
			})
			if on := change.LatestMoveUp(); on != 0 { // The remaining classes usually move up with the others.
				d.On = on.String()
			}
			d.Targets = make(map[uint64]string)
			for from, to := range change.Suggested {
				d.Targets[from] = fmt.Sprint(to)
			}
		}
		return nil
	})
}

// offerUnfinished fills the form with the rest of an interrupted promotion.
func offerUnfinished(tx *access.Scope, rest people.Promotions, d *Promotion) error {
	repeaters, err := people.PickActive(tx, rest.Except)
	if err != nil {
		return err
	}
	var mentions []string
	for _, u := range repeaters.Users {
		mentions = append(mentions, people.Mention(u))
	}

	d.IsUnfinished, d.Again = true, rest.Again
	d.On, d.Who = rest.On.String(), strings.Join(mentions, "\n")
	d.Targets = make(map[uint64]string)
	for from, to := range rest.Targets {
		d.Targets[from] = fmt.Sprint(to)
	}
	return nil
}

// promote promotes all classes for which the form has a target. The field "who" names the pupils who stay behind. If
// one of its lines matches no pupil or several, promote changes nothing, and the form asks who is meant.
func promote(r *page.Request, in *page.Form, d *Promotion) (page.Next, error) {
	targets := keepPromotionForm(in, d)
	if in.IsExpanding() {
		return page.Stay(http.StatusOK), nil
	}

	// keepPromotionForm has read these fields. Drop them, so that in.Done does not reject them as unknown.
	in.Drop("again")
	for from := range targets {
		in.Drop(fmt.Sprint("to.", from))
	}
	staying, findErr := findPeople(in, r)
	all := people.Promotions{Targets: targets, On: people.RequiredDay(in.Body, "on"), Again: d.Again}
	if findErr == nil {
		d.Who, d.Matches = strings.Join(staying.text, "\n"), staying.unclear
		all.Except = staying.ids
	}
	if len(d.Matches) > 0 {
		return askWhoIsMeant, nil
	}
	if err := errors.Join(findErr, in.Done()); err != nil {
		return nil, err
	}

	// If the task is refused, the page shows the form again from kept. There, "who" names each pupil unambiguously, so
	// the user need not choose among namesakes again. kept is a copy, because the original values are still needed: if
	// the promotion changes past days, schoolday.AskingAboutPast shows a confirmation page that sends them again.
	kept := &page.Form{Values: maps.Clone(in.Values), Key: in.Key}
	kept.Values.Set("who", d.Who)
	return page.Submit(r, kept, d, paths.Promotion, bulk.Task{Kind: bulk.Promote, Key: in.Key, Promotions: all},
		yearChanged)
}

// keepPromotionForm copies the values of the form to the page, and returns the target of each class. The field "to.12"
// contains the id of the target of class 12, or 0 if that class graduates.
func keepPromotionForm(in *page.Form, d *Promotion) map[uint64]uint64 {
	d.On, d.Who = in.Get("on"), in.Get("who")
	d.Again = in.Values.Has("again")
	d.Targets = make(map[uint64]string)
	targets := make(map[uint64]uint64)
	for name := range in.Values {
		from, errFrom := strconv.ParseUint(strings.TrimPrefix(name, "to."), 10, 63)
		to, errTo := strconv.ParseUint(in.Get(name), 10, 63)
		if errFrom == nil && errTo == nil {
			d.Targets[from], targets[from] = in.Get(name), to
		}
	}
	return targets
}

// yearChanged returns the response when a background task of the Promotion page has ended.
func yearChanged(_ *page.Request, in *page.Form, d *Promotion, o bulk.Outcome) (page.Next, error) {
	if o.Kind == bulk.UndoPromotions {
		return page.Done(paths.Promotion, "promotion_undone").Naming(page.Details{Groups: in.PickedIDs()}), o.Err
	}

	saved := page.Details{Groups: slices.Collect(maps.Keys(keepPromotionForm(in, d)))}
	if on, err := attendance.ParseDay(d.On); err == nil { // The task has validated it.
		saved.Days = on.Onwards()
	}

	// SomeStayed means that the promotion left out pupils who already move up on another day, because Again was not
	// set.
	d.SomeStayed = o.SomeStayed
	if o.SomeStayed {
		return page.Done(paths.Promotion, "promoted_others").Naming(saved), o.Err
	}
	return page.Done(paths.Promotion, "promoted").Naming(saved), o.Err
}

// undoPromotion undoes the checked promotions.
func undoPromotion(r *page.Request, in *page.Form, d *Promotion) (page.Next, error) {
	task := bulk.Task{Kind: bulk.UndoPromotions, Key: in.KeyFor("undo"), Classes: in.PickedIDs()}
	return page.Submit(r, in, d, paths.Promotion, task, yearChanged)
}

// settleStrays makes the checked pupils follow their class, or records that they repeat the year.
func settleStrays(r *page.Request, in *page.Form, _ *Promotion) (page.Next, error) {
	users := people.Settlement(in.PickedIDs())
	if len(users) == 0 {
		return nil, invalid.New("", invalid.NoChange)
	}
	if in.Get("repeat") != "" {
		then := page.Done(paths.Promotion, "strays_repeat").Naming(page.Details{Users: users})
		return then, people.MarkRepeaters(r.Context(), r.Caller, users)
	}
	then := page.Done(paths.Promotion, "strays_follow").Naming(page.Details{Users: users})
	return then, people.SettleStrays(r.Context(), r.Caller, in.KeyFor("strays"), users)
}

// StraysWhere returns the strays of the recent and planned promotions who need a decision, and for whom keep returns
// true.
func StraysWhere(tx *access.Scope, keep func(people.Stray) bool) ([]Stray, error) {
	all, err := people.RecentStrays(tx)
	if err != nil {
		return nil, err
	}
	return uiStrays(tx, slices.DeleteFunc(all, func(s people.Stray) bool { return !keep(s) })), nil
}

// uiStrays returns the strays who need a decision.
func uiStrays(tx *access.Scope, strays []people.Stray) (all []Stray) {
	for _, s := range strays {
		if s.Repeats {
			continue
		}
		name, on := tx.NameInClass(s.ID, s.Name), s.Promotion.On.Time()
		all = append(all, Stray{ID: s.ID, Name: name, From: s.From.Name, On: on, HasLeft: s.HasLeft})
	}
	return all
}
