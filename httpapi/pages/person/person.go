package person

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// This file contains the page about one person: the attendance of a day with its forms, the guardians, and the account.

// personRoutes returns the routes of a person's page. Its URL below paths.People has no date, and shows today.
func (s *Pages) personRoutes() []auth.Route {
	p := page.New(s.Site, page.TodayTab.Key, readPersonOnDate, page.LeaveParam)
	pupil := access.Staff.About(access.Person)
	listed, person := page.New(s.Site, "admin", readListedPerson), access.Admins.About(access.Person)
	today := page.New(s.Site, page.TodayTab.Key, readPersonToday)
	return []auth.Route{
		page.Get(paths.Day, pupil, p.Show).FromHome(),
		page.Post(paths.Day+"/notes", pupil, p.Form(schoolday.AskingAboutPast(paths.Day, excuse))).FromHome(),
		page.Post(paths.Day+"/notes/end", pupil, p.Form(schoolday.AskingAboutPast(paths.Day, moveEnd))).FromHome(),
		page.Post(paths.Day+"/departures", pupil, p.Form(schoolday.AskingAboutPast(paths.Day, depart))).FromHome(),
		page.Post(paths.Day+"/corrections", pupil, p.Form(schoolday.AskingAboutPast(paths.Day, correct))).FromHome(),
		page.Post("/people/{id}/password", pupil, today.Form(s.resetPassword)),

		page.Get(paths.People+"/{id}", access.Admins, listed.Show),
		page.Post(paths.People+"/{id}", access.Admins, listed.Form(editUser)),
		page.Post(paths.People+"/{id}/sessions", person, listed.Form(endSignIns)),
		page.Post(paths.People+"/{id}/active", person,
			listed.Form(schoolday.AskingAboutPast(paths.People+"/{id}", activateUser))),
		page.Post(paths.People+"/{id}/erase", person, listed.Form(eraseUser)),
		page.Post(paths.People+"/{id}/class", access.Admins,
			listed.Form(schoolday.AskingAboutPast(paths.People+"/{id}", moveUser))),
	}
}

func readPersonOnDate(r *page.Request, d *PersonPage) error {
	return r.ReadState(func(tx *access.Scope) error {
		p, err := readPersonDay(r, tx)
		if err != nil {
			return err
		}
		return fillPerson(r, tx, p, d)
	})
}

func readPersonToday(r *page.Request, d *PersonPage) error {
	id, err := r.PathID()
	if err != nil {
		return err
	}
	return r.ReadState(func(tx *access.Scope) error {
		p, err := readDayOf(r, tx, id, tx.Today())
		if err != nil {
			return err
		}
		return fillPerson(r, tx, p, d)
	})
}

func readListedPerson(r *page.Request, d *PersonPage) error {
	d.IsFromList = true
	return readPersonToday(r, d)
}

// fillPerson reads the parts of a person's page for which the caller has the permission.
func fillPerson(r *page.Request, tx *access.Scope, p personDay, d *PersonPage) error {
	u := p.user
	d.Person, d.Self = page.PersonView(u), u.ID == r.User.ID
	if err := cmp.Or(p.fill(tx, r.Params.Text(page.LeaveParam), &d.PersonDay),
		readPersonGuardians(tx, u, d)); err != nil {
		return err
	}
	if r.IsOutside { // The remaining rows lead to routes that only the school's network serves.
		return nil
	}

	d.MayManage = r.User.Role == attendance.Admin
	if err := readCredentials(tx, u, d); err != nil || !d.MayManage {
		return err
	}
	d.Account.Inputs = d.Inputs
	return readPersonAccount(tx, u, &d.Account)
}

// readPersonGuardians reads the guardians of a pupil, and those that a former pupil still has.
func readPersonGuardians(tx *access.Scope, u attendance.User, d *PersonPage) error {
	sees, err := tx.SeesGuardians(u.ID)
	if err != nil || !sees || u.Erased || u.Removed {
		return err
	}
	d.Guardians, err = frontdesk.GuardiansView(tx, u.ID)
	if err != nil {
		return err
	}
	d.SeesGuardians = u.Role == attendance.Student || len(d.Guardians) > 0
	return nil
}

// readCredentials reads the rows for the person's password, printed card and guardian link.
func readCredentials(tx *access.Scope, u attendance.User, d *PersonPage) (err error) {
	d.MayResetPassword, err = people.MayResetPassword(tx, u.ID)
	if err != nil || !d.MayResetPassword && !d.MayManage {
		return err
	}
	d.Kind, d.Number = devices.PrintedNumber(u)
	d.HasPassword, err = tx.HasPassword(u.ID)
	if err != nil {
		return err
	}
	d.HasCard, d.HasBadge = u.PrintedCard != "", u.HasBadge()
	if people.HasGeneratedLogin(u) {
		d.GeneratedLogin = u.Login
	}
	if !u.Active {
		return nil
	}

	// A printed card is useful only in a school where people check in at the entrance.
	if settings.Gate.IsOn(tx) {
		d.CardURL = cardURL(tx, u)
		d.NeedsDepartment = d.CardURL == ""
	}
	if u.Role == attendance.Student {
		d.LinkURL, err = linkURL(tx, u.ID)
	}
	return err
}

// cardURL returns the URL of the page that prints and replaces a user's card. Staff cards are printed by department, so
// it returns "" for a staff member without a department.
func cardURL(tx *access.Scope, u attendance.User) string {
	if u.Role == attendance.Student {
		return paths.WithID(paths.Reissue, u.ID)
	}
	groups := tx.GroupsOf(u.ID, store.Member)
	if len(groups) == 0 {
		return ""
	}
	return page.URL(paths.WithID(paths.Print, groups[0]), "user_id", fmt.Sprint(u.ID))
}

// linkURL returns the URL of the page that prints and replaces the secret link at which guardians see a pupil's
// attendance. It returns "" unless the caller may see the links of one of the pupil's classes.
func linkURL(tx *access.Scope, pupil uint64) (string, error) {
	groups, err := people.Memberships(tx, pupil)
	if err != nil {
		return "", err
	}
	for _, g := range groups {
		if !g.Current || g.Kind != attendance.Class {
			continue
		}
		if err := tx.NeedLinks(g.ID); !problem.IsCode(err, problem.CodeForbidden) {
			return page.URL(paths.WithID(paths.Links, g.ID), "user_id", fmt.Sprint(pupil)), err
		}
	}
	return "", nil
}

// resetPassword generates a password, and shows it once, on a slip to print.
func (s *Pages) resetPassword(r *page.Request, _ *page.Form, _ *PersonPage) (page.Next, error) {
	id, err := r.PathID()
	if err != nil {
		return nil, err
	}
	u, password, err := s.People.ResetPassword(r.Context(), r.Caller, id)
	if err != nil {
		return nil, err
	}

	read := func(r *page.Request, d *admin.Slips) error {
		slip := admin.Slip{Name: u.Name, Login: u.WithoutPlaceholders().SignInName(), Password: password}
		err := r.ReadState(func(tx *access.Scope) error {
			d.Back = schoolday.DayOf(id, tx.Today())
			return nil
		})
		if err != nil {
			return err
		}
		return s.AdminPages.FillSlips(r, d, []admin.Slip{slip})
	}
	return page.New(s.Site, page.TodayTab.Key, read).ShowWith(http.StatusOK, admin.Slips{Person: u.Name}), nil
}
