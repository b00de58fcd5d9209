package pages

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/risk"
	"github.com/hadir-school/hadir/ui"
)

const childPath = auth.FamilyPath + "/{id}"

func (s *Site) familyRoutes() []auth.Route {
	holders, child := access.Anyone.And(access.Guardian), newPage(s, "", s.readChildPage, "date")
	return []auth.Route{
		get(auth.FamilyPath, holders, newPage(s, "", s.readEntrance, auth.FamilyCode).show).FromAnywhere(),
		post(auth.FamilyPath, holders, newPage[ui.FamilyEntry](s, "", nil).form(s.openLink)).FromAnywhere(),
		get(childPath, access.Guardians, child.show).FromAnywhere(),
		post(childPath, access.Guardians, child.form(requestChildsLeave)).FromAnywhere(),
		post(childPath+"/withdraw", access.Guardians, child.form(withdrawRequest)).FromAnywhere(),
		post(childPath+"/arrivals", access.Guardians, child.form(s.chooseArrivals)).FromAnywhere(),
	}
}

// readEntrance asks a new device for the digits. It ignores other parameters, because chat programs add their own.
func (s *Site) readEntrance(r *request, d *ui.FamilyEntry) error {
	code := r.query.Text(auth.FamilyCode)
	e, isOpen, err := s.Auth.FindLink(r.Request, code)
	switch {
	case err != nil:
		return err
	case isOpen:
		return r.Redirect(auth.ChildPath(e.Pupil))
	}
	describeEntrance(code, e, d)
	return nil
}

func describeEntrance(code string, e link.Entrance, d *ui.FamilyEntry) {
	d.Code, d.TriesLeft = code, e.TriesLeft
	d.Locked, d.NoPhone = errors.Is(e.Closed, link.ErrLocked), errors.Is(e.Closed, link.ErrNoPhone)
}

func (s *Site) openLink(r *request, in *form, d *ui.FamilyEntry) (next, error) {
	code := in.values.Get(auth.FamilyCode)
	e, isOpen, err := s.Auth.FindLink(r.Request, code)
	switch {
	case err != nil:
		return errorPage(err), nil
	case isOpen:
		return goTo(auth.ChildPath(e.Pupil)), nil
	}

	index, why := s.Auth.OpenLink(r.Request, e, code, in.values.Get("digits"))
	if why == nil {
		return goTo(auth.ChildPath(e.Pupil)), nil
	}
	if e, err = link.Find(r.Context(), &s.Cluster, r.VisitOf(code), cluster.Read{MinIndex: index}); err != nil {
		return errorPage(err), nil
	}
	if errors.Is(why, link.ErrLocked) || errors.Is(why, link.ErrNoPhone) { // this node may not know it yet
		e.Closed = why
	}
	describeEntrance(code, e, d)
	return nil, why
}

// readChildPage reads the page of a guardian. A date outside the school year selects the present month.
func (s *Site) readChildPage(r *request, d *ui.FamilyChild) error {
	day, _ := r.query.Day("date")
	in, report := d.Inputs, s.Notices.LeadersReport(r.Context())
	read := func(incomplete bool) error {
		*d = ui.FamilyChild{Inputs: in, Path: auth.ChildPath(r.Child), Incomplete: incomplete}
		return r.readLive(&d.Live, func(tx *access.Scope, _ attendance.Day) error {
			offer, err := notices.ReadOffer(tx, r.Caller, s.ItemKeys)
			if err != nil {
				return err
			}
			d.OffersArrivals, d.GetsArrivals = offer.IsOpen, offer.IsChosen
			return readChild(tx, day, report, d)
		})
	}

	err := read(r.Incomplete() != 0)
	if err == nil && d.Live.Stale && !d.Incomplete { // only the read itself reports that it is stale
		return read(true)
	}
	return err
}

func readChild(tx *access.Scope, day attendance.Day, report *notices.Report, d *ui.FamilyChild) error {
	child, errChild := link.ReadChild(tx, d.Incomplete, report)
	limits, err := risk.ReadLimits(tx.ReadTx)
	if err := cmp.Or(errChild, err); err != nil {
		return err
	}
	today := tx.Today()
	d.Name = child.Name
	d.Class, d.Teachers = child.Class, child.Teachers
	d.Day, d.Unsure = child.Session.Day.Time(), child.Unsure
	d.SentHome = site(tx.Params().Zone).local(child.SentHomeAt)
	for _, m := range child.Marks {
		d.Marks = append(d.Marks, uiMember(tx, "", m))
	}

	if !child.Days.Has(day) {
		day = today
	}
	href := func(day attendance.Day) string { return address(d.Path, "date", day.String()) + "#month" }
	d.Month = drawMonth(tx, child.Verdict, attendance.Periods{child.Days}, day, href, false)
	d.Semester = uiDates(attendance.Dates{First: child.Semester.Since, Last: child.Semester.Until - 1})
	d.Standings = standingsOf(child.Totals, limits)
	d.Unknown = ui.Total{Code: ui.Unknown, Halves: int(child.Totals[attendance.Unknown])}

	// A lesson that is skipped on Monday shows from Tuesday on, so that the school has the day to add a permit.
	ended := attendance.Period{Since: child.Semester.Since, Until: min(today, child.Session.Day)}
	if d.Skipped, err = readSkipped(tx, tx.Viewer.ID, ended); err != nil {
		return err
	}

	first := link.FirstDays(today)
	d.Earliest, d.Latest = first.First.String(), first.Last.String()
	d.MaxDays = link.MaxLeaveDays
	if d.Values == nil {
		d.Values = url.Values{"first": {child.Session.Day.String()}}
	}
	shown := day.Month()
	if shown.Has(today) {
		shown = min(shown.Since, first.First).Onwards()
	}
	requests, err := link.Requests(tx, shown)
	for _, n := range requests {
		d.Requests = append(d.Requests, plainNote(attendance.Fact{ID: n.ID, Content: n.Note}))
		d.Waiting = d.Waiting || (n.State == attendance.Requested && n.Days().Has(child.Session.Day))
	}
	return err
}

// standingsOf returns the totals of a semester beside the limits of the school.
func standingsOf(t attendance.Totals, l risk.Limits) []ui.Standing {
	days := func(code attendance.Code) ui.Total {
		return ui.Total{Code: ui.Code(code.String()), Halves: int(t[code])}
	}
	reached := func(by risk.Order) bool { return slices.Contains(l.Reached(t), risk.Reason(by)) }
	all := []ui.Standing{
		{Total: days(attendance.Present)},
		{Total: days(attendance.Late), Limit: l.LateDays, Reached: reached(risk.ByLate)},
		{Total: days(attendance.Sick)},
		{Total: days(attendance.Excused)},
		{Total: days(attendance.OnDuty)},
		{Total: days(attendance.Absent), Limit: l.AbsentDays, Reached: reached(risk.ByAbsent)},
	}
	if share := risk.SchoolRule.Share(t); share > 0 {
		all = append(all, ui.Standing{Percent: share, Limit: l.MissedPercent, Reached: reached(risk.ByMissed)})
	}
	return all
}

func requestChildsLeave(r *request, in *form, _ *ui.FamilyChild) (next, error) {
	n, err := in.note("code").Note()
	if err != nil {
		return nil, err
	}
	leave := link.Leave{
		Dates: n.Dates, Code: n.Code, Text: n.Text, From: n.From, Until: n.Until, Continuous: n.Continuous,
	}
	return done(childPath, "requested"), link.RequestLeave(r.Context(), r.Caller, in.key, leave)
}

func withdrawRequest(r *request, in *form, _ *ui.FamilyChild) (next, error) {
	id, err := strconv.ParseUint(in.text("delete"), 10, 63)
	if err != nil {
		return nil, invalid.New("delete", invalid.NotID)
	}
	return done(childPath, "withdrawn"), link.Withdraw(r.Context(), r.Caller, id)
}

func (s *Site) chooseArrivals(r *request, in *form, _ *ui.FamilyChild) (next, error) {
	switch in.text("arrivals") {
	case "start":
		return done(childPath, "arrivals_start"), notices.Choose(r.Context(), r.Caller, s.ItemKeys, true)
	case "stop":
		return done(childPath, "arrivals_stop"), notices.Choose(r.Context(), r.Caller, s.ItemKeys, false)
	}
	return nil, invalid.New("arrivals", invalid.Choice, "start, stop")
}

// sendFamilyProblem is SendProblem without a way into the rest of the site. Its page is the same for all links that are
// not valid.
func (s *Site) sendFamilyProblem(r *auth.Request, p *problem.Problem) {
	if p.Status() == http.StatusUnauthorized { // the state machine has found that the session ended
		p = access.ErrNoLink
	}
	page := ui.FamilyProblem{Status: p.Status(), IsUnopened: r.LacksFamilyCookie()}
	if err := s.screen(r, p.Status(), "", page); err != nil {
		s.Log.Error("cannot render problem", "request", r.ID, "error", err)
		_ = r.SendText(http.StatusInternalServerError, p.Title()+"\n")
	}
}
