package risk

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/store"
)

var errNoPupil = problem.NotFound("A summons is for the guardians of a pupil.")

// Summons contains the data for a formal letter that calls a pupil's guardians to school.
type Summons struct {
	Pupil     attendance.User
	Class     string // "" for a pupil who was in no class
	Guardians []string

	Days   attendance.DayRange // the selected days
	Judged attendance.DayRange // the part of Days up to today in which the pupil's attendance counts
	Totals attendance.Totals
	// NotTaken lists the sessions (blocks of school hours) that Totals omits because attendance was not taken, as far
	// as the caller may see them.
	NotTaken recap.NotTaken

	// Code is the cause of the letter, and Dates lists the days with that code. Code is A (absent) if the pupil has
	// such a day, and otherwise the more frequent of I (excused) and T (late). It is zero if the pupil has none of the
	// three, so that there is no cause for a letter.
	Code  attendance.Code
	Dates []Date
	// Hidden counts the days with Code that Dates omits, because the calling teacher may not see them.
	Hidden attendance.Halves

	Meeting attendance.Day // the proposed day of the meeting: the next school day

	// These users sign the letter. A field is zero if nobody has that role, or if several users have it and the caller
	// is not among them.
	Teacher, Counsellor, Principal attendance.User
	// IsActing reports whether Teacher is a substitute who runs the class for its homeroom teacher.
	IsActing bool
}

// Date is a day, or half of one.
type Date struct {
	Day    attendance.Day
	Weight attendance.Halves
}

// ReadSummons returns the summons for a pupil. The caller must have permission to see the pupil's last evaluated day in
// a class. The query parameters from and to select the days. If q has an invalid parameter, ReadSummons uses the
// current semester.
func ReadSummons(s *access.Scope, pupil uint64, q *input.Query) (out Summons, err error) {
	view, today := viewOf(s), s.Today()
	if out.Days = recap.ReadDates(q, today); q.Done() != nil {
		out.Days = recap.Semester(today)
	}
	out.Judged = out.Days.Within(attendance.DayRange{Until: today + 1})
	if out.Judged.IsEmpty() {
		out.Judged = today.Only()
	}
	if err := view.NeedSome(pupil, attendance.Always()); err != nil {
		return out, err
	}

	// Compute the pupil's attendance codes, and check the permission for the last day in a class.
	v := Survey{Judged: out.Judged, now: s.Now()}
	var m member
	if err := v.judge(view, new(past.Index), []uint64{pupil}, func(judged *member) { m = *judged }); err != nil {
		return out, err
	}
	if m.Role != attendance.Student || m.Erased {
		return out, errNoPupil
	}
	last, classes := m.lastClasses(out.Judged)
	last = cmp.Or(last, out.Judged.Until-1)
	if err := view.NeedSome(pupil, last.Only()); err != nil {
		return out, err
	}

	// Total the days from the first on which attendance counts to that last day.
	out.Pupil = m.User
	if !v.Coverage.IsEmpty() {
		out.Judged.Since = max(out.Judged.Since, v.Coverage.Since)
	}
	days := attendance.DayRange{Since: out.Judged.Since, Until: max(out.Judged.Since, last+1)}
	out.count(m.letters(days), m.visible)
	m.addNotTaken(&out.NotTaken, days)
	if out.Meeting, err = nextSchoolDay(s.ReadTx, m.User, today); err != nil {
		return out, err
	}
	return out, cmp.Or(out.readClass(view, classes, last), out.readGuardians(view), out.readSigners(view))
}

// count totals the attendance codes from the first evaluated day on, chooses Code, and finds its dates. visible
// contains the days that the caller may see.
func (out *Summons) count(letters []attendance.Letters, visible attendance.DaySet) {
	out.Totals.Add(letters...)
	out.Code = attendance.Absent
	if out.Totals[attendance.Absent] == 0 {
		out.Code = slices.MaxFunc([]attendance.Code{attendance.Late, attendance.Excused},
			func(a, b attendance.Code) int { return cmp.Compare(out.Totals[a], out.Totals[b]) })
	}
	if out.Totals[out.Code] == 0 {
		out.Code = 0
		return
	}

	for i, l := range letters {
		var t attendance.Totals
		t.Add(l)
		switch day := out.Judged.Since + attendance.Day(i); {
		case t[out.Code] == 0:
		case visible.Overlaps(day.Only()):
			out.Dates = append(out.Dates, Date{day, t[out.Code]})
		default:
			out.Hidden += t[out.Code]
		}
	}
}

// readClass reads the first of the pupil's classes on a day, and its teacher.
func (out *Summons) readClass(view *access.Scope, classes []uint64, day attendance.Day) error {
	if len(classes) == 0 {
		return nil
	}
	class, errClass := view.AnyGroup(classes[0])
	people, err := view.PeopleDuring(classes[0], day.Only())
	if err := cmp.Or(errClass, err); err != nil {
		return err
	}
	var teachers []attendance.User
	for _, id := range people[store.Responsible] {
		u, err := view.User(id)
		if err != nil {
			return err
		}
		teachers = append(teachers, u)
	}
	acting, err := access.ActingTeachers(view.ReadTx, class.ID, view.Today())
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
	all, err := view.GuardiansOf(out.Pupil.ID)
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
	principals, err := recap.SigningPrincipals(view.ReadTx, view.Today())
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
