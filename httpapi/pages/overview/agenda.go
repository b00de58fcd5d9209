package overview

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the agenda: a teacher's first page. It shows what needs attention today, such as roll calls to
// take, leave requests, and the missing pupils of the teacher's classes. The board is the part that JavaScript
// refreshes.
//
// A register.Roll is a class list with each member's attendance. In a school with a gate, pupils check in; without a
// gate, only the roll call shows who is there. A stand-in is a teacher who covers another teacher's class. A duty is an
// additional post, such as counsellor or front desk (the teacher on duty for the whole school).

func (s *Pages) agendaRoutes() []auth.Route {
	self := access.Staff.About(access.Self)
	return []auth.Route{
		page.Part("/agenda/board", self, page.New(s.Site, "", s.readAgendaBoard).Part("agendaboard")).FromHome(),
		page.Part("/agenda/own", self, page.New(s.Site, "", checkins.ReadOwnDay).Part("ownday")).FromHome(),
	}
}

// readAgenda reads the whole page, including the slow queries that updates of the live board skip.
func (s *Pages) readAgenda(r *page.Request, d *Agenda) error {
	if err := s.readFirstRoll(r, d); err != nil {
		return err
	}
	if err := checkins.ReadOwnDay(r, &d.Own); err != nil || d.Roll != nil {
		return err
	}
	if err := cmp.Or(s.readAgendaBoard(r, &d.Board), readTodaysTeaching(r, d)); err != nil {
		return err
	}
	if len(d.Board.Classes)+len(d.Board.Clubs) == 0 && d.Board.School == nil {
		return nil
	}

	err := r.ReadState(func(tx *access.Scope) error {
		duties, errDuties := access.DutiesAt(tx, r.User, tx.Now())
		reviews, _, errReviews := checkin.Reviews(tx, 0, store.MaxPage, false)
		doubtful, err := s.Suspects.Doubtful(tx.ToView(tx.Today().Only()))
		if err := errors.Join(errDuties, errReviews, err); err != nil {
			return err
		}

		// Count the people whose check-in today looks like cheating.
		people := make(map[uint64]bool)
		for _, record := range slices.Concat(doubtful.Flagged, doubtful.Early, doubtful.Remote) {
			people[record.UserID] = true
		}
		d.Reviews = len(reviews)
		if page.IsOffered(tx, paths.Doubts) {
			d.Doubts = len(people)
		}
		d.Counsels = duties.Has(attendance.CounsellorDuty)
		d.ToSign, err = readOwnToSign(tx)
		if err != nil {
			return err
		}
		if d.MonthHints, err = readMonthHints(r, tx); err != nil {
			return err
		}
		if d.Counsels {
			d.Truants, err = lesson.ReadTruants(tx)
		}
		return err
	})
	if err != nil || !d.Counsels {
		return err
	}
	return s.readFirstAtRisk(r, d)
}

// readFirstRoll reads the first roll call that the teacher has yet to take today. It applies only in a school without a
// gate, where that roll call fills the whole page. The teacher can postpone it, and is not asked while a stand-in
// covers the class.
func (s *Pages) readFirstRoll(r *page.Request, d *Agenda) error {
	if r.Params.Flag("later") {
		return nil
	}
	return r.ReadState(func(tx *access.Scope) error {
		if settings.Gate.IsOn(tx) {
			return nil
		}
		groups, err := todaysGroups(tx)
		if err != nil {
			return err
		}

		for _, g := range groups {
			roll, err := s.Rolls.Of(tx, g.id)
			if err != nil {
				return err
			}
			// The class still needs its roll call, and either has no stand-in, or the caller is the stand-in.
			if roll.Group.Kind == attendance.Class && roll.IsWanted() && (g.standIn == nil || g.standIn.IsOwn) {
				d.StandIn = g.standIn
				return readWantedRoll(tx, roll, d)
			}
		}
		return nil
	})
}

// readWantedRoll reads the form of a roll call, unless the teacher cannot save it.
func readWantedRoll(tx *access.Scope, roll register.Roll, d *Agenda) error {
	session := roll.WantedSession()
	call, err := register.ReadRollCall(tx, roll.Group.ID, session.Day, session.Number)
	if err != nil || call.Obstacle != "" {
		return err
	}

	d.Board.Now = page.Zone(tx.Params().Zone).Local(tx.Now())
	if d.Board.Calendar, err = schoolday.ReadCalendarToday(tx, tx.Viewer, roll.Group.ID); err != nil {
		return err
	}
	if d.Board.Decisions, err = leave.ReadDecisions(tx, nil); err != nil {
		return err
	}
	d.Board.StandIns, err = rollcall.ReadComingStandIns(tx)
	if err != nil {
		return err
	}
	d.Roll = &rollcall.RollCall{Inputs: d.Inputs, ID: roll.Group.ID}
	d.Roll.Return, d.Roll.Title = paths.First, roll.Group.Name
	return rollcall.Fill(tx, call, register.Answers{}, false, d.Roll)
}

// todaysGroup is a group that a teacher is in charge of, or covers as a stand-in.
type todaysGroup struct {
	id      uint64
	standIn *Covering // nil if no stand-in covers the group
}

// todaysGroups returns the groups that the caller is in charge of, followed by those that the caller covers today.
func todaysGroups(tx *access.Scope) (groups []todaysGroup, _ error) {
	for _, id := range tx.GroupsOf(tx.Viewer.ID, store.Responsible) {
		groups = append(groups, todaysGroup{id: id})
	}
	standIns, err := access.StandInsOn(tx, tx.Today())
	if err != nil {
		return nil, err
	}

	for _, x := range standIns {
		covering := &Covering{Teacher: x.Teacher.Name, For: x.For.Name, By: x.Namer.Name}
		covering.IsOwn = x.Teacher.ID == tx.Viewer.ID
		i := slices.IndexFunc(groups, func(g todaysGroup) bool { return g.id == x.Class.ID })
		if i < 0 && covering.IsOwn {
			groups = append(groups, todaysGroup{x.Class.ID, covering})
		}
		if i >= 0 && x.For.ID == tx.Viewer.ID {
			groups[i].standIn = covering
		}
	}
	return groups, nil
}

// readTodaysTeaching reads the caller's lessons, if the caller has any to enter.
func readTodaysTeaching(r *page.Request, d *Agenda) error {
	return r.ReadState(func(tx *access.Scope) (err error) {
		if tx.HasOwnLessons() {
			d.Teaching, err = lesson.ReadTeaching(tx, tx.Today())
		}
		return err
	})
}

// readFirstAtRisk reads the pupils who most exceed this semester's limits for absence and lateness.
func (s *Pages) readFirstAtRisk(r *page.Request, d *Agenda) error {
	list, err := schoolday.NewRiskReader(r, s.Past).Pupils(r.Context(), r.Params)
	d.RiskProgress = schoolday.ProgressOfReport(err)
	if d.RiskProgress != nil {
		return nil
	}
	if err != nil {
		return err
	}

	d.AllAtRisk = list.AtRisk
	first, _ := list.Page(0, maxDutyRows)
	for _, p := range first {
		d.AtRisk = append(d.AtRisk, schoolday.RiskPupilView(list, p, page.LangOf(r.Request)))
	}
	_, err = r.Read(r.Latest(), func(tx *access.Scope) error {
		schoolday.LabelRiskPupils(tx, d.AtRisk)
		return nil
	})
	return err
}

// readAgendaBoard reads a teacher's open tasks, classes and duties.
func (s *Pages) readAgendaBoard(r *page.Request, d *AgendaBoard) error {
	// t collects whether the parents of missing pupils were told. It may have to ask the leader, so it is completed
	// after the transaction.
	t := s.DeskPages.NewContactStatuses(r)
	err := r.ReadLive(&d.Live, func(tx *access.Scope, day attendance.Day) (err error) {
		d.Teaches = tx.HasOwnLessons()
		if d.Untaken, err = s.RollCallPages.ReadOwnUntaken(tx); err != nil {
			return err
		}
		if d.Requests, err = s.LeavePages.ReadRequests(tx, paths.First); err != nil {
			return err
		}
		if d.Decisions, err = leave.ReadDecisions(tx, d.Requests); err != nil {
			return err
		}
		d.StandIns, err = rollcall.ReadComingStandIns(tx)
		if err != nil {
			return err
		}

		b, err := s.DeskPages.NewRows(tx, day, paths.First)
		if err != nil {
			return err
		}
		groups, err := todaysGroups(tx)
		if err != nil {
			return err
		}
		var ids []uint64
		for _, g := range groups {
			ids = append(ids, g.id)
			if err := s.addOwnClass(r, b, g, d); err != nil {
				return err
			}
		}
		if d.Calendar, err = schoolday.ReadCalendarToday(tx, tx.Viewer, ids...); err != nil {
			return err
		}
		if len(d.Untaken) > 0 {
			// Highlight the first roll call that was missed, unless a class needs its roll call now.
			d.Untaken[0].IsMain = !slices.ContainsFunc(d.Classes, func(c OwnClass) bool { return c.IsWanted })
		}
		return errors.Join(addComingClasses(tx, d), s.readDuties(b, d), s.DeskPages.ReadOwnContactStatuses(tx, t))
	})

	t.Complete()
	t.Annotate(d.AtDesk)
	for _, class := range d.Classes {
		t.Annotate(class.Rows)
	}
	d.Untold = t.Untold(0, "")
	d.Requests, d.MoreRequests = page.ShortenQueue(d.Requests, leave.RequestEntry)
	return err
}

// The maximum number of rows that the agenda shows for a class and for a duty. Their own pages show all rows.
const (
	maxMissingRows = 10
	maxDutyRows    = 5
)

// addOwnClass adds a group with its missing members, longest absence first. These rules apply:
//
//   - A member whose leave request is already in d.Requests gets no second row.
//   - A member who was just excused keeps the row for schoolday.RecentFor, so that a wrong tap can be undone.
//   - Members whose attendance is not taken get no rows of their own.
//   - Without a gate, the rows show the result of the roll call, so excused members keep their rows.
//   - A member who is out during school counts as missing.
//   - Members who have only checked in remotely come last.
//   - The pupils of a club get no rows, because their school day belongs to their class. The club gets one instead.
func (s *Pages) addOwnClass(r *page.Request, b frontdesk.Rows, g todaysGroup, d *AgendaBoard) error {
	roll, club, err := s.schoolDayOf(b.Tx, g.id)
	if err != nil {
		return err
	}
	if club.Meets() {
		row, err := lesson.ReadClub(b.Tx, roll.Group)
		if err != nil {
			return err
		}
		d.Clubs = append(d.Clubs, row)
	}
	roll, ok := roll.Counted()
	if !ok || club.OnlyMeets(b.Tx.Viewer.ID) {
		return nil
	}
	absentDays, err := s.Rolls.AbsentDays(b.Tx, roll)
	if err != nil {
		return err
	}

	schoolday.RefreshAt(&d.Live, roll)
	d.Disputed = append(d.Disputed, rollcall.DisputedIn(b.Tx, roll)...)
	d.Doubtful = append(d.Doubtful, doubtfulIn(b.Tx, roll)...)
	class := OwnClass{
		Card: schoolday.CardsOf(r, []register.Roll{roll})[0], MayCall: schoolday.MayCall(b.Tx, roll),
		StandIn: g.standIn,
	}
	class.Headcount = b.Headcount(roll)
	if d.Counting.NotYet && class.People > 0 && class.Expected() == 0 {
		// Attendance does not count yet. Omit the class, so that the day does not look like a holiday.
		return nil
	}
	if !d.Counting.NotYet && IsOff(roll) {
		d.Classes = append(d.Classes, withEarlyComers(b.Tx, roll, class))
		return nil
	}
	// Without a gate, the class's card shows the roll call's button or result.
	if roll.NoGate && roll.Group.Kind == attendance.Class && roll.IsDue() {
		class.ByRoll, class.IsWanted = true, roll.IsWanted()
		class.TakenAt = page.Zone(b.Tx.Params().Zone).Local(roll.TakenAt())
		d.Untaken = rollcall.WithoutRunning(d.Untaken, roll) // The card of the class has its button.
	}

	// Add the rows. An unconfirmed member has only checked in remotely, and a skipping member was at school but missing
	// in class.
	members := slices.Clone(roll.Members)
	slices.SortStableFunc(members, func(a, b register.Member) int {
		return cmp.Or(schoolday.OneIf(a.IsUnconfirmed())-schoolday.OneIf(b.IsUnconfirmed()),
			absentDays[b.ID]-absentDays[a.ID])
	})
	for _, m := range members {
		hasListedRequest := slices.ContainsFunc(m.Notes, func(note attendance.Fact) bool {
			return slices.ContainsFunc(d.Requests, func(x leave.LeaveRequest) bool {
				isVoid := x.State == attendance.Refused.String() || x.State == attendance.Withdrawn.String()
				return x.ID == note.ID && !isVoid
			})
		})
		isMissing := (m.Missing() && !m.ShowsUnknown()) || m.Skipping() || m.IsUnconfirmed() || b.IsOutNow(m)
		// A member who is not missing needs a row only if excused, and not merely by a note for many people at once.
		if hasListedRequest || !isMissing && (!m.Excused() || leave.IsOnlyInBatch(m)) {
			continue
		}
		if len(class.Rows) == maxMissingRows {
			class.More += schoolday.OneIf(isMissing || class.ByRoll)
			continue
		}

		p, err := b.Pupil(m, m.Notes)
		if err != nil {
			return err
		}
		isRecent := p.Excuse != nil && b.Tx.Now()-attendance.MillisOf(p.Excuse.Changed) < schoolday.RecentFor
		if !isMissing && !isRecent && !class.ByRoll {
			continue
		}
		frontdesk.OfferArrival(b.Tx, roll, m, &p)
		if p.Contact, err = b.Contact(m, class.Name); err != nil {
			return err
		}
		p.AbsentDays = absentDays[m.ID]
		class.Rows = append(class.Rows, p)
	}
	d.Classes = append(d.Classes, class)
	return nil
}

// IsOff reports whether the groups have members, and none of them has school.
func IsOff(rolls ...register.Roll) bool {
	hasMembers := false
	for m := range schoolday.Everyone(rolls) {
		if m.Code != attendance.NoSchool {
			return false
		}
		hasMembers = true
	}
	return hasMembers
}

// withEarlyComers returns a class without school, with the members who have come nevertheless.
func withEarlyComers(tx *access.Scope, roll register.Roll, class OwnClass) OwnClass {
	class.IsOff = true
	for _, m := range roll.Members {
		if !m.Arrived() {
			continue
		}
		if len(class.Came) == maxMissingRows {
			class.More++
			continue
		}
		class.Came = append(class.Came, EarlyComer{
			Link: ui.Link{Name: tx.NameInClass(m.ID, m.Name), Href: schoolday.DayOf(m.ID, m.Session.Day)},
			At:   page.Zone(tx.Params().Zone).Local(m.ArrivedAt),
		})
	}
	return class
}

// readDuties reads the school's counts for a teacher who is at the front desk or is the counsellor. For the front
// desk, it also reads the first people who need attention.
func (s *Pages) readDuties(b frontdesk.Rows, d *AgendaBoard) error {
	duties, err := access.DutiesAt(b.Tx, b.Tx.Viewer, b.Tx.Now())
	if err != nil {
		return err
	}
	d.IsDesk = duties.Has(attendance.FrontDeskDuty)
	if !d.IsDesk && !duties.Has(attendance.CounsellorDuty) {
		return nil
	}
	classes, _, err := schoolday.ReadClasses(b.Tx, s.Rolls)
	if err != nil {
		return err
	}

	d.School = new(schoolday.CountOf(classes...))
	schoolday.RefreshAt(&d.Live, classes...)
	for _, pupil := range rollcall.DisputedIn(b.Tx, classes...) {
		if !slices.Contains(d.Disputed, pupil) { // The teacher's own classes are already listed.
			d.Disputed = append(d.Disputed, pupil)
		}
	}
	if !d.IsDesk {
		return nil
	}

	var waiting []frontdesk.Listed
	for m, group := range schoolday.Everyone(classes) {
		if schoolday.HasRequest(*m) || m.Skipping() || m.IsLate() || b.IsOverdue(*m) || b.Where(*m).IsAwaited() {
			waiting = append(waiting, frontdesk.Listed{Member: m, Group: group.Name})
		}
	}
	d.AtDesk, err = b.FirstRows(waiting, maxDutyRows)
	return err
}

// addComingClasses adds the caller's classes whose first day is yet to come. If d.Classes already lists such a class
// without members, that entry is removed.
func addComingClasses(tx *access.Scope, d *AgendaBoard) error {
	classes, err := people.OwnBeforeFirstDay(tx)
	if err != nil {
		return err
	}
	for _, class := range classes {
		d.Coming = append(d.Coming, rollcall.ComingView(tx, class))
		d.Classes = slices.DeleteFunc(d.Classes, func(c OwnClass) bool { return c.ID == class.ID && c.People == 0 })
	}
	return nil
}
