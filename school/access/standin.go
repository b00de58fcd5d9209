package access

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A stand-in is a teacher who covers another teacher's class, often during that teacher's leave. While her duty lasts,
// she may view and change the class's attendance on the days of the duty. If the duty has RunsClass, she is also the
// acting homeroom teacher: she reads the class's reports and guardians, and signs its monthly attendance sheets. A duty
// is stored as a fact, a record in the replicated state.

// The refusals of a stand-in in the class that she covers.
var (
	errStandIn = problem.Forbidden(problem.RuleStandIn,
		"A stand-in has the attendance on the days of her duty. The class's reports and guardians need runs_class.")
	errActingTeacher = problem.Forbidden(problem.RuleActingTeacher,
		"A stand-in changes only the attendance on the days of her duty, even if she runs the class.")
)

// StandIn is a stand-in's duty, limited to the days that still apply.
type StandIn struct {
	attendance.Duty
	ID      uint64 // id of the stored duty
	Class   attendance.Group
	Teacher attendance.User // the stand-in
	For     attendance.User // the teacher on leave, or else a teacher of the class; zero for none
	Namer   attendance.User // the user who has appointed the stand-in; zero if unknown
}

// StandIns returns the caller's duties as a stand-in on a day, by id.
func (s *Scope) StandIns(day attendance.Day) ([]StandIn, error) {
	return standIns(s.tx, day.Only(), func(user uint64) bool { return user == s.Viewer.ID })
}

// ComingStandIns returns the caller's duties as a stand-in that begin after today, by id.
func (s *Scope) ComingStandIns() ([]StandIn, error) {
	all, err := standIns(s.tx, (s.Today() + 1).Onwards(), func(user uint64) bool { return user == s.Viewer.ID })
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(x StandIn) bool { return x.First <= s.Today() }), nil
}

// StandInsOn returns the stand-ins of all classes on a day, by id.
func StandInsOn(tx structure.Reader, day attendance.Day) ([]StandIn, error) {
	return StandInsDuring(unchecked.Tx(tx), day.Only())
}

// StandInsDuring returns the stand-ins of all classes on any of some days, by id.
func StandInsDuring(tx *store.ReadTx, days attendance.DayRange) ([]StandIn, error) {
	return standIns(tx, days, func(uint64) bool { return true })
}

// IsStandIn reports whether the caller is a stand-in now.
func (s *Scope) IsStandIn() bool { return s.capacities[standIn] }

// StandsInFor reports whether the caller is today's stand-in in the class of a pupil.
func (s *Scope) StandsInFor(pupil uint64) bool {
	return s.covers(s.granted(view, s.duties.today.Only()), pupil)
}

// ActingClasses returns the classes that the teacher runs as a stand-in, ascending.
func (d Duties) ActingClasses() (classes []uint64) {
	for _, duty := range d.standIns {
		if duty.RunsClass {
			classes = attendance.Union(classes, []uint64{duty.GroupID})
		}
	}
	return classes
}

// HeadedGroups returns the caller's own groups, and the classes that the caller runs as a stand-in, ascending.
func (s *Scope) HeadedGroups() []uint64 { return attendance.Union(s.groups, s.duties.ActingClasses()) }

// ActingTeachers returns the stand-ins who run a class on a day, by user id. The result for a past day stays the same
// when the class is deleted or the stand-in leaves the school, because it names who signs the sheets of that day.
func ActingTeachers(tx *store.ReadTx, class uint64, day attendance.Day) (teachers []attendance.User, _ error) {
	all, err := enteredStandIns(tx, day.Only(), func(uint64) bool { return true })
	if err != nil {
		return nil, err
	}

	isPast := day < tx.DayAt(tx.Meta().Clock)
	for _, x := range all {
		// For today and later days, the stand-in must still be an active teacher.
		if x.GroupID != class || !x.RunsClass || !(isPast || x.canTeach()) {
			continue
		}
		signs, err := x.signsOn(tx, day)
		if err != nil {
			return nil, err
		}
		if signs {
			teachers = append(teachers, x.Teacher)
		}
	}
	slices.SortFunc(teachers, func(a, b attendance.User) int { return cmp.Compare(a.ID, b.ID) })
	return slices.Compact(teachers), nil
}

// signsOn reports whether the stand-in's account lets her sign the class's sheets of a day.
func (x StandIn) signsOn(tx *store.ReadTx, day attendance.Day) (bool, error) {
	if x.Teacher.Removed {
		return signedBeforeRemoval(tx, x.Teacher, x.GroupID, day)
	}
	inactive, err := tx.InactiveDays(x.Teacher)
	if err != nil {
		return false, err
	}
	return !inactive.Overlaps(day.Only()), nil
}

func (x StandIn) canTeach() bool { return x.Teacher.Active && x.Teacher.Role == attendance.Teacher }

// standIns returns the stand-in duties during days of the users that isWanted accepts. It omits users who are no longer
// active teachers, and duties for a deleted class.
func standIns(tx *store.ReadTx, days attendance.DayRange, isWanted func(user uint64) bool) ([]StandIn, error) {
	all, err := enteredStandIns(tx, days, isWanted)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(x StandIn) bool { return !x.canTeach() || tx.IsArchived(x.GroupID) }), nil
}

// enteredStandIns is like standIns, but includes former teachers and deleted classes.
func enteredStandIns(
	tx *store.ReadTx, days attendance.DayRange, isWanted func(user uint64) bool,
) (all []StandIn, _ error) {
	for row := range tx.FactRowsWithRemoved(attendance.DutyFact, 0) {
		if row.Until <= days.Since || !isWanted(row.Subject) {
			continue
		}
		f, err := tx.Fact(attendance.DutyFact, row.ID)
		if err != nil {
			return nil, err
		}
		duty, _ := f.Content.(attendance.Duty)
		if duty.Post != attendance.StandInDuty || duty.First >= days.Until {
			continue
		}

		x, err := readStandIn(tx, f.ID, duty)
		if err != nil {
			return nil, err
		}
		if appliesDuring(x.Duty, days) {
			all = append(all, x)
		}
	}
	return all, nil
}

// appliesDuring reports whether a duty applies on any of the days. A duty may be limited to one weekday.
func appliesDuring(duty attendance.Duty, days attendance.DayRange) bool {
	days = days.Within(duty.Days())
	for day := days.Since; day < days.Until; day++ {
		if duty.AppliesOn(day) {
			return true
		}
	}
	return false
}

// readStandIn reads the class and the people of a duty. It returns zero if the class is unknown.
func readStandIn(tx *store.ReadTx, id uint64, duty attendance.Duty) (x StandIn, err error) {
	leave, err := leaveOf(tx, duty)
	if err != nil {
		return x, err
	}
	x = StandIn{ID: id, Duty: during(duty, leave)}
	x.Class, err = tx.AnyGroup(duty.GroupID)
	if errors.Is(err, store.ErrNotFound) {
		return StandIn{}, nil
	}
	if err != nil {
		return x, err
	}

	// The absent teacher is the one on leave or, without a leave, the first teacher of the class.
	away := leave.UserID
	if teachers := tx.PeopleOf(duty.GroupID, store.Responsible); away == 0 && len(teachers) > 0 {
		away = teachers[0]
	}
	for to, user := range map[*attendance.User]uint64{&x.Teacher: duty.UserID, &x.For: away, &x.Namer: duty.NamedBy} {
		if user == 0 {
			continue
		}
		if *to, err = tx.User(user); err != nil {
			return x, err
		}
	}
	return x, nil
}

// Remaining returns a stand-in's duty, limited to the days of the leave that it covers. So the duty ends when the leave
// is withdrawn, refused, deleted or shortened. If no day remains, Last is before First. A duty without a leave is
// returned unchanged.
func Remaining(tx *store.ReadTx, duty attendance.Duty) (attendance.Duty, error) {
	leave, err := leaveOf(tx, duty)
	if err != nil {
		return attendance.Duty{}, err
	}
	return during(duty, leave), nil
}

// leaveOf returns the note that records the leave which a duty covers. It returns zero if the duty names no note, or if
// the note was deleted.
func leaveOf(tx *store.ReadTx, duty attendance.Duty) (attendance.Note, error) {
	if duty.NoteID == 0 {
		return attendance.Note{}, nil
	}
	f, err := tx.Fact(attendance.NoteFact, duty.NoteID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return attendance.Note{}, err
	}
	leave, _ := f.Content.(attendance.Note)
	return leave, nil
}

// during limits a duty to the days of its leave, as described at [Remaining]. leave is the result of leaveOf.
func during(duty attendance.Duty, leave attendance.Note) attendance.Duty {
	switch {
	case duty.NoteID == 0:
		return duty
	case leave.State == attendance.Approved:
		duty.First, duty.Last = max(duty.First, leave.First), min(duty.Last, leave.Last)
	default:
		duty.Last = duty.First - 1 // The leave is not approved, so no day remains.
	}
	return duty
}

// classesOn returns the ids of the classes for which one of the teacher's current stand-in duties includes all of the
// given days, ascending.
func (d Duties) classesOn(days attendance.DayRange) (classes []uint64) {
	for _, duty := range d.standIns {
		// A duty for one weekday has gaps, so it can include only a single day.
		isWhole := duty.Weekday == 0 || days == days.Since.Only()
		if isWhole && !days.IsEmpty() && duty.AppliesOn(days.Since) && duty.AppliesOn(days.Until-1) {
			classes = attendance.Union(classes, []uint64{duty.GroupID})
		}
	}
	return classes
}

// covers reports whether a user is in a class that the caller covers as a stand-in on the days g.covered.
func (s *Scope) covers(g grant, user uint64) bool {
	isMember := func(class uint64) bool { return s.Belongs(class, store.Member, user) }
	return slices.ContainsFunc(s.duties.classesOn(g.covered), isMember)
}

// refuseGroup returns the problem for a group that is out of scope. The stand-in of that group gets a problem of her
// own, because the page for the usual problem advises the reader to become a stand-in.
func (s *Scope) refuseGroup(group uint64) error {
	return s.refuseStandIn(func(class uint64) bool { return class == group }, errOtherGroup)
}

// refusePupil returns the usual problem, unless the caller stands in for the pupil's teacher.
func (s *Scope) refusePupil(pupil uint64, usual error) error {
	return s.refuseStandIn(func(class uint64) bool { return s.Belongs(class, store.Member, pupil) }, usual)
}

// refuseStandIn returns the refusal for a stand-in if isConcerned accepts a class that the caller covers. Otherwise it
// returns usual.
func (s *Scope) refuseStandIn(isConcerned func(class uint64) bool, usual error) error {
	switch {
	case slices.ContainsFunc(s.duties.ActingClasses(), isConcerned):
		return errActingTeacher
	case slices.ContainsFunc(s.duties.classesOn(s.duties.today.Only()), isConcerned):
		return errStandIn
	}
	return usual
}

// AdmitLateRoll modifies s so that the caller is again the stand-in of a group on one recent day, if she was the
// stand-in on that day. It reports whether that duty has ended. It does nothing for any other caller. Only the code
// that saves the form of a roll call may use it, and nothing that is read through s afterwards may be shown to the
// caller.
//
// A stand-in saves Friday's roll call without a signal, and the phone sends it on Monday. The roll call is stored,
// although the stand-in can no longer open it.
func (s *Scope) AdmitLateRoll(group uint64, day attendance.Day) (hasEnded bool, _ error) {
	if !s.capacities[homeroomTeacher] || day >= s.duties.today || day < s.duties.firstRecent {
		return false, nil
	}
	all, err := s.StandIns(day)
	if err != nil {
		return false, err
	}

	for _, x := range all {
		if x.GroupID == group {
			hasEnded = x.Last < s.duties.today
			// Grant only that day, and none of the permissions of an acting homeroom teacher.
			x.Dates = attendance.Dates{First: day, Last: day}
			x.RunsClass = false
			s.duties.standIns = append(slices.Clip(s.duties.standIns), x.Duty)
			s.capacities[standIn] = true
		}
	}
	return hasEnded, nil
}
