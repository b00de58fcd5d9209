package admin

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the administrator's home page. It shows today's attendance of the whole school, and everything
// that waits for the administrator, such as check-ins to review, the setup checklist, and a month to close.

func (s *Pages) adminHomeRoutes() []auth.Route {
	p := page.New(s.Site, page.AdminTab.Key, s.readAdminHome)
	return []auth.Route{
		page.Get(paths.Admin, access.Admins, page.ShowAfter(p, leaversSettled)),
		page.Part(paths.Admin+"/today", access.Admins, page.New(s.Site, "", s.readLiveFigures).Part("schooltoday")),
		page.Post(paths.Admin+"/aside", access.Admins, p.Form(s.setAside[AdminHome](paths.Admin))),
		page.Post(paths.Admin+"/new-rules", access.Admins, p.Form(confirmNewRules)),
		page.Post(paths.Admin+"/leavers", access.Admins, p.Form(settleLeavers)),
	}
}

// adminHomeMenu returns the menu of the administrator's home page. It links the teaching journal only if the school
// records lessons.
func adminHomeMenu(tx *access.Scope) []ui.MenuGroup {
	groups := page.MenuOf(page.AdminTab, false)
	page.DropUnoffered(tx, groups)
	isEmptyJournal := func(x ui.HubItem) bool { return x == page.JournalItem && !tx.HasLessons() }
	for i, g := range groups {
		groups[i].Items = slices.DeleteFunc(g.Items, isEmptyJournal)
	}
	return groups
}

// readAdminHome reads what waits for the administrator, the checklist that is due, and today's attendance.
func (s *Pages) readAdminHome(r *page.Request, d *AdminHome) error {
	// t collects whether the parents of missing pupils were told. It may have to ask the leader, so it is completed
	// after the transaction.
	t := s.DeskPages.NewContactStatuses(r)
	err := r.ReadLive(&d.Live, func(tx *access.Scope, _ attendance.Day) (err error) {
		d.Menu, d.HasNewRules = adminHomeMenu(tx), recap.HasNewRules(tx)
		if d.Asks, err = s.RollCallPages.ReadAsks(r, tx); err != nil {
			return err
		}
		if d.EarlyCutOffs, err = readEarlyCutOffs(tx); err != nil {
			return err
		}
		if d.Decisions, err = leave.ReadDecisions(tx, nil); err != nil {
			return err
		}
		if d.MonthEnd, err = overview.ReadMonthCard(tx); err != nil {
			return err
		}
		return errors.Join(
			s.readToReview(tx, d), s.readPreparation(tx, d), s.readSchoolToday(tx, d),
			s.DeskPages.ReadOwnContactStatuses(tx, t),
			s.readOffers(tx, d), askAboutCheckIns(tx, d), s.readTrialOffer(tx, d),
			s.OverviewPages.ReadChangedMonths(r, tx, &d.Changed), readEarlierLeavers(tx, d),
		)
	})

	t.Complete()
	d.Untold = t.Untold(0, "")
	if err != nil {
		return err
	}
	d.Staff, err = rollcall.ReadRecentUntakenStaff(r, paths.Admin)
	return err
}

// confirmNewRules dismisses the notice that an upgrade has changed how attendance is computed.
func confirmNewRules(r *page.Request, _ *page.Form, _ *AdminHome) (page.Next, error) {
	return page.Done(paths.Admin, "rules_noted"), recap.ConfirmNewRules(r.Context(), r.Caller)
}

// readToReview counts the check-ins and the requests that wait for a decision.
func (s *Pages) readToReview(tx *access.Scope, d *AdminHome) error {
	open, next, err := checkin.Reviews(tx, 0, store.MaxPage, false)
	if err != nil {
		return err
	}
	requests, err := s.Requests.CountOpen(tx)
	if err != nil {
		return err
	}

	d.Reviews = page.ReviewsItem
	d.Reviews.Count = uint64(len(open) + requests)
	d.Reviews.More = next != 0
	return nil
}

// readPreparation reads what the school has yet to prepare: the checklist that is due, the table of classes, the duties
// that end without a successor, and the missing cards.
func (s *Pages) readPreparation(tx *access.Scope, d *AdminHome) error {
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
func earliestLapses(all []checklist.Vacancy) (lapses []Lapse) {
	byDay := func(a, b checklist.Vacancy) int { return cmp.Compare(a.From, b.From) }
	for _, v := range slices.SortedStableFunc(slices.Values(all), byDay) {
		isListed := slices.ContainsFunc(lapses, func(l Lapse) bool { return l.Kind == v.Post.String() })
		if v.Duty != 0 && !isListed {
			lapses = append(lapses, uiLapse(v))
		}
	}
	return lapses
}

// readLiveFigures reads the part of the page that JavaScript refreshes.
func (s *Pages) readLiveFigures(r *page.Request, d *AdminHome) error {
	return r.ReadLive(&d.Live, func(tx *access.Scope, _ attendance.Day) error { return s.readSchoolToday(tx, d) })
}

// readSchoolToday reads today's attendance totals of all classes, and whether the school is closed today.
func (s *Pages) readSchoolToday(tx *access.Scope, d *AdminHome) error {
	classes, _, err := schoolday.ReadClasses(tx, s.Rolls)
	if err != nil {
		return err
	}
	schoolday.RefreshAt(&d.Live, classes...)
	d.Today = schoolday.SummaryOf(classes)
	if d.Calendar, err = schoolday.ReadSchoolsCalendar(tx); err != nil {
		return err
	}
	d.IsClosed = d.Calendar.Off != nil && overview.IsOff(classes...)
	return nil
}

// readTrialOffer reads whether the administrator's start page should ask for a trial message.
func (s *Pages) readTrialOffer(tx *access.Scope, d *AdminHome) (err error) {
	d.NeedsTrial, err = notices.NeedsTrial(tx, s.ItemKeys)
	return err
}

// askAboutCheckIns reads whether the administrator has yet to choose where members may check in.
func askAboutCheckIns(tx *access.Scope, d *AdminHome) error {
	way, err := home.Read(tx, tx.Hosting())
	if err != nil {
		return err
	}
	d.AsksAboutCheckIns = way.AsksAboutCheckIns()
	return nil
}
