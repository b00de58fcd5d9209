package fsm

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// putFact creates or updates a fact. A fact is an entered input of attendance, such as a schedule, a leave note or a
// roll call. Its subject is the user whom it is about, or 0. Its Seq is the number of the event that last changed it,
// and serves as its version.
func (a *applier) putFact(b attendance.PutFact) (attendance.Outcome, error) {
	// These kinds have their own rules. A notice is a message to a guardian, and a link is a guardian's secret URL.
	switch c := b.Content.(type) {
	case attendance.RollCall:
		return a.putRollCall(c)
	case attendance.Lesson:
		return a.putLesson(b, c)
	case attendance.Closing:
		return a.putClosing(c)
	case attendance.Notice:
		return a.putNotice(attendance.Fact(b), c)
	case attendance.Link:
		return a.putLink(c)
	}

	// An update must name the stored version. For a schedule, it contains only the changed versions of the hours.
	f, typ := attendance.Fact(b), attendance.FactCreated
	var old attendance.Fact
	var err error
	if b.ID != 0 {
		var reason attendance.Reason
		old, reason, err = a.changeableFact(b.Kind(), b.ID, b.Seq)
		if err != nil || reason != attendance.NoReason {
			return a.refuseOrFail(reason, b.ID, err)
		}
		if change, ok := b.Content.(attendance.Schedule); ok {
			s, _ := old.Content.(attendance.Schedule)
			f.Content = s.With(change)
		}
		typ = attendance.FactUpdated
	}

	// Some fields are set by the state machine instead of the sender.
	var rests []attendance.Note
	if n, ok := b.Content.(attendance.Note); ok {
		f.Content = a.storedNote(old, n)
		if before, exists := old.Content.(attendance.Note); exists {
			rests = before.Remainders(n)
		}
	}
	if day, ok := b.Content.(attendance.SpecialDay); ok && a.level >= attendance.CalendarOrderLevel {
		day.Rank = old.Order() // It is 0 for a new special day.
		f.Content = day
	}
	if g, ok := b.Content.(attendance.Guardian); ok {
		f.Content = a.storedGuardian(old, g)
	}
	if reason, err := a.checkFact(f); err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.ID, err)
	}
	if len(rests) > 0 {
		return a.divideNote(old, f, rests)
	}
	return a.saveFact(typ, f)
}

// putClosing stores the next revision of a closing, which is a group's finalized monthly report.
func (a *applier) putClosing(x attendance.Closing) (attendance.Outcome, error) {
	_, ok, err := found(a.AnyGroup(x.GroupID))
	if err != nil {
		return attendance.Outcome{}, err
	}
	if !ok {
		return a.refuse(attendance.UnknownGroup, 0)
	}
	// The lines are sorted by user, and users are never deleted, so checking the highest id is enough.
	if n := len(x.Lines); n > 0 && x.Lines[n-1].UserID >= a.Meta().NextUser {
		return a.refuse(attendance.UnknownUser, 0)
	}
	if int(x.Revision) != a.CountClosings(x.GroupID, x.Days())+1 {
		return a.refuse(attendance.FactChanged, 0)
	}
	x.At = a.Meta().Clock
	if x.Imprint != nil {
		imprint, reason, err := a.storedImprint(*x.Imprint)
		if err != nil || reason != attendance.NoReason {
			return a.refuseOrFail(reason, 0, err)
		}
		x.Imprint = &imprint
	}
	return a.saveFact(attendance.FactCreated, attendance.Fact{Content: x})
}

// storedImprint returns an imprint without its typed principal, whom it stores where an erasure can delete her.
func (a *applier) storedImprint(m attendance.Imprint) (attendance.Imprint, attendance.Reason, error) {
	isUnknown := func(user uint64) bool { return user == 0 || user >= a.Meta().NextUser }
	if slices.ContainsFunc(slices.Concat(m.Principals, m.Teachers), isUnknown) {
		return m, attendance.UnknownUser, nil
	}

	named, _, err := found(a.User(m.TypedFor()))
	if err != nil {
		return m, attendance.NoReason, err
	}
	if m.Principal != "" && !named.Erased {
		if err := a.PutTypedPrincipal(m); err != nil {
			return m, attendance.NoReason, err
		}
	}
	m.Principal, m.NIP = "", ""
	return m, attendance.NoReason, nil
}

// deleteFact deletes a fact. A schedule has versions, each with the hours from a certain day on. If b.Since is set,
// only the version that begins on that day is deleted, and it must exist.
func (a *applier) deleteFact(b attendance.DeleteFact) (attendance.Outcome, error) {
	f, reason, err := a.changeableFact(b.Kind, b.ID, b.Seq)
	if err != nil || reason != attendance.NoReason {
		return a.refuseOrFail(reason, b.ID, err)
	}
	if l, ok := f.Content.(attendance.Lesson); ok {
		return a.deleteLesson(f, l)
	}
	if s, ok := f.Content.(attendance.Schedule); ok {
		switch rest := s.Without(b.Since); {
		case b.Since == 0 || len(rest.Versions) == 0:
		case len(rest.Versions) == len(s.Versions):
			return a.refuse(attendance.UnknownFact, b.ID)
		default:
			f.Content = rest
			return a.saveFact(attendance.FactUpdated, f)
		}
		// The whole schedule is deleted, because no version was named, or because the only version was.
		if assigned, err := a.isAssigned(b.ID); err != nil || assigned {
			return a.refuseOrFail(attendance.ScheduleInUse, b.ID, err)
		}
	}
	return a.saveFact(attendance.FactDeleted, f)
}

// saveFact stores a fact with the seq of its event. For FactDeleted it deletes the fact, and the event has its last
// version.
func (a *applier) saveFact(typ attendance.EventType, f attendance.Fact) (attendance.Outcome, error) {
	if err := a.updatePhoto(typ, f); err != nil {
		return attendance.Outcome{}, err
	}
	if typ != attendance.FactCreated && a.level >= attendance.UndoLevel {
		if err := a.EndVersion(typ, f); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if typ == attendance.FactDeleted {
		if err := a.DeleteFact(f); err != nil {
			return attendance.Outcome{}, err
		}
		return a.decide(typ, f)
	}

	f.Seq = a.Meta().Seq + 1
	var err error
	if f.ID == 0 {
		f.ID, err = a.NewFactID(f.Kind())
	}
	if err := errors.Join(err, a.PutFact(f)); err != nil {
		return attendance.Outcome{}, err
	}
	return a.decide(typ, f)
}

// changeableFact returns a stored fact, or the reason why the sender may not change it. seq is the version that the
// sender expects to replace.
func (a *applier) changeableFact(kind attendance.FactKind, id, seq uint64) (attendance.Fact, attendance.Reason, error) {
	f, ok, err := found(a.Fact(kind, id))
	if err != nil {
		return attendance.Fact{}, attendance.NoReason, err
	}
	switch {
	case !ok:
		return f, attendance.UnknownFact, nil
	case f.Seq != seq:
		return f, attendance.FactChanged, nil
	case a.sentBy(f.Subject()) && attendance.IsRuling(f.Content):
		// Users cannot change a decision about themselves, such as the approval of their leave.
		return f, attendance.OwnCase, nil
	}
	return f, attendance.NoReason, nil
}

// sentBy reports whether a user has sent the command.
func (a *applier) sentBy(user uint64) bool {
	return a.Principal == attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
}

// checkFact returns the reason why a fact cannot be stored, or NoReason.
func (a *applier) checkFact(f attendance.Fact) (attendance.Reason, error) {
	switch {
	case a.sentBy(f.Subject()) && attendance.IsRuling(f.Content):
		// Users cannot decide about themselves, for example by approving their own leave.
		return attendance.OwnCase, nil
	case a.exceedsLimit(f):
		return attendance.TooMany, nil
	}
	// An assignment applies a schedule to a user, a group or the school. That schedule must exist.
	if c, ok := f.Content.(attendance.Assignment); ok {
		_, ok, err := found(a.Fact(attendance.ScheduleFact, c.ScheduleID))
		if err != nil {
			return attendance.NoReason, err
		}
		if !ok {
			return attendance.UnknownSchedule, nil
		}
	}
	// Earlier totals are a person's absences from before the school used hadir. Their periods must not overlap.
	if f.Kind() == attendance.EarlierTotalsFact {
		stored, err := a.EarlierTotals(f.Subject(), f.Days())
		if err != nil {
			return attendance.NoReason, err
		}
		if slices.ContainsFunc(stored, func(other attendance.Fact) bool { return other.ID != f.ID }) {
			return attendance.TooMany, nil // A day would count twice.
		}
	}
	for _, id := range f.NamedGroups() {
		// An existing fact may name a deleted group, so that the hours of its past days can still be corrected.
		if f.ID != 0 && a.IsArchived(id) {
			continue
		}
		_, ok, err := found(a.Group(id))
		if err != nil {
			return attendance.NoReason, err
		}
		if !ok {
			return attendance.UnknownGroup, nil
		}
	}
	if f.Subject() == 0 {
		return attendance.NoReason, nil
	}
	u, reason, err := a.changeableUser(f.Subject())
	if err != nil {
		return attendance.NoReason, err
	}
	// A duty, such as principal or counsellor, grants permissions that a pupil must not have.
	if f.Kind() == attendance.DutyFact && reason == attendance.NoReason && u.Role == attendance.Student {
		return attendance.NotATeacher, nil
	}
	return reason, nil
}

// exceedsLimit reports whether storing f would exceed a limit on the number of facts or schedule versions. Users and
// guardians who submit their own requests may use only half of a user's limit.
func (a *applier) exceedsLimit(f attendance.Fact) bool {
	if f.ID != 0 {
		s, _ := f.Content.(attendance.Schedule)
		return len(s.Versions) > attendance.MaxVersions
	}
	if f.Kind() == attendance.PlaceFact && len(a.Places()) >= attendance.MaxPlaces {
		return true
	}
	if f.Kind() == attendance.GuardianFact {
		return a.CountGuardians(f.Subject()) >= attendance.MaxGuardians
	}
	all := a.CountFacts(f.Subject(), 0)
	if !a.sentBy(f.Subject()) && a.Principal.Kind != attendance.GuardianPrincipal {
		return all >= attendance.MaxFacts
	}
	// Recent facts are those that apply in the last week, or in the future.
	recent := a.CountFacts(f.Subject(), a.today()-attendance.NoteDaysBack)
	return recent >= attendance.MaxRequests || all >= attendance.MaxFacts/2 // The rest is for the staff.
}

// isAssigned reports whether any assignment, even a past one, refers to a schedule.
func (a *applier) isAssigned(schedule uint64) (bool, error) {
	for row := range a.FactRowsWithRemoved(attendance.AssignmentFact, 0) {
		f, err := a.Fact(attendance.AssignmentFact, row.ID)
		if err != nil {
			return false, err
		}
		if c, _ := f.Content.(attendance.Assignment); c.ScheduleID == schedule {
			return true, nil
		}
	}
	return false, nil
}
