package untaken

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// Session is a block of school hours, such as a morning, in which a class's attendance was not taken.
type Session struct {
	Class  attendance.Group
	Day    attendance.Day
	Number uint8 // counted from 1

	HasRoll bool // a roll call exists but lacks a pupil, who may have joined later; only Recent sets it
}

// Recent returns the untaken sessions of a class that its teacher can still enter, the latest first. They lie in
// [access.Scope.RecentDays], and in an open month: one whose report has not been closed for signing. Recent checks no
// permissions.
func (x *Index) Recent(s *access.Scope, class attendance.Group) ([]Session, error) {
	days := s.RecentDays()
	if class.Kind != attendance.Class {
		return nil, nil
	}
	open, err := openDays(unchecked.Tx(s), class.ID, days)
	if err != nil {
		return nil, err
	}
	states, err := x.read(unchecked.Tx(s), class.ID, days, s.Now())
	if err != nil {
		return nil, err
	}

	var all []Session
	for i, state := range slices.Backward(states) {
		if day := days.Since + attendance.Day(i); open.Overlaps(day.Only()) {
			all = state.appendSessions(all, class, day)
		}
	}

	for i, session := range all {
		_, err := unchecked.Tx(s).RollCall(class.ID, session.Day, session.Number)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		all[i].HasRoll = err == nil
	}
	return all, nil
}

func (d classDay) appendSessions(all []Session, class attendance.Group, day attendance.Day) []Session {
	for i, isNotTaken := range d.isNotTaken {
		if isNotTaken {
			all = append(all, Session{Class: class, Day: day, Number: uint8(i + 1)})
		}
	}
	return all
}

// openDays returns the days of a period whose month is not closed for a class.
func openDays(tx *store.ReadTx, class uint64, days attendance.DayRange) (attendance.DaySet, error) {
	open := attendance.DaySet{days}
	closings, err := tx.Closings(class, days)
	if err != nil {
		return nil, err
	}
	for _, c := range closings {
		open = open.Without(c.Days())
	}
	return open, nil
}

// School lists what an administrator must resolve. Both lists begin with the latest days.
type School struct {
	// Questions contains the runs of school days on which no class has any attendance. Each run may be a holiday that
	// is missing from the calendar, so the administrator is asked whether there was school.
	Questions []attendance.Dates
	// Days has the untaken sessions of the remaining days. Within a day, the classes are sorted by [grade.Sort].
	Days [][]Session
}

// graceDays is how long a school year stays on the administrator's list after its end: through July and August.
const graceDays = 62

// listedDays returns the days of the administrator's list.
func listedDays(today attendance.Day) attendance.DayRange {
	return attendance.DayRange{Since: (today - graceDays).FirstOfSchoolYear(), Until: today + 1}
}

// schoolDay is the state of all classes on one day.
type schoolDay struct {
	sessions  []Session
	hadSchool bool
}

// School returns the untaken sessions of all classes in their open months. The caller must be an administrator.
func (x *Index) School(s *access.Scope) (School, error) {
	return x.SchoolDuring(s, attendance.Always())
}

// SchoolDuring is like School, but computes and lists only some days.
func (x *Index) SchoolDuring(s *access.Scope, days attendance.DayRange) (school School, err error) {
	days = days.Within(listedDays(s.Today()))
	if days.IsEmpty() {
		return school, nil
	}
	states, err := x.readSchool(s, days)
	if err != nil {
		return school, err
	}
	confirmed, _, err := schoolDays.Get(unchecked.Tx(s))
	if err != nil {
		return school, err
	}

	// A deleted class has no roll call that the administrator could take.
	isOfDeletedClass := func(session Session) bool { return s.IsArchived(session.Class.ID) }

	// Go through the days from the latest. run is the question that is being extended. A day without sessions, such as
	// a Sunday, does not end it.
	var run *attendance.Dates
	for i, state := range slices.Backward(states) {
		day := days.Since + attendance.Day(i)
		isOpen := len(state.sessions) > 0
		if !isOpen && !state.hadSchool {
			continue
		}

		switch {
		// There was school, so the day's untaken sessions are listed class by class.
		case state.hadSchool || confirmed.Overlaps(day.Only()):
			run = nil
			if sessions := slices.DeleteFunc(state.sessions, isOfDeletedClass); len(sessions) > 0 {
				school.Days = append(school.Days, sessions)
			}
		// Extend the current question backwards, as long as it fits into one calendar entry.
		case run != nil && run.Last-day < attendance.MaxDates:
			run.First = day
		default:
			school.Questions = append(school.Questions, attendance.Dates{First: day, Last: day})
			run = &school.Questions[len(school.Questions)-1]
		}
	}
	return school, nil
}

// classesDuring returns the classes that existed on the given days, sorted by [grade.Sort].
func classesDuring(s *access.Scope, days attendance.DayRange) ([]attendance.Group, error) {
	classes, err := unchecked.Tx(s).GroupsDuring(days)
	if err != nil {
		return nil, err
	}
	classes = slices.DeleteFunc(classes, func(g attendance.Group) bool { return g.Kind != attendance.Class })
	grade.Sort(classes, func(g attendance.Group) string { return g.Name })
	return classes, nil
}

// readSchool returns the state of each day of a period. It skips every month that a class has closed. Those days count
// as school days, so that the administrator cannot add a holiday to a month whose report is signed.
func (x *Index) readSchool(s *access.Scope, days attendance.DayRange) ([]schoolDay, error) {
	classes, err := classesDuring(s, days)
	if err != nil {
		return nil, err
	}

	all := make([]schoolDay, days.Len())
	for _, class := range classes {
		open, err := openDays(unchecked.Tx(s), class.ID, days)
		if err != nil {
			return nil, err
		}
		for i := range all {
			all[i].hadSchool = all[i].hadSchool || !open.Overlaps((days.Since + attendance.Day(i)).Only())
		}

		for _, p := range open {
			states, err := x.read(unchecked.Tx(s), class.ID, p, s.Now())
			if err != nil {
				return nil, err
			}
			for i, state := range states {
				day := p.Since + attendance.Day(i)
				sum := &all[day-days.Since]
				sum.hadSchool = sum.hadSchool || state.hadSchool
				if sum.sessions == nil && slices.Contains(state.isNotTaken[:], true) {
					sum.sessions = make([]Session, 0, len(classes)) // After a power cut, every class is untaken.
				}
				sum.sessions = state.appendSessions(sum.sessions, class, day)
			}
		}
	}
	return all, nil
}
