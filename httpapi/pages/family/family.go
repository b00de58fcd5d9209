package family

import (
	"errors"
	"net/http"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/ui"
)

// A guardian has no account. The school prints a slip with a secret link for each pupil. The guardian opens the link,
// and enters the last four digits of a guardian's phone number. The browser then gets a cookie for that child. See
// package link.

// linkHolders is the access rule of the guardians' pages that are not about one child. It admits everyone, with or
// without a guardian's cookie.
var linkHolders = access.Anyone.And(access.Guardian)

func (s *Pages) familyRoutes() []auth.Route {
	child := page.New(s.Site, "", s.readChildPage, "date")
	return slices.Concat(s.familyKeyRoutes(), []auth.Route{
		page.Post(auth.FamilyPath, linkHolders, page.New[FamilyEntry](s.Site, "", nil).Form(s.openLink)).FromAnywhere(),
		page.Post(paths.FamilySignOut, linkHolders, signOutGuardian).FromAnywhere(),
		page.Get(paths.Child, access.Guardians, child.Show).FromAnywhere(),
		page.Post(paths.Child+"/withdraw", access.Guardians, child.Form(withdrawRequest)).FromAnywhere(),
		page.Post(paths.Child+"/arrivals", access.Guardians, child.Form(s.chooseArrivals)).FromAnywhere(),
	}, s.familyHomeRoutes())
}

// readEntrance reads the page that a slip's link opens, which asks for the digits of the phone number. If this browser
// has opened the link before, it redirects to the child's page.
func (s *Pages) readEntrance(r *page.Request, d *FamilyEntry) error {
	code := r.Params.Text(auth.FamilyCode)
	e, isOpen, err := s.Auth.FindLink(r.Request, code)
	switch {
	case err != nil:
		return err
	case isOpen:
		return r.Redirect(auth.ChildPath(e.Pupil))
	}
	return s.describeEntrance(r, code, e, d)
}

// describeEntrance fills the form for the digits, with the reason why the link cannot be opened, if there is one. A
// slip expires, and a link is locked after too many wrong tries. The page may then offer a key, with which guardians
// get in without the slip.
func (s *Pages) describeEntrance(r *page.Request, code string, e link.Entrance, d *FamilyEntry) (err error) {
	d.Code, d.TriesLeft = code, e.TriesLeft
	d.Locked, d.NoPhone = errors.Is(e.Closed, link.ErrLocked), errors.Is(e.Closed, link.ErrNoPhone)
	d.IsExpired = errors.Is(e.Closed, link.ErrExpired)
	if d.Locked || d.IsExpired {
		d.OffersKey, err = s.offersKeys(r.Request)
	}
	return err
}

// openLink checks the entered digits, and redirects to the child's page if they are right.
func (s *Pages) openLink(r *page.Request, in *page.Form, d *FamilyEntry) (page.Next, error) {
	code := in.Values.Get(auth.FamilyCode)
	e, isOpen, err := s.Auth.FindLink(r.Request, code)
	switch {
	case err != nil:
		return page.ErrorPage(err), nil
	case isOpen:
		return page.GoTo(auth.ChildPath(e.Pupil)), nil
	}

	index, errOpen := s.Auth.OpenLink(r.Request, e, code, in.Values.Get("digits"))
	if errOpen == nil {
		return page.GoTo(auth.ChildPath(e.Pupil)), nil
	}
	// The attempt has failed. Read the link again, to show how many tries are left.
	if e, err = link.Find(r.Context(), &s.Cluster, r.VisitOf(code), cluster.Read{MinIndex: index}); err != nil {
		return page.ErrorPage(err), nil
	}
	if link.IsClosed(errOpen) { // This node may not know it yet.
		e.Closed = errOpen
	}
	if err := s.describeEntrance(r, code, e, d); err != nil {
		return page.ErrorPage(err), nil
	}
	return nil, errOpen
}

// readChildren runs f once for each guardian's child, and records in l how fresh the data is. days returns the days
// that f needs. If the first read turns out to be stale, f runs again for that child, with l.Incomplete set.
func (s *Pages) readChildren(
	r *page.Request, guardians []*access.Caller, days func(today attendance.Day) attendance.DayRange, l *FamilyLive,
	f func(i int, tx *access.Scope, child link.Child) error,
) error {
	if err := r.Params.Done(); err != nil {
		return err
	}
	report := s.Notices.LeadersReport(r.Context())
	read := func(i int) error {
		as := &auth.Request{Request: r.Request.Request, Caller: guardians[i], Route: r.Route}
		how := cluster.Read{MinIndex: max(as.Trace().Index, r.MinIndex)}
		return page.ReadToday(as, how, &l.Live, func(tx *access.Scope, today attendance.Day) error {
			child, err := link.ReadChild(tx, days(today), l.Incomplete, report)
			if err != nil {
				return err
			}
			return f(i, tx, child)
		})
	}

	// The node may lack some of today's check-ins. The page must then not call the child absent.
	l.Incomplete = s.Doubts().Today() != 0
	for i := range guardians {
		err := read(i)
		if err == nil && l.Live.Stale && !l.Incomplete { // Only the read itself reports that it is stale.
			l.Incomplete = true
			err = read(i)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readFamilyToday returns a child's calendar, and the attendance on the current school day. If only an undecided
// request covers that day, the result also has the code that the guardian has reported.
func readFamilyToday(tx *access.Scope, child link.Child) (d FamilyToday, err error) {
	d = FamilyToday{
		Path: auth.ChildPath(tx.Viewer.ID), Name: child.Name, Class: child.Class, Teachers: child.Teachers,
		Day: child.Session.Day.Time(), Unsure: child.Unsure,
		Exit: frontdesk.ExitView(tx, child.Exit), Acting: child.Acting,
	}
	for _, m := range child.Marks {
		d.Marks = append(d.Marks, schoolday.MemberOnView(tx, child.Session.Day, "", m))
	}
	if cover := child.CoverOn(tx, child.Session.Day); cover.State == attendance.Requested {
		d.Reported = ui.Code(cover.Code.String())
	}

	if d.Calendar, err = schoolday.ReadCalendarToday(tx, tx.Viewer); err != nil {
		return d, err
	}
	d.Ahead, err = schoolday.ReadCalendarAhead(tx, tx.Viewer)
	return d, err
}

// readChildPage reads the history of one child. A date outside the school year selects the present month.
func (s *Pages) readChildPage(r *page.Request, d *FamilyChild) error {
	day, _ := r.Params.Day("date")
	own := []*access.Caller{r.Caller}
	if err := s.readChildren(r, own, link.Year, &d.FamilyLive, func(_ int, tx *access.Scope, child link.Child) error {
		offer, err := notices.ReadOffer(tx, r.Caller, s.ItemKeys)
		if err != nil {
			return err
		}
		// Offer a message at each arrival if the school records arrivals at its entrance, or so that it can be stopped.
		d.OffersArrivals = offer.IsOpen && (offer.IsChosen || settings.Gate.IsOn(tx))
		d.GetsArrivals = offer.IsChosen
		if !child.Days.Has(day) {
			day = tx.Today()
		}
		r.Days = day.Month()
		return readChildsYear(tx, child, day, d)
	}); err != nil {
		return err
	}
	return s.readSiblings(r, d)
}

// readSiblings reads the other children for whom the browser has a cookie.
func (s *Pages) readSiblings(r *page.Request, d *FamilyChild) error {
	known, err := s.Auth.Guardians(r.Request)
	if err != nil {
		return err
	}
	for _, guardian := range slices.DeleteFunc(known, func(c *access.Caller) bool { return c == r.Caller }) {
		if _, err := guardian.Read(r.Context(), cluster.Read{}, func(tx *access.Scope) error {
			d.Siblings = append(d.Siblings, ui.Link{Name: tx.Viewer.Name, Href: auth.ChildPath(tx.Viewer.ID)})
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// readChildsYear reads a child's leave requests, the calendar of day's month, and the current semester's totals.
func readChildsYear(tx *access.Scope, child link.Child, day attendance.Day, d *FamilyChild) error {
	limits, err := risk.ReadLimits(tx)
	if err != nil {
		return err
	}
	first, err := link.FirstDays(tx)
	if err != nil {
		return err
	}
	today, shown := tx.Today(), day.Month()
	// The current month also lists future requests, and those back to the first day for which a guardian may request
	// leave.
	if shown.Has(today) {
		shown = min(shown.Since, first.First).Onwards()
	}
	requests, err := link.Requests(tx, shown)
	if err != nil {
		return err
	}
	if d.FamilyToday, err = readFamilyToday(tx, child); err != nil {
		return err
	}
	d.Requests, err = familyRequests(tx, child, requests)
	if err != nil {
		return err
	}

	href := func(day attendance.Day) string { return page.URL(d.Path, "date", day.String()) + "#month" }
	d.Month = schoolday.DrawMonth(tx, child.Result, attendance.DaySet{child.Days}, day, href, false)
	d.Objectable = objectableDays(child, day.Month())
	semester := recap.Semester(today)
	soFar := attendance.DayRange{Since: semester.Since, Until: today + 1}
	totals := child.Totals(soFar)
	d.Coverage = page.CoverageView(child.Coverage(soFar))
	d.Semester = schoolday.DatesView(attendance.Dates{First: semester.Since, Last: semester.Until - 1})
	d.SemesterTotals = semesterTotalsOf(totals, limits)
	d.Unknown = schoolday.Total{Code: ui.Unknown, Halves: int(totals[attendance.Unknown])}

	// A lesson that is skipped on Monday shows from Tuesday on, so that the school has the day to add a permit.
	ended := attendance.DayRange{Since: semester.Since, Until: min(today, child.Session.Day)}
	d.Skipped, err = lesson.ReadSkipped(tx, tx.Viewer.ID, ended)
	return err
}

// semesterTotalsOf returns the totals of a semester beside the limits at which the school considers a pupil at risk.
func semesterTotalsOf(t attendance.Totals, l risk.Limits) []SemesterTotal {
	days := func(code attendance.Code) schoolday.Total {
		return schoolday.Total{Code: ui.Code(code.String()), Halves: int(t[code])}
	}
	reached := func(by risk.Order) bool { return slices.Contains(l.Reached(t), risk.Reason(by)) }
	all := []SemesterTotal{
		{Total: days(attendance.Present)},
		{Total: days(attendance.Late), Limit: l.LateDays, Reached: reached(risk.ByLate)},
		{Total: days(attendance.Sick)},
		{Total: days(attendance.Excused)},
		{Total: days(attendance.OnDuty)},
		{Total: days(attendance.Absent), Limit: l.AbsentDays, Reached: reached(risk.ByAbsent)},
	}
	if share := risk.SchoolRule.Share(t); share > 0 {
		all = append(all, SemesterTotal{Percent: share, Limit: l.MissedPercent, Reached: reached(risk.ByMissed)})
	}
	return all
}

// chooseArrivals starts or stops the messages that tell a guardian when the child has arrived.
func (s *Pages) chooseArrivals(r *page.Request, in *page.Form, _ *FamilyChild) (page.Next, error) {
	switch in.Get("arrivals") {
	case "start":
		return page.Done(paths.Child, "arrivals_start"), notices.Choose(r.Context(), r.Caller, s.ItemKeys, true)
	case "stop":
		return page.Done(paths.Child, "arrivals_stop"), notices.Choose(r.Context(), r.Caller, s.ItemKeys, false)
	}
	return nil, invalid.New("arrivals", invalid.Choice, "start, stop")
}

// SendFamilyProblem sends the error page for guardians, which has no links to the rest of the site. All invalid links
// get the same page.
func (s *Pages) SendFamilyProblem(r *auth.Request, p *problem.Problem) {
	if p.Status() == http.StatusUnauthorized { // the state machine has found that the session ended
		p = access.ErrNoLink
	}
	page := FamilyProblem{Status: p.Status(), Code: page.ProblemKey(p), IsUnopened: r.LacksFamilyCookie()}
	if page.Status == http.StatusNotFound {
		page.IsUnsaved = r.HTTP.Method == http.MethodPost && r.Var("id") != ""
		var err error
		if page.OffersKey, err = s.offersKeys(r); err != nil {
			s.Log.Debug("cannot read whether keys are offered", "request", r.ID, "error", err)
		}
	}
	if err := s.SendScreen(r, p.Status(), "", attendance.DayRange{}, page); err != nil {
		s.Log.Error("cannot render problem", "request", r.ID, "error", err)
		_ = r.SendText(http.StatusInternalServerError, p.Title()+"\n")
	}
}
