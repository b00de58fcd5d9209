package pages

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// This file reads one person's attendance on one day, for the page /people/ID/days/DATE and its printed slips. A day
// has one or two sessions. A mark is the attendance code of one session, with its times. A note is a stored leave or a
// request for leave.

// daySlipRoutes returns the routes of the late slip and of the permit to leave.
func (s *Site) daySlipRoutes() []auth.Route {
	slip, pupil := newPage(s, "desk", s.readLateSlip, "print"), access.Staff.About(access.Person)
	return []auth.Route{
		get(dayPath+"/slip", pupil, slip.show).FromHome(),
		post(dayPath+"/slip", pupil, slip.form(setLateReason)).FromHome(),
		part(dayPath+"/slip/sheet", pupil, slip.part("slipsheet")).FromHome(),
		post(dayPath+"/arrival", pupil, slip.form(s.arrive)).ForCheckIn().FromHome(),
		get("/notes/{id}/slip", pupil, newPage(s, "desk", readPermit).show).FromHome(),
	}
}

// dayOf returns the path of the page of a person's day.
func dayOf(user uint64, day attendance.Day) string {
	return fmt.Sprintf("/people/%d/days/%s", user, day)
}

// personDay is the person and the day that a URL path names.
type personDay struct {
	user  attendance.User
	day   attendance.Day
	class string
	marks []attendance.Mark    // one for each session
	facts attendance.EvalInput // the schedules, notes and check-ins from which the marks are computed
	lang  ui.Lang              // of the page
}

func pathDay(r *request) (user uint64, day attendance.Day, err error) {
	if day, err = attendance.ParseDay(r.Var("date")); err != nil || attendance.CheckDay("date", day) != nil {
		return 0, 0, problem.NotFound("A day is named like 2026-11-23.")
	}
	user, err = r.PathID()
	return user, day, err
}

// readPersonDay returns the day in the path, or a problem unless the caller may see it.
func readPersonDay(r *request, tx *access.Scope) (personDay, error) {
	user, day, err := pathDay(r)
	if err != nil {
		return personDay{}, err
	}
	return readDayOf(r, tx, user, day)
}

// readDayOf returns a person's day, or a problem unless the caller may see it.
func readDayOf(r *request, tx *access.Scope, user uint64, day attendance.Day) (p personDay, err error) {
	if err := tx.ToView(day.Only()).NeedSome(user, day.Only()); err != nil {
		return p, err
	}
	r.days = day.Only()
	person, err := register.ReadPerson(tx, user, day.Only())
	if err != nil {
		return p, err
	}
	class, err := classOn(tx, person.Facts, day)
	marks := person.AsShown(tx.ReadTx).Result(day).Marks
	return personDay{person.User, day, class, marks, person.Facts, langOf(r.Request)}, err
}

// openDayOf returns the path of a person's day, or "" if the caller may not open that day. For example, the front desk
// handles messages about earlier days, but may open only today.
func openDayOf(tx *access.Scope, user uint64, day attendance.Day) (string, error) {
	days, err := tx.ToView(day.Only()).DaysOf(user)
	if err != nil || !days.Overlaps(day.Only()) {
		return "", err
	}
	return dayOf(user, day), nil
}

// classOn returns the names of a person's classes on a day.
func classOn(tx *access.Scope, f attendance.EvalInput, day attendance.Day) (string, error) {
	var names []string
	for _, id := range slices.Sorted(maps.Keys(f.Groups)) {
		g, err := tx.AnyGroup(id)
		if err != nil {
			return "", err
		}
		if g.Kind == attendance.Class && f.InAny(day, id) {
			names = append(names, g.Name)
		}
	}
	return strings.Join(names, ", "), nil
}

// subject returns the person and the day on which the page's buttons act.
func (p personDay) subject() ui.Subject {
	return ui.Subject{User: p.user.ID, Date: p.day.String(), Back: dayOf(p.user.ID, p.day)}
}

// lateSession returns the number of the last session to which the person came late; 0 for none.
func (p personDay) lateSession() (session uint8) {
	for i, m := range p.marks {
		if m.Code == attendance.Late {
			session = uint8(i + 1)
		}
	}
	return session
}

// isAtSchool reports whether a person has come to the day's last session, has not checked out, and has no leave.
func isAtSchool(marks []attendance.Mark) bool {
	if len(marks) == 0 {
		return false
	}
	m := marks[len(marks)-1]
	// An arrival is unconfirmed while a check-in from outside the school is its only evidence.
	hasCome := m.Code.IsAttending() && !m.IsUnconfirmed()
	return hasCome && m.LeftAt == 0 && m.Leave == 0
}

// mayBeInside reports whether a check-out can follow: the person has come and not left, or the day has no marks.
func mayBeInside(marks []attendance.Mark) bool {
	for _, m := range slices.Backward(marks) {
		if m.Code.IsAttending() || m.ArrivedAt != 0 {
			return m.LeftAt == 0
		}
	}
	return len(marks) == 0
}

// fill reads the attendance on a person's page, with the forms that the caller may send. leave is the attendance code
// for which to open the leave form, or "".
func (p personDay) fill(tx *access.Scope, leave string, d *ui.PersonDay) (err error) {
	taught, err := p.readLessons(tx)
	if err != nil {
		return err
	}
	if d.Happenings, err = p.readHappenings(tx, taught); err != nil {
		return err
	}

	user := p.user.ID
	d.Subject, d.Name = p.subject(), tx.NameInClass(user, p.user.Name)
	d.Class, d.Day = p.class, p.day.Time()
	d.IsToday = p.day == tx.Today()
	// Show each session's mark, with the evidence for its arrival.
	for i, m := range p.marks {
		mark := uiMemberOn(tx, p.day, fmt.Sprint(i+1), m)
		if mark.Evidence, err = evidenceAt(tx.ReadTx, p.facts.ArrivalAt(m.ArrivedAt)); err != nil {
			return err
		}
		d.Marks = append(d.Marks, mark)
	}
	// If the pupil was sent home ill, warn when the message to the guardians has failed.
	if p.facts.SentHomeIll(p.day, p.marks).At != 0 {
		if d.IsHomeUntold, err = notices.HasFailedSentHome(tx.ReadTx, user, p.day); err != nil {
			return err
		}
	}
	// Offer the forms that the caller may send. If the day is too old to correct, show the limit instead.
	d.IsLate = p.lateSession() != 0
	d.MayExcuse = p.mayEnterLeave(tx)
	forms := newLeaveForms(&d.Inputs)
	d.Fixes = p.fixForms(tx, d.Inputs)
	d.IsLocked, err = isLocked(tx, user, p.day)
	if err != nil {
		return err
	}
	if d.IsLocked && !d.IsToday { // The buttons would offer only other days.
		d.MayExcuse = false
	}
	if earliest := tx.EarliestDayOf(user); len(d.Fixes) == 0 && p.day < earliest && !d.IsLocked {
		d.DaysBack = int(tx.Today() - earliest)
	}
	// A check-in or check-out by hand is possible only on the day of the person's current session.
	running, err := tx.IsRunning(p.day, user)
	if err != nil {
		return err
	}
	d.IsRunning = running && p.user.Active && tx.NeedNow(user) == nil
	d.MayArrive = d.IsRunning && !isAtSchool(p.marks)
	d.MayLeave = d.IsRunning && checksOut(tx, p.user) && mayBeInside(p.marks)

	// Read the month's calendar and notes. d.Month is nil if the caller may see only this day.
	days := p.day.Month()
	link := func(day attendance.Day) string { return dayOf(user, day) }
	if d.Month, err = readMonth(tx, user, p.day, link, true); err != nil {
		return err
	}
	if d.Month == nil {
		days = p.day.Only()
	}
	if d.OtherNotes, err = uiNotes(tx, user, days, d.Back); err != nil {
		return err
	}
	isOfDay := func(n ui.Note) bool { return n.Includes(d.Day) }
	d.OtherNotes = slices.DeleteFunc(d.OtherNotes, isOfDay)
	// After a note was saved, the success message warns if some of its days cannot count.
	for _, note := range d.Notes() {
		if isOfDay(*note) {
			d.Form.Done = savedAs(d.Form.Done, *note)
		}
	}
	if err := cmp.Or(p.readSkippedInSemester(tx, d), p.readSemester(tx, d), forms.addEnds(tx, d)); err != nil {
		return err
	}
	return forms.addSheet(tx, p, leave, d)
}

// isLocked reports whether a person's day is in a closed month, which the caller may not change.
func isLocked(tx *access.Scope, user uint64, day attendance.Day) (bool, error) {
	if tx.Viewer.Role == attendance.Admin {
		return false, nil
	}
	return tx.IsClosedFor(user, day)
}

// readSemester reads the totals of the day's semester, unless the caller sees only that day.
func (p personDay) readSemester(tx *access.Scope, d *ui.PersonDay) error {
	if d.Month == nil {
		return nil
	}
	sum, err := recap.ReadPersonTotals(tx, p.user.ID, p.day)
	if err != nil {
		return err
	}
	d.Semester = uiSemester(sum, p.day, tx.Today())
	if p.user.Role == attendance.Student {
		d.Semester.Sheet = address(pathOf(pupilSheetPath, p.user.ID), "date", p.day.String())
		d.Semester.Chart = uiPupilChart(sum, p.lang)
	}
	return nil
}

// readSemesterTotals returns a person's totals in the semester of day.
func readSemesterTotals(tx *access.Scope, user uint64, day attendance.Day) (ui.Semester, error) {
	sum, err := recap.ReadPersonTotals(tx, user, day)
	if err != nil {
		return ui.Semester{}, err
	}
	return uiSemester(sum, day, tx.Today()), nil
}

// uiSemester returns totals of the semester of day as a page shows them.
func uiSemester(sum recap.PersonTotals, day, today attendance.Day) ui.Semester {
	days, coverage := recap.Semester(day), uiCoverage(sum.Coverage)
	semester := ui.Semester{
		Dates:       ui.Dates{First: days.Since.Time(), Last: (days.Until - 1).Time()},
		IsUncounted: coverage.NotYet && coverage.From.IsZero(),
		IsCurrent:   days == recap.Semester(today), IsExtract: sum.IsExtract,
	}
	for _, code := range []attendance.Code{attendance.Sick, attendance.Excused, attendance.Absent, attendance.Late} {
		if n := sum.Totals[code]; n > 0 {
			semester.Totals = append(semester.Totals, ui.Total{Code: ui.Code(code.String()), Halves: int(n)})
		}
	}
	if n := sum.Totals[attendance.Unknown]; n > 0 {
		semester.Totals = append(semester.Totals, ui.Total{Code: ui.Unknown, Halves: int(n)})
	}
	return semester
}
