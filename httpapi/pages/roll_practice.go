package pages

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// Before the first day of a class, its teacher can practise a roll call with the real names. Nothing is stored.

const practiceRoute = "/groups/{id}/practice"

func (s *Site) practiceRoutes() []auth.Route {
	p, class := newPage(s, todayTab.Key, readPractice), access.Staff.About(access.OneGroup)
	return []auth.Route{
		get(practiceRoute, class, p.show).FromHome(),
		post(practiceRoute, class, p.form(practise)).WithBody(maxRollForm).FromHome(),
	}
}

// practise processes a practice roll call. It shows the form again, with the answers that a real roll call would have
// stored.
func practise(_ *request, in *form, d *ui.Practice) (next, error) {
	d.IsSaved = !in.values.Has("all") // The button "all are present" only checks the boxes.
	return stay(http.StatusOK), nil
}

// readPractice reads the roll call form of a class before its first day. From that day on, the form has no rows.
func readPractice(r *request, d *ui.Practice) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}

	return r.readState(func(tx *access.Scope) error {
		class, _, err := people.ReadBeforeFirstDay(tx, id)
		if err != nil {
			return err
		}
		may, err := mayPractise(tx, id)
		if err != nil {
			return err
		}
		if !may {
			return problem.Forbidden(problem.RuleOwnGroups, "Only users who take roll calls can practise one.")
		}

		// Build a row (a seat) for each pupil from the submitted form. The field pick.ID is the checkbox for "present",
		// and why.ID is the answer if that box is unchecked. "All are present" keeps answers such as sick.
		d.Class, d.OffersAll = uiComing(tx, class), true
		d.Class.ID = id
		whys := []string{string(ui.Sick), string(ui.Excused), string(ui.Absent), string(ui.Late)}
		for _, u := range class.Pupils() {
			row := fmt.Sprint(u.ID)
			seat := ui.Seat{ID: u.ID, IsUnknown: true, Whys: whys, Why: string(ui.Absent)}
			seat.Name = tx.NameInClass(u.ID, u.Name)
			if why := d.Values.Get("why." + row); slices.Contains(whys, why) {
				seat.Why = why
			}
			seat.IsTicked = d.Values.Has("pick."+row) || (d.Values.Has("all") && seat.Why == string(ui.Absent))
			d.Seats = append(d.Seats, seat)
		}
		d.IsStarted = isStarted(d.RollForm)
		return nil
	})
}

// mayPractise reports whether the caller may take the roll call of a class, or is about to take charge of it.
func mayPractise(tx *access.Scope, class uint64) (bool, error) {
	charge, err := tx.Membership(class, store.Responsible, tx.Viewer.ID)
	if err != nil {
		return false, err
	}
	if charge.Days.Overlaps(tx.Today().Onwards()) {
		return true, nil
	}
	return tx.MayTakeRoll(class, tx.Today())
}

// addComingClasses adds the caller's classes whose first day is yet to come. If d.Classes already lists such a class
// without members, that entry is removed.
func addComingClasses(tx *access.Scope, d *ui.AgendaBoard) error {
	classes, err := people.OwnBeforeFirstDay(tx)
	if err != nil {
		return err
	}
	for _, class := range classes {
		d.Coming = append(d.Coming, uiComing(tx, class))
		d.Classes = slices.DeleteFunc(d.Classes, func(c ui.OwnClass) bool { return c.ID == class.ID && c.People == 0 })
	}
	return nil
}

// readComingClass returns a class whose first day is yet to come. For other classes, the result lists no pupils.
func readComingClass(tx *access.Scope, id uint64) (ui.ComingClass, error) {
	class, _, err := people.ReadBeforeFirstDay(tx, id)
	if err != nil {
		return ui.ComingClass{}, err
	}
	coming := uiComing(tx, class)
	coming.MayPractise, err = mayPractise(tx, id)
	return coming, err
}

func uiComing(tx *access.Scope, c people.Coming) ui.ComingClass {
	class := ui.ComingClass{ID: c.ID, Name: c.Name}
	if c.First != attendance.Undecided {
		class.First = c.First.Time()
	}
	for _, u := range c.Pupils() {
		class.Pupils = append(class.Pupils, tx.NameInClass(u.ID, u.Name))
	}
	return class
}
