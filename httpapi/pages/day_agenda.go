package pages

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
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

func (s *Site) agendaRoutes() []auth.Route {
	self := access.Staff.About(access.Self)
	return []auth.Route{
		part("/agenda/board", self, newPage(s, "", s.readAgendaBoard).part("agendaboard")).FromHome(),
		part("/agenda/own", self, newPage(s, "", readOwnDay).part("ownday")).FromHome(),
	}
}

func (s *Site) firstPageRoutes() []auth.Route {
	return []auth.Route{get(firstPath, access.Browsers.About(access.Self), s.firstPage).FromHome()}
}

// firstPage opens the caller's first tab, or for a guest the sign-in page.
func (s *Site) firstPage(r *auth.Request) error {
	if r.Caller != nil && r.HTTP.URL.Query().Has("unsaved") { // An unsaved form belongs to another user.
		if err := r.Need(r.Context(), r.User.ID); err != nil { // Every response needs a permission check.
			return err
		}
		return s.signInPage().show(r)
	}

	// Extend the sign-in only while this node's data is complete. Otherwise the wait for the leader would only delay
	// the page.
	if s.Incomplete() == 0 {
		if err := s.Auth.Extend(r); err != nil {
			s.Log.Info("cannot extend a session", "request", r.ID, "error", err)
		}
	}
	if r.Caller == nil || r.User.Role == attendance.Student {
		return s.home(r)
	}

	tabs := navigation[r.User.Role]
	_, err := r.Read(cluster.Read{}, func(tx *access.Scope) (err error) {
		if r.User.Role == attendance.Teacher {
			tabs, err = workOf(tx.ReadTx, r.User, attendance.MillisOf(r.Began))
		}
		return err
	})
	if err != nil {
		return err
	}
	if tabs[0] == todayTab {
		return newPage(s, todayTab.Key, s.readAgenda, "later").show(r)
	}

	keepLang(r)
	if q := r.HTTP.URL.Query(); q.Has("did") { // A phone resends a form until it sees this confirmation.
		return r.Redirect(address(tabs[0].Href, "did", q.Get("did"), "min_index", q.Get("min_index")))
	}
	return r.Redirect(tabs[0].Href)
}

// readAgenda reads the whole page, including the slow queries that updates of the live board skip.
func (s *Site) readAgenda(r *request, d *ui.Agenda) error {
	if err := s.readFirstRoll(r, d); err != nil {
		return err
	}
	if err := readOwnDay(r, &d.Own); err != nil || d.Roll != nil {
		return err
	}
	if err := cmp.Or(s.readAgendaBoard(r, &d.Board), readTodaysTeaching(r, d)); err != nil {
		return err
	}
	if len(d.Board.Classes)+len(d.Board.Clubs) == 0 && d.Board.School == nil {
		return nil
	}

	err := r.readState(func(tx *access.Scope) error {
		duties, errDuties := access.DutiesAt(tx.ReadTx, r.User, tx.Now())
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
		if isOffered(tx.ReadTx, doubtsPath) {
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
			d.Truants, err = readTruants(tx)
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
func (s *Site) readFirstRoll(r *request, d *ui.Agenda) error {
	if r.query.Flag("later") {
		return nil
	}
	return r.readState(func(tx *access.Scope) error {
		if settings.Gate.IsOn(tx.ReadTx) {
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
func readWantedRoll(tx *access.Scope, roll register.Roll, d *ui.Agenda) error {
	session := roll.WantedSession()
	call, err := register.ReadRollCall(tx, roll.Group.ID, session.Day, session.Number)
	if err != nil || call.Obstacle != "" {
		return err
	}

	d.Board.Now = siteZone(tx.Params().Zone).local(tx.Now())
	if d.Board.Calendar, err = readCalendarToday(tx, tx.Viewer, roll.Group.ID); err != nil {
		return err
	}
	if d.Board.Decisions, err = readDecisions(tx, nil); err != nil {
		return err
	}
	d.Board.StandIns, err = readComingStandIns(tx)
	if err != nil {
		return err
	}
	d.Roll = &ui.RollCall{Inputs: d.Inputs, ID: roll.Group.ID}
	d.Roll.Return, d.Roll.Title = firstPath, roll.Group.Name
	return fillRollCall(tx, call, register.Answers{}, false, d.Roll)
}

// todaysGroup is a group that a teacher is in charge of, or covers as a stand-in.
type todaysGroup struct {
	id      uint64
	standIn *ui.Covering // nil if no stand-in covers the group
}

// todaysGroups returns the groups that the caller is in charge of, followed by those that the caller covers today.
func todaysGroups(tx *access.Scope) (groups []todaysGroup, _ error) {
	for _, id := range tx.GroupsOf(tx.Viewer.ID, store.Responsible) {
		groups = append(groups, todaysGroup{id: id})
	}
	standIns, err := access.StandInsOn(tx.ReadTx, tx.Today())
	if err != nil {
		return nil, err
	}

	for _, x := range standIns {
		covering := &ui.Covering{Teacher: x.Teacher.Name, For: x.For.Name, By: x.Namer.Name}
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
func readTodaysTeaching(r *request, d *ui.Agenda) error {
	return r.readState(func(tx *access.Scope) (err error) {
		if tx.HasOwnLessons() {
			d.Teaching, err = readTeaching(tx, tx.Today())
		}
		return err
	})
}

// readFirstAtRisk reads the pupils who most exceed this semester's limits for absence and lateness.
func (s *Site) readFirstAtRisk(r *request, d *ui.Agenda) error {
	list, err := newRiskReader(r, s.Past).Pupils(r.Context(), r.query)
	d.RiskProgress = progressOfReport(err)
	if d.RiskProgress != nil {
		return nil
	}
	if err != nil {
		return err
	}

	d.AllAtRisk = list.AtRisk
	first, _ := list.Page(0, maxDutyRows)
	for _, p := range first {
		d.AtRisk = append(d.AtRisk, uiRiskPupil(list, p, langOf(r.Request)))
	}
	_, err = r.Read(r.latest(), func(tx *access.Scope) error {
		labelRiskPupils(tx, d.AtRisk)
		return nil
	})
	return err
}

// readAgendaBoard reads a teacher's open tasks, classes and duties.
func (s *Site) readAgendaBoard(r *request, d *ui.AgendaBoard) error {
	// t collects whether the parents of missing pupils were told. It may have to ask the leader, so it is completed
	// after the transaction.
	t := s.newContactStatuses(r)
	err := r.readLive(&d.Live, func(tx *access.Scope, day attendance.Day) (err error) {
		d.Teaches = tx.HasOwnLessons()
		if d.Untaken, err = s.readOwnUntaken(tx); err != nil {
			return err
		}
		if d.Requests, err = s.readRequests(tx, firstPath); err != nil {
			return err
		}
		if d.Decisions, err = readDecisions(tx, d.Requests); err != nil {
			return err
		}
		d.StandIns, err = readComingStandIns(tx)
		if err != nil {
			return err
		}

		b, err := s.newRows(tx, day, firstPath)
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
		if d.Calendar, err = readCalendarToday(tx, tx.Viewer, ids...); err != nil {
			return err
		}
		if len(d.Untaken) > 0 {
			// Highlight the first roll call that was missed, unless a class needs its roll call now.
			d.Untaken[0].IsMain = !slices.ContainsFunc(d.Classes, func(c ui.OwnClass) bool { return c.IsWanted })
		}
		return errors.Join(addComingClasses(tx, d), s.readDuties(b, d), s.readOwnContactStatuses(tx, t))
	})

	t.complete()
	t.annotate(d.AtDesk)
	for _, class := range d.Classes {
		t.annotate(class.Rows)
	}
	d.Untold = t.untold(0, "")
	d.Requests, d.MoreRequests = shortenQueue(d.Requests, requestEntry)
	return err
}

// The maximum number of rows that the agenda shows for a class and for a duty. Their own pages show all rows.
const (
	maxMissingRows = 10
	maxDutyRows    = 5
)

// recentFor is how long a list offers to undo what was just entered. For that, an excused member keeps her row.
const recentFor attendance.Millis = 15 * 60_000

// addOwnClass adds a group with its missing members, longest absence first. These rules apply:
//
//   - A member whose leave request is already in d.Requests gets no second row.
//   - A member who was just excused keeps the row for recentFor, so that a wrong tap can be undone.
//   - Members whose attendance is not taken get no rows of their own.
//   - Without a gate, the rows show the result of the roll call, so excused members keep their rows.
//   - A member who is out during school counts as missing.
//   - Members who have only checked in remotely come last.
//   - The pupils of a club get no rows, because their school day belongs to their class. The club gets one instead.
func (s *Site) addOwnClass(r *request, b rows, g todaysGroup, d *ui.AgendaBoard) error {
	roll, err := s.Rolls.Of(b.tx, g.id)
	if err != nil {
		return err
	}
	club, err := b.tx.Club(g.id, b.tx.Today())
	if err != nil {
		return err
	}
	if club.Meets() {
		row, err := readClub(b.tx, roll.Group)
		if err != nil {
			return err
		}
		d.Clubs = append(d.Clubs, row)
		roll = roll.Only(func(m register.Member) bool { return slices.Contains(club.Others, m.ID) })
	}
	roll, ok := roll.Counted()
	if !ok || club.OnlyMeets(b.tx.Viewer.ID) {
		return nil
	}
	absentDays, err := s.Rolls.AbsentDays(b.tx, roll)
	if err != nil {
		return err
	}

	refreshAt(&d.Live, roll)
	d.Disputed = append(d.Disputed, disputedIn(b.tx, roll)...)
	d.Doubtful = append(d.Doubtful, doubtfulIn(b.tx, roll)...)
	class := ui.OwnClass{Card: cardsOf(r, []register.Roll{roll})[0], MayCall: mayCall(b.tx, roll), StandIn: g.standIn}
	class.Headcount = b.headcount(roll)
	if d.Counting.NotYet && class.People > 0 && class.Expected() == 0 {
		// Attendance does not count yet. Omit the class, so that the day does not look like a holiday.
		return nil
	}
	if !d.Counting.NotYet && isOff(roll) {
		d.Classes = append(d.Classes, withEarlyComers(b.tx, roll, class))
		return nil
	}
	// Without a gate, the class's card shows the roll call's button or result.
	if roll.NoGate && roll.Group.Kind == attendance.Class && roll.IsDue() {
		class.ByRoll, class.IsWanted = true, roll.IsWanted()
		class.TakenAt = siteZone(b.tx.Params().Zone).local(roll.TakenAt())
		d.Untaken = withoutRunning(d.Untaken, roll) // The card of the class has its button.
	}

	// Add the rows. An unconfirmed member has only checked in remotely, and a skipping member was at school but missing
	// in class.
	members := slices.Clone(roll.Members)
	slices.SortStableFunc(members, func(a, b register.Member) int {
		return cmp.Or(oneIf(a.IsUnconfirmed())-oneIf(b.IsUnconfirmed()), absentDays[b.ID]-absentDays[a.ID])
	})
	for _, m := range members {
		hasListedRequest := slices.ContainsFunc(m.Notes, func(note attendance.Fact) bool {
			return slices.ContainsFunc(d.Requests, func(x ui.LeaveRequest) bool {
				isVoid := x.State == attendance.Refused.String() || x.State == attendance.Withdrawn.String()
				return x.ID == note.ID && !isVoid
			})
		})
		isMissing := (m.Missing() && !m.ShowsUnknown()) || m.Skipping() || m.IsUnconfirmed() || b.isOutNow(m)
		// A member who is not missing needs a row only if excused, and not merely by a note for many people at once.
		if hasListedRequest || !isMissing && (!m.Excused() || isOnlyInBatch(m)) {
			continue
		}
		if len(class.Rows) == maxMissingRows {
			class.More += oneIf(isMissing || class.ByRoll)
			continue
		}

		p, err := b.pupil(m, m.Notes)
		if err != nil {
			return err
		}
		isRecent := p.Excuse != nil && b.tx.Now()-attendance.MillisOf(p.Excuse.Changed) < recentFor
		if !isMissing && !isRecent && !class.ByRoll {
			continue
		}
		offerArrival(b.tx, roll, m, &p)
		if p.Contact, err = b.contact(m, class.Name); err != nil {
			return err
		}
		p.AbsentDays = absentDays[m.ID]
		class.Rows = append(class.Rows, p)
	}
	d.Classes = append(d.Classes, class)
	return nil
}

// isOff reports whether the groups have members, and none of them has school.
func isOff(rolls ...register.Roll) bool {
	hasMembers := false
	for m := range everyone(rolls) {
		if m.Code != attendance.NoSchool {
			return false
		}
		hasMembers = true
	}
	return hasMembers
}

// withEarlyComers returns a class without school, with the members who have come nevertheless.
func withEarlyComers(tx *access.Scope, roll register.Roll, class ui.OwnClass) ui.OwnClass {
	class.IsOff = true
	for _, m := range roll.Members {
		if !m.Arrived() {
			continue
		}
		if len(class.Came) == maxMissingRows {
			class.More++
			continue
		}
		class.Came = append(class.Came, ui.EarlyComer{
			Link: ui.Link{Name: tx.NameInClass(m.ID, m.Name), Href: dayOf(m.ID, m.Session.Day)},
			At:   siteZone(tx.Params().Zone).local(m.ArrivedAt),
		})
	}
	return class
}

// readDuties reads the school's counts for a teacher who is at the front desk or is the counsellor. For the front desk,
// it also reads the first people who need attention.
func (s *Site) readDuties(b rows, d *ui.AgendaBoard) error {
	duties, err := access.DutiesAt(b.tx.ReadTx, b.tx.Viewer, b.tx.Now())
	if err != nil {
		return err
	}
	d.IsDesk = duties.Has(attendance.FrontDeskDuty)
	if !d.IsDesk && !duties.Has(attendance.CounsellorDuty) {
		return nil
	}
	classes, _, err := readClasses(b.tx, s.Rolls)
	if err != nil {
		return err
	}

	d.School = new(countOf(classes...))
	refreshAt(&d.Live, classes...)
	for _, pupil := range disputedIn(b.tx, classes...) {
		if !slices.Contains(d.Disputed, pupil) { // The teacher's own classes are already listed.
			d.Disputed = append(d.Disputed, pupil)
		}
	}
	if !d.IsDesk {
		return nil
	}

	var waiting []listed
	for m, group := range everyone(classes) {
		if hasRequest(*m) || m.Skipping() || m.IsLate() || b.isOverdue(*m) || b.where(*m).IsAwaited() {
			waiting = append(waiting, listed{Member: m, group: group.Name})
		}
	}
	d.AtDesk, err = b.firstRows(waiting, maxDutyRows)
	return err
}
