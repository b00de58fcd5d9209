package person

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/ui"
)

// This file reads one person's attendance on one day, for the page /people/ID/days/DATE and its printed slips. A day
// has one or two sessions. A mark is the attendance code of one session, with its times. A note is a stored leave or a
// request for leave.

// daySlipRoutes returns the routes of the late slip and of the permit to leave.
func (s *Pages) daySlipRoutes() []auth.Route {
	slip, pupil := page.New(s.Site, "desk", s.readLateSlip, "print"), access.Staff.About(access.Person)
	return []auth.Route{
		page.Get(paths.Day+"/slip", pupil, slip.Show).FromHome(),
		page.Post(paths.Day+"/slip", pupil, slip.Form(setLateReason)).FromHome(),
		page.Part(paths.Day+"/slip/sheet", pupil, slip.Part("slipsheet")).FromHome(),
		page.Post(paths.Day+"/arrival", pupil, slip.Form(s.arrive)).ForCheckIn().FromHome(),
		page.Get("/notes/{id}/slip", pupil, page.New(s.Site, "desk", readPermit).Show).FromHome(),
	}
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

// readPersonDay returns the day in the path, or a problem unless the caller may see it.
func readPersonDay(r *page.Request, tx *access.Scope) (personDay, error) {
	user, day, err := schoolday.PathDay(r)
	if err != nil {
		return personDay{}, err
	}
	return readDayOf(r, tx, user, day)
}

// readDayOf returns a person's day, or a problem unless the caller may see it.
func readDayOf(r *page.Request, tx *access.Scope, user uint64, day attendance.Day) (p personDay, err error) {
	if err := tx.ToView(day.Only()).NeedSome(user, day.Only()); err != nil {
		return p, err
	}
	r.Days = day.Only()
	person, err := register.ReadPerson(tx, user, day.Only())
	if err != nil {
		return p, err
	}
	class, err := schoolday.ClassOn(tx, person.Facts, day)
	marks := person.AsShown(tx).Result(day).Marks
	return personDay{person.User, day, class, marks, person.Facts, page.LangOf(r.Request)}, err
}

// subject returns the person and the day on which the page's buttons act.
func (p personDay) subject() frontdesk.Subject {
	return frontdesk.Subject{User: p.user.ID, Date: p.day.String(), Back: schoolday.DayOf(p.user.ID, p.day)}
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
func (p personDay) fill(tx *access.Scope, leaveCode string, d *PersonDay) (err error) {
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
		mark := schoolday.MemberOnView(tx, p.day, fmt.Sprint(i+1), m)
		if mark.Evidence, err = schoolday.EvidenceAt(tx, p.facts.ArrivalAt(m.ArrivedAt)); err != nil {
			return err
		}
		d.Marks = append(d.Marks, mark)
	}
	// If the pupil was sent home ill, warn when the message to the guardians has failed.
	if p.facts.SentHomeIll(p.day, p.marks).At != 0 {
		if d.IsHomeUntold, err = notices.HasFailedSentHome(tx, user, p.day); err != nil {
			return err
		}
	}
	// Offer the forms that the caller may send. If the day is too old to correct, show the limit instead.
	d.IsLate = p.lateSession() != 0
	d.MayRequest = onlyRequests(tx, user)
	d.MayExcuse = !d.MayRequest && p.mayEnterLeave(tx)
	forms := newLeaveForms(&d.Inputs)
	d.Fixes = p.fixForms(tx, d.Inputs)
	d.IsLocked, err = schoolday.IsLocked(tx, user, p.day)
	if err != nil {
		return err
	}
	if d.IsLocked && !d.IsToday { // The buttons would offer only other days.
		d.MayExcuse, d.MayRequest = false, false
	}
	if earliest := tx.EarliestDayOf(user); len(d.Fixes) == 0 && p.day < earliest && !d.IsLocked && !d.MayRequest {
		d.DaysBack = int(tx.Today() - earliest)
	}
	// A check-in or check-out by hand is possible only on the day of the person's current session.
	running, err := tx.IsRunning(p.day, user)
	if err != nil {
		return err
	}
	d.IsRunning = running && p.user.Active && tx.NeedNow(user) == nil
	d.MayArrive = d.IsRunning && !isAtSchool(p.marks)
	d.MayLeave = d.IsRunning && schoolday.ChecksOut(tx, p.user) && mayBeInside(p.marks)

	// Read the month's calendar and notes. d.Month is nil if the caller may see only this day.
	days := p.day.Month()
	link := func(day attendance.Day) string { return schoolday.DayOf(user, day) }
	if d.Month, err = schoolday.ReadMonth(tx, user, p.day, link, true); err != nil {
		return err
	}
	if d.Month == nil {
		days = p.day.Only()
	}
	if d.OtherNotes, err = leave.NotesView(tx, user, days, d.Back); err != nil {
		return err
	}
	isOfDay := func(n schoolday.Note) bool { return n.Includes(d.Day) }
	d.OtherNotes = slices.DeleteFunc(d.OtherNotes, isOfDay)
	// After a note was saved, the success message warns if some of its days cannot count.
	for _, note := range d.Notes() {
		if isOfDay(*note) {
			d.Form.Done = schoolday.SavedAs(d.Form.Done, *note)
		}
	}
	if err := cmp.Or(p.readSkippedInSemester(tx, d), p.readSemester(tx, d), forms.addEnds(tx, p.day, d)); err != nil {
		return err
	}
	return forms.addSheet(tx, p, leaveCode, d)
}

// readSemester reads the totals of the day's semester, unless the caller sees only that day.
func (p personDay) readSemester(tx *access.Scope, d *PersonDay) error {
	if d.Month == nil {
		return nil
	}
	sum, err := recap.ReadPersonTotals(tx, p.user.ID, p.day)
	if err != nil {
		return err
	}
	d.Semester = schoolday.SemesterView(sum, p.day, tx.Today())
	if p.user.Role == attendance.Student {
		d.Semester.Sheet = page.URL(paths.WithID(paths.PupilSheet, p.user.ID), "date", p.day.String())
		d.Semester.Chart = schoolday.PupilChartView(sum, p.lang)
	}
	return nil
}
