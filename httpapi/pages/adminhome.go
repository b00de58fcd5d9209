package pages

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's home page. It shows today's attendance of the whole school, and everything
// that waits for the administrator, such as check-ins to review, the setup checklist, and a month to close.

func (s *Site) adminHomeRoutes() []auth.Route {
	p := newPage(s, adminTab.Key, s.readAdminHome)
	return []auth.Route{
		get(adminPath, access.Admins, showAfter(p, leaversSettled)),
		part(adminPath+"/today", access.Admins, newPage(s, "", s.readLiveFigures).part("schooltoday")),
		post(adminPath+"/aside", access.Admins, p.form(s.setAside[ui.AdminHome](adminPath))),
		post(adminPath+"/new-rules", access.Admins, p.form(confirmNewRules)),
		post(adminPath+"/leavers", access.Admins, p.form(settleLeavers)),
	}
}

// adminHomeMenu returns the menu of the administrator's home page. It links the teaching journal only if the school
// records lessons.
func adminHomeMenu(tx *access.Scope) []ui.MenuGroup {
	groups := menuOf(adminTab, false)
	dropUnoffered(tx.ReadTx, groups)
	isEmptyJournal := func(x ui.HubItem) bool { return x == journalItem && !tx.HasLessons() }
	for i, g := range groups {
		groups[i].Items = slices.DeleteFunc(g.Items, isEmptyJournal)
	}
	return groups
}

// readAdminHome reads what waits for the administrator, the checklist that is due, and today's attendance.
func (s *Site) readAdminHome(r *request, d *ui.AdminHome) error {
	// t collects whether the parents of missing pupils were told. It may have to ask the leader, so it is completed
	// after the transaction.
	t := s.newContactStatuses(r)
	err := r.readLive(&d.Live, func(tx *access.Scope, _ attendance.Day) (err error) {
		d.Menu, d.HasNewRules = adminHomeMenu(tx), recap.HasNewRules(tx.ReadTx)
		if d.Asks, err = s.readAsks(r, tx); err != nil {
			return err
		}
		if d.EarlyCutOffs, err = readEarlyCutOffs(tx); err != nil {
			return err
		}
		if d.Decisions, err = readDecisions(tx, nil); err != nil {
			return err
		}
		if d.MonthEnd, err = readMonthCard(tx); err != nil {
			return err
		}
		return errors.Join(
			s.readToReview(tx, d), s.readPreparation(tx, d), s.readSchoolToday(tx, d), s.readOwnContactStatuses(tx, t),
			s.readOffers(tx, d), askAboutCheckIns(tx, d), s.readTrialOffer(tx, d),
			s.readChangedMonths(r, tx, &d.Changed), readEarlierLeavers(tx, d),
		)
	})

	t.complete()
	d.Untold = t.untold(0, "")
	if err != nil {
		return err
	}
	d.Staff, err = readRecentUntakenStaff(r, adminPath)
	return err
}

// confirmNewRules dismisses the notice that an upgrade has changed how attendance is computed.
func confirmNewRules(r *request, _ *form, _ *ui.AdminHome) (next, error) {
	return done(adminPath, "rules_noted"), recap.ConfirmNewRules(r.Context(), r.Caller)
}

// readToReview counts the check-ins and the requests that wait for a decision.
func (s *Site) readToReview(tx *access.Scope, d *ui.AdminHome) error {
	open, next, err := checkin.Reviews(tx, 0, store.MaxPage, false)
	if err != nil {
		return err
	}
	requests, err := s.Requests.CountOpen(tx)
	if err != nil {
		return err
	}

	d.Reviews = reviewsItem
	d.Reviews.Count = uint64(len(open) + requests)
	d.Reviews.More = next != 0
	return nil
}

// readPreparation reads what the school has yet to prepare: the checklist that is due, the table of classes, the duties
// that end without a successor, and the missing cards.
func (s *Site) readPreparation(tx *access.Scope, d *ui.AdminHome) error {
	school, err := checklist.Read(tx)
	if err != nil {
		return err
	}
	if d.Checklist, err = s.readDueList(school); err != nil {
		return err
	}

	// The school has yet to choose the first day on which attendance counts.
	if tx.Params().CountsFrom == attendance.Undecided {
		d.EarliestDay = tx.Today().Time()
	}
	if !d.Checklist.AsksFor(cardsStep.key) {
		if d.WithoutCard, err = school.WithoutCard(); err != nil {
			return err
		}
	}
	d.Lapses = earliestLapses(school.Vacancies)
	if d.Checklist.IsSettled() { // Otherwise the table of classes shows them.
		d.WithoutTeacher = school.WithoutTeacher()
		return nil
	}

	d.Classes, err = readClassTable(tx, school.Groups, func(uint64) bool { return true }, d.Inputs)
	return err
}

// earliestLapses returns, for each kind of post, such as principal or counsellor, the first duty that ends without a
// successor.
func earliestLapses(all []checklist.Vacancy) (lapses []ui.Lapse) {
	byDay := func(a, b checklist.Vacancy) int { return cmp.Compare(a.From, b.From) }
	for _, v := range slices.SortedStableFunc(slices.Values(all), byDay) {
		isListed := slices.ContainsFunc(lapses, func(l ui.Lapse) bool { return l.Kind == v.Post.String() })
		if v.Duty != 0 && !isListed {
			lapses = append(lapses, uiLapse(v))
		}
	}
	return lapses
}

// readLiveFigures reads the part of the page that JavaScript refreshes.
func (s *Site) readLiveFigures(r *request, d *ui.AdminHome) error {
	return r.readLive(&d.Live, func(tx *access.Scope, _ attendance.Day) error { return s.readSchoolToday(tx, d) })
}

// readSchoolToday reads today's attendance totals of all classes, and whether the school is closed today.
func (s *Site) readSchoolToday(tx *access.Scope, d *ui.AdminHome) error {
	classes, _, err := readClasses(tx, s.Rolls)
	if err != nil {
		return err
	}
	refreshAt(&d.Live, classes...)
	d.Today = summaryOf(classes)
	if d.Calendar, err = readSchoolsCalendar(tx); err != nil {
		return err
	}
	d.IsClosed = d.Calendar.Off != nil && isOff(classes...)
	return nil
}
