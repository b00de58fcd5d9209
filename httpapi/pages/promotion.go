package pages

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/attendance/grade"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/people"
	"hadir/school/problem"
	"hadir/store"
	"hadir/ui"
)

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

func (s *Site) promotion(r *auth.Request) error {
	return s.showPromotion(r, http.StatusOK, ui.Promotion{})
}

func (s *Site) showPromotion(r *auth.Request, status int, d ui.Promotion) error {
	how, err := prepareForm(r, query(r), &d.Form)
	if err != nil {
		return err
	}
	var live ui.Live
	err = readToday(r, how, &live, func(tx *access.Scope, today attendance.Day) (err error) {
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
			if p.On > today-recentDays {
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
	if err != nil {
		return err
	}
	d.Stale = live.Stale
	return s.screen(r, status, "admin", d)
}

// promote promotes all classes for which the form has a target. If an exception matches no pupil or several, nothing is
// changed and the form asks.
func (s *Site) promote(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	d := ui.Promotion{On: in.text("on"), Who: in.text("who"), Targets: make(map[uint64]string)}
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
		r.Problem = problem.CodeUnknownUser
		d.Form.Problem = "unclear"
		return s.showPromotion(r, http.StatusUnprocessableEntity, d)
	}
	if err = errors.Join(findErr, in.Done()); err == nil {
		err = people.PromoteClasses(r.Context(), r.Caller, in.key, all)
	}
	return s.endPromotion(r, in, d, "promoted", err)
}

// undoPromotion undoes the checked promotions.
func (s *Site) undoPromotion(r *auth.Request) error {
	in, err := parseForm(r)
	if err != nil {
		return err
	}
	err = people.UndoPromotions(r.Context(), r.Caller, in.keyFor("undo"), in.pickedIDs())
	return s.endPromotion(r, in, ui.Promotion{}, "promotion_undone", err)
}

// endPromotion reports that a form of the page is done, or shows the page again.
func (s *Site) endPromotion(r *auth.Request, in *form, d ui.Promotion, done string, err error) error {
	if err == nil {
		return did(r, promotionPath, done)
	}
	return retry(r, in.key, err, func(form ui.Form, status int) error {
		d.Form = form
		if slices.Contains(form.Wrong, "") {
			d.Form.Problem = "nothing_picked"
		}
		return s.showPromotion(r, status, d)
	})
}

// moveUser moves a pupil to a class from a day on.
func (s *Site) moveUser(r *auth.Request) error {
	return s.userForm(r, "class", "changed", func(in *form, id uint64) error {
		class, err := strconv.ParseUint(in.RequiredText("class", 20), 10, 63)
		if err != nil {
			in.Check(invalid.New("class", invalid.NotID))
		}
		on := people.RequiredDay(in.Body, "on")
		if err := in.Done(); err != nil {
			return err
		}
		return people.MoveToClass(r.Context(), r.Caller, in.keyFor("class"), id, class, on)
	})
}
