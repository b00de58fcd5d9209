package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/people"
	"hadir/ui"
)

const dutiesPath = "/admin/duties"

func (s *Site) dutiesRoutes() []auth.Route {
	p := newPage(s, "admin", readDutiesPage)
	return []auth.Route{
		get(dutiesPath, access.Admins, p.show),
		post(dutiesPath, access.Admins, p.form(addDuty)),
		post(dutiesPath+"/delete", access.Admins, p.deleteFact(attendance.DutyFact, done(dutiesPath, "changed"))),
	}
}

func readDutiesPage(r *request, d *ui.Duties) error {
	return r.readState(func(tx *access.Scope) error {
		if d.Values == nil {
			d.Values = url.Values{"first": {tx.Today().String()}}
		}
		return errors.Join(readTeachers(tx, d), readDuties(tx, d))
	})
}

// maxTeachers bounds the teachers that the form offers.
const maxTeachers = 1_000

func readTeachers(tx *access.Scope, d *ui.Duties) error {
	active := people.UserFilter{Role: attendance.Teacher, Active: new(true)}
	teachers, _, err := people.UsersByName(tx, active, 0, maxTeachers)
	for _, u := range teachers {
		d.Teachers = append(d.Teachers, ui.Choice{ID: u.ID, Name: u.Name, Picked: d.Values.Get("user_id") == fmt.Sprint(u.ID)})
	}
	return err
}

// pastDutyDays is for how long the page lists a duty that has ended.
const pastDutyDays = 31

func readDuties(tx *access.Scope, d *ui.Duties) error {
	names, today := namesOf(tx.ReadTx), tx.Today()
	for row := range tx.FactRows(attendance.DutyFact, 0) {
		if row.Until < today-pastDutyDays {
			continue
		}
		f, errFact := tx.Fact(attendance.DutyFact, row.ID)
		name, err := names(row.Subject)
		if err := errors.Join(errFact, err); err != nil {
			return err
		}
		duty, _ := f.Content.(attendance.Duty)
		item := ui.Duty{Dates: uiDates(duty.Dates), ID: f.ID, Name: name, Kind: duty.Post.String(), Weekday: int(duty.Weekday)}
		if duty.Last < today {
			d.Past = append(d.Past, item)
		} else {
			d.Coming = append(d.Coming, item)
		}
	}
	slices.SortStableFunc(d.Coming, func(a, b ui.Duty) int { return cmp.Or(a.Weekday-b.Weekday, a.First.Compare(b.First)) })
	return nil
}

func addDuty(r *request, in *form, _ *ui.Duties) (next, error) {
	duty := in.fact("user_id", "kind", "weekday", "first", "last")
	return done(dutiesPath, "created"), createFact(r, in.key, attendance.DutyFact, duty)
}
