package access

import (
	"context"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A duty gives a teacher extra permissions on certain days: as the front desk (the teacher who handles the day's
// arrivals and absences), the principal, the counsellor, or a stand-in for another teacher's class. This file
// determines which duties hold at a time. A duty normally ends at midnight, but it lasts longer if its day has a night:
// a session that is open across midnight.

// ErrNoDuty is the cause of the problem of a teacher who needs a duty and has none today.
var ErrNoDuty = errors.New("teacher has no duty today")

var errNoDuty = problem.Forbidden(problem.RuleNeedsDuty,
	"This needs a duty for today. A duty ends with its day or its night.").Because(ErrNoDuty)

// permissionsOf returns the kind of duty whose permissions a duty grants. A vice-principal has the principal's.
func permissionsOf(kind attendance.DutyKind) attendance.DutyKind {
	if kind == attendance.VicePrincipalDuty {
		return attendance.PrincipalDuty
	}
	return kind
}

// dutiesOn returns the duties that are entered for a user on a day. Only the duties of teachers count.
func dutiesOn(tx *store.ReadTx, u attendance.User, day attendance.Day) ([]attendance.Duty, error) {
	if u.Role != attendance.Teacher {
		return nil, nil
	}
	return enteredDuties(tx, u.ID, day)
}

// enteredDuties returns the duties that are entered for a user on a day, whatever the user's role.
func enteredDuties(tx *store.ReadTx, user uint64, day attendance.Day) (duties []attendance.Duty, err error) {
	all, err := tx.FactsAbout(user, day.Only())
	if err != nil {
		return nil, err
	}
	for _, f := range all {
		if d, ok := f.Content.(attendance.Duty); ok && d.AppliesOn(day) {
			duties = append(duties, d)
		}
	}
	return duties, nil
}

// Holders returns the teachers who have a kind of duty on a day, sorted by id. The state stores only each user's
// current role. So if no current teacher had the duty on a past day, Holders returns the users who had it and now have
// another role. A removed user remains a holder only where she has signed a closed month.
//
// Holders determines who signs a document, so a vice-principal is not a holder of the principal's duty.
func Holders(tx structure.Reader, kind attendance.DutyKind, day attendance.Day) ([]attendance.User, error) {
	return holders(unchecked.Tx(tx), day, func(d attendance.Duty) bool { return d.Post == kind })
}

// holders is like [Holders], for the duties that match.
func holders(tx *store.ReadTx, day attendance.Day, match func(attendance.Duty) bool) ([]attendance.User, error) {
	// Use the index to find the users with any duty that ends on the day or later.
	var ids []uint64
	for row := range tx.FactRowsWithRemoved(attendance.DutyFact, 0) {
		if row.Until > day {
			ids = attendance.Union(ids, []uint64{row.Subject})
		}
	}

	var all, former []attendance.User
	for _, id := range ids {
		u, err := tx.User(id)
		if err != nil {
			return nil, err
		}
		duties, err := enteredDuties(tx, id, day)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(duties, match) {
			continue
		}
		if u.Removed {
			hasSigned, err := signedBeforeRemoval(tx, u, 0, day)
			if err != nil {
				return nil, err
			}
			if !hasSigned {
				continue
			}
		}
		if u.Role == attendance.Teacher {
			all = append(all, u)
		} else {
			former = append(former, u)
		}
	}

	if day < tx.DayAt(tx.Meta().Clock) && len(all) == 0 { // The day is past.
		return former, nil
	}
	return all, nil
}

// signedBeforeRemoval reports whether a group closed the month of a day before u was removed, and u had not left by
// that day. The group 0 stands for any group.
func signedBeforeRemoval(tx *store.ReadTx, u attendance.User, group uint64, day attendance.Day) (bool, error) {
	inactive, err := tx.InactiveDays(u)
	if err != nil {
		return false, err
	}
	// A month may be closed before its last day, so the days from the removal on do not count as having left.
	removedOn, _ := tx.Params().Zone.Day(u.UpdatedAt)
	if inactive.Overlaps(min(day, removedOn-1).Only()) {
		return false, nil
	}

	for row := range tx.FactRows(attendance.ClosingFact, 0) {
		if row.Until != day.Month().Until {
			continue
		}
		f, err := tx.Fact(attendance.ClosingFact, row.ID)
		if err != nil {
			return false, err
		}
		if x, _ := f.Content.(attendance.Closing); x.At <= u.UpdatedAt && (group == 0 || x.GroupID == group) {
			return true, nil
		}
	}
	return false, nil
}

// OnDuty returns the active teachers who have the permissions of a kind of duty today, sorted by id. For the
// principal's duty, they include the vice-principals.
func (s *Scope) OnDuty(kind attendance.DutyKind) ([]attendance.User, error) {
	all, err := holders(s.tx, s.Today(), func(d attendance.Duty) bool { return permissionsOf(d.Post) == kind })
	if err != nil {
		return nil, err
	}
	hasLeft := func(u attendance.User) bool { return !u.Active || u.Role != attendance.Teacher }
	return slices.DeleteFunc(all, hasLeft), nil
}

// Duties are the duties that a teacher has at one time.
type Duties struct {
	kinds    []attendance.DutyKind // without StandInDuty, which grants nothing for the whole school
	standIns []attendance.Duty     // limited to the days of the leave that they cover; see Remaining
	areWider bool                  // settings.WiderPermissions is on, which extends the permissions of teachers
	deskDays []attendance.Day      // the days of the front desk duties that hold now

	today       attendance.Day
	firstRecent attendance.Day // normally seven days ago; see [store.ReadTx.FirstRecentDay]
	nights      store.Nights   // the running nights; read only if the user has a duty yesterday, today or tomorrow
}

// DutiesAt returns the duties of a user at a time. A duty holds on its calendar day. It also holds from the opening to
// the end of each night of that day: a session that is open across midnight, for anyone at the school.
//
// If a class has school from Monday 22:00 to 06:00, Monday's duty ends on Tuesday at 06:00. If a session starts on
// Tuesday at 00:30 and opens 90 minutes earlier, Tuesday's duty begins on Monday at 23:00.
func DutiesAt(state structure.Reader, u attendance.User, now attendance.Millis) (Duties, error) {
	tx := unchecked.Tx(state)
	zone := tx.Params().Zone
	today, _ := zone.Day(now)
	firstRecent, err := tx.FirstRecentDay(today)
	if err != nil {
		return Duties{}, err
	}
	d := Duties{today: today, firstRecent: firstRecent}
	d.areWider = u.Role == attendance.Teacher && settings.WiderPermissions.IsOn(tx)

	// Today's duties always hold. Yesterday's and tomorrow's hold only during a night of their day.
	hasReadNights := false
	for day := today - 1; day <= today+1; day++ {
		entered, err := dutiesOn(tx, u, day)
		if err != nil {
			return d, err
		}
		if len(entered) > 0 && !hasReadNights {
			if d.nights, err = tx.Nights(now); err != nil {
				return d, err
			}
			hasReadNights = true
		}

		lasts := func(s attendance.DatedSession) bool { return s.Day == day && now < zone.At(day, s.End) }
		if day != today && !slices.ContainsFunc(d.nights, lasts) {
			continue
		}
		for _, duty := range entered {
			if err := d.add(tx, duty, day); err != nil {
				return d, err
			}
		}
	}
	return d, nil
}

// add adds a duty that is entered for a day. A stand-in's duty is added only while the leave that it covers lasts.
func (d *Duties) add(tx *store.ReadTx, duty attendance.Duty, day attendance.Day) error {
	switch duty.Post {
	case attendance.StandInDuty:
		left, err := Remaining(tx, duty)
		if err == nil && left.AppliesOn(day) {
			d.standIns = append(d.standIns, left)
		}
		return err
	case attendance.FrontDeskDuty:
		d.deskDays = append(d.deskDays, day)
	}
	d.kinds = append(d.kinds, permissionsOf(duty.Post))
	return nil
}

// lastMonth returns the first day of the last month.
func (d Duties) lastMonth() attendance.Day { return (d.today.Month().Since - 1).Month().Since }

// Has reports whether the teacher has the permissions of a kind of duty. A vice-principal has the principal's.
func (d Duties) Has(kind attendance.DutyKind) bool { return slices.Contains(d.kinds, kind) }

// atDesk reports whether the teacher has the front desk duty of a day, and that duty holds now.
func (d Duties) atDesk(day attendance.Day) bool { return slices.Contains(d.deskDays, day) }

// isCurrent reports whether days consists of one current day: today, or the day of a running night. A night runs until
// it stops accepting check-outs. Monday's night from 22:00 to 06:00 keeps Monday current until Tuesday 10:00.
func (d Duties) isCurrent(days attendance.DayRange) bool {
	return days == days.Since.Only() && (days.Since == d.today || d.nights.Has(days.Since))
}

// needsDuty reports whether only a duty can admit the caller to the route.
func (c *Caller) needsDuty() bool {
	return (c.access.FrontDesk || c.access.Principal) && c.Kind() == Teacher
}

// CheckPrincipal returns a problem if the route requires [Principal], and the caller is a teacher without that
// permission. It runs before the request is read.
func (c *Caller) CheckPrincipal(ctx context.Context) error {
	if c.Kind() != Teacher || !c.access.Principal {
		return nil
	}
	return c.Find(ctx, func(*Scope) error { return nil }) // A scope exists only for a caller with the duty.
}

// NeedDuty returns a problem unless the caller has some duty now, other than that of a stand-in.
func (s *Scope) NeedDuty() error {
	if len(s.duties.kinds) == 0 {
		return errNoDuty
	}
	return nil
}

// IsRunning reports whether the running session of one of the users belongs to a day. The user 0 stands for the whole
// school.
//
// On Tuesday at 00:30, Monday is running for a pupil who has school from 22:00 to 06:00, and Tuesday for a day pupil.
func (s *Scope) IsRunning(day attendance.Day, users ...uint64) (bool, error) {
	for _, user := range users {
		session, err := s.Running(user, s.Now())
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return false, err
		case session.Day == day:
			return true, nil
		}
	}
	return false, nil
}

// Narrow reduces a period to the one day of it that the front desk may see: today, or else the day of a running night.
// If the period contains neither, Narrow returns it unchanged.
//
// On Tuesday at 00:30, a note from Monday to Friday narrows to Tuesday. A note from Friday to Monday narrows to Monday,
// if Monday's night is running.
func (s *Scope) Narrow(days attendance.DayRange) attendance.DayRange {
	today := s.duties.today
	for _, day := range []attendance.Day{today, today - 1, today + 1} {
		if days.Has(day) && s.duties.isCurrent(day.Only()) {
			return day.Only()
		}
	}
	return days
}

// FindDuty returns the fact of a duty, or store.ErrNotFound.
func FindDuty(state structure.Reader, id uint64) (attendance.Fact, error) {
	return unchecked.Tx(state).Fact(attendance.DutyFact, id)
}
