package pages

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the class page, on which a teacher sees where each pupil is, and acts on it. A roll
// (register.Roll) is a group with each member's attendance in the current session. A school with a gate records
// arrivals at its entrance; other schools rely on the teacher's roll call.

func (s *Site) classRoutes() []auth.Route {
	p := newPage(s, "dashboard", s.readClass, "show")
	class := access.Staff.About(access.OneGroup)
	return []auth.Route{
		get("/groups/{id}", class, p.show).FromHome(),
		part("/groups/{id}/board", class, p.part("classboard")).FromHome(),
	}
}

// readClass reads who is missing in a group today, and what the caller can do about it.
func (s *Site) readClass(r *request, d *ui.Class) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	d.Show = readFilter(r.query)
	statuses := s.newContactStatuses(r)
	err = r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		roll, err := s.Rolls.Of(tx, d.ID)
		if err != nil {
			return err
		}
		// Read the heading, and the links that the caller may follow. A stand-in replaces the homeroom teacher.
		d.Name, d.Count = roll.Group.Name, countOf(roll)
		d.IsUntaken = roll.NoGate && roll.IsUntaken()
		d.IsClass = roll.Group.Kind == attendance.Class
		if d.IsClass && tx.MayNameStandIns() {
			d.StandInHref = returning(standInPathOf(d.ID, day), classPath(d.ID))
		}
		if d.Coming, err = readComingClass(tx, d.ID); err != nil {
			return err
		}
		// The guardians' secret links can be printed only from the school's own network.
		d.HasLinks = !r.IsOutside && tx.NeedLinks(d.ID) == nil
		if len(roll.Members) > 0 {
			if d.SeesGuardians, err = tx.SeesGuardians(roll.Members[0].ID); err != nil {
				return err
			}
		}
		toDecide, err := s.Requests.CountOpen(tx)
		if err != nil {
			return err
		}
		// Show the number of open leave requests only if the class's rows for today do not contain them all.
		if toDecide > d.Requests && slices.Contains(tx.HeadedGroups(), d.ID) {
			d.ToDecide = toDecide
		}

		// Read the warnings, and then the members' rows.
		d.Nights, d.Doubtful = nightsOf(tx, roll), doubtfulIn(tx, roll)
		d.Disputed = disputedIn(tx, roll)
		d.MayExcuse = mayExcuseRoll(tx, roll, cmp.Or(roll.Session().Day, day))
		refreshAt(&d.Live, roll)
		if d.Untaken, err = s.readClassUntaken(tx, roll.Group); err != nil {
			return err
		}
		if d.Lost, err = readLostIntervals(tx, roll, d.Untaken); err != nil {
			return err
		}
		told, err := s.Notices.ContactStatusesOf(tx, roll)
		if err != nil {
			return err
		}
		readSession(tx, roll, d)
		if err := readClubOfClass(tx, roll.Group, d); err != nil {
			return err
		}
		return errors.Join(s.readPupils(tx, day, roll, d), readOwnGroups(tx, d), statuses.keep(tx, told))
	})

	// Show whether the parents of absent pupils were told. This may ask the leader, so it follows the transaction.
	statuses.complete()
	statuses.annotate(d.Open, d.Actions)
	d.Untold = statuses.untold(0, "")
	if d.Own {
		r.nav = "class"
	}
	return err
}

// readPupils sorts the members into the lists of the class page.
func (s *Site) readPupils(tx *access.Scope, day attendance.Day, roll register.Roll, d *ui.Class) error {
	b, errRows := s.newRows(tx, day, classPath(d.ID))
	absent, err := s.Rolls.AbsentDays(tx, roll)
	if err := errors.Join(errRows, err); err != nil {
		return err
	}
	d.Headcount = b.headcount(roll)
	for _, m := range roll.Members {
		if d.Show != "" && !filters[d.Show](m) {
			continue
		}
		// Read the member's leave notes and other stored facts, from the earliest day for which a note can be entered.
		entered, err := tx.FactsBySeq(m.ID, (day - attendance.NoteDaysBack).Onwards())
		if err != nil {
			return err
		}
		entered = slices.DeleteFunc(entered, func(f attendance.Fact) bool { return !facts.Sees(tx, f) })
		p, err := b.pupil(m, entered)
		if err != nil {
			return err
		}
		if p.Contact, err = b.contact(m, roll.Group.Name); err != nil {
			return err
		}
		p.AbsentDays = absent[m.ID]
		offerArrival(tx, roll, m, &p)
		d.NotYetOnLeave += oneIf(codeOf(m.Mark) == ui.NotYet && m.Leave != 0)
		d.Batches = withBatches(tx, d.Batches, entered, m.Session.Day)
		list := listOf(d, m, b.where(m), p)
		*list = append(*list, p)
	}

	// Pupils with a leave request come first, then the most urgent attendance codes, then the longest absences.
	slices.SortStableFunc(d.Open, func(a, b ui.Pupil) int {
		requests := oneIf(b.Request != nil) - oneIf(a.Request != nil)
		return cmp.Or(requests, byUrgency(a.Member, b.Member), b.AbsentDays-a.AbsentDays)
	})
	// Those who are due back come before those who have left for the day.
	slices.SortStableFunc(d.Out, func(a, b ui.Pupil) int {
		return oneIf(a.Exit.Due.IsZero()) - oneIf(b.Exit.Due.IsZero())
	})
	return nil
}

// listOf returns the list of the class page to which a member's row p belongs.
func listOf(d *ui.Class, m register.Member, where attendance.Presence, p ui.Pupil) *[]ui.Pupil {
	needsAction := p.Request != nil || m.Missing() || m.Skipping() || p.Evidence.IsDoubtful()
	switch {
	case d.Show != "":
		return &d.Open
	case !where.HasCome && m.Excused() && p.Request == nil && isOnlyInBatch(m):
		return &d.InBatch
	case !where.HasCome:
		return &d.Open
	case where.IsOut() && !d.Headcount.IsOver:
		return &d.Out
	case needsAction || where.IsAwaited():
		return &d.Actions
	}
	return &d.AtSchool
}

// readSession reads the hours and the roll call of the group's running session.
func readSession(tx *access.Scope, roll register.Roll, d *ui.Class) {
	session := roll.Session()
	if session.Number == 0 {
		return
	}
	d.Hours = &uiHours([]attendance.Hours{session.Hours})[0]
	d.MayCall = mayCall(tx, roll)
	if roll.CalledAt != 0 {
		d.Called = siteZone(tx.Params().Zone).local(roll.TakenAt())
	}
}

// readClubOfClass links the meetings of a group that is a club. They replace its roll call, unless it also has members
// whose school day it records.
func readClubOfClass(tx *access.Scope, g attendance.Group, d *ui.Class) error {
	club, err := tx.Club(g.ID, tx.Today())
	if err != nil || !club.Meets() {
		return err
	}
	d.MayCall = d.MayCall && !club.OnlyMeets(tx.Viewer.ID)
	d.Club, err = readClub(tx, g)
	return err
}

// mayCall reports whether a group has a running session whose roll call the caller may take.
func mayCall(tx *access.Scope, roll register.Roll) bool {
	session := roll.Session()
	call := attendance.RollCall{GroupID: roll.Group.ID, Day: session.Day}
	return session.Number != 0 && facts.MayChange(tx, nil, call)
}

// doubtfulIn returns the pupils whom the caller should look for: they were seen at school, and then marked absent
// twice. Each link leads to the pupil's row in the roll call.
func doubtfulIn(tx *access.Scope, roll register.Roll) (all []ui.Link) {
	for _, m := range roll.Members {
		if m.IsDoubtful() && roll.Calls(m) && mayCall(tx, roll) {
			href := rollCallPath(roll.Group.ID, m.Session.Day, m.Session.Number)
			all = append(all, ui.Link{Name: tx.NameInClass(m.ID, m.Name), Href: fmt.Sprint(href, "#seat-", m.ID)})
		}
	}
	return all
}

// readOwnGroups links the other groups of a teacher.
func readOwnGroups(tx *access.Scope, d *ui.Class) error {
	d.Own = slices.Contains(tx.HeadedGroups(), d.ID)
	if !d.Own {
		return nil
	}
	groups, err := tx.VisibleGroups()
	if err != nil {
		return err
	}
	grade.Sort(groups, func(g attendance.Group) string { return g.Name })
	for _, g := range groups {
		if g.ID != d.ID {
			d.Others = append(d.Others, ui.Link{Name: g.Name, Href: classPath(g.ID)})
		}
	}
	return nil
}

// readLostIntervals returns the periods whose check-ins were lost when a backup was restored, as far as they explain
// gaps on the class page. Such a period overlaps the session of a member who may have come, or an earlier day on which
// attendance was not taken.
func readLostIntervals(tx *access.Scope, roll register.Roll, untaken []ui.Untaken) (shown []ui.LostInterval, _ error) {
	all, err := tx.LostIntervals()
	if err != nil || len(all) == 0 {
		return nil, err
	}

	zone := tx.Params().Zone
	takenAt := roll.TakenAt() // A pupil may have checked in after a roll call from before the restore.
	followsRollCall := func(lost attendance.Span) bool { return takenAt < lost.Until }
	// Collect the periods for which the page shows a gap. A gap is explained by a lost period that overlaps it.
	var open []attendance.Span
	for _, m := range roll.Members {
		if m.IsUnknown() || (m.Code == attendance.NotYet && slices.ContainsFunc(all, followsRollCall)) {
			open = append(open, m.Session.Arrivals(zone))
		}
	}
	for _, session := range untaken {
		day := attendance.UTCDay(attendance.MillisOf(session.Day))
		if !roll.Session().Is(day, session.Session) {
			open = append(open, attendance.Span{From: zone.Start(day), Until: zone.Start(day + 1)})
		}
	}

	for _, lost := range all {
		if slices.ContainsFunc(open, lost.Overlaps) {
			from, until := siteZone(zone).local(lost.From), siteZone(zone).local(min(lost.Until, tx.Now()))
			shown = append(shown, ui.LostInterval{From: from, Until: until})
		}
	}
	return shown, nil
}
