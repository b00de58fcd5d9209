package overview

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the dashboard: today's attendance of the whole school, with the caller's open tasks. A roll
// (register.Roll) is a group with each member's attendance in the current session. A duty, such as a shift at the front
// desk, lets a teacher see the whole school for a limited time.

func (s *Pages) dashboardRoutes() []auth.Route {
	p, lists := page.New(s.Site, "dashboard", s.readDashboard, "duty"), access.Staff.About(access.People)
	groups, members := page.New(s.Site, "dashboard", s.readGroups, "show", "cursor"), page.New(s.Site, "", s.readGroup)
	return []auth.Route{
		page.Get("/dashboard", lists, p.Show).FromHome(),
		page.Part("/dashboard/board", lists, p.Part("board")).FromHome(),
		page.Part("/dashboard/changed", lists, page.New(s.Site, "", s.readChangedPart).Part("changedrows")).FromHome(),
		page.Get("/groups", lists, groups.Show).FromHome(),
		page.Part("/groups/list", lists, groups.Part("grouplist")).FromHome(),
		page.Part("/groups/{id}/members", access.Staff.About(access.OneGroup), members.Part("members")).FromHome(),
	}
}

// readDashboard reads the day so far, for the people whom the caller may see.
func (s *Pages) readDashboard(r *page.Request, d *Dashboard) error {
	needsDuty := r.Params.Flag("duty") // With this flag, an open page gets an error once the duty ends.
	var today attendance.Day
	var readsHistory bool // the request is for the whole page, and the caller may see everyone on all days
	err := r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		noDuty := tx.NeedDuty()
		if needsDuty && noDuty != nil {
			return noDuty
		}
		d.OnDuty = noDuty == nil
		// Read the classes, the reminders about past months, and the open tasks.
		today, readsHistory = day, !r.Route.Part && tx.ToView(attendance.Always()).Everyone()
		classes, others, err := schoolday.ReadClasses(tx, s.Rolls)
		if err == nil && readsHistory {
			d.MonthEnd, err = ReadMonthCard(tx)
			err = cmp.Or(err, s.ReadChangedMonths(r, tx, &d.Changed))
		}
		if err != nil {
			return err
		}
		if err := s.readWaiting(tx, classes, d); err != nil {
			return err
		}
		if readsHistory && r.Kind() == access.Teacher {
			if d.Decisions, err = leave.ReadDecisions(tx, d.ToDecide); err != nil {
				return err
			}
		}
		schoolday.RefreshAt(&d.Live, classes...)
		// Read the school's schedule and calendar, and the time from which check-ins count as today's.
		site, errSite := tx.SiteFacts(day.Only().Widen(1))
		since, err := tx.PresentSince(tx.Now())
		if err := cmp.Or(errSite, err); err != nil {
			return err
		}
		if d.Calendar, err = schoolday.ReadSchoolsCalendar(tx); err != nil {
			return err
		}
		if d.SetsHours, err = tx.SetsHours(day.Only()); err != nil {
			return err
		}
		d.IsClosed = d.Calendar.Off != nil && IsOff(classes...)
		d.Scheduled = site.Version(day) != nil
		// Count today's attendance.
		d.Summary, d.Nights = schoolday.SummaryOf(classes), schoolday.NightsOf(tx, slices.Concat(classes, others)...)
		// The lists of requests cover all days, so omit the summary's count, which covers only today.
		if len(d.ToDecide)+len(d.WithTeachers) > 0 {
			d.Summary.Requests = 0
		}
		// It is a day off if the school already counts attendance, and none of the people has school.
		d.IsOff = d.Scheduled && !d.Counting.NotYet && d.People > 0 && d.NoSchool == d.People
		if settings.StaffAttendance.IsOn(tx) {
			d.Staff = schoolday.CountStaff(schoolday.StaffOf(others))
		}
		d.Classes, d.Others = schoolday.CardsOf(r, classes), schoolday.CardsOf(r, others)
		omitManyCells(d)
		slices.SortStableFunc(d.Classes, func(a, b ui.Card) int { return cmp.Compare(b.Missing(), a.Missing()) })
		if d.Rolls != nil { // The school relies on roll calls instead of check-ins.
			d.Rolls.IsPartial = !tx.ToView(day.Only()).Everyone()
		}
		d.Rows, err = latestRows(tx.ToView(day.Only()), since, day)
		return err
	})
	if err != nil || !readsHistory {
		return err
	}

	if r.Kind() == access.Teacher {
		if err := checkins.ReadOwnDay(r, &d.Own); err != nil {
			return err
		}
	}
	// Read the lists that cover several days: the missing staff roll calls, the pupils at risk, and the trend.
	d.UntakenStaff, err = rollcall.ReadRecentUntakenStaff(r, page.DashboardTab.Href)
	if err != nil {
		return err
	}
	return s.readOutlook(r, today, d)
}

// readWaiting reads the caller's open tasks: classes whose roll call is due, and leave requests. The primary button
// belongs to the first class that needs a stand-in (a substitute for its teacher on leave), or else to the first
// request.
func (s *Pages) readWaiting(tx *access.Scope, classes []register.Roll, d *Dashboard) (err error) {
	d.Disputed = rollcall.DisputedIn(tx, classes...)
	if d.Untaken, err = rollcall.ReadWantedRolls(tx, classes); err != nil {
		return err
	}
	if d.ToDecide, err = s.LeavePages.ReadRequests(tx, "/dashboard"); err != nil {
		return err
	}
	if d.WithTeachers, err = s.LeavePages.ReadRequestsWithTeachers(tx); err != nil {
		return err
	}

	needsStandIn := func(x rollcall.UntakenClass) bool { return x.HasLeave() && x.OffersStandIn() }
	isOpen := func(x leave.LeaveRequest) bool { return x.State == attendance.Requested.String() }
	if i := slices.IndexFunc(d.Untaken.Rows, needsStandIn); i >= 0 {
		d.Untaken.Rows[i].IsMain = true
	} else if i := slices.IndexFunc(d.ToDecide, isOpen); i >= 0 {
		d.ToDecide[i].IsMain = true
	}
	d.ToDecide, d.MoreToDecide = page.ShortenQueue(d.ToDecide, leave.RequestEntry)
	d.WithTeachers, d.MoreWithTeachers = page.ShortenQueue(d.WithTeachers, leave.RequestEntry)
	return nil
}

// The trend chart shows the last trendWeeks weeks that had school. It looks for them among the last trendWeeksBack
// weeks, so that it can skip holidays.
const trendWeeks, trendWeeksBack = 6, 10

// readOutlook reads the number of pupils at risk (absent or late too often), and the weekly trend. It reads every
// pupil, so it runs only for the whole page, not for a refresh.
func (s *Pages) readOutlook(r *page.Request, today attendance.Day, d *Dashboard) error {
	first := today - attendance.Day(today.Weekday()) - 7*(trendWeeksBack-1) // the Monday of the oldest week
	o, err := schoolday.NewRiskReader(r, s.Past).Outlook(r.Context(), first, today)
	d.RiskProgress = schoolday.ProgressOfReport(err)
	if d.RiskProgress != nil {
		return nil
	}
	if err != nil {
		return err
	}

	d.AtRisk = o.AtRisk
	weeks := schoolday.WeeksView(&o.Survey, o.Total, max(0, len(o.Total)-trendWeeksBack), page.LangOf(r.Request))
	if d.Rolls != nil && d.Rolls.IsOpen() { // On Monday at 07:12, one sick pupil would make the week 0 %.
		weeks = weeks[:max(0, len(weeks)-1)]
	}
	weeks = slices.DeleteFunc(weeks, schoolday.Week.IsEmpty)
	d.Trend = schoolday.WeekChart{Weeks: weeks[max(0, len(weeks)-trendWeeks):]}
	return nil
}

// maxCells is the number of people above which the dashboard's class cards show only counts, and not a cell per person.
const maxCells = 2_000

// omitManyCells removes the cells from all cards if there are more than maxCells.
func omitManyCells(d *Dashboard) {
	cells := 0
	for _, card := range slices.Concat(d.Classes, d.Others) {
		cells += len(card.Cells)
	}
	if cells <= maxCells {
		return
	}

	d.OmitsCells = true
	for _, cards := range [][]ui.Card{d.Classes, d.Others} {
		for i := range cards {
			cards[i].Cells = nil
		}
	}
}

// maxLatestRows bounds the list of records on the dashboard.
const maxLatestRows = 5

// latestRows returns the latest check-ins and check-outs from a time until the end of a day.
func latestRows(tx *access.Scope, since attendance.Millis, day attendance.Day) ([]checkins.Row, error) {
	first, _ := tx.Params().Zone.Day(since)
	l := register.List{Query: store.Query{From: first, To: day, Limit: maxLatestRows}}
	page, _, err := l.Page(tx)
	if err != nil {
		return nil, err
	}
	return checkins.RowsView(tx, slices.DeleteFunc(page, func(r attendance.Record) bool { return r.At < since }))
}
