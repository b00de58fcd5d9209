package register

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
)

const (
	// A form offers at most this many past absences and coming school days.
	maxAbsentDays = 5 // They fit side by side on a phone.
	maxComingDays = 2

	// The search for those days reaches this far into the past and the future.
	leaveDaysBack  = 183 // This spans a semester.
	leaveDaysAhead = 45  // This spans the longest holidays.
)

// LeaveDays are the days that a form offers for a note, which is a report of a person's sickness or leave. On Wednesday
// morning, for example, it offers Monday, on which the pupil was absent, and also Wednesday and Thursday. All lists are
// ascending.
type LeaveDays struct {
	Absent []attendance.Day // the latest absences before Coming that a note would excuse
	Coming []attendance.Day // the next school days, from the day of the running session on
	Likely attendance.Day   // the day that the form is probably about; 0 for none

	// Covered are the days that Absent and Coming skip, because they have requested or approved leave.
	Covered []Cover

	person   Person
	past     attendance.DayRange // ends with today
	nextSeq  uint64              // the sequence number that a new note would get; see withNote
	mayEnter func(attendance.Day) bool
}

// ReadLeaveDays returns the days to offer for a user. It leaves out the days for which mayEnter reports false, and
// checks no other permission.
//
// The caller's own report at 06:00 is probably about today. After the caller has come, or at 20:00, it is about the
// next school day. A note about another person is probably about today only if that person is missing.
func ReadLeaveDays(s *access.Scope, user uint64, mayEnter func(attendance.Day) bool) (LeaveDays, error) {
	running, err := ReadAttendee(s, user, s.Now())
	if err != nil {
		return LeaveDays{}, err
	}
	first := s.Today()
	if running.Session.Number != 0 && !running.isOver() { // An overnight session may have begun yesterday.
		first = min(first, running.Session.Day)
	}
	period := attendance.DayRange{Since: first - leaveDaysBack, Until: first + leaveDaysAhead}
	person, err := ReadPerson(s, user, period)
	if err != nil {
		return LeaveDays{}, err
	}

	d := LeaveDays{
		person: person.AsShown(s), past: attendance.DayRange{Since: period.Since, Until: s.Today() + 1},
		nextSeq: s.Meta().Seq + 1, mayEnter: mayEnter,
	}
	isOwn := user == s.Viewer.ID
	d.findAbsent(s, first)
	d.findComing(s, attendance.DayRange{Since: first, Until: period.Until})
	// Choose the likely day, as described above.
	if i := slices.IndexFunc(d.Coming, person.mayMiss); isOwn && i >= 0 {
		d.Likely = d.Coming[i]
	} else if !isOwn && slices.Contains(d.Coming, first) && d.person.isMissing(first) {
		d.Likely = first
	}
	return d, nil
}

// findAbsent sets Absent from the days before a day. It skips an absence that a note would leave as it is.
func (d *LeaveDays) findAbsent(s *access.Scope, before attendance.Day) {
	excused := d.withNote(attendance.Sick, 0)
	for day := before - 1; d.past.Has(day) && len(d.Absent) < maxAbsentDays; day-- {
		isAbsent := func(m attendance.Mark) bool { return m.Code == attendance.Absent }
		i := slices.IndexFunc(d.person.Result(day).Marks, isAbsent)
		if i >= 0 && excused.Result(day).Marks[i].Code == attendance.Sick && d.mayEnter(day) {
			d.Absent = d.offer(s, d.Absent, day)
		}
	}
	slices.Reverse(d.Absent)
	slices.Reverse(d.Covered)
}

// findComing sets Coming to the first school days among days.
func (d *LeaveDays) findComing(s *access.Scope, days attendance.DayRange) {
	for day := days.Since; days.Has(day) && len(d.Coming) < maxComingDays; day++ {
		if len(d.person.Facts.Timetable(day)) > 0 && d.mayEnter(day) {
			d.Coming = d.offer(s, d.Coming, day)
		}
	}
}

// offer returns offered with a day appended. If that day already has leave, it is appended to Covered instead.
func (d *LeaveDays) offer(s *access.Scope, offered []attendance.Day, day attendance.Day) []attendance.Day {
	cover := d.person.CoverOn(s, day)
	if cover.Code == 0 {
		return append(offered, day)
	}
	d.Covered = append(d.Covered, cover)
	return offered
}

// OpenOn adapts the days to a form that the user has opened on the page of a day. Only that day can then be Likely. A
// past day is, if it is absent or unknown and has no leave. It joins Absent, if necessary in place of the earliest day.
func (d *LeaveDays) OpenOn(s *access.Scope, day attendance.Day) {
	if day == d.Likely {
		return
	}
	d.Likely = 0
	if day >= s.Today() || !d.past.Has(day) || slices.Contains(d.Coming, day) || !d.mayEnter(day) {
		return
	}
	isOpen := func(m attendance.Mark) bool { return m.Code == attendance.Absent || m.Code == attendance.Unknown }
	if !slices.ContainsFunc(d.person.Result(day).Marks, isOpen) || d.person.CoverOn(s, day).Code != 0 {
		return
	}

	d.Likely = day
	if !slices.Contains(d.Absent, day) {
		d.Absent = append(d.Absent[max(0, len(d.Absent)+1-maxAbsentDays):], day)
		slices.Sort(d.Absent)
	}
}

// HasTwoSessions reports whether the person has two sessions on a day.
func (d LeaveDays) HasTwoSessions(day attendance.Day) bool {
	return len(d.person.Facts.Timetable(day)) > 1
}

// AttendedSession is a session in which the person was present or late.
type AttendedSession struct {
	Day    attendance.Day
	Number uint8
	Code   attendance.Code
}

// Overruled returns the attended sessions of the last half year whose code an approved note for the whole day would
// change. For example, a sick note overrules a teacher's present mark, but not a check-in at the gate.
func (d LeaveDays) Overruled(code attendance.Code, reason attendance.NoteReason) []AttendedSession {
	all := overruled(d.person, d.withNote(code, reason), d.past, code)
	return slices.DeleteFunc(all, func(s AttendedSession) bool { return !d.mayEnter(s.Day) })
}

// overruled returns the sessions on some days that a person has attended before a change, and that get a code by it.
func overruled(before, after Person, days attendance.DayRange, code attendance.Code) (all []AttendedSession) {
	for day := days.Since; days.Has(day); day++ {
		for i, m := range before.Result(day).Marks {
			if m.Code.IsAttending() && m.Code != code && after.Result(day).Marks[i].Code == code {
				all = append(all, AttendedSession{day, uint8(i + 1), m.Code})
			}
		}
	}
	return all
}

// withNote returns the person as if a new approved note covered all past days.
func (d LeaveDays) withNote(code attendance.Code, reason attendance.NoteReason) Person {
	p := d.person
	note := attendance.Note{
		UserID: p.User.ID, Dates: attendance.Dates{First: d.past.Since, Last: d.past.Until - 1},
		Code: code, Reason: reason, State: attendance.Approved,
	}
	p.Facts.Entered = append(slices.Clone(p.Facts.Entered), attendance.Fact{Seq: d.nextSeq, Content: note})
	return p
}

// mayMiss reports whether a work day is not over, and the person has not come.
func (p Person) mayMiss(day attendance.Day) bool {
	hours := p.Facts.Timetable(day)
	hasCome := func(m attendance.Mark) bool { return m.Code.IsAttending() }
	return p.now < p.Facts.Zone.At(day, hours[len(hours)-1].End) && !slices.ContainsFunc(p.Result(day).Marks, hasCome)
}

// isMissing reports whether the person is known to have come to no session of a day, and has no leave.
func (p Person) isMissing(day attendance.Day) bool {
	marks := p.Result(day).Marks
	isSettled := func(m attendance.Mark) bool { return !m.Code.IsMissing() }
	return len(marks) > 0 && !marks[0].ShowsUnknown() && !slices.ContainsFunc(marks, isSettled)
}
