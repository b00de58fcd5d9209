package pages

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/facts"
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
	user, errUser := in.number("user_id", 63)
	weekday, errWeekday := in.number("weekday", 8)
	dates, errDates := in.dates()
	if err := cmp.Or(errUser, errWeekday, errDates); err != nil {
		return nil, err
	}
	kind, ok := attendance.ParseDutyKind(in.text("kind"))
	if !ok {
		return nil, invalid.New("kind", invalid.Unknown)
	}
	duty := attendance.Duty{UserID: user, Post: kind, Dates: dates, Weekday: uint8(weekday)}
	if weekday != 0 && dates.First == dates.Last { // a weekly duty needs its end
		return nil, invalid.New("last", invalid.Missing)
	}
	_, err := facts.Replace(r.Context(), r.Caller, in.key, 0, duty)
	return done(dutiesPath, "created"), err
}
