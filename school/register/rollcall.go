package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file builds the form of a roll call: one row per member of a group, with the answer that the stored data already
// implies. For example, the row of a pupil who checked in at 06:50 opens as Present.
//
// An observation is a teacher's stored mark about one person; identifiers call a present or late mark a tick. A note
// reports sickness or leave, and a correction sets an attendance code or a time by hand. A remote check-in came over
// the internet, without proof that the person was at school.

// Answer is the mark that a teacher enters for a member in a roll call. The values appear in forms and in the API.
type Answer string

// These are the answers. An answer that corresponds to an attendance code has that code's name.
const (
	Unknown Answer = ""        // the member has neither evidence nor an answer
	Present Answer = "present" // in the room; a member who has checked in late stays late
	Late    Answer = "late"    // a teacher has marked the member late
	Sick    Answer = "sick"
	Excused Answer = "excused"
	OnDuty  Answer = "on_duty" // it comes only from a note or a correction
	Absent  Answer = "absent"  // not in the room, and seen by no one
	Away    Answer = "away"    // not in the room; the attendance code stays
	Never   Answer = "never"   // did not come: the present marks were wrong, or the card was lent
	Came    Answer = "came"    // has come just now, which is Present or Late by the clock
)

// isThere reports whether the answer finds a member in the room.
func (a Answer) isThere() bool { return a == Present || a == Late }

// isLeave reports whether the answer is one that a teacher stores as a note.
func (a Answer) isLeave() bool { return a == Sick || a == Excused }

// hasReason reports whether the answer contains more information than whether the member is in the room.
func (a Answer) hasReason() bool { return a == Late || a == Sick || a == Excused || a == OnDuty }

// RollCall is the state of a group in one session, as the form of its roll call shows it.
type RollCall struct {
	Group    attendance.Group
	Session  attendance.DatedSession // without hours on a day without school
	Sessions int                     // the number of sessions on that day
	Rows     []Row                   // by name
	IsTaken  bool
	Seq      uint64   // of the event of the last save; 0 unless IsTaken
	IsOver   bool     // the session has ended for all members
	Obstacle Obstacle // why the caller cannot save it; "" for none

	// FirstDay is set with the obstacle BeforeFirstDay. It is the first day on which the group has members and
	// attendance counts, or [attendance.Undecided].
	FirstDay attendance.Day

	stored attendance.RollCall // zero unless IsTaken
}

// OffersAll reports whether the form has the button "all are present". It has the button if the whereabouts of most
// members are unknown.
func (r RollCall) OffersAll() bool {
	var rows attendance.Rows
	for _, s := range r.Rows {
		rows.Add(s.Expected, false)
	}
	return rows.IsMostlyUnknown()
}

// isOwn reports whether a roll call of the group is the source of an observation.
func (r RollCall) isOwn(o attendance.Observed) bool { return isOfRollCall(o, r.Group.ID) }

func isOfRollCall(o attendance.Observed, group uint64) bool {
	return o.IsOfRoll() && o.GroupID == group
}

// Row is one member on the form of a roll call.
type Row struct {
	Member
	Answer   Answer
	Expected attendance.Expectation // where the member should be, by what was known beforehand
	Seen     Seen                   // the latest mark from another roll call or a lesson
	Report   attendance.Fact        // a guardian's request that saving can accept; zero for none

	IsVouchedFor bool // a check-in at school or another teacher's mark shows that the member has come

	look    attendance.Look         // the session, and the moment at which the teacher takes attendance
	own     attendance.Observations // the marks that this roll call has stored about the member
	onLeave bool                    // the member has leave for a part of the session, which is now
	person  Person

	checkedInAt attendance.Millis      // the first check-in that is not remote; 0 for none
	oldTick     attendance.Observation // see [RollCall.impliesTick]; zero for none

	tookRoll   bool // the member is a teacher who saved a roll call or lesson that day
	mayApprove bool // the caller may approve Report, on all of its days

	shown *Row // the row without the evidence that its form has not shown; set by [Answers.Read]
	answered
}

// answered contains the circumstances of a teacher's answer in a row. [Answers.Read] sets it.
type answered struct {
	later         store.Later // what was entered after the answer, except for laterRivals
	shownEvidence Evidence
	wasBlank      bool // the form showed no answer and no evidence in the row

	earlierRivals, laterRivals attendance.Observations // colleagues' opposite marks; see dispute.go
}

// isTickedByAll reports whether the API's all_present marks the row present. It skips a member who has leave or has
// requested it, has gone home, or has a corrected attendance code. Unlike the form's button, it replaces an absent
// mark.
func (s Row) isTickedByAll() bool {
	switch {
	case s.onLeave || s.HasLeave(attendance.Requested):
		return false
	case s.Answer == Away:
		return !s.Left()
	}
	return s.Missing() && !s.HasCorrectedCode
}

// Suggestion returns the change with which a new form opens the row, or zero. A teacher without an answer is marked
// present if she has saved a roll call that day, even from an unknown place. Only saving the form stores that.
func (s Row) Suggestion() Change {
	if !s.tookRoll || s.Answer != Unknown {
		return Change{}
	}
	return Change{Answer: Present, ByAll: s.Expected == attendance.ExpectUnknown}
}

// RestsOnCaller reports whether only the caller's own marks in this roll call show that the member has come.
func (s Row) RestsOnCaller(scope *access.Scope) (bool, error) {
	if s.IsVouchedFor || !slices.ContainsFunc(s.own, attendance.Observed.IsTick) {
		return false, nil
	}
	colleaguesTicks, err := oppositeMarks(scope, s.own, false)
	return len(colleaguesTicks) == 0, err
}

// hasOwn reports whether this roll call has stored an observation of one kind.
func (s Row) hasOwn(saw attendance.Code) bool {
	return slices.ContainsFunc(s.own, func(o attendance.Observed) bool { return o.Saw == saw })
}

// Obstacle is a reason why a roll call cannot be saved.
type Obstacle string

// The obstacles.
const (
	NotBegun       Obstacle = "not_begun"
	NoSchool       Obstacle = "no_school"
	BeforeFirstDay Obstacle = "before_first_day"
	TooOld         Obstacle = "too_old"
	MonthClosed    Obstacle = "month_closed"
	OnlyMeets      Obstacle = "club" // the group is a club; see [store.Club]
)

var errNoSession = problem.InvalidField("date", invalid.Choice, "a day on which the group has that session")

var obstacleProblems = map[Obstacle]error{
	NotBegun:       problem.InvalidField("date", invalid.Choice, "a session that has begun"),
	NoSchool:       errNoSession,
	BeforeFirstDay: errNoSession,
	TooOld: problem.Forbidden(problem.RuleRecentDays,
		"That day is too long ago for a teacher's roll call. Ask an administrator."),
	MonthClosed: facts.ErrClosedRoll,
	OnlyMeets:   facts.ErrClubRoll,
}

// ReadRollCall returns the roll call of a group for one session, or an error unless the caller may act for the group on
// that day. If day is 0, it uses the day of the group's running session. If number is 0, it uses the running session on
// that session's day, and the first session on any other day.
//
// The rows are the members on that day who have the session, and whose attendance the caller may correct. The caller
// therefore has no row. Neither has a pupil for whom the group is only a club.
func ReadRollCall(s *access.Scope, group uint64, day attendance.Day, number uint8) (RollCall, error) {
	all := newAttendees(s, s.Now())
	day, number, err := all.sessionOf(group, day, number)
	if err != nil {
		return RollCall{}, err
	}

	// Collect everyone who may have a row, and check the caller's permission for the group.
	users, err := unchecked.Tx(s).MembersDuring(group, day.Only())
	if err != nil {
		return RollCall{}, err
	}
	users = attendance.Union(users, s.PeopleOf(group, store.Member))
	users = attendance.Union(users, unchecked.Tx(s).FormerMembers(group, day.Only()))
	mine, err := s.ToChangeFor(day.Only(), users...)
	if err != nil {
		return RollCall{}, err
	}
	if err := mine.NeedGroupDuring(group, day.Only()); err != nil {
		return RollCall{}, err
	}

	r := RollCall{Session: attendance.DatedSession{Day: day, Number: number}}
	if r.Group, err = s.Group(group); err != nil {
		return r, err
	}
	stored, err := unchecked.Tx(s).RollCall(group, day, number)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return r, err
	}
	r.stored, r.IsTaken = stored.Content.(attendance.RollCall)
	r.Seq = stored.Seq

	club, err := s.Club(group, day)
	if err != nil {
		return r, err
	}
	if club.OnlyMeets(s.Viewer.ID) {
		r.Obstacle = OnlyMeets
		return r, nil
	}
	users = attendance.Minus(users, club.Members)

	if err := r.readRows(all, mine, attendance.Minus(users, []uint64{s.Viewer.ID})); err != nil {
		return r, err
	}
	r.Obstacle, err = r.obstacle(s, users)
	return r, err
}

// sessionOf replaces a day or session number of 0 by its default, as ReadRollCall describes.
func (all attendees) sessionOf(group uint64, day attendance.Day, number uint8) (attendance.Day, uint8, error) {
	if day != 0 && number != 0 {
		return day, number, nil
	}
	j, err := all.evaluate(group)
	if err != nil {
		return 0, 0, err
	}
	running := Roll{Members: j.members}.Session()
	day = cmp.Or(day, running.Day, all.today)
	if day == running.Day {
		number = cmp.Or(number, running.Number)
	}
	return day, max(number, 1), nil
}

// readRows sets the rows of some users. mine contains the caller's permissions to change their attendance. On a day
// without school, every member gets a row, so that a form that is refused keeps its rows.
func (r *RollCall) readRows(all attendees, mine *access.Scope, users []uint64) error {
	day := r.Session.Day
	// due are the members who have the session, and free are those who do not. A user gets no row if they are erased,
	// are not in the group on that day, or are outside the caller's permissions.
	var due, free []Attendee
	for _, id := range users {
		a, err := all.named(id, day, r.Session.Number)
		if err != nil {
			return err
		}
		err = mine.NeedAll(id, day.Only())
		switch {
		case a.User.Erased || !a.Facts.InAny(day, r.Group.ID):
		case problem.IsCode(err, problem.CodeForbidden):
		case err != nil:
			return err
		case a.Session.Number == 0:
			free = append(free, a)
		default:
			due = append(due, a)
		}
		r.Sessions = max(r.Sessions, len(a.Facts.Sessions(day)))
	}

	r.IsOver = !slices.ContainsFunc(due, func(a Attendee) bool { return !a.isOver() })
	if !r.IsOver && day < all.today {
		// At 00:30, the roll call of an overnight session leaves out a member whose school was yesterday's daytime.
		due = slices.DeleteFunc(due, Attendee.isOver)
	}
	if len(due) == 0 {
		due = free
	} else {
		r.Session = due[0].Session
	}

	for _, a := range due {
		row, err := r.readRow(all, a)
		if err != nil {
			return err
		}
		r.Rows = append(r.Rows, row)
	}
	names.Sort(r.Rows, func(s Row) string { return s.Name })
	return nil
}

// isOver reports whether the session has ended. One that lasts until 14:15 is over at 14:16.
func (a Attendee) isOver() bool { return a.now >= a.Facts.Zone.At(a.Session.Day, a.Session.End+1) }

// readRow computes one member's row.
func (r *RollCall) readRow(all attendees, a Attendee) (s Row, err error) {
	s = Row{Member: all.member(a), person: a.Person}
	if a.Session.Number == 0 {
		return s, nil
	}

	// Add the present mark that an old roll call only implies.
	if r.impliesTick(s.Member) {
		s.oldTick = a.Facts.LookAtRoll(a.Session, r.stored.At).Observation(s.ID, r.Group.ID, attendance.Present)
		added := attendance.ObservationChanges{Added: []attendance.Observation{s.oldTick}}
		a.Facts.Observations = added.Apply(s.ID, a.Facts.Observations)
		s.person, s.Remote.IsUnconfirmed = a.Person, false
	}

	// Collect what check-ins, this roll call and other teachers show about the member.
	s.look, s.checkedInAt = a.Facts.LookAtRoll(a.Session, a.now), a.checkedInAt(s.Mark)
	s.Expected, s.IsVouchedFor = a.Facts.Expect(s.look), s.checkedInAt != 0
	for _, o := range a.Facts.Observations.In(a.Session.Day, a.Session.Number) {
		if r.isOwn(o) && o.ID != 0 {
			s.own = append(s.own, o)
		}
		s.IsVouchedFor = s.IsVouchedFor || (o.IsTick() && !r.isOwn(o))
	}
	if s.Seen, err = SeenByOthers(unchecked.Tx(all.s), a.Facts, s.look, r.isOwn); err != nil {
		return s, err
	}
	saved, tookRoll := a.Facts.OwnObservation(a.Session.Day)
	s.tookRoll = tookRoll
	if tookRoll && s.Missing() && s.Seen.Code == 0 { // The member took a roll call in another session.
		if s.Seen, err = ReadSeen(all.s, saved); err != nil {
			return s, err
		}
	}

	// Determine whether the member is on leave in this minute, or at the start of the session if that is still to come.
	if !r.IsOver {
		today, minute := a.Facts.Zone.Day(a.now)
		at := attendance.Minute(today-a.Session.Day)*attendance.DayMinutes + attendance.Minute(minute)
		at = max(at, a.Session.Start)
		leave := a.Facts.Leave(a.Session)
		s.onLeave = s.IsOnLeave() || (s.Missing() && leave.Between(at, at+1) > 0)
	}
	s.Answer = r.answerOf(s)
	s.Report, s.mayApprove = guardianReport(all.s, s.Member)
	return s, nil
}

// impliesTick reports whether an old roll call has confirmed a member's remote check-in, by not listing the member as
// missing. A roll call of release 0.4.0 or earlier contains only the missing members and no present marks, so the
// next save stores the mark.
func (r *RollCall) impliesTick(m Member) bool {
	hasFound := r.IsTaken && !r.stored.IsObserved && !slices.Contains(r.stored.Missing, m.ID)
	return hasFound && m.IsUnconfirmed() && m.ArrivedAt <= r.stored.At
}

// checkedInAt returns the time of the first check-in that shows that the person was at school; 0 for none. m is the
// mark of the session. After a remote arrival, that check-in may be a check-out.
func (a Attendee) checkedInAt(m attendance.Mark) attendance.Millis {
	if m.Remote.In == 0 {
		return m.ArrivedAt
	}
	if m.Remote.IsUnconfirmed {
		return 0
	}
	rest := a.Facts.WithoutRemote(attendance.In, attendance.Out)
	m = attendance.Evaluate(rest, a.Session.Day, a.now).Marks[a.Session.Number-1]
	return cmp.Or(m.ArrivedAt, m.LeftAt)
}

// answerOf returns the answer that a row shows when the form opens.
func (r *RollCall) answerOf(s Row) Answer {
	switch {
	case s.Excused():
		return Answer(s.Code.String())
	// A member who has not come is Absent only if a correction or this roll call has stated it.
	case s.Missing() && (s.HasCorrectedCode || slices.Contains(r.stored.Missing, s.ID)):
		return Absent
	case !s.Arrived():
		return Unknown
	// The member counts as arrived, but only by a remote check-in, or is probably not in the room at the moment.
	case s.IsUnconfirmed(), !r.IsOver && (s.Skipping() || s.Expected != attendance.ExpectInside):
		return Away
	case slices.ContainsFunc(s.own, isAwayAfterwards):
		return Away
	// Only lateness that staff have entered shows as Late. After a late check-in, the row shows Present.
	case s.IsLate() && (s.HasCorrectedCode || s.hasOwn(attendance.Late)):
		return Late
	}
	return Present
}

// obstacle returns why the caller cannot save the roll call of some users, or "".
//
// On Tuesday at 08:00, the caller may save the days from [access.Scope.EarliestDayOfGroup] on. It is too early for
// Wednesday, and for a second session that opens at 11:30.
func (r *RollCall) obstacle(s *access.Scope, users []uint64) (Obstacle, error) {
	day := r.Session.Day
	isRunning, errRunning := s.IsRunning(day, users...)
	closings, err := unchecked.Tx(s).Closings(r.Group.ID, day.Only())
	if err := cmp.Or(errRunning, err); err != nil {
		return "", err
	}

	opens := s.Params().Zone.At(day, r.Session.Start+r.Session.Opens)
	switch {
	case day > s.Today() && !isRunning:
		return NotBegun, nil
	case len(r.Rows) == 0 || r.Rows[0].Session.Number == 0:
		return r.whyNoSession(s)
	case r.Session.Number > 1 && s.Now() < opens:
		return NotBegun, nil
	case len(closings) > 0:
		return MonthClosed, nil
	case day < s.EarliestDayOfGroup(r.Group):
		return TooOld, nil
	}
	return "", nil
}

// whyNoSession returns the obstacle of a day on which no member of the group has a session. It sets r.FirstDay.
func (r *RollCall) whyNoSession(s *access.Scope) (Obstacle, error) {
	all, err := unchecked.Tx(s).MembershipsIn(r.Group.ID)
	if err != nil {
		return "", err
	}

	// Find the first day on which the group has a member and the school counts attendance.
	first := attendance.Forever
	for _, m := range all {
		if m.Part == store.Member && len(m.Days) > 0 {
			first = min(first, m.Days[0].Since)
		}
	}
	if from := s.Params().CountsFrom; first == attendance.Forever || first < from {
		first = from
	}
	if r.Session.Day >= first {
		return NoSchool, nil
	}
	r.FirstDay = first
	return BeforeFirstDay, nil
}
