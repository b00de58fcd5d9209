package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the dashboard: today's attendance of the whole school, with the caller's open tasks. A roll
// (register.Roll) is a group with each member's attendance in the current session. A duty, such as a shift at the front
// desk, lets a teacher see the whole school for a limited time.

func (s *Site) dashboardRoutes() []auth.Route {
	p, lists := newPage(s, "dashboard", s.readDashboard, "duty"), access.Staff.About(access.People)
	groups, members := newPage(s, "dashboard", s.readGroups, "show", "cursor"), newPage(s, "", s.readGroup)
	return []auth.Route{
		get("/dashboard", lists, p.show).FromHome(),
		part("/dashboard/board", lists, p.part("board")).FromHome(),
		part("/dashboard/changed", lists, newPage(s, "", s.readChangedPart).part("changedrows")).FromHome(),
		get("/groups", lists, groups.show).FromHome(),
		part("/groups/list", lists, groups.part("grouplist")).FromHome(),
		part("/groups/{id}/members", access.Staff.About(access.OneGroup), members.part("members")).FromHome(),
	}
}

// readDashboard reads the day so far, for the people whom the caller may see.
func (s *Site) readDashboard(r *request, d *ui.Dashboard) error {
	needsDuty := r.query.Flag("duty") // With this flag, an open page gets an error once the duty ends.
	var today attendance.Day
	var readsHistory bool // the request is for the whole page, and the caller may see everyone on all days
	err := r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		noDuty := tx.NeedDuty()
		if needsDuty && noDuty != nil {
			return noDuty
		}
		d.OnDuty = noDuty == nil
		// Read the classes, the reminders about past months, and the open tasks.
		today, readsHistory = day, !r.Route.Part && tx.ToView(attendance.Always()).Everyone()
		classes, others, err := readClasses(tx, s.Rolls)
		if err == nil && readsHistory {
			d.MonthEnd, err = readMonthCard(tx)
			err = cmp.Or(err, s.readChangedMonths(r, tx, &d.Changed))
		}
		if err != nil {
			return err
		}
		if err := s.readWaiting(tx, classes, d); err != nil {
			return err
		}
		if readsHistory && r.Kind() == access.Teacher {
			if d.Decisions, err = readDecisions(tx, d.ToDecide); err != nil {
				return err
			}
		}
		refreshAt(&d.Live, classes...)
		// Read the school's schedule and calendar, and the time from which check-ins count as today's.
		site, errSite := tx.SiteFacts(day.Only().Widen(1))
		since, err := tx.PresentSince(tx.Now())
		if err := cmp.Or(errSite, err); err != nil {
			return err
		}
		if d.Calendar, err = readSchoolsCalendar(tx); err != nil {
			return err
		}
		if d.SetsHours, err = tx.SetsHours(day.Only()); err != nil {
			return err
		}
		d.IsClosed = d.Calendar.Off != nil && isOff(classes...)
		d.Scheduled = site.Version(day) != nil
		// Count today's attendance.
		d.Summary, d.Nights = summaryOf(classes), nightsOf(tx, slices.Concat(classes, others)...)
		// The lists of requests cover all days, so omit the summary's count, which covers only today.
		if len(d.ToDecide)+len(d.WithTeachers) > 0 {
			d.Summary.Requests = 0
		}
		// It is a day off if the school already counts attendance, and none of the people has school.
		d.IsOff = d.Scheduled && !d.Counting.NotYet && d.People > 0 && d.NoSchool == d.People
		if settings.StaffAttendance.IsOn(tx.ReadTx) {
			d.Staff = staffToday(staffOf(others))
		}
		d.Classes, d.Others = cardsOf(r, classes), cardsOf(r, others)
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
		if err := readOwnDay(r, &d.Own); err != nil {
			return err
		}
	}
	// Read the lists that cover several days: the missing staff roll calls, the pupils at risk, and the trend.
	d.UntakenStaff, err = readRecentUntakenStaff(r, dashboardTab.Href)
	if err != nil {
		return err
	}
	return s.readOutlook(r, today, d)
}

// readWaiting reads the caller's open tasks: classes whose roll call is due, and leave requests. The primary button
// belongs to the first class that needs a stand-in (a substitute for its teacher on leave), or else to the first
// request.
func (s *Site) readWaiting(tx *access.Scope, classes []register.Roll, d *ui.Dashboard) (err error) {
	d.Disputed = disputedIn(tx, classes...)
	if d.Untaken, err = readWantedRolls(tx, classes); err != nil {
		return err
	}
	if d.ToDecide, err = s.readRequests(tx, "/dashboard"); err != nil {
		return err
	}
	if d.WithTeachers, err = s.readRequestsWithTeachers(tx); err != nil {
		return err
	}

	needsStandIn := func(x ui.UntakenClass) bool { return x.HasLeave() && x.OffersStandIn() }
	isOpen := func(x ui.LeaveRequest) bool { return x.State == attendance.Requested.String() }
	if i := slices.IndexFunc(d.Untaken.Rows, needsStandIn); i >= 0 {
		d.Untaken.Rows[i].IsMain = true
	} else if i := slices.IndexFunc(d.ToDecide, isOpen); i >= 0 {
		d.ToDecide[i].IsMain = true
	}
	d.ToDecide, d.MoreToDecide = shortenQueue(d.ToDecide, requestEntry)
	d.WithTeachers, d.MoreWithTeachers = shortenQueue(d.WithTeachers, requestEntry)
	return nil
}

// The trend chart shows the last trendWeeks weeks that had school. It looks for them among the last trendWeeksBack
// weeks, so that it can skip holidays.
const trendWeeks, trendWeeksBack = 6, 10

// readOutlook reads the number of pupils at risk (absent or late too often), and the weekly trend. It reads every
// pupil, so it runs only for the whole page, not for a refresh.
func (s *Site) readOutlook(r *request, today attendance.Day, d *ui.Dashboard) error {
	first := today - attendance.Day(today.Weekday()) - 7*(trendWeeksBack-1) // the Monday of the oldest week
	o, err := newRiskReader(r, s.Past).Outlook(r.Context(), first, today)
	d.RiskProgress = progressOfReport(err)
	if d.RiskProgress != nil {
		return nil
	}
	if err != nil {
		return err
	}

	d.AtRisk = o.AtRisk
	weeks := uiWeeks(&o.Survey, o.Total, max(0, len(o.Total)-trendWeeksBack), langOf(r.Request))
	if d.Rolls != nil && d.Rolls.IsOpen() { // On Monday at 07:12, one sick pupil would make the week 0 %.
		weeks = weeks[:max(0, len(weeks)-1)]
	}
	weeks = slices.DeleteFunc(weeks, ui.Week.IsEmpty)
	d.Trend = ui.WeekChart{Weeks: weeks[max(0, len(weeks)-trendWeeks):]}
	return nil
}

// readClasses returns the member lists that the caller may see, split into classes and other groups. Without pupils, as
// in a company, all groups count as classes.
func readClasses(tx *access.Scope, cache *register.Rolls) (classes, others []register.Roll, err error) {
	rolls, err := cache.All(tx)
	if err != nil {
		return nil, nil, err
	}
	for _, roll := range rolls {
		if roll.Group.Kind == attendance.Class {
			classes = append(classes, roll)
		} else {
			others = append(others, roll)
		}
	}
	if !slices.ContainsFunc(classes, func(class register.Roll) bool { return len(class.Members) > 0 }) {
		return rolls, nil, nil
	}
	return classes, others, nil
}

// refreshAt schedules the page's next refresh no later than the next time at which a member's attendance changes by the
// clock alone, as when a missing pupil becomes absent.
func refreshAt(l *ui.Live, rolls ...register.Roll) {
	next := attendance.MillisOf(l.Next)
	for m := range everyone(rolls) {
		next = min(next, cmp.Or(m.NextChange, next))
	}
	l.Next = next.Time()
}

// nightsOf returns the groups' running sessions that belong to another day than today, such as a night shift that began
// yesterday.
func nightsOf(tx *access.Scope, rolls ...register.Roll) (nights []ui.Night) {
	var sessions []attendance.DatedSession
	for _, roll := range rolls {
		s := roll.Session()
		if s.Number == 0 || s.Day == tx.Today() {
			continue
		}
		if !slices.Contains(sessions, s) {
			sessions = append(sessions, s)
			nights = append(nights, ui.Night{Day: s.Day.Time(), Start: wallTime(s.Start), End: wallTime(s.End)})
		}
		if night := &nights[slices.Index(sessions, s)]; len(rolls) > 1 {
			night.Groups = append(night.Groups, roll.Group.Name)
		}
	}
	return nights
}

// cardsOf returns the dashboard's card for each group: its counts, and a coloured cell for each member.
func cardsOf(r *request, rolls []register.Roll) (cards []ui.Card) {
	for _, roll := range rolls {
		card := ui.Card{ID: roll.Group.ID, Name: roll.Group.Name, Count: countOf(roll), Packed: r.Route.Part}
		card.IsClass, card.IsUntaken = roll.Group.Kind == attendance.Class, roll.IsUntaken()
		if i := slices.IndexFunc(roll.Members, isIn(ui.Later)); i >= 0 {
			card.Start = wallTime(roll.Members[i].Session.Start)
		}

		card.Cells = make([]ui.Code, len(roll.Members))
		for i := range roll.Members {
			card.Cells[i] = partOf(roll.Members[i])
		}
		cards = append(cards, card)
	}
	return cards
}

// maxCells is the number of people above which the dashboard's class cards show only counts, and not a cell per person.
const maxCells = 2_000

// omitManyCells removes the cells from all cards if there are more than maxCells.
func omitManyCells(d *ui.Dashboard) {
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

func oneIf(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// maxLatestRows bounds the list of records on the dashboard.
const maxLatestRows = 5

// latestRows returns the latest check-ins and check-outs from a time until the end of a day.
func latestRows(tx *access.Scope, since attendance.Millis, day attendance.Day) ([]ui.Row, error) {
	first, _ := tx.Params().Zone.Day(since)
	l := register.List{Query: store.Query{From: first, To: day, Limit: maxLatestRows}}
	page, _, err := l.Page(tx)
	if err != nil {
		return nil, err
	}
	return uiRows(tx, slices.DeleteFunc(page, func(r attendance.Record) bool { return r.At < since }))
}
