package admin

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the Duties page. A duty assigns a teacher to a post for some days: principal, vice-principal,
// counsellor, front desk (the teacher on duty for the whole school) on one weekday, or stand-in (a substitute) for a
// class. A stand-in who "runs" the class also has the permissions of its homeroom teacher. A vacancy is a post that
// needs a teacher, because it has none or because its duty lapses: the duty ends soon, or its holder has left.

func (s *Pages) dutiesRoutes() []auth.Route {
	p := page.New(s.Site, "admin", readDutiesPage)
	return []auth.Route{
		page.Get(paths.Duties, access.Admins, p.Show),
		page.Post(paths.Duties, access.Admins, p.Form(addDuty)),
		page.Post(paths.Duties+"/fill", access.Admins, p.Form(fillVacancies)),
		page.Post(paths.Duties+"/vice", access.Admins, p.Form(makeVicePrincipal)),
		page.Post(paths.Duties+"/end", access.Admins, p.Form(endDuty)),
		page.Post(paths.Duties+"/delete", access.Admins, p.Form(deleteDuty)),
	}
}

func readDutiesPage(r *page.Request, d *Duties) error {
	return r.ReadState(func(tx *access.Scope) error {
		err := errors.Join(
			readTeachers(tx, d), readClassChoices(tx, d), readVacancies(tx, d), readDuties(tx, d),
			readSecondPrincipals(tx, d),
		)
		if !d.Values.Has("first") {
			d.Values = url.Values{"first": {tx.Today().String()}, ui.ExpandField: d.Values[ui.ExpandField]}
		}
		return err
	})
}

func readTeachers(tx *access.Scope, d *Duties) error {
	teachers, err := people.ActiveTeachers(tx)
	if err != nil {
		return err
	}
	for _, u := range teachers {
		isPicked := d.Values.Get("user_id") == fmt.Sprint(u.ID)
		d.Teachers = append(d.Teachers, ui.Choice{ID: u.ID, Name: u.Name, Picked: isPicked})
	}
	return nil
}

// readClassChoices reads the classes to which a stand-in can be assigned.
func readClassChoices(tx *access.Scope, d *Duties) error {
	classes, err := people.Classes(tx)
	if err != nil {
		return err
	}
	for _, g := range classes {
		isPicked := d.Values.Get("group_id") == fmt.Sprint(g.ID)
		d.Classes = append(d.Classes, ui.Choice{ID: g.ID, Name: g.Name, Picked: isPicked})
	}
	return nil
}

// readVacancies reads a form field for each vacancy. If a duty is about to end, the field proposes its current holder.
func readVacancies(tx *access.Scope, d *Duties) error {
	all, err := checklist.Vacancies(tx)
	if err != nil {
		return err
	}
	for _, v := range all {
		row := Vacancy{Lapse: uiLapse(v), From: v.From.Time()}
		row.Key = fmt.Sprintf("%s.%d.%d", v.Post, v.Weekday, v.Duty)
		if v.Duty != 0 && !v.HasLeft {
			row.Teacher = fmt.Sprint(v.Holder.ID)
		}
		if d.Values.Has("teacher." + row.Key) {
			row.Teacher = d.Values.Get("teacher." + row.Key)
		}
		d.Vacancies = append(d.Vacancies, row)
	}
	return nil
}

// uiLapse describes a vacancy. It has a last day only if a duty is about to end, and its holder is still at the school.
func uiLapse(v checklist.Vacancy) Lapse {
	l := Lapse{Kind: v.Post.String(), Weekday: int(v.Weekday), Name: v.Holder.Name}
	if v.Duty != 0 && !v.HasLeft {
		l.Last = v.Last.Time()
	}
	return l
}

// readDuties reads the recent duties, split into those that have ended and those that are current or coming.
func readDuties(tx *access.Scope, d *Duties) error {
	all, err := checklist.RecentDuties(tx)
	if err != nil {
		return err
	}
	today := tx.Today()
	for _, duty := range all {
		item := rollcall.Duty{
			Dates: schoolday.DatesView(duty.Dates), ID: duty.ID, Name: duty.Holder.Name, Kind: duty.Post.String(),
			Weekday: int(duty.Weekday), Lasts: duty.Last == attendance.NoEnd,
			MayEnd: rollcall.MayEnd(duty.Duty, today), RunsClass: duty.RunsClass,
		}
		if i := slices.IndexFunc(d.Classes, func(c ui.Choice) bool { return c.ID == duty.GroupID }); i >= 0 {
			item.Class = d.Classes[i].Name
			if duty.Last >= today {
				item.Href = page.Returning(rollcall.StandInPathOf(duty.GroupID, max(duty.First, today)), paths.Duties)
			}
		}
		if duty.Last < today {
			d.Past = append(d.Past, item)
		} else {
			d.Coming = append(d.Coming, item)
		}
	}
	return nil
}

func readSecondPrincipals(tx *access.Scope, d *Duties) error {
	all, err := checklist.SecondPrincipals(tx)
	if err != nil {
		return err
	}
	for _, duty := range all {
		d.Principals = append(d.Principals, rollcall.Duty{
			Dates: schoolday.DatesView(duty.Dates), ID: duty.ID, Name: duty.Holder.Name,
		})
	}
	return nil
}

var errNoSecondPrincipal = problem.New(problem.CodeNotNow, "Only a second principal can become a vice-principal.")

// makeVicePrincipal turns the duty whose id is in the field "id" into a vice-principal's, from the day that
// [checklist.SecondPrincipal] states. It adds the new duty before it ends the old one, so that the teacher keeps her
// permissions if it is interrupted. Repeating it completes the change.
func makeVicePrincipal(r *page.Request, in *page.Form, _ *Duties) (page.Next, error) {
	id, err := in.Number("id", 63)
	if err != nil || id == 0 {
		return nil, invalid.New("id", invalid.NotID)
	}

	var second checklist.SecondPrincipal
	var vice attendance.Duty
	_, err = r.Read(r.Latest(), func(tx *access.Scope) (err error) {
		second, vice, err = readSecondPrincipal(tx, id)
		return err
	})
	if err != nil {
		return nil, err
	}

	changed, kind := rollcall.DutyDetails(attendance.Fact{Content: vice}), attendance.VicePrincipalDuty.String()
	switch {
	case second.ID == 0 && vice.UserID == 0: // The page was left open while the duties changed.
		return nil, errNoSecondPrincipal
	case second.ID == 0: // The button was pressed twice.
		return page.Done(paths.Duties, "duty_changed").Naming(changed), nil
	case second.From == second.First:
		changed, err = rollcall.PutDuty(r, in.KeyFor(fmt.Sprint(id)), id, facts.Form{"kind": kind})
		if err != nil {
			return nil, err
		}
		return page.Done(paths.Duties, "duty_changed").Naming(changed), nil
	}

	if vice.UserID == 0 {
		changed, err = rollcall.PutDuty(r, in.KeyFor(fmt.Sprint("vice.", id)), 0, facts.Form{
			"user_id": fmt.Sprint(second.UserID), "kind": kind, "weekday": fmt.Sprint(second.Weekday),
			"first": second.From.String(), "last": second.Last.String(),
		})
		if err != nil {
			return nil, err
		}
	}
	_, err = rollcall.PutDuty(r, in.KeyFor(fmt.Sprint("end.", id)), id, facts.Form{"last": (second.From - 1).String()})
	return page.Done(paths.Duties, "duty_changed").Naming(changed), err
}

// readSecondPrincipal returns the duty with an id, if it is a second principal's, and the vice-principal's duty that
// already replaces it. Each is zero if there is none.
func readSecondPrincipal(
	tx *access.Scope, id uint64,
) (second checklist.SecondPrincipal, vice attendance.Duty, _ error) {
	f, errFact := access.FindDuty(tx, id)
	principals, errPrincipals := checklist.SecondPrincipals(tx)
	duties, err := checklist.RecentDuties(tx)
	if err := cmp.Or(errFact, errPrincipals, err); err != nil {
		return second, vice, err
	}

	from := f.Days().Until // A duty that was converted has ended where its replacement begins.
	for _, p := range principals {
		if p.ID == id {
			second, from = p, p.From
		}
	}
	for _, d := range duties {
		replaces := d.ID == id || (d.UserID == f.Subject() && d.First == from && d.Last >= second.Last)
		if d.Post == attendance.VicePrincipalDuty && replaces {
			vice = d.Duty
		}
	}
	return second, vice, nil
}

func addDuty(r *page.Request, in *page.Form, _ *Duties) (page.Next, error) {
	duty := in.Fact("user_id", "kind", "weekday", "first", "last")
	if in.Get("kind") == attendance.StandInDuty.String() { // It lasts one day, unless the form names a last one.
		duty["last"] = cmp.Or(in.Get("last"), in.Get("first"))
		duty["group_id"], duty["runs_class"] = in.Get("group_id"), in.Values.Has("runs_class")
	} else if in.Get("group_id") != "" || in.Values.Has("runs_class") { // The user has overlooked the kind.
		return nil, invalid.New("kind", invalid.Conflict, "group_id")
	}

	saved, err := rollcall.PutDuty(r, in.Key, 0, duty)
	if err != nil {
		return nil, err
	}
	return page.Done(paths.Duties, "duty_added").Naming(saved), nil
}

// fillVacancies adds an open-ended duty for each field teacher.KEY in which a teacher is selected. KEY begins with the
// post and the weekday; see readVacancies. After an error, the page shows the vacancies that remain.
func fillVacancies(r *page.Request, in *page.Form, _ *Duties) (page.Next, error) {
	if in.IsExpanding() {
		return page.Stay(http.StatusOK), nil
	}

	var added page.Details
	for _, name := range slices.Sorted(maps.Keys(in.Values)) {
		key, isTeacher := strings.CutPrefix(name, "teacher.")
		if !isTeacher || in.Get(name) == "" {
			continue
		}

		kind, rest, _ := strings.Cut(key, ".")
		weekday, _, _ := strings.Cut(rest, ".")
		duty := facts.Form{"user_id": in.Get(name), "kind": kind, "weekday": weekday, "first": in.Get("first." + key)}
		saved, err := rollcall.PutDuty(r, in.KeyFor(key), 0, duty)
		if err != nil {
			return nil, err
		}
		added.Users = append(added.Users, saved.User)
		if !slices.Contains(added.Runs, saved.Days) {
			added.Runs = append(added.Runs, saved.Days)
		}
	}

	if len(added.Users) == 0 {
		return nil, invalid.New("teachers", invalid.Missing)
	}
	return page.Done(paths.Duties, "duties_filled").Naming(added), nil
}

func endDuty(r *page.Request, in *page.Form, _ *Duties) (page.Next, error) {
	ended, err := rollcall.EndYesterday(r, in)
	if err != nil {
		return nil, err
	}
	return page.Done(paths.Duties, "duty_ended").Naming(ended), nil
}

func deleteDuty(r *page.Request, in *page.Form, _ *Duties) (page.Next, error) {
	deleted, err := rollcall.DeleteWholeDuty(r, in)
	if err != nil {
		return nil, err
	}
	return page.Done(paths.Duties, "duty_deleted").Naming(deleted), nil
}
