package risk

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

var errNoPupil = problem.NotFound("A summons is for the guardians of a pupil.")

// Summons contains the data for a formal letter that calls a pupil's guardians to school.
type Summons struct {
	Pupil     attendance.User
	Class     string // "" for a pupil who was in no class
	Guardians []string

	Days      attendance.DayRange // the selected days
	Evaluated attendance.DayRange // the part of Days up to today in which the pupil's attendance counts
	// Tally names only those days without attendance that the caller may see.
	recap.Tally

	// Causes contains the days that were absent, excused or late, in that order. Without any, there is no cause for a
	// letter.
	Causes []Cause

	Meeting attendance.Day // the proposed day of the meeting: the next school day

	// These users sign the letter. A field is zero if nobody has that role, or if several users have it and the caller
	// is not among them.
	Teacher, Counsellor, Principal attendance.User
	// IsActing reports whether Teacher is a substitute who runs the class for its homeroom teacher.
	IsActing bool
}

// Cause lists a pupil's days with one attendance code.
type Cause struct {
	Code  attendance.Code
	Dates []Date
	// Hidden and Copied count the days that Dates omits: those that the calling teacher may not see, and those from a
	// paper register.
	Hidden, Copied attendance.Halves
}

// Date is a day, or half of one.
type Date struct {
	Day    attendance.Day
	Weight attendance.Halves
}

// ReadSummons returns the summons for a pupil. The caller must have permission to see the pupil's last evaluated day in
// a class. The query parameters from and to select the days. If they are invalid or begin after today, ReadSummons
// records that in q, and uses the current semester.
func ReadSummons(s *access.Scope, pupil uint64, q *input.Query) (out Summons, err error) {
	view, today := viewOf(s), s.Today()
	out.Days = recap.ReadDates(q, today)
	if out.Days.Since > today {
		q.Wrong("from", invalid.OutOfRange)
	}
	if q.Done() != nil {
		out.Days = recap.Semester(today)
	}
	out.Evaluated = out.Days.Within(attendance.DayRange{Until: today + 1})
	if err := view.NeedSome(pupil, attendance.Always()); err != nil {
		return out, err
	}

	// Compute the pupil's attendance codes, and check the permission for the last day in a class.
	people, err := new(past.Index).Read(unchecked.Tx(s), []uint64{pupil}, out.Evaluated, s.Now())
	if err != nil {
		return out, err
	}
	v := Survey{Evaluated: out.Evaluated}
	var m member
	keep := func(evaluated *member) error {
		m = *evaluated
		return nil
	}
	if err := v.visitAll(view, people, keep); err != nil {
		return out, err
	}
	if m.Role != attendance.Student || m.Erased {
		return out, errNoPupil
	}
	last, classes := m.lastClasses(out.Evaluated)
	last = cmp.Or(last, out.Evaluated.Until-1)
	if err := view.NeedSome(pupil, last.Only()); err != nil {
		return out, err
	}

	// Total the days from the first on which attendance counts to that last day.
	out.Pupil = m.User
	m, err = m.withEarlier(openEnded(out.Days, today))
	if err != nil {
		return out, err
	}
	if !m.coverage.IsEmpty() {
		out.Evaluated.Since = max(out.Evaluated.Since, m.coverage.Since)
	}
	if len(m.earlier) > 0 {
		out.Evaluated.Since = min(out.Evaluated.Since, m.earlier[0].First)
	}
	days := attendance.DayRange{Since: out.Evaluated.Since, Until: max(out.Evaluated.Since, last+1)}
	out.Tally = m.tally(days)
	for _, code := range []attendance.Code{attendance.Absent, attendance.Excused, attendance.Late} {
		if out.Totals[code] > 0 {
			out.Causes = append(out.Causes, m.cause(code, days))
		}
	}
	if out.Meeting, err = nextSchoolDay(unchecked.Tx(s), m.User, today); err != nil {
		return out, err
	}
	return out, cmp.Or(out.readClass(view, classes, last), out.readGuardians(view), out.readSigners(view))
}

// openEnded extends a period that ends today to the end of the semester. A summons names the present semester by its
// days up to today. On 31 January those are a calendar month, which would include no totals from a paper register.
func openEnded(days attendance.DayRange, today attendance.Day) attendance.DayRange {
	if days.Until == today+1 {
		days.Until = recap.Semester(today).Until
	}
	return days
}

// cause finds the member's days with an attendance code.
func (m *member) cause(code attendance.Code, days attendance.DayRange) Cause {
	c := Cause{Code: code, Copied: recap.TallyOf(days.Since, nil, m.earlier).Totals[code]}
	for i, codes := range m.codes(days) {
		var t attendance.Totals
		t.Add(codes)
		if t[code] == 0 {
			continue
		}

		day := days.Since + attendance.Day(i)
		if m.visible.Overlaps(day.Only()) {
			c.Dates = append(c.Dates, Date{day, t[code]})
		} else {
			c.Hidden += t[code]
		}
	}
	return c
}

// readClass reads the first of the pupil's classes on a day, and its teacher.
func (out *Summons) readClass(view *access.Scope, classes []uint64, day attendance.Day) error {
	if len(classes) == 0 {
		return nil
	}
	class, errClass := view.AnyGroup(classes[0])
	people, err := unchecked.Tx(view).PeopleDuring(classes[0], day.Only())
	if err := cmp.Or(errClass, err); err != nil {
		return err
	}
	var teachers []attendance.User
	for _, id := range people[store.Responsible] {
		u, err := unchecked.Tx(view).User(id)
		if err != nil {
			return err
		}
		teachers = append(teachers, u)
	}
	acting, err := access.ActingTeachers(unchecked.Tx(view), class.ID, view.Today())
	if err != nil {
		return err
	}
	if len(acting) > 0 {
		teachers, out.IsActing = acting, true
	}
	out.Class, out.Teacher = class.Name, signer(teachers, view.Viewer.ID)
	return nil
}

// readGuardians reads the names of the guardians, if the caller may see them.
func (out *Summons) readGuardians(view *access.Scope) error {
	if sees, err := view.SeesGuardians(out.Pupil.ID); err != nil || !sees {
		return err
	}
	all, err := unchecked.Tx(view).GuardiansOf(out.Pupil.ID)
	if err != nil {
		return err
	}
	for _, g := range all {
		if g.Name != "" {
			out.Guardians = append(out.Guardians, g.Name)
		}
	}
	return nil
}

func (out *Summons) readSigners(view *access.Scope) error {
	counsellors, err := view.OnDuty(attendance.CounsellorDuty)
	if err != nil {
		return err
	}
	principals, err := recap.SigningPrincipals(unchecked.Tx(view), view.Today())
	if err != nil {
		return err
	}

	out.Counsellor = signer(counsellors, view.Viewer.ID)
	out.Principal = signer(principals, view.Viewer.ID)
	return nil
}

// signer chooses who signs among users: the caller, or else the only active user. Otherwise it returns the zero User. A
// principal who is named only on the letterhead has the id 0, and counts as active.
func signer(users []attendance.User, caller uint64) attendance.User {
	users = slices.DeleteFunc(users, func(u attendance.User) bool { return u.ID != 0 && !u.Active })
	for _, u := range users {
		if u.ID == caller || len(users) == 1 {
			return u
		}
	}
	return attendance.User{}
}

// nextSchoolDay returns the first day after today on which a user has school. It returns tomorrow if the next 31 days
// include no such day.
func nextSchoolDay(tx *store.ReadTx, u attendance.User, today attendance.Day) (attendance.Day, error) {
	days := attendance.DayRange{Since: today + 1, Until: today + 32}
	f, err := tx.ScheduleOf(u, days)
	if err != nil {
		return 0, err
	}
	for day := days.Since; day < days.Until; day++ {
		if len(f.Timetable(day)) > 0 {
			return day, nil
		}
	}
	return days.Since, nil
}

// HasSchool reports whether the pupil has school on a day.
func (out *Summons) HasSchool(tx structure.Reader, day attendance.Day) (bool, error) {
	f, err := unchecked.Tx(tx).ScheduleOf(out.Pupil, day.Only())
	if err != nil {
		return false, err
	}
	return len(f.Timetable(day)) > 0, nil
}
