package overview

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the class page, on which a teacher sees where each pupil is, and acts on it. A roll
// (register.Roll) is a group with each member's attendance in the current session. A school with a gate records
// arrivals at its entrance; other schools rely on the teacher's roll call.

func (s *Pages) classRoutes() []auth.Route {
	p := page.New(s.Site, "dashboard", s.readClass, "show")
	club := page.New(s.Site, "dashboard", lesson.ReadMeetings, "show", "date")
	class := access.Staff.About(access.OneGroup)
	return []auth.Route{
		page.Get("/groups/{id}", class, unlessClub(p.Show, club.Show)).FromHome(),
		page.Part("/groups/{id}/board", class, p.Part("classboard")).FromHome(),
	}
}

// unlessClub returns a handler that calls ofClub if the group in the path only has meetings, and otherwise usual. Each
// of them checks the caller's permissions.
func unlessClub(usual, ofClub page.Handler) page.Handler {
	return func(r *auth.Request) error {
		id, err := r.PathID()
		if err != nil {
			return err
		}
		handler := usual
		_, err = r.Read(cluster.Read{}, func(tx *access.Scope) error {
			club, err := tx.Club(id, tx.Today())
			if lesson.OnlyMeets(tx, id, club) {
				handler = ofClub
			}
			return err
		})
		if err != nil {
			return err
		}
		return handler(r)
	}
}

// readClass reads who is missing in a group today, and what the caller can do about it.
func (s *Pages) readClass(r *page.Request, d *Class) (err error) {
	if d.ID, err = r.PathID(); err != nil {
		return err
	}
	d.Show = schoolday.ReadFilter(r.Params)
	statuses := s.DeskPages.NewContactStatuses(r)
	err = r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) error {
		roll, club, err := s.schoolDayOf(tx, d.ID)
		if err != nil {
			return err
		}
		// Read the heading, and the links that the caller may follow. A stand-in replaces the homeroom teacher.
		d.Name, d.Count = roll.Group.Name, schoolday.CountOf(roll)
		d.IsUntaken = roll.NoGate && roll.IsUntaken()
		d.IsClass = roll.Group.Kind == attendance.Class
		if d.IsClass && tx.MayNameStandIns() {
			d.StandInHref = page.Returning(rollcall.StandInPathOf(d.ID, day), paths.Class(d.ID))
		}
		if d.Coming, err = rollcall.ReadComingClass(tx, d.ID); err != nil {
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
		d.Nights, d.Doubtful = schoolday.NightsOf(tx, roll), doubtfulIn(tx, roll)
		d.Disputed = rollcall.DisputedIn(tx, roll)
		d.MayExcuse = leave.MayExcuseRoll(tx, roll, cmp.Or(roll.Session().Day, day))
		schoolday.RefreshAt(&d.Live, roll)
		if d.Untaken, err = s.RollCallPages.ReadClassUntaken(tx, roll.Group); err != nil {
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
		if club.Meets() { // The group has pupils with meetings, besides the members on this page.
			if d.Club, err = lesson.ReadClub(tx, roll.Group); err != nil {
				return err
			}
		}
		if d.Own, d.Others, err = schoolday.OtherOwnGroups(tx, d.ID); err != nil {
			return err
		}
		return errors.Join(s.readPupils(tx, day, roll, d), statuses.Keep(tx, told))
	})

	// Show whether the parents of absent pupils were told. This may ask the leader, so it follows the transaction.
	statuses.Complete()
	statuses.Annotate(d.Open, d.Actions)
	d.Untold = statuses.Untold(0, "")
	if d.Own {
		r.Nav = "class"
	}
	return err
}

// readPupils sorts the members into the lists of the class page.
func (s *Pages) readPupils(tx *access.Scope, day attendance.Day, roll register.Roll, d *Class) error {
	b, errRows := s.DeskPages.NewRows(tx, day, paths.Class(d.ID))
	absent, err := s.Rolls.AbsentDays(tx, roll)
	if err := errors.Join(errRows, err); err != nil {
		return err
	}
	d.Headcount = b.Headcount(roll)
	for _, m := range roll.Members {
		if d.Show != "" && !schoolday.Filters[d.Show](m) {
			continue
		}
		// Read the member's leave notes, from the earliest day for which a note can be entered.
		entered, err := facts.NotesBySeq(tx, m.ID, (day - attendance.NoteDaysBack).Onwards())
		if err != nil {
			return err
		}
		p, err := b.Pupil(m, entered)
		if err != nil {
			return err
		}
		if p.Contact, err = b.Contact(m, roll.Group.Name); err != nil {
			return err
		}
		p.AbsentDays = absent[m.ID]
		frontdesk.OfferArrival(tx, roll, m, &p)
		d.NotYetOnLeave += schoolday.OneIf(schoolday.CodeOf(m.Mark) == ui.NotYet && m.Leave != 0)
		d.Batches = leave.WithBatches(tx, d.Batches, entered, m.Session.Day)
		list := listOf(d, m, b.Where(m), p)
		*list = append(*list, p)
	}

	// Pupils with a leave request come first, then the most urgent attendance codes, then the longest absences.
	slices.SortStableFunc(d.Open, func(a, b frontdesk.Pupil) int {
		requests := schoolday.OneIf(b.Request != nil) - schoolday.OneIf(a.Request != nil)
		return cmp.Or(requests, schoolday.ByUrgency(a.Member, b.Member), b.AbsentDays-a.AbsentDays)
	})
	// Those who are due back come before those who have left for the day.
	slices.SortStableFunc(d.Out, func(a, b frontdesk.Pupil) int {
		return schoolday.OneIf(a.Exit.Due.IsZero()) - schoolday.OneIf(b.Exit.Due.IsZero())
	})
	return nil
}

// listOf returns the list of the class page to which a member's row p belongs.
func listOf(d *Class, m register.Member, where attendance.Presence, p frontdesk.Pupil) *[]frontdesk.Pupil {
	needsAction := p.Request != nil || m.Missing() || m.Skipping() || p.Evidence.IsDoubtful()
	switch {
	case d.Show != "":
		return &d.Open
	case !where.HasCome && m.Excused() && p.Request == nil && leave.IsOnlyInBatch(m):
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
func readSession(tx *access.Scope, roll register.Roll, d *Class) {
	session := roll.Session()
	if session.Number == 0 {
		return
	}
	d.Hours = &schoolday.HoursView([]attendance.Hours{session.Hours})[0]
	d.MayCall = schoolday.MayCall(tx, roll)
	if roll.CalledAt != 0 {
		d.Called = page.Zone(tx.Params().Zone).Local(roll.TakenAt())
	}
}

// schoolDayOf returns a group's roll without the pupils for whom the group is only a club, and that club. Their school
// day must not appear under the club's name.
func (s *Pages) schoolDayOf(tx *access.Scope, group uint64) (register.Roll, store.Club, error) {
	roll, err := s.Rolls.Of(tx, group)
	if err != nil || roll.Group.Kind == attendance.Class {
		return roll, store.Club{}, err
	}
	club, err := tx.Club(group, tx.Today())
	if err != nil || !club.Meets() {
		return roll, club, err
	}
	return roll.Only(func(m register.Member) bool { return slices.Contains(club.Others, m.ID) }), club, nil
}

// doubtfulIn returns the pupils whom the caller should look for: they were seen at school, and then marked absent
// twice. Each link leads to the pupil's row in the roll call.
func doubtfulIn(tx *access.Scope, roll register.Roll) (all []ui.Link) {
	for _, m := range roll.Members {
		if m.IsDoubtful() && roll.Calls(m) && schoolday.MayCall(tx, roll) {
			href := schoolday.RollCallPath(roll.Group.ID, m.Session.Day, m.Session.Number)
			all = append(all, ui.Link{Name: tx.NameInClass(m.ID, m.Name), Href: fmt.Sprint(href, "#seat-", m.ID)})
		}
	}
	return all
}

// readLostIntervals returns the periods whose check-ins were lost when a backup was restored, as far as they explain
// gaps on the class page. Such a period overlaps the session of a member who may have come, or an earlier day on which
// attendance was not taken.
func readLostIntervals(tx *access.Scope, roll register.Roll, untaken []ui.Untaken) (shown []LostInterval, _ error) {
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
			from, until := page.Zone(zone).Local(lost.From), page.Zone(zone).Local(min(lost.Until, tx.Now()))
			shown = append(shown, LostInterval{From: from, Until: until})
		}
	}
	return shown, nil
}
