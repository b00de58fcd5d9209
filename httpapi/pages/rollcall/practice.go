package rollcall

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// Before the first day of a class, its teacher can practise a roll call with the real names. Nothing is stored.

const practiceRoute = "/groups/{id}/practice"

func (s *Pages) practiceRoutes() []auth.Route {
	p, class := page.New(s.Site, page.TodayTab.Key, readPractice), access.Staff.About(access.OneGroup)
	return []auth.Route{
		page.Get(practiceRoute, class, p.Show).FromHome(),
		page.Post(practiceRoute, class, p.Form(practise)).WithBody(MaxForm).FromHome(),
	}
}

// practise processes a practice roll call. It shows the form again, with the answers that a real roll call would have
// stored.
func practise(_ *page.Request, in *page.Form, d *Practice) (page.Next, error) {
	d.IsSaved = !in.Values.Has("all") // The button "all are present" only checks the boxes.
	return page.Stay(http.StatusOK), nil
}

// readPractice reads the roll call form of a class before its first day. From that day on, the form has no rows.
func readPractice(r *page.Request, d *Practice) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}

	return r.ReadState(func(tx *access.Scope) error {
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
		d.Class, d.OffersAll = ComingView(tx, class), true
		d.Class.ID = id
		whys := []string{string(ui.Sick), string(ui.Excused), string(ui.Absent), string(ui.Late)}
		for _, u := range class.Pupils() {
			row := fmt.Sprint(u.ID)
			seat := Seat{ID: u.ID, IsUnknown: true, Whys: whys, Why: string(ui.Absent)}
			seat.Name = tx.NameInClass(u.ID, u.Name)
			if why := d.Values.Get("why." + row); slices.Contains(whys, why) {
				seat.Why = why
			}
			seat.IsTicked = d.Values.Has("pick."+row) || (d.Values.Has("all") && seat.Why == string(ui.Absent))
			d.Seats = append(d.Seats, seat)
		}
		d.IsStarted = IsStarted(d.RollForm)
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

// ReadComingClass returns a class whose first day is yet to come. For other classes, the result lists no pupils.
func ReadComingClass(tx *access.Scope, id uint64) (ComingClass, error) {
	class, _, err := people.ReadBeforeFirstDay(tx, id)
	if err != nil {
		return ComingClass{}, err
	}
	coming := ComingView(tx, class)
	coming.MayPractise, err = mayPractise(tx, id)
	return coming, err
}

// ComingView converts a class whose attendance does not count yet. First is zero while its first day is undecided.
func ComingView(tx *access.Scope, c people.Coming) ComingClass {
	class := ComingClass{ID: c.ID, Name: c.Name}
	if c.First != attendance.Undecided {
		class.First = c.First.Time()
	}
	for _, u := range c.Pupils() {
		class.Pupils = append(class.Pupils, tx.NameInClass(u.ID, u.Name))
	}
	return class
}
