package pages

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/people"
	"hadir/store"
	"hadir/ui"
)

func (s *Site) promotionRoutes() []auth.Route {
	p := newPage(s, "admin", readPromotion)
	return []auth.Route{
		get(promotionPath, access.Admins, p.show),
		post(promotionPath, access.Admins, p.form(promote)),
		post(promotionPath+"/undo", access.Admins, p.form(undoPromotion)),
	}
}

// allClasses returns all classes in the order of a school.
func allClasses(tx *store.ReadTx) (classes []ui.AdminGroup, err error) {
	groups, err := tx.AllGroups()
	for _, g := range groups {
		if g.Kind == attendance.Class {
			classes = append(classes, uiGroup(g))
		}
	}
	grade.Sort(classes, func(g ui.AdminGroup) string { return g.Name })
	return classes, err
}

// suggestTargets returns the class of the next year for each class whose name reveals it, and 0 for the last year.
func suggestTargets(classes []ui.AdminGroup) map[uint64]string {
	ids, years := make(map[grade.Class]uint64), make(map[int]bool)
	for _, g := range classes {
		class := grade.Parse(g.Name)
		ids[class] = g.ID
		years[class.Year] = true
	}
	targets := make(map[uint64]string)
	for class, id := range ids {
		if next, exists := ids[class.Next()]; exists || (class.MayGraduate() && !years[class.Year+1]) {
			targets[id] = fmt.Sprint(next)
		}
	}
	return targets
}

// recentDays is how long a promotion belongs to the present change of the school year. For that time the page offers to
// undo it, and suggests no second one.
const recentDays = 180

func readPromotion(r *request, d *ui.Promotion) error {
	if slices.Contains(d.Form.Wrong, "") {
		d.Form.Problem = "nothing_picked"
	}
	return r.readState(func(tx *access.Scope) (err error) {
		if d.Classes, err = allClasses(tx.ReadTx); err != nil {
			return err
		}
		names := make(map[uint64]string)
		for _, g := range d.Classes {
			names[g.ID] = g.Name
		}
		suggested := suggestTargets(d.Classes)
		all, err := tx.Promotions()
		for _, p := range all {
			if p.On > tx.Today()-recentDays {
				delete(suggested, p.From)
				d.Recent = append(d.Recent, ui.Promoted{
					ID: p.From, From: names[p.From], To: names[p.To], On: p.On.Time(), Pupils: len(p.Users),
				})
			}
		}
		grade.Sort(d.Recent, func(p ui.Promoted) string { return p.From })
		if d.Targets == nil {
			d.Targets = suggested
		}
		return err
	})
}

// promote promotes all classes for which the form has a target. If an exception matches no pupil or several, nothing is
// changed and the form asks.
func promote(r *request, in *form, d *ui.Promotion) (next, error) {
	d.On, d.Who = in.text("on"), in.text("who")
	d.Targets = make(map[uint64]string)
	staying, findErr := in.findPeople(r)
	on := people.RequiredDay(in.Body, "on")
	all := people.Promotions{Targets: make(map[uint64]uint64), On: on, Except: staying.ids}
	for name := range in.values {
		from, errFrom := strconv.ParseUint(strings.TrimPrefix(name, "to."), 10, 63)
		to, errTo := strconv.ParseUint(in.text(name), 10, 63)
		if errFrom == nil && errTo == nil {
			in.Drop(name)
			d.Targets[from] = in.text(name)
			all.Targets[from] = to
		}
	}
	if findErr == nil {
		d.Who, d.Matches = strings.Join(staying.text, "\n"), staying.unclear
	}
	if len(d.Matches) > 0 {
		return askWhoIsMeant, nil
	}
	if err := errors.Join(findErr, in.Done()); err != nil {
		return nil, err
	}
	return done(promotionPath, "promoted"), people.PromoteClasses(r.Context(), r.Caller, in.key, all)
}

// undoPromotion undoes the checked promotions.
func undoPromotion(r *request, in *form, _ *ui.Promotion) (next, error) {
	err := people.UndoPromotions(r.Context(), r.Caller, in.keyFor("undo"), in.pickedIDs())
	return done(promotionPath, "promotion_undone"), err
}
